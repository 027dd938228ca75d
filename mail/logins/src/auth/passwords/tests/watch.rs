//! Each way to revoke ends the logins that came from the credential, with its own reason, and no others (I18).

use super::owner::owner;
use super::{SECRET, Shared, client, imported, password, passwords_over, settled};
use crate::auth::logins::Client;
use crate::auth::passwords::second_factor::one_time_password;
use crate::auth::passwords::*;
use futures::FutureExt;
use futures::future::BoxFuture;
use model::Reply;
use model::directory::DirectoryCommand;
use model::directory::access::{AccessCommand, AccessId, accesses};
use protocols_base::sasl::Mechanism;
use protocols_base::sasl::Revocation::{self, *};
use std::time::Duration;

const ANN: &str = "ann@example.org";
const ID: AccountId = AccountId(1);

fn page() -> Client {
    Client { protocol: PAGE, ..client() }
}

fn new_password() -> DirectoryCommand {
    DirectoryCommand::SetCredentials { address: ANN.into(), credentials: Hashes::derive(SECRET).unwrap() }
}

fn access(command: AccessCommand) -> DirectoryCommand {
    DirectoryCommand::Access { account: ID, command }
}

async fn watch(node: &Passwords, mechanism: Mechanism, secret: &str) -> Watch {
    node.watch(&node.identify(&Client { mechanism, ..client() }, ANN, &password(secret)).await.unwrap().1)
}

/// Logins with the password, an app password (access 1), a token (access 2) and a temporary password.
async fn logins(rows: &Shared, node: &Passwords) -> [Watch; 4] {
    let own = watch(node, Mechanism::Plain, SECRET).await;
    let (app, row) = app_password("telephone".into(), Vec::new(), 1);
    rows.write(access(AccessCommand::Add(row))).await.unwrap();
    let token = node.log_in(&page(), ANN, &password(SECRET), None, "", Origin::Bearer).await.unwrap();
    node.add_temporary(ID, "temporary", Duration::from_secs(3600)).unwrap();
    settled(node).await;
    let app = watch(node, Mechanism::Plain, &app).await;
    [own, app, watch(node, Mechanism::OauthBearer, &token).await, watch(node, Mechanism::Plain, "temporary").await]
}

fn ended(node: &Passwords, watches: &[Watch; 4]) -> [Option<Revocation>; 4] {
    node.signal_revoked();
    watches.clone().map(|watch| watch.revoked().now_or_never())
}

#[tokio::test]
async fn each_revocation_ends_the_logins_of_its_credential_and_a_renewed_hash_ends_none() {
    for (command, expected) in [
        (new_password(), [Some(PasswordChanged), None, Some(PasswordChanged), None]),
        (access(AccessCommand::Remove(AccessId(1))), [None, Some(AppPasswordRemoved), None, None]),
        (access(AccessCommand::RemoveSessions), [None, None, Some(SessionEnded), None]),
        (DirectoryCommand::SetEnabled { address: ANN.into(), enabled: false }, [Some(AccountDisabled); 4]),
        (DirectoryCommand::RemoveAccount { address: ANN.into() }, [Some(AccountRemoved); 4]),
    ] {
        let rows = imported();
        let node = passwords_over(&rows, rows.clone());
        let watches = logins(&rows, &node).await;
        assert!(!rows.credentials().is_foreign());
        assert_eq!(ended(&node, &watches), [None; 4]);
        rows.write(command).await.unwrap();
        assert_eq!(ended(&node, &watches), expected);
        drop(watches);
        assert!(node.watched().is_empty());
    }
}

