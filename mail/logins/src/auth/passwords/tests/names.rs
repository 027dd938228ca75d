//! Names that are not the account's address: those without a domain, and those of master users.

use super::{Shared, client, password};
use crate::auth::passwords::*;
use crate::limits::logins::ACCOUNT_RULE;
use futures::FutureExt;
use futures::future::BoxFuture;
use model::audit::Row;
use model::directory::access::AccessCommand;
use model::directory::{DirectoryCommand, apply};
use model::memory::MemoryTxn;
use model::{GroupId, Outcome, Reply};
use protocols_base::sasl::{Revocation, ScramKeys};

const ANN: &str = "ann@example.org";
const BOSS: &str = "boss@example.org";
const BOSS_ID: AccountId = AccountId(1);

/// Keeps the audit records; `None` stands for a directory without a quorum.
struct Log(Shared, Mutex<Option<Vec<Row>>>);

impl Writer for Log {
    fn write(&self, command: DirectoryCommand) -> BoxFuture<'static, Result<Reply, String>> {
        self.0.write(command)
    }

    fn audit(&self, row: Row) -> BoxFuture<'static, Result<(), String>> {
        let stored = self.1.lock().as_mut().map(|rows| rows.push(row));
        std::future::ready(stored.ok_or_else(|| "no quorum".to_owned())).boxed()
    }
}

struct Site {
    node: Passwords,
    log: Arc<Log>,
    masters: Arc<Mutex<Vec<String>>>,
}

impl Site {
    /// Each account's password is its address. Only `boss` is an administrator, and a master.
    fn new() -> Site {
        let rows = Shared(Arc::new(Mutex::new(MemoryTxn::new())));
        let log = Arc::new(Log(rows.clone(), Mutex::new(Some(Vec::new()))));
        let masters = Arc::new(Mutex::new(vec![BOSS.to_owned()]));
        let (listed, metrics) = (masters.clone(), Arc::<Metrics>::default());
        let logins = Logins::new([1; 32], 2, Arc::new(cluster::SystemClock), metrics.clone());
        let node = Passwords::counted(Directory::new(rows), [1; 32], logins, metrics, log.clone()).unwrap();
        let site = Site { node: node.with_masters(Live::new(move || listed.lock().clone())), log, masters };
        site.change(DirectoryCommand::AddDomain { name: "example.org".into() });
        site.add(BOSS);
        site.add(ANN);
        site
    }

    fn change(&self, command: DirectoryCommand) {
        let Shared(rows) = &self.log.0;
        let reply = apply(&mut *rows.lock(), 1, &command, &mut Outcome::default()).unwrap();
        assert!(!matches!(reply, Reply::Refused(_)), "{reply:?}");
    }

    fn add(&self, address: &str) {
        let (credentials, admin) = (Hashes::derive(address).unwrap(), address == BOSS);
        self.change(DirectoryCommand::AddAccount { address: address.into(), shard: GroupId(3), credentials, admin });
    }

    /// The address of the account that is opened.
    async fn open(&self, authzid: Option<&str>, name: &str, secret: &str) -> Result<Option<String>, AuthError> {
        let grant = self.node.authorize(&client(), authzid, name, &password(secret)).await?;
        Ok(grant.map(|grant| self.node.accounts.opened_by(&grant).unwrap().address))
    }

    fn records(&self) -> Vec<Row> {
        self.log.1.lock().clone().unwrap()
    }
}

fn opens(address: &str) -> Result<Option<String>, AuthError> {
    Ok(Some(address.to_owned()))
}

fn disable(address: &str) -> DirectoryCommand {
    DirectoryCommand::SetEnabled { address: address.into(), enabled: false }
}

#[tokio::test(start_paused = true)]
async fn a_name_without_a_domain_is_in_the_default_domain() {
    let site = Site::new();
    let (node, secret) = (&site.node, password(ANN));
    assert_eq!(site.open(None, "Ann", ANN).await, opens(ANN));
    assert_eq!(site.open(Some(ANN), "ann", ANN).await, opens(ANN));
    assert_eq!(node.check_locally(&client(), "ann", &secret, None).await.unwrap().address, ANN);
    assert!(node.log_in(&client(), "ann", &secret, None, "", Origin::Page).await.is_ok());
    let start = node.scram_keys(&client(), "ann").await.ok().unwrap();
    assert_eq!(node.accounts.opened_by(start.grant.as_ref().unwrap()).unwrap().address, ANN);
    start.attempt.succeeded("ann");
    assert_eq!(node.shared.metrics.logins_failed.get(), 0);
    assert!(site.records().is_empty());
}

#[tokio::test(start_paused = true)]
async fn an_unknown_name_has_the_made_up_salt_of_its_address() {
    let node = Site::new().node;
    let start = node.scram_keys(&client(), "Nobody").await.ok().unwrap();
    assert_eq!(start.keys, Some(ScramKeys::made_up("nobody@example.org", &node.material())));
    assert!(start.grant.is_none());
}

