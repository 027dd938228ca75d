//! `--wait`: asks the node again and again how far something is, and prints each step on standard error.

use super::exit::{Exit, Failure};
use mail_api::admin::{ErrorKind, command};
use mail_core::health::fault_tolerance::{causes, health};
use mail_core::health::zones::{drained_warning, stop_warning};
use mail_core::units::count;
use node_server::admin::{Client, ClientError, NodeItem, RemovedAccount};
use node_server::limits::CLI_WAIT_INTERVAL;

/// Returns when `look` finds nothing more to wait for; until then it gives what is left.
#[expect(clippy::disallowed_methods, reason = "an interval between questions, on a thread of its own")]
pub(super) fn until_done(mut look: impl FnMut() -> Result<Option<String>, Failure>) -> Result<Exit, Failure> {
    let mut last = String::new();
    while let Some(left) = look()? {
        if left != last {
            eprintln!("{left}");
            last = left;
        }
        std::thread::sleep(CLI_WAIT_INTERVAL);
    }
    if !last.is_empty() {
        eprintln!("done");
    }
    Ok(Exit::Done)
}

/// How far a node is from being safe to stop.
pub(super) struct Drain {
    leads: u64,
    /// Why the others could not commit without it.
    pub needed: Option<String>,
    /// Where writes would stop if the other drained nodes were stopped too.
    pub with_drained: Option<String>,
    /// Which zones may not fail while it is stopped.
    pub zones_at_risk: Option<String>,
    /// With fewer than three voters in a group, each is always needed.
    can_be_spared: bool,
}

impl Drain {
    pub fn poll(client: &mut Client, name: &str) -> Result<Drain, Failure> {
        let nodes = client.call(command::NodeList)?;
        let shards = client.call(command::ShardList)?;
        let node = nodes.iter().find(|node| node.name == name);
        let health = health(&nodes, &shards);
        let needed = (node.is_some() && nodes.len() > 1 && !health.may_lose(name)).then(|| {
            let mut causes = causes(&shards);
            let detours = nodes.iter().flat_map(|node| node.broken_links.iter().map(move |link| (node, link)));
            let carried = detours.filter(|(_, link)| link.via.iter().any(|via| via == name));
            causes.extend(carried.map(|(node, link)| format!("{} reaches {} only through it", node.name, link.peer)));
            format!(
                "stopping {name} now would stop writes: {}",
                if causes.is_empty() { health.text } else { causes.join(", ") }
            )
        });
        let can_be_spared = shards.iter().all(|shard| shard.replicas.iter().filter(|at| at.voter).count() > 2);
        let zones_at_risk = stop_warning(&nodes, &shards, name);
        let with_drained = drained_warning(&nodes, &shards, name);
        Ok(Drain { leads: node.map_or(0, |node| node.leads), needed, with_drained, zones_at_risk, can_be_spared })
    }
}

/// Until a drained node leads nothing, and the others could commit without it.
pub fn for_drain(client: &mut Client, name: &str) -> Result<Exit, Failure> {
    until_done(|| {
        let Drain { leads, needed, can_be_spared, .. } = Drain::poll(client, name)?;
        Ok(if leads > 0 {
            Some(format!("{name} leads {}", count(leads, "group", "groups")))
        } else {
            needed.filter(|_| can_be_spared)
        })
    })
}

/// Until a node has left the cluster. When it is the node that is asked, it stops then.
pub fn for_removal(client: &mut Client, name: &str) -> Result<Exit, Failure> {
    let is_asked = find(client, name)?.is_some_and(|node| node.here);
    until_done(|| match left_on(client, name) {
        Err(Failure::Client(ClientError::Broken(_) | ClientError::NotRunning(_))) if is_asked => Ok(None),
        // It gives up its replica of the directory before it stops.
        Err(Failure::Client(ClientError::Node(error))) if is_asked && error.kind == ErrorKind::Unavailable => {
            Ok(Some(format!("{name} is leaving")))
        }
        left => left,
    })
}

fn left_on(client: &mut Client, name: &str) -> Result<Option<String>, Failure> {
    if find(client, name)?.is_none() {
        return Ok(None);
    }
    let shards = client.call(command::ShardList)?;
    let left = shards.iter().filter(|shard| shard.replicas.iter().any(|replica| replica.node == name)).count();
    Ok(Some(if left == 0 {
        format!("{name} is leaving")
    } else {
        format!("{name} still has replicas of {}", count(left, "group", "groups"))
    }))
}

fn find(client: &mut Client, name: &str) -> Result<Option<NodeItem>, Failure> {
    Ok(client.call(command::NodeList)?.into_iter().find(|node| node.name == name))
}

/// Until the mail of a removed account is off the disk.
pub fn for_mail(client: &mut Client, removed: &RemovedAccount) -> Result<Exit, Failure> {
    let command = command::AccountLeft { account: removed.id, shard: removed.shard };
    until_done(|| {
        Ok(client.call(command.clone())?.map(|messages| format!("{} left", count(messages, "message", "messages"))))
    })
}
