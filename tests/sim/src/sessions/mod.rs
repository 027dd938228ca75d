//! Mail sessions of simulated machines, and the clients that talk to them in bytes. A session is a task of a machine's life
//! that drives the product's own protocol machine and gives what it asks to the product's own application layer, as the drivers
//! of `node` do; it dies with the machine. There are no passwords: whoever names an account has proven it.
//!
//! ```text
//! user → imap_client → line ⇄ imap → mail::imap::MailboxSession → cluster
//! jmap_user, snoozer → jmap_client → mail::mailbox::Mailboxes::exchange → cluster
//! sender → line ⇄ smtp → mail::inbound::InboundSession → cluster
//! pop3_user → line ⇄ pop3 → mail::pop3::Inbox → cluster
//! filed_mail → mail::delivery::Delivery → cluster
//! ```

pub mod filed_mail;
pub mod guest;
pub mod here;
mod imap;
pub mod imap_client;
pub mod inbound;
pub mod jmap_client;
mod jmap_user;
mod last;
mod line;
mod pop3;
pub mod pop3_user;
pub mod reader;
pub mod screening;
mod sender;
pub mod sharer;
mod smtp;
pub mod snoozer;
mod user;

pub use jmap_user::JmapUser;
pub use last::read_everywhere;
pub use sender::Sender;
pub use user::User;

use super::executor;
use super::network::Machine;
use super::world::{SHARDS, World};
use line::Line;
use model::AccountId;
use std::net::IpAddr;
use std::sync::Arc;

/// What a session speaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Service {
    Imap,
    /// With the address of the client.
    Smtp(IpAddr),
    Pop3,
}

/// The accounts that are used through sessions alone; both live in the same shard.
pub fn accounts() -> [AccountId; 2] {
    let shards = u64::from(SHARDS);
    [AccountId(2_000 * shards), AccountId(2_001 * shards)]
}

/// A connection to a machine with a session at its other end; `None` when no node runs there.
fn connect(world: &World, machine: Machine, service: Service) -> Option<Line> {
    world.cluster(machine)?;
    let life = world.life(machine)?;
    let mailboxes = life.mailboxes.lock().clone()?;
    let (near, far) = Line::between(&world.links, machine);
    let session: futures::future::BoxFuture<'static, ()> = match service {
        Service::Imap => Box::pin(imap::serve(far, mailboxes)),
        Service::Smtp(peer) => Box::pin(smtp::serve(far, life.inbound.lock().clone()?, peer)),
        Service::Pop3 => Box::pin(pop3::serve(far, mailboxes)),
    };
    executor::current().spawn_for(life.owner, session);
    Some(near)
}

/// The name an account logs in with, which is the local part of its address.
fn name_of(account: AccountId) -> String {
    format!("w{}", account.0)
}

/// The account of such a name.
fn account_of(name: &str) -> Option<AccountId> {
    name.strip_prefix('w')?.parse().ok().map(AccountId)
}

/// Reads and changes of one mailbox by several clients at the same time, and mail that comes in meanwhile.
pub fn clients(world: &Arc<World>, number: u64) -> (Vec<User>, Sender) {
    let [shared, _] = accounts();
    let users = (0..2).map(|place| User::new(world, number + place, shared)).collect();
    (users, Sender::new(world, number + 2))
}
