//! Mail sessions of simulated machines, and the clients that talk to them in bytes. A session is a task of a machine's life
//! that drives the product's own protocol machine and gives what it asks to the product's own application layer, as the drivers
//! of `node` do; it dies with the machine. There are no passwords: whoever names an account has proven it.
//!
//! ```text
//! user → imap_client → line ⇄ imap → mail_access::imap::MailboxSession → cluster
//! jmap_user, organiser, snoozer → jmap_client → mail_mailbox::Mailboxes::exchange → cluster
//! dav_client → mail_access::dav_service::DavBackend → cluster
//! sender → line ⇄ smtp → mail_flow::inbound::InboundSession → cluster
//! pop3_user → line ⇄ pop3 → mail_access::pop3::Inbox → cluster
//! filed_mail → mail_flow::delivery::Delivery → cluster
//! ```

pub mod dav_client;
pub mod filed_mail;
pub mod guest;
mod imap;
pub mod imap_client;
pub mod jmap_client;
mod jmap_guest;
mod jmap_user;
mod last;
mod line;
pub mod mask_user;
pub mod organiser;
mod pop3;
pub mod pop3_user;
pub mod reminded;
pub mod screening;
mod sender;
pub mod sharer;
mod smtp;
pub mod snoozer;
mod user;

pub use jmap_user::JmapUser;
pub use last::read_everywhere;
pub use sender::{Sender, Sent};
pub use user::User;

use super::executor;
use super::network::Machine;
use super::world::World;
use crate::world::application::accounts;
use line::Line;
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

/// Reads and changes of one mailbox by several clients at the same time, and mail that comes in meanwhile.
pub fn clients(world: &Arc<World>, number: u64) -> (Vec<User>, Sender) {
    let [shared, _] = accounts();
    let users = (0..2).map(|place| User::new(world, number + place, shared)).collect();
    (users, Sender::new(world, number + 2))
}
