//! Sessions, app passwords and second factors against rows that two nodes share.

use super::{SECRET, Shared, client, imported, password, passwords_over};
use crate::auth::logins::Client;
use crate::auth::passwords::accesses::PAGE;
use crate::auth::passwords::*;
use model::directory::access::{AccessCommand, AccessKind, accesses};
use model::directory::{DirectoryCommand, apply};
use model::{Outcome, Reply};
use protocols_base::sasl::Mechanism;

const ANN: &str = "ann@example.org";

fn page() -> Client {
    Client { protocol: PAGE, ..client() }
}

fn change(rows: &Shared, command: AccessCommand) {
    let command = DirectoryCommand::Access { account: AccountId(1), command };
    let reply = apply(&mut *rows.0.lock(), 2, &command, &mut Outcome::default()).unwrap();
    assert!(matches!(reply, Reply::Done | Reply::Access(_)), "{reply:?}");
}

#[tokio::test(start_paused = true)]
async fn a_session_is_honoured_by_every_node_until_it_ends() {
    let rows = imported();
    let nodes = [passwords_over(&rows, rows.clone()), passwords_over(&rows, rows.clone())];
    let [one, other] = &nodes;
    let token = one.log_in(&page(), ANN, &password(SECRET), None, "a browser", Origin::Page).await.unwrap();
    let (account, grant) = other.accesses.resume(&token).await.unwrap();
    assert_eq!(account.address, ANN);
    let mut changed = token.clone().into_bytes();
    changed[40] = if changed[40] == b'A' { b'B' } else { b'A' };
    for wrong in ["", "x", &String::from_utf8(changed).unwrap()] {
        assert_eq!(one.accesses.resume(wrong).await, Err(AuthError::BadCredentials));
    }
    assert_eq!(one.revocation(&grant), None);
    other.accesses.end_session(account.id, grant.session().unwrap()).await.unwrap();
    assert_eq!(one.accesses.resume(&token).await, Err(AuthError::BadCredentials));
    assert_eq!(one.revocation(&grant), Some(protocols_base::sasl::Revocation::SessionEnded));
}

#[tokio::test(start_paused = true)]
async fn a_new_password_ends_sessions_and_a_wrong_one_opens_none() {
    let rows = imported();
    let passwords = passwords_over(&rows, rows.clone());
    let wrong = passwords.log_in(&page(), ANN, &password("wrong"), None, "", Origin::Page).await;
    assert_eq!(wrong, Err(LogInError::Auth(AuthError::BadCredentials)));
    let token = passwords.log_in(&page(), ANN, &password(SECRET), None, "", Origin::Page).await.unwrap();
    let credentials = Hashes::derive("changed").unwrap();
    let command = DirectoryCommand::SetCredentials { address: ANN.into(), credentials };
    apply(&mut *rows.0.lock(), 2, &command, &mut Outcome::default()).unwrap();
    assert_eq!(passwords.accesses.resume(&token).await, Err(AuthError::BadCredentials));
}

#[tokio::test(start_paused = true)]
async fn an_app_password_opens_its_protocols_and_no_page() {
    let rows = imported();
    let passwords = passwords_over(&rows, rows.clone());
    let (secret, row) = app_password("telephone".into(), vec!["imap".into()], 1);
    change(&rows, AccessCommand::Add(row));
    let typed = password(&secret.to_uppercase().replace('-', " "));
    assert!(passwords.verify(&client(), ANN, &typed).await.is_ok());
    let submission = Client { protocol: "submission", ..client() };
    assert_eq!(passwords.verify(&submission, ANN, &typed).await, Err(AuthError::BadCredentials));
    let opened = passwords.log_in(&page(), ANN, &typed, None, "", Origin::Page).await;
    assert_eq!(opened, Err(LogInError::Auth(AuthError::BadCredentials)));
    while !passwords.accesses.noted.lock().is_empty() {
        tokio::time::sleep(std::time::Duration::from_millis(5)).await;
    }
    let all = accesses(&*rows.0.lock(), AccountId(1)).unwrap();
    assert!(all.iter().all(|(_, row)| row.kind == AccessKind::AppPassword && row.used_at.is_some()));
}

#[tokio::test(start_paused = true)]
async fn tokens_of_sessions_and_app_passwords_log_mail_programs_in_and_the_password_does_not() {
    let rows = imported();
    let nodes = [passwords_over(&rows, rows.clone()), passwords_over(&rows, rows.clone())];
    let [one, other] = &nodes;
    let session = one.log_in(&page(), ANN, &password(SECRET), None, "a browser", Origin::Page).await.unwrap();
    let (app, row) = app_password("telephone".into(), vec!["imap".into()], 1);
    change(&rows, AccessCommand::Add(row));
    let program = Client { mechanism: Mechanism::OauthBearer, ..client() };
    let submission = Client { protocol: "submission", ..program };
    for token in [&session, &app] {
        assert_eq!(other.verify(&program, ANN, &password(token)).await.unwrap().address, ANN);
    }
    assert!(other.verify(&submission, ANN, &password(&session)).await.is_ok());
    assert_eq!(other.verify(&submission, ANN, &password(&app)).await, Err(AuthError::BadCredentials));
    assert_eq!(other.verify(&program, ANN, &password(SECRET)).await, Err(AuthError::BadCredentials));
    assert_eq!(other.verify(&program, "bob@example.org", &password(&session)).await, Err(AuthError::BadCredentials));
    let (account, grant) = one.accesses.resume(&session).await.unwrap();
    one.accesses.end_session(account.id, grant.session().unwrap()).await.unwrap();
    assert_eq!(other.verify(&program, ANN, &password(&session)).await, Err(AuthError::BadCredentials));
}

#[tokio::test(start_paused = true)]
async fn with_a_second_factor_pages_need_a_code_and_programs_an_app_password() {
    let rows = imported();
    let nodes = [passwords_over(&rows, rows.clone()), passwords_over(&rows, rows.clone())];
    let [one, other] = &nodes;
    // Remembered, and nevertheless refused from now on.
    one.verify(&client(), ANN, &password(SECRET)).await.unwrap();
    let (factor, codes) = second_factor();
    let secret = factor.secret.clone();
    change(&rows, AccessCommand::SetFactor(Some(factor)));
    for node in &nodes {
        assert_eq!(node.verify(&client(), ANN, &password(SECRET)).await, Err(AuthError::AppPassword));
        let none = node.log_in(&page(), ANN, &password(SECRET), None, "", Origin::Page).await;
        assert_eq!(none, Err(LogInError::CodeNeeded));
    }
    let (app, row) = app_password("laptop".into(), Vec::new(), 1);
    change(&rows, AccessCommand::Add(row));
    assert!(other.verify(&client(), ANN, &password(&app)).await.is_ok());

    let now = one.shared.logins.unix_millis();
    let code = second_factor::one_time_password(&secret, now / 30_000).unwrap();
    assert!(one.log_in(&page(), ANN, &password(SECRET), Some(&code), "", Origin::Page).await.is_ok());
    let again = other.log_in(&page(), ANN, &password(SECRET), Some(&code), "", Origin::Page).await;
    assert_eq!(again, Err(LogInError::WrongCode), "none is good twice, on no node");
    assert!(other.log_in(&page(), ANN, &password(SECRET), Some(&codes[3]), "", Origin::Page).await.is_ok());
    for used in [&codes[3], "000000x", ""] {
        let again = one.log_in(&page(), ANN, &password(SECRET), Some(used), "", Origin::Page).await;
        assert_eq!(again, Err(LogInError::WrongCode));
    }
}