#[tokio::test]
async fn a_second_factor_ends_all_sessions_but_the_one_that_switches_it_on() {
    let rows = imported();
    let node = passwords_over(&rows, rows.clone());
    let (watches, owner) = (logins(&rows, &node).await, owner(&node).await);
    let secret = node.prepare_second_factor(&page(), &owner, &password(SECRET)).await.unwrap();
    let code = one_time_password(&secret, node.shared.logins.unix_millis() / 30_000).unwrap();
    node.activate_second_factor(&page(), &owner, &code).await.unwrap();
    assert_eq!(ended(&node, &watches), [Some(SecondFactor), None, Some(SessionEnded), None]);
    let left: Vec<_> = node.ways(&owner).await.unwrap().accesses.into_iter().map(|(id, _)| id).collect();
    assert_eq!(left, [AccessId(1), owner.session]);
}

#[tokio::test]
async fn a_new_password_takes_the_app_passwords_along_on_request() {
    for revokes_app_passwords in [false, true] {
        let rows = imported();
        let node = passwords_over(&rows, rows.clone());
        let (watches, owner) = (logins(&rows, &node).await, owner(&node).await);
        let new = NewPassword { text: "correct horse", revokes_app_passwords };
        node.change_password(&page(), &owner, &password(SECRET), new, "").await.unwrap();
        assert_eq!(ended(&node, &watches)[1], revokes_app_passwords.then_some(AppPasswordRemoved));
    }
}

#[tokio::test]
async fn a_temporary_password_ends_with_the_next_one() {
    let rows = imported();
    let node = passwords_over(&rows, rows.clone());
    let watches = logins(&rows, &node).await;
    node.add_temporary(ID, "another", Duration::from_secs(3600)).unwrap();
    assert_eq!(watches.map(|watch| watch.revocation()), [None, None, None, Some(TemporaryPasswordEnded)]);
}

#[tokio::test]
async fn a_scram_exchange_that_began_before_a_new_password_is_revoked_at_once() {
    let rows = imported();
    let node = passwords_over(&rows, rows.clone());
    rows.write(new_password()).await.unwrap();
    let start = node.scram_keys(&client(), ANN).await.ok().unwrap();
    rows.write(new_password()).await.unwrap();
    assert_eq!(node.watch(&start.grant.unwrap()).revocation(), Some(PasswordChanged));
}

/// Applies a change of another node just before the next access is added.
struct Overtaken(Shared, Mutex<Option<DirectoryCommand>>);

impl Writer for Overtaken {
    fn write(&self, command: DirectoryCommand) -> BoxFuture<'static, Result<Reply, String>> {
        let is_add = matches!(command, DirectoryCommand::Access { command: AccessCommand::Add(_), .. });
        let (rows, first) = (self.0.clone(), self.1.lock().take_if(|_| is_add));
        async move {
            if let Some(first) = first {
                rows.write(first).await?;
            }
            rows.write(command).await
        }
        .boxed()
    }
}

#[tokio::test]
async fn a_login_that_a_revocation_overtakes_leaves_no_session() {
    for (first, expected) in [
        (new_password(), LogInError::Auth(AuthError::BadCredentials)),
        (access(AccessCommand::SetFactor(Some(second_factor().0))), LogInError::CodeNeeded),
    ] {
        let rows = imported();
        let node = passwords_over(&rows, Overtaken(rows.clone(), Mutex::new(Some(first))));
        assert_eq!(node.log_in(&page(), ANN, &password(SECRET), None, "", Origin::Page).await, Err(expected));
        assert!(accesses(&*rows.0.lock(), ID).unwrap().is_empty());
    }
}

#[tokio::test]
async fn an_app_password_that_a_new_password_overtakes_is_not_kept() {
    let rows = imported();
    let owner = owner(&passwords_over(&rows, rows.clone())).await;
    let node = passwords_over(&rows, Overtaken(rows.clone(), Mutex::new(Some(new_password()))));
    let added = node.add_app_password(&page(), &owner, &password(SECRET), "telephone".into()).await;
    assert_eq!(added, Err(OwnerError::Auth(AuthError::BadCredentials)));
    assert!(accesses(&*rows.0.lock(), ID).unwrap().is_empty());
}
