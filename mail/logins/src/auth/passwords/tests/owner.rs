//! Owners change their account on pages, against rows that two nodes share.

use super::{SECRET, Shared, client, imported, password, passwords_over};
use crate::auth::logins::Client;
use crate::auth::passwords::accesses::PAGE;
use crate::auth::passwords::second_factor::one_time_password;
use crate::auth::passwords::strength::Weak;
use crate::auth::passwords::*;
use model::directory::access::AccessKind;

const ANN: &str = "ann@example.org";

fn page() -> Client {
    Client { protocol: PAGE, ..client() }
}

pub(in crate::auth::passwords) async fn owner(passwords: &Passwords) -> Owner {
    let token = passwords.log_in(&page(), ANN, &password(SECRET), None, "a browser", Origin::Page).await.unwrap();
    let (account, grant) = passwords.accesses.resume(&token).await.unwrap();
    Owner { account, session: grant.session().unwrap() }
}

fn nodes(rows: &Shared) -> [Passwords; 2] {
    [passwords_over(rows, rows.clone()), passwords_over(rows, rows.clone())]
}

#[tokio::test(start_paused = true)]
async fn a_new_password_ends_all_sessions_but_the_one_that_it_opens() {
    let rows = imported();
    let [one, other] = nodes(&rows);
    let owner = owner(&one).await;
    let second = other.log_in(&page(), ANN, &password(SECRET), None, "another", Origin::Page).await.unwrap();
    let change = async |present: &str, text: &str| {
        let new = NewPassword { text, revokes_app_passwords: false };
        one.change_password(&page(), &owner, &password(present), new, "x").await
    };
    assert_eq!(change("wrong", "correct horse").await, Err(OwnerError::Auth(AuthError::BadCredentials)));
    assert_eq!(change(SECRET, "short").await, Err(OwnerError::Weak(Weak::Short)));
    assert!(other.accesses.resume(&second).await.is_ok());
    let token = change(SECRET, "correct horse").await.unwrap();
    assert_eq!(other.accesses.resume(&second).await, Err(AuthError::BadCredentials));
    assert_eq!(other.accesses.resume(&token).await.unwrap().0.address, ANN);
    assert!(other.verify(&client(), ANN, &password("correct horse")).await.is_ok());
    assert!(other.verify(&client(), ANN, &password(SECRET)).await.is_err());
}

#[tokio::test(start_paused = true)]
async fn app_passwords_and_sessions_come_and_go() {
    let rows = imported();
    let [one, other] = nodes(&rows);
    let owner = owner(&one).await;
    let add =
        async |present: &str, name: &str| one.add_app_password(&page(), &owner, &password(present), name.into()).await;
    assert_eq!(add("wrong", "telephone").await, Err(OwnerError::Auth(AuthError::BadCredentials)));
    assert_eq!(add(SECRET, &"x".repeat(10_000)).await, Err(OwnerError::Limit));
    let (id, secret) = add(SECRET, "telephone").await.unwrap();
    assert!(other.verify(&client(), ANN, &password(&secret)).await.is_ok());
    let ways = other.ways(&owner).await.unwrap();
    let kinds: Vec<_> = ways.accesses.iter().map(|(_, row)| (row.kind, row.name.as_str())).collect();
    assert_eq!(kinds, [(AccessKind::Session, "a browser"), (AccessKind::AppPassword, "telephone")]);
    assert_eq!(other.remove_access(&owner, AccessKind::Session, id).await, Err(OwnerError::NotFound));
    other.remove_access(&owner, AccessKind::AppPassword, id).await.unwrap();
    assert!(one.verify(&client(), ANN, &password(&secret)).await.is_err());
    one.remove_access(&owner, AccessKind::Session, owner.session).await.unwrap();
    assert!(one.ways(&owner).await.unwrap().accesses.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_second_factor_is_in_force_once_a_code_of_it_was_shown_to_any_node() {
    let rows = imported();
    let [one, other] = nodes(&rows);
    let owner = owner(&one).await;
    let wrong = one.prepare_second_factor(&page(), &owner, &password("wrong")).await;
    assert_eq!(wrong, Err(OwnerError::Auth(AuthError::BadCredentials)));
    let secret = one.prepare_second_factor(&page(), &owner, &password(SECRET)).await.unwrap();
    assert_eq!(other.activate_second_factor(&page(), &owner, "x").await, Err(OwnerError::WrongCode));
    let log_in = async |code: Option<&str>| one.log_in(&page(), ANN, &password(SECRET), code, "", Origin::Page).await;
    assert!(log_in(None).await.is_ok());
    let code = one_time_password(&secret, one.shared.logins.unix_millis() / 30_000).unwrap();
    let recovery = other.activate_second_factor(&page(), &owner, &code).await.unwrap();
    assert!(one.ways(&owner).await.unwrap().has_second_factor);
    assert_eq!(log_in(None).await, Err(LogInError::CodeNeeded));
    // None is good twice.
    assert_eq!(log_in(Some(&code)).await, Err(LogInError::WrongCode));
    assert!(log_in(recovery.first().map(String::as_str)).await.is_ok());
    one.remove_second_factor(&page(), &owner, &password(SECRET)).await.unwrap();
    assert!(log_in(None).await.is_ok());
}
