//! Logins against rows in memory.

mod access;
mod foreign;
mod names;
mod owner;
mod watch;

use super::*;
use crate::auth::logins::{Client, Queue};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::directory::DirectorySource;
use model::directory::import::NewAccount;
use model::directory::row::Credentials;
use model::directory::{DirectoryCommand, apply, view};
use model::memory::MemoryTxn;
use model::{GroupId, Outcome, ReadError, Refusal, Reply};
use protocols_base::sasl::{Password, ScramKeys};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

struct Rows(MemoryTxn);

impl DirectorySource for Rows {
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
        Ok(Box::new(self.0.clone()))
    }
}

fn rows(secret: &str) -> MemoryTxn {
    let mut rows = MemoryTxn::new();
    let credentials = Hashes::derive(secret).unwrap();
    let address = "ann@example.org".to_owned();
    for command in [
        DirectoryCommand::AddDomain { name: "example.org".into() },
        DirectoryCommand::AddAccount { address, shard: GroupId(3), credentials, admin: true },
    ] {
        apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
    }
    rows
}

fn passwords() -> Passwords {
    Passwords::new(Directory::new(Rows(rows("correct horse"))), [1; 32], 2).unwrap()
}

pub(super) fn client() -> Client {
    let peer = std::net::Ipv4Addr::new(192, 0, 2, 1).into();
    Client {
        protocol: "imap",
        mechanism: protocols_base::sasl::Mechanism::Plain,
        session: mail_core::ids::SessionId(1),
        peer,
    }
}

/// Keys as a client's exchange gets them; its proof is right.
async fn scram_keys(passwords: &Passwords, username: &str) -> Option<ScramKeys> {
    let ScramStart { keys, attempt, .. } = passwords.scram_keys(&client(), username).await.ok().unwrap();
    attempt.succeeded(username);
    keys
}

pub(super) fn password(text: &str) -> Password {
    Password::new(text.to_owned())
}

#[tokio::test(start_paused = true)]
async fn the_right_password_logs_in_and_is_remembered() {
    let passwords = passwords();
    let account = passwords.verify(&client(), "Ann@Example.org", &password("correct horse")).await.unwrap();
    assert_eq!((account.id, account.shard), (AccountId(1), GroupId(3)));
    assert_eq!(passwords.hashes.memory.verified.lock().len(), 1);
    assert_eq!(passwords.verify(&client(), "ann@example.org", &password("correct horse")).await, Ok(account));
}

#[tokio::test(start_paused = true)]
async fn every_mechanism_finds_an_account_by_every_form_of_its_name() {
    let passwords = passwords();
    for name in ["ANN@example.org", "\"ann\"@Example.org", "\u{ff21}nn@example.org", "\"a\\nn\"@example.org"] {
        assert!(passwords.verify(&client(), name, &password("correct horse")).await.is_ok(), "{name}");
        assert!(scram_keys(&passwords, name).await.is_some(), "{name}");
        assert!(passwords.proven(name).is_ok(), "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_temporary_password_opens_the_mailbox_by_imap_for_its_time() {
    let passwords = passwords();
    let id = AccountId(1);
    let login =
        async |client: Client, secret: &str| passwords.verify(&client, "ann@example.org", &password(secret)).await;
    assert!(login(client(), "temporary-1").await.is_err());
    passwords.add_temporary(id, "temporary-1", Duration::from_secs(600)).unwrap();
    assert_eq!(login(client(), "temporary-1").await.unwrap().id, id);
    assert!(login(client(), "correct horse").await.is_ok(), "the owner's password stays");
    assert_eq!(
        login(Client { protocol: "submission", ..client() }, "temporary-1").await,
        Err(AuthError::BadCredentials)
    );
    passwords.add_temporary(id, "temporary-2", Duration::from_secs(600)).unwrap();
    assert!(login(client(), "temporary-1").await.is_err(), "the second one takes its place");
    assert!(login(client(), "temporary-2").await.is_ok());
    tokio::time::advance(Duration::from_secs(601)).await;
    assert!(login(client(), "temporary-2").await.is_err());
}

#[tokio::test(start_paused = true)]
async fn a_disabled_account_says_so_to_who_knows_its_password_and_to_nobody_else() {
    let mut rows = rows("correct horse");
    let disable = DirectoryCommand::SetEnabled { address: "ann@example.org".into(), enabled: false };
    apply(&mut rows, 1, &disable, &mut Outcome::default()).unwrap();
    let passwords = Passwords::new(Directory::new(Rows(rows)), [1; 32], 2).unwrap();
    for (secret, expected) in [("correct horse", AuthError::Disabled), ("wrong", AuthError::BadCredentials)] {
        let refused = passwords.verify(&client(), "ann@example.org", &password(secret)).await;
        assert_eq!(refused, Err(expected), "{secret}");
    }
    assert!(passwords.hashes.memory.verified.lock().is_empty());
    let start = passwords.scram_keys(&client(), "ann@example.org").await.ok().unwrap();
    assert!(start.denied == Some(AuthError::Disabled) && start.keys.is_some());
    start.attempt.not_checked();
    assert_eq!(passwords.proven("ann@example.org"), Err(AuthError::Disabled));
}

#[tokio::test(start_paused = true)]
async fn wrong_passwords_and_unknown_users_get_the_same_answer_and_are_not_remembered() {
    let passwords = passwords();
    for (user, secret) in [("ann@example.org", "wrong"), ("bob@example.org", "correct horse"), ("ann", "")] {
        assert_eq!(
            passwords.verify(&client(), user, &password(secret)).await,
            Err(AuthError::BadCredentials),
            "{user}"
        );
    }
    assert!(passwords.hashes.memory.verified.lock().is_empty());
}

/// A copy of the directory that is behind until it is asked to catch up.
struct Behind {
    before: MemoryTxn,
    after: MemoryTxn,
    caught_up: AtomicBool,
    can: bool,
}

impl DirectorySource for Behind {
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
        let rows = if self.caught_up.load(Ordering::Relaxed) { &self.after } else { &self.before };
        Ok(Box::new(rows.clone()))
    }

    fn catch_up(&self) -> futures::future::BoxFuture<'_, bool> {
        self.caught_up.store(self.can, Ordering::Relaxed);
        Box::pin(std::future::ready(self.can))
    }
}