#[tokio::test(start_paused = true)]
async fn all_forms_of_a_name_share_the_throttle_of_the_account_whose_password_is_guessed() {
    let site = Site::new();
    // Each is given up at once, which counts without a pause in which failures would be forgiven.
    for number in 0..ACCOUNT_RULE.failures_max {
        let peer = std::net::Ipv4Addr::new(10, number as u8, 0, 1).into();
        drop(site.node.scram_keys(&crate::auth::logins::Client { peer, ..client() }, "boss").await);
    }
    for name in [BOSS, "boss", "ann*boss"] {
        assert_eq!(site.open(None, name, BOSS).await, Err(AuthError::Unavailable), "{name}");
    }
    assert_eq!(site.open(None, "ann", ANN).await, opens(ANN));
}

#[tokio::test(start_paused = true)]
async fn every_master_login_is_audited_and_none_succeeds_without_its_record() {
    let site = Site::new();
    let forms = [(None, "ann*boss"), (None, "ann@example.org*Boss@example.org"), (Some("ann"), BOSS)];
    for (authzid, name) in forms {
        assert_eq!(site.open(authzid, name, BOSS).await, opens(ANN), "{name}");
    }
    assert_eq!(site.open(None, "ann*boss", ANN).await, Err(AuthError::BadCredentials));
    assert_eq!(site.open(None, "nobody*boss", BOSS).await, Ok(None));
    let submission = site.node.identify(&client(), "ann*boss", &password(BOSS)).await;
    assert_eq!(submission.err(), Some(AuthError::BadCredentials));
    let records = site.records();
    assert_eq!(records.len(), forms.len());
    for Row { record, .. } in records {
        assert_eq!([record.actor, record.interface, record.action], [BOSS, "imap", "master login ann@example.org"]);
        assert_eq!(record.opened, Some(AccountId(2)));
    }
    *site.log.1.lock() = None;
    assert_eq!(site.open(None, "ann*boss", BOSS).await, Err(AuthError::Unavailable));
}

#[tokio::test(start_paused = true)]
async fn a_master_is_a_listed_administrator_with_a_lasting_password() {
    let site = Site::new();
    site.node.add_temporary(BOSS_ID, "temporary", std::time::Duration::from_secs(600)).unwrap();
    assert_eq!(site.open(None, "ann*boss", "temporary").await, Ok(None));
    *site.masters.lock() = vec![ANN.to_owned()];
    assert_eq!(site.open(None, "boss*ann", ANN).await, Ok(None));
    assert_eq!(site.open(Some(ANN), BOSS, BOSS).await, Ok(None));
    assert_eq!(site.open(None, "ann*boss", BOSS).await, Err(AuthError::BadCredentials));
    assert!(site.records().is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_master_with_a_second_factor_needs_an_app_password() {
    let site = Site::new();
    let (app, row) = app_password("support".into(), Vec::new(), 1);
    for command in [AccessCommand::SetFactor(Some(second_factor().0)), AccessCommand::Add(row)] {
        site.change(DirectoryCommand::Access { account: BOSS_ID, command });
    }
    assert_eq!(site.open(None, "ann*boss", BOSS).await, Err(AuthError::AppPassword));
    assert_eq!(site.open(None, "ann*boss", &app).await, opens(ANN));
}

#[tokio::test(start_paused = true)]
async fn an_account_with_the_separator_in_its_name_keeps_it() {
    let (site, address) = (Site::new(), "ann*boss@example.org");
    site.add(address);
    assert_eq!(site.open(None, "ann*boss", address).await, opens(address));
    assert_eq!(site.open(None, address, BOSS).await, Err(AuthError::BadCredentials));
    assert_eq!(site.open(None, "ann*boss*boss", BOSS).await, opens(address));
}

#[tokio::test(start_paused = true)]
async fn a_master_login_ends_with_the_setting_the_password_or_either_account() {
    let credentials = Hashes::derive("another").unwrap();
    for (change, reason) in [
        (None, Revocation::MasterLoginEnded),
        (Some(DirectoryCommand::SetCredentials { address: BOSS.into(), credentials }), Revocation::MasterLoginEnded),
        (Some(disable(BOSS)), Revocation::MasterLoginEnded),
        (Some(disable(ANN)), Revocation::AccountDisabled),
    ] {
        let site = Site::new();
        let grant = site.node.authorize(&client(), None, "ann*boss", &password(BOSS)).await.unwrap().unwrap();
        let watch = site.node.watch(&grant);
        assert_eq!(watch.revocation(), None);
        match change {
            Some(change) => site.change(change),
            None => site.masters.lock().clear(),
        }
        site.node.signal_revoked();
        assert_eq!(watch.revocation(), Some(reason));
        assert!(site.open(None, "ann*boss", BOSS).await.is_err());
    }
}
