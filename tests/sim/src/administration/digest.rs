//! A doubtful message arrives in Junk and is never read. Exactly one digest reaches the inbox before it expires,
//! whichever nodes lead the shard meanwhile.

use super::accounts::{import, pause};
use super::{execute, on};
use crate::world::admin_node::Node;
use crate::world::administration::DOMAIN;
use crate::world::application::pieces;
use crate::world::{LOOK, World};
use cluster::runtime::sleep;
use mail_core::body::BodyWriter;
use mail_flow::recipients::LocalTarget;
use mail_flow::scripts::Arrival;
use model::mailbox::view;
use model::{MessageId, Read, ReadError};
use protocols_base::address::Address;
use protocols_smtp::Mail;
use std::sync::Arc;
use std::time::Duration;

const MESSAGE: &[u8] = b"X-Junk-Score: yes, 5.1 of 5;\r\nReceived: by node\r\nSubject: doubtful\r\n\r\ntext\r\n";
/// Longer than the retention of Junk and an election, so that a second digest would be seen.
const WATCH: Duration = Duration::from_secs(8);

/// Runs until the digest has arrived.
pub async fn run(world: Arc<World>) {
    let world = &*world;
    let mut random = world.random.lock().fork();
    while execute(world, import(address())).await.result.is_err() {
        pause(&mut random).await;
    }
    let mut first = None;
    loop {
        let new_id = |node: Arc<Node>| async move { node.mailboxes.proposer().operation() };
        if first.is_none() {
            first = on(world, world.any_machine(), new_id).await;
        }
        if let Some(id) = first
            && on(world, world.any_machine(), |node| deliver(node, id)).await.flatten().is_some()
        {
            break;
        }
        pause(&mut random).await;
    }
    while counts(world).await == [0, 1] {
        sleep(4 * LOOK).await;
    }
    sleep(WATCH).await;
    let [digests, junk] = counts(world).await;
    if digests != 1 {
        world.violation(format!("digest: {digests} digests for one doubtful message, and {junk} messages in Junk"));
    }
}

fn address() -> String {
    format!("doubter@{DOMAIN}")
}

async fn deliver(node: Arc<Node>, id: MessageId) -> Option<()> {
    let (account, row) = node.directory.account(&address()).ok()??;
    let proposer = node.mailboxes.proposer();
    let push = || proposer.cluster.push(row.shard);
    let mut body = BodyWriter::new(&proposer.cluster.bodies(), &pieces());
    body.write(MESSAGE, push).await.ok()?;
    let body = body.finish(push).await.ok()?;
    let arrival = Arrival { id, mail: Mail::default(), body, submitter: None, recorded_as: None };
    let targets = [LocalTarget::new(account, address(), Address::parse(&address()).ok()?, Some("Junk".to_owned()))];
    let results = node.delivery.deliver_in(row.shard, proposer.operation(), &arrival, &targets).await.ok()?;
    results.iter().all(Result::is_ok).then_some(())
}

/// The messages in the inbox and in Junk.
async fn counts(world: &World) -> [u64; 2] {
    loop {
        match on(world, world.any_machine(), read_counts).await.flatten() {
            Some(counts) => return counts,
            None => sleep(4 * LOOK).await,
        }
    }
}

async fn read_counts(node: Arc<Node>) -> Option<[u64; 2]> {
    let (account, row) = node.directory.account(&address()).ok()??;
    let read = move |from: &dyn Read| -> Result<[u64; 2], ReadError> {
        let count = |name| view::folder_by_name(from, account, name).map(|it| it.map_or(0, |it| it.row.messages));
        Ok([count("INBOX")?, count("Junk")?])
    };
    node.mailboxes.read(row.shard, read).await.ok()
}