fn behind(before: MemoryTxn, can: bool) -> Passwords {
    let source = Behind { before, after: rows("new password"), caught_up: AtomicBool::new(false), can };
    Passwords::new(Directory::new(source), [1; 32], 2).unwrap()
}

#[tokio::test(start_paused = true)]
async fn what_was_changed_on_another_node_a_moment_ago_is_known_before_a_login_fails() {
    for before in [MemoryTxn::new(), rows("old password")] {
        let passwords = behind(before.clone(), true);
        assert!(passwords.verify(&client(), "ann@example.org", &password("new password")).await.is_ok());
        assert!(scram_keys(&behind(before.clone(), true), "ann@example.org").await.is_some());
        let minority = behind(before, false);
        let refused = minority.verify(&client(), "ann@example.org", &password("new password")).await;
        assert_eq!(refused, Err(AuthError::Unavailable));
    }
}

#[tokio::test(start_paused = true)]
async fn a_flood_of_wrong_passwords_is_not_checked_and_the_owner_is() {
    let passwords = passwords();
    let owner = Client { peer: std::net::Ipv4Addr::new(198, 51, 100, 1).into(), ..client() };
    passwords.verify(&owner, "ann@example.org", &password("correct horse")).await.unwrap();
    let mut answers = Vec::new();
    for number in 0..30 {
        answers.push(passwords.verify(&client(), "ann@example.org", &password(&format!("wrong {number}"))).await);
    }
    let wrong = answers.iter().filter(|answer| **answer == Err(AuthError::BadCredentials)).count();
    // Twenty, and those that were forgiven meanwhile.
    assert!((20..=24).contains(&wrong), "{wrong}");
    assert_eq!(passwords.verify(&client(), "bob@example.org", &password("wrong")).await, Err(AuthError::Unavailable));
    assert!(passwords.verify(&owner, "ann@example.org", &password("correct horse")).await.is_ok());
    let elsewhere = Client { peer: std::net::Ipv4Addr::new(203, 0, 113, 1).into(), ..client() };
    assert!(passwords.verify(&elsewhere, "ann@example.org", &password("correct horse")).await.is_ok());
}

#[tokio::test(start_paused = true)]
async fn a_device_that_repeats_an_old_password_locks_out_nobody_else() {
    let passwords = passwords();
    for name in ["gone@example.org", "ann@example.org"] {
        let mut answers = Vec::new();
        for _ in 0..30 {
            answers.push(passwords.verify(&client(), name, &password("old")).await.unwrap_err());
        }
        assert_eq!(answers[..20], [AuthError::BadCredentials; 20], "{name}");
        assert_eq!(answers[20..], [AuthError::Unavailable; 10], "{name}");
    }

    assert!(passwords.verify(&client(), "ann@example.org", &password("correct horse")).await.is_ok());
}

