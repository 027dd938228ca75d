//! An administrator who creates an account, gives it an alias and a quota, and may remove it again, while mail arrives for
//! it. Each command goes to another machine. `checks/accounts.rs` compares the histories with the cluster in the end.

use super::{Answer, execute, on};
use crate::book::History;
use crate::random::Random;
use crate::world::World;
use crate::world::admin_node::Node;
use crate::world::administration::{Administration, DOMAIN};
use crate::world::application::pieces;
use cluster::runtime::sleep;
use mail_api::admin::{AdminCommand, ImportItem, ImportOutcome, command};
use mail_core::body::BodyWriter;
use mail_flow::recipients::LocalTarget;
use mail_flow::scripts::Arrival;
use protocols_base::address::Address;
use protocols_smtp::Mail;
use std::sync::Arc;
use std::time::Duration;

/// An imported hash costs nothing; a password costs as much as a second of simulation.
const HASH: &str = "{SSHA}1XLy9pJZ6jlWxSsFNi4DjewXw0Pq7gZ1";
/// Far above what any account receives.
pub const QUOTA_MESSAGES: u64 = 1_000;

/// Takes one account through its life.
pub async fn run(world: Arc<World>, administration: Arc<Administration>, number: u64, length: Duration) {
    let mut random = world.random.lock().fork();
    let (address, alias) = (format!("u{number}@{DOMAIN}"), format!("alias{number}@{DOMAIN}"));
    sleep(Duration::from_millis(random.below(length.as_millis() as u64))).await;
    while execute(&world, command::AccountCheck { accounts: Vec::new() }).await.result.is_err() {
        pause(&mut random).await;
    }
    let created = execute(&world, creation(&address, number)).await;
    expect_done(&world, &format!("creating {address}"), &created, Repeat::IsRefused);
    let aliased = execute(&world, command::AliasAdd { address: alias.clone(), targets: vec![address.clone()] }).await;
    expect_done(&world, &format!("adding {alias}"), &aliased, Repeat::Succeeds);
    pause(&mut random).await;
    let limit = command::QuotaSet { of: address.clone(), bytes: None, messages: Some(QUOTA_MESSAGES) };
    let limited = execute(&world, limit).await;
    expect_done(&world, &format!("setting the quota of {address}"), &limited, Repeat::Succeeds);
    if number == 1 {
        super::password_link::race(&world, &address).await;
    }
    let may_reappear = created.was_retried || aliased.was_retried;
    let mut history =
        History { address: address.clone(), alias, is_removed: random.chance(60), removed_id: None, may_reappear };
    let mut mail_random = random.fork();
    let mail = async {
        for _ in 0..2 {
            let address = address.clone();
            on(&world, world.any_machine(), |node| deliver(node, address)).await;
            pause(&mut mail_random).await;
        }
    };
    let removal = async {
        pause(&mut random).await;
        if history.is_removed {
            history.removed_id = remove(&world, &address).await;
        }
    };
    futures::future::join(mail, removal).await;
    administration.accounts.lock().push(history);
}

/// Returns the id of the account, unless the reply was lost.
async fn remove(world: &World, address: &str) -> Option<u64> {
    let command = command::AccountRemove { address: address.to_owned() };
    let mut answer = execute(world, command.clone()).await;
    expect_done(world, &format!("removing {address}"), &answer, Repeat::IsRefused);
    if answer.result.is_err() {
        // An earlier attempt may have removed the alias during this one, and not the account.
        answer = execute(world, command).await;
    }
    world.happened("account removed");
    if world.healed.lock().is_none() && world.random.lock().chance(25) {
        // The directory has forgotten the account, and its shard has not heard of that yet.
        world.crash(answer.machine);
        world.happened("crash after a removal");
        sleep(Duration::from_millis(100)).await;
        world.start(answer.machine);
    }
    answer.reply::<command::AccountRemove>().map(|account| account.id)
}

pub(crate) async fn pause(random: &mut Random) {
    sleep(Duration::from_millis(random.range(1, 500))).await;
}

/// `account add` writes to the directory and to the shard; after an import the first mail creates the mailboxes.
fn creation(address: &str, number: u64) -> AdminCommand {
    let address = address.to_owned();
    if number.is_multiple_of(4) {
        return command::AccountAdd { address, password: None, admin: false }.into();
    }
    import(address)
}

pub(crate) fn import(address: String) -> AdminCommand {
    let hash = Some(HASH.to_owned());
    let item = ImportItem { address, hash, ..ImportItem::default() };
    command::AccountImport { accounts: vec![item] }.into()
}

/// What becomes of a command that has been applied before.
#[derive(PartialEq)]
pub(super) enum Repeat {
    Succeeds,
    IsRefused,
}

/// A command may only be refused because an earlier attempt may have been applied.
pub(super) fn expect_done(world: &World, what: &str, answer: &Answer, repeat: Repeat) {
    let is_done = match &answer.result {
        Ok(_) => answer.reply::<command::AccountImport>().is_none_or(|outcomes| {
            outcomes == [ImportOutcome::Made] || answer.was_retried && outcomes == [ImportOutcome::AlreadyThere]
        }),
        Err(_) => answer.was_retried && repeat == Repeat::IsRefused,
    };
    if !is_done {
        world.violation(format!("admin: {what} is refused: {answer:?}"));
    }
}

/// Delivers a message to the account that the node's own replica of the directory has under this address.
///
/// # Errors
/// Why it was not stored.
pub async fn deliver(node: Arc<Node>, address: String) -> Result<(), String> {
    let (account, row) = node.directory.account(&address).map_err(text)?.ok_or("no such account")?;
    let proposer = node.mailboxes.proposer();
    let (id, push) = (proposer.operation(), || proposer.cluster.push(row.shard));
    let mut body = BodyWriter::new(&proposer.cluster.bodies(), &pieces());
    body.write(format!("Subject: {id}\r\n\r\ntext\r\n").as_bytes(), push).await.map_err(text)?;
    let body = body.finish(push).await.map_err(text)?;
    let arrival = Arrival { id, mail: Mail::default(), body, submitter: None, recorded_as: None };
    let recipient = Address::parse(&address).map_err(text)?;
    let targets = [LocalTarget::new(account, address, recipient, None)];
    let results = node.delivery.deliver_in(row.shard, proposer.operation(), &arrival, &targets).await.map_err(text)?;
    results.into_iter().try_for_each(|result| result.map_err(text))
}

fn text(error: impl std::fmt::Debug) -> String {
    format!("{error:?}")
}
