//! The leader's job, an operator and logins copy a changing source at once. No account goes back to an older listing, a
//! list keeps its member through all renames, and in the end the job alone makes the directory match the source.

use super::accounts::pause;
use super::{execute, on};
use crate::world::World;
use crate::world::admin_node::Node;
use crate::world::login_source::{DOMAIN, FakeSource};
use cluster::runtime::{Instant, sleep};
use mail_api::admin::{Source, SourceChange, command};
use mail_logins::sources::User;
use mail_logins::sources::sync::SyncOptions;
use model::directory::links::{self, LinkKind};
use model::directory::sync::Linked;
use model::directory::view::{self, Target};
use model::{Read, ReadError};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

const NAME: &str = "staff";

/// The source's accounts by user id, and where the list leads.
type Snapshot = (BTreeMap<String, Linked>, Vec<Target>);

fn source() -> Source {
    let json =
        serde_json::json!({"name": NAME, "domains": [DOMAIN], "sync_interval_seconds": 1, "options": {"pam": {}}});
    serde_json::from_value(json).expect("a valid source")
}

fn list() -> String {
    format!("list@{DOMAIN}")
}

/// Creates the list before the faults begin: a late repetition would undo a rename of its member.
pub async fn prepare(world: &World) {
    execute(world, command::DomainAdd { name: DOMAIN.to_owned() }).await;
    execute(world, command::AliasAdd { address: list(), targets: vec![format!("u0@{DOMAIN}")] }).await;
}

/// The source changes for `length`. A directory that never matches it shows as a client that does not end.
pub async fn run(world: Arc<World>, fake: FakeSource, length: Duration) {
    let (world, end) = (&*world, Instant::now() + length);
    let mut random = world.random.lock().fork();
    let add = command::AuthAdd(SourceChange { source: source(), probe: false });
    while execute(world, command::AuthShow(NAME.to_owned())).await.result.is_err() {
        execute(world, add.clone()).await;
        pause(&mut random).await;
    }
    observe_until(world, |accounts| is_copy(accounts, &fake.users())).await;
    let logins = async {
        while Instant::now() < end {
            fake.advance();
            let newcomer = fake.users().remove(0);
            on(world, world.any_machine(), |node| async move { node.sources.provision(&source(), &newcomer).await })
                .await;
            sleep(Duration::from_millis(random.range(200, 2_000))).await;
        }
    };
    let operator = async {
        while Instant::now() < end {
            on(world, world.any_machine(), sync).await;
            sleep(Duration::from_millis(300)).await;
        }
    };
    futures::join!(logins, operator, observe_until(world, |_| Instant::now() >= end));
    // The newcomers of a long outage can be too many to vanish at once.
    while on(world, world.any_machine(), sync).await != Some(true) {
        pause(&mut random).await;
    }
    fake.advance();
    observe_until(world, |accounts| is_copy(accounts, &fake.users())).await;
    world.happened("login source synchronised");
}

async fn sync(node: Arc<Node>) -> bool {
    node.sources.sync(&source(), SyncOptions { dry_run: false, force: true }).await.is_ok()
}

fn is_copy(accounts: &BTreeMap<String, Linked>, users: &[User]) -> bool {
    let enabled = accounts.iter().filter(|(_, linked)| linked.row.enabled);
    let listed = BTreeMap::from_iter(users.iter().map(|user| (&user.id, (&user.address, &user.name))));
    enabled.map(|(id, linked)| (id, (&linked.row.address, &linked.row.name))).eq(listed)
}

async fn observe_until(world: &World, is_done: impl Fn(&BTreeMap<String, Linked>) -> bool) {
    let mut earlier = BTreeMap::new();
    while !is_done(&earlier) {
        sleep(Duration::from_millis(200)).await;
        let read = |node: Arc<Node>| async move {
            node.directory.catch_up().await.then(|| node.directory.with_rows(snapshot))
        };
        let Some(Some(Ok((accounts, members)))) = on(world, world.any_machine(), read).await else { continue };
        let generation = |linked: &Linked| linked.row.name.parse::<u64>().ok();
        for (id, before) in &earlier {
            let now = accounts.get(id);
            if now.is_none_or(|now| now.account != before.account || generation(now) < generation(before)) {
                return world.violation(format!("sync: user {id} went from {before:?} to {now:?}"));
            }
        }
        if let Some(member) = accounts.get("0")
            && !matches!(members[..], [Target::Account { account, .. }] if account == member.account)
        {
            return world.violation(format!("sync: the list of {member:?} leads to {members:?}"));
        }
        earlier = accounts;
    }
}

fn snapshot(rows: &dyn Read) -> Result<Snapshot, ReadError> {
    let mut accounts = BTreeMap::new();
    for (id, account) in links::accounts(rows, LinkKind::Password, NAME)? {
        accounts.extend(Linked::of(rows, account, LinkKind::Password)?.map(|linked| (id, linked)));
    }
    Ok((accounts, view::resolve(rows, &list())?.unwrap_or_default()))
}