#[tokio::test(start_paused = true)]
async fn at_home_an_old_password_is_always_called_wrong_and_does_not_delay_the_right_one() {
    let (passwords, home, old) = (passwords(), client(), password("old"));
    passwords.logins().begin(&home, "ann@example.org").await.ok().unwrap().succeeded("ann@example.org");
    for _ in 0..6 {
        let calendars = (0..8).map(|_| passwords.verify(&home, "ann@example.org", &old));
        assert_eq!(futures::future::join_all(calendars).await, [const { Err(AuthError::BadCredentials) }; 8]);
    }

    let before = tokio::time::Instant::now();
    assert!(passwords.verify(&home, "ann@example.org", &password("correct horse")).await.is_ok());
    assert!(before.elapsed() < crate::limits::logins::KNOWN_WAIT);
}

#[tokio::test(start_paused = true)]
async fn a_cached_password_does_not_let_a_guesser_past_its_limit() {
    let passwords = passwords();
    let owner = Client { peer: std::net::Ipv4Addr::new(198, 51, 100, 1).into(), ..client() };
    let right = password("correct horse");
    passwords.verify(&owner, "ann@example.org", &right).await.unwrap();
    for _ in 0..crate::limits::logins::ADDRESS_RULE.failures_max {
        drop(passwords.logins().begin(&client(), "ann@example.org").await);
    }
    assert_eq!(passwords.verify(&client(), "ann@example.org", &right).await, Err(AuthError::Unavailable));

    let phone = Client { peer: std::net::Ipv4Addr::new(203, 0, 113, 1).into(), ..client() };
    passwords.verify(&phone, "ann@example.org", &right).await.unwrap();
    assert!(passwords.logins().is_known(&phone, "ann@example.org"));

    let turns = passwords.logins().turns();
    let _busy = [turns.take(Queue::Own).await.unwrap(), turns.take(Queue::Own).await.unwrap()];
    assert!(passwords.verify(&owner, "ann@example.org", &right).await.is_ok(), "the owner needs no turn");
}

#[tokio::test(start_paused = true)]
async fn wrong_proofs_count_as_wrong_passwords_do() {
    let passwords = passwords();
    for _ in 0..20 {
        let ScramStart { keys, attempt, .. } = passwords.scram_keys(&client(), "ann@example.org").await.ok().unwrap();
        assert!(keys.is_some());
        let before = tokio::time::Instant::now();
        attempt.refuted(protocols_base::sasl::Failure::BadCredentials).await;
        assert!(before.elapsed() >= crate::limits::logins::FAILURE_PAUSE_MIN, "a wrong proof is answered late");
    }
    // Two may have been forgiven.
    let mut refused = 0;
    for _ in 0..4 {
        refused += u32::from(passwords.scram_keys(&client(), "ann@example.org").await.is_err());
    }
    assert!(refused > 0);
}

#[tokio::test(start_paused = true)]
async fn checks_that_find_no_turn_are_put_off_and_cost_nothing() {
    let passwords = passwords();
    let turns = passwords.logins().turns();
    let busy = [turns.take(Queue::Own).await.unwrap(), turns.take(Queue::Own).await.unwrap()];
    for _ in 0..25 {
        let put_off = passwords.verify(&client(), "ann@example.org", &password("correct horse")).await;
        assert_eq!(put_off, Err(AuthError::Unavailable));
    }
    drop(busy);
    assert!(passwords.verify(&client(), "ann@example.org", &password("correct horse")).await.is_ok());
}

#[tokio::test]
async fn scram_keys_are_those_of_the_password() {
    let keys = scram_keys(&passwords(), "ann@example.org").await.unwrap();
    let again = ScramKeys::derive(&password("correct horse"), &keys.salt, keys.iterations).unwrap();
    assert!(keys == again);
    assert!(scram_keys(&passwords(), "bob@example.org").await.is_none());
    assert_eq!(Hashes::derive("").err(), Some(DeriveError::Unusable));
}

/// Rows that a replacement can change.
#[derive(Clone)]
pub(super) struct Shared(pub(super) Arc<Mutex<MemoryTxn>>);

impl DirectorySource for Shared {
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
        Ok(Box::new(self.0.lock().clone()))
    }
}

impl Writer for Shared {
    fn write(&self, command: DirectoryCommand) -> BoxFuture<'static, Written> {
        let reply = apply(&mut *self.0.lock(), 2, &command, &mut Outcome::default()).unwrap();
        std::future::ready(Ok(reply)).boxed()
    }
}

type Written = Result<Reply, String>;

