//! Seeds with an administrator. Every node runs `mail_operations::admin` and `mail_flow::jobs` over its own replica of the directory.
//! Some of these seeds have mail clients too, whose accounts `users` adds to the directory.
//!
//! ```text
//! accounts, dkim, settings → execute → world::admin_node (Admin, Jobs) → cluster
//! world::admin_node → world::internet: DNS, and the receivers of reports
//! ```

pub mod accounts;
mod audit;
mod caps;
pub mod certificates;
mod departures;
mod digest;
pub mod dkim;
mod domain_rename;
mod junk;
mod lists;
mod login_source;
mod password_link;
pub mod settings;
mod spam;
pub mod users;

use crate::executor;
use crate::network::Machine;
use crate::world::admin_node::Node;
use crate::world::administration::{Administration, DOMAIN};
use crate::world::{LOOK, World, reports};
use cluster::runtime::sleep;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::AdminService;
use mail_api::admin::{AdminCommand, AdminReply, Caller, command};
use mail_core::limits::ADMIN_PROPOSE_TIMEOUT;
use mail_core::replication::propose::propose_until;
use model::directory::DirectoryCommand;
use model::{Command, GroupId, Reply};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// Accounts that a run creates.
const ACCOUNTS: u64 = 8;

/// Adds the domains that exist before the faults begin.
pub async fn prepare(world: &World) {
    execute(world, command::DomainAdd { name: DOMAIN.to_owned() }).await;
    lists::prepare(world).await;
    login_source::prepare(world).await;
    for domain in dkim::OLD_DOMAINS {
        let command = Command::Directory(DirectoryCommand::AddDomain { name: domain.to_owned() });
        let added = on(world, 1, |node| async move {
            let proposer = node.mailboxes.proposer();
            propose_until(&proposer.cluster, GroupId::DIRECTORY, proposer.operation(), command, ADMIN_PROPOSE_TIMEOUT)
                .await
        });
        if !matches!(added.await, Some(Ok(Reply::Done))) {
            world.violation(format!("admin: {domain} cannot be added"));
        }
    }
}

/// The administrators of a run whose faults last for `length`. Reports become due meanwhile.
pub fn clients(
    world: &Arc<World>,
    administration: &Arc<Administration>,
    length: Duration,
) -> Vec<BoxFuture<'static, ()>> {
    reports::begin(administration, length);
    *administration.incidents.window.lock() = Some((cluster::runtime::Instant::now(), length));
    let account = |number| accounts::run(world.clone(), administration.clone(), number, length).boxed();
    let lists = (0..lists::ADMINISTRATORS).map(|number| lists::run(world.clone(), number).boxed());
    let steps = length.as_secs() / 2;
    let domain = |name| dkim::run(world.clone(), administration.clone(), name, steps).boxed();
    let domains = dkim::OLD_DOMAINS.into_iter().skip(1).chain(dkim::NEW_DOMAINS);
    let certificates = certificates::run(world.clone(), administration.ca.clone()).boxed();
    let settings = settings::run(world.clone(), administration.clone(), length).boxed();
    let source = login_source::run(world.clone(), administration.login_source.clone(), length).boxed();
    (0..ACCOUNTS)
        .map(account)
        .chain(lists)
        .chain(domains.map(domain))
        .chain([
            certificates,
            settings,
            source,
            audit::run(world.clone()).boxed(),
            caps::run(world.clone()).boxed(),
            departures::run(world.clone()).boxed(),
            spam::run(world.clone(), length).boxed(),
            junk::run(world.clone(), length).boxed(),
            digest::run(world.clone()).boxed(),
            domain_rename::run(world.clone()).boxed(),
        ])
        .collect()
}

/// The final answer to a command.
#[derive(Debug)]
pub struct Answer {
    /// The reply, or why the command was refused.
    pub result: Result<AdminReply, String>,
    /// Whether an earlier attempt has an unknown outcome: it may have been applied, or be applied at any later time.
    pub was_retried: bool,
    /// The machine that answered.
    pub machine: Machine,
}

impl Answer {
    /// `None` when it was refused or replayed, or is the reply to another command.
    pub fn reply<C: mail_api::admin::Command>(&self) -> Option<C::Reply> {
        C::decode(self.result.clone().ok()?)
    }
}

/// Repeats a command on random machines until one executes or refuses it.
pub async fn execute(world: &World, command: impl Into<AdminCommand>) -> Answer {
    execute_as(world, &Caller::local("root"), command.into()).await
}

async fn execute_as(world: &World, caller: &Caller, command: AdminCommand) -> Answer {
    let mut was_retried = false;
    loop {
        let machine = world.any_machine();
        if node_of(world, machine).is_some() {
            let (caller, command) = (caller.clone(), command.clone());
            match on(world, machine, move |node| async move { node.admin.handle(caller, command).await }).await {
                Some(Ok(reply)) => {
                    world.book.lock().commands += 1;
                    return Answer { result: Ok(reply), was_retried, machine };
                }
                Some(Err(error)) if error.is_refusal() => {
                    return Answer { result: Err(error.to_string()), was_retried, machine };
                }
                _ => was_retried = true,
            }
        }
        sleep(2 * LOOK).await;
    }
}

fn node_of(world: &World, machine: Machine) -> Option<Arc<Node>> {
    world.life(machine)?.admin.lock().clone()
}

/// Runs `work` as a task of a machine; `None` when its node does not run, or dies first.
pub async fn on<T, F>(world: &World, machine: Machine, work: impl FnOnce(Arc<Node>) -> F) -> Option<T>
where
    T: Send + 'static,
    F: Future<Output = T> + Send + 'static,
{
    let (owner, work) = (world.life(machine)?.owner, work(node_of(world, machine)?).boxed());
    let (sender, result) = oneshot::channel();
    executor::current().spawn_for(owner, Box::pin(async move { drop(sender.send(work.await)) }));
    result.await.ok()
}