/// Fails a number of times, then writes.
struct Failing {
    times: Mutex<u32>,
    then: Shared,
}

impl Writer for Failing {
    fn write(&self, command: DirectoryCommand) -> BoxFuture<'static, Written> {
        let mut times = self.times.lock();
        if *times > 0 {
            *times -= 1;
            return std::future::ready(Err("no leader".to_owned())).boxed();
        }
        self.then.write(command)
    }
}

const FOREIGN: &str = "{SSHA256}+JBYd8ojyy2jRAjZQ9exp/inPKkINnCE5vf6gEOIHFK7MV3i";
pub(super) const SECRET: &str = "Geheim-ä 1";

pub(super) fn imported() -> Shared {
    let mut rows = MemoryTxn::new();
    let new = NewAccount {
        address: "ann@example.org".into(),
        name: "Ann".into(),
        shard: GroupId(3),
        credentials: Credentials::foreign(FOREIGN.into()),
        admin: false,
        aliases: Vec::new(),
    };
    for command in [
        DirectoryCommand::AddDomain { name: "example.org".into() },
        DirectoryCommand::ImportAccounts { accounts: vec![new] },
    ] {
        apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
    }
    Shared(Arc::new(Mutex::new(rows)))
}

impl Shared {
    pub(super) fn credentials(&self) -> Credentials {
        let rows = self.0.lock();
        view::account_by_address(&*rows, "ann@example.org").unwrap().unwrap().1.credentials
    }
}

pub(super) fn passwords_over(rows: &Shared, writer: impl Writer) -> Passwords {
    let directory = Directory::new(rows.clone());
    let logins = Logins::new([1; 32], 2, Arc::new(cluster::SystemClock), Arc::default());
    Passwords::counted(directory, [1; 32], logins, Arc::default(), Arc::new(writer)).unwrap()
}

/// Waits until no replacement is under way.
pub(super) async fn settled(passwords: &Passwords) {
    while passwords.hashes.replacing() > 0 {
        tokio::time::sleep(std::time::Duration::from_millis(5)).await;
    }
}

#[tokio::test]
async fn the_first_login_replaces_a_foreign_hash_and_scram_works_from_then_on() {
    let rows = imported();
    let passwords = passwords_over(&rows, rows.clone());
    assert!(scram_keys(&passwords, "ann@example.org").await.is_none(), "as for an unknown user");
    assert_eq!(
        passwords.verify(&client(), "ann@example.org", &password("wrong")).await,
        Err(AuthError::BadCredentials)
    );
    settled(&passwords).await;
    assert!(rows.credentials().argon2 == FOREIGN, "a wrong password replaces nothing");

    passwords.verify(&client(), "ann@example.org", &password(SECRET)).await.unwrap();
    settled(&passwords).await;
    assert!(rows.credentials().argon2.starts_with("$argon2id$"));
    let keys = scram_keys(&passwords, "ann@example.org").await.unwrap();
    assert!(keys == ScramKeys::derive(&password(SECRET), &keys.salt, keys.iterations).unwrap());
    passwords.verify(&client(), "ann@example.org", &password(SECRET)).await.unwrap();
    assert_eq!(
        passwords.verify(&client(), "ann@example.org", &password("wrong")).await,
        Err(AuthError::BadCredentials)
    );
}

#[tokio::test]
async fn a_password_that_was_changed_meanwhile_is_kept() {
    let rows = imported();
    let changed = Hashes::derive("changed").unwrap();
    let command = DirectoryCommand::SetCredentials { address: "ann@example.org".into(), credentials: changed.clone() };
    apply(&mut *rows.0.lock(), 2, &command, &mut Outcome::default()).unwrap();
    let ours = Hashes::derive(SECRET).unwrap();
    let (address, expected) = ("ann@example.org".into(), FOREIGN.into());
    let replace = DirectoryCommand::ReplaceHash { address, expected, credentials: ours };
    assert_eq!(rows.write(replace).await, Ok(Reply::Refused(Refusal::Stale)));
    assert!(rows.credentials() == changed);
}

#[tokio::test]
async fn a_login_does_not_fail_with_its_replacement_and_the_next_one_tries_again() {
    let rows = imported();
    let passwords = passwords_over(&rows, Failing { times: Mutex::new(1), then: rows.clone() });
    passwords.verify(&client(), "ann@example.org", &password(SECRET)).await.unwrap();
    settled(&passwords).await;
    assert!(rows.credentials().is_foreign());
    passwords.verify(&client(), "ann@example.org", &password(SECRET)).await.unwrap();
    settled(&passwords).await;
    assert!(!rows.credentials().is_foreign());
}
