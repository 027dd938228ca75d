//! Commands about tokens, nodes and shards, and how they are shown.

use super::arguments::{Listing, NodeCommand, ShardCommand, TokenCommand};
use super::exit::{Exit, Failure};
use super::listing::{json, print, show};
use super::run::{done, unexpected};
use super::{consent, waiting};
use mail::health::fault_tolerance::describe;
use mail::limits::admin::CLOCK_OFFSET_WARNED_MS;
use mail_api::admin::DiskState;
use node_server::admin::{
    AdminCommand, AdminReply, Client, InvitationItem, MoveItem, NodeItem, ReplicaItem, ShardItem, group_name, ranges,
};
use node_server::terminal::table;

pub(super) fn token(client: &mut Client, command: TokenCommand) -> Result<Exit, Failure> {
    match command {
        TokenCommand::Create { valid, listing } => create_token(client, valid, listing),
        TokenCommand::Revoke { token } => done(client, AdminCommand::TokenRevoke { id: token }),
        TokenCommand::List(how) => {
            let AdminReply::Invitations(tokens) = client.call(AdminCommand::TokenList)? else {
                return Err(unexpected());
            };
            let row = |token: &InvitationItem| {
                let used_by = token.used_by.clone().unwrap_or_default();
                vec![token.id.clone(), token.state.clone(), token.expires.clone(), used_by]
            };
            show(&tokens, how, &["ID", "STATE", "EXPIRES", "USED BY"], row)
        }
    }
}

fn create_token(client: &mut Client, valid: u64, listing: Listing) -> Result<Exit, Failure> {
    let AdminReply::Token(token) = client.call(AdminCommand::TokenCreate { valid_seconds: valid })? else {
        return Err(unexpected());
    };
    let join = token.join_command();
    if listing.json {
        let id = token.id();
        return json(&serde_json::json!({ "id": id, "token": token.token, "address": token.address, "join": join }));
    }
    let minutes = token.valid_seconds / 60;
    print(&format!(
        "Run this on the new machine within {minutes} minutes (the token works once):\n\n  {join}\n\n\
         For its DNS records and checks too, give the same options to: mailnode setup\n"
    ))
}

pub(super) fn node(client: &mut Client, command: NodeCommand) -> Result<Exit, Failure> {
    match command {
        NodeCommand::List(how) => match client.call(AdminCommand::NodeList)? {
            AdminReply::Nodes(nodes) if how.json => json(&nodes),
            AdminReply::Nodes(nodes) => print(&table(&node_rows(&nodes))),
            _ => Err(unexpected()),
        },
        NodeCommand::Drain { name, consent, wait } => {
            if let Some(reason) = waiting::Drain::poll(client, &name)?.needed {
                eprintln!("warning: {reason}");
            }
            consent::ask(
                consent,
                &format!("{name} will ask its clients to reconnect and stop accepting new sessions."),
            )?;
            done(client, AdminCommand::NodeDrain { name: name.clone() })?;
            if wait { waiting::for_drain(client, &name) } else { Ok(Exit::Done) }
        }
        NodeCommand::Undrain { name } => done(client, AdminCommand::NodeUndrain { name }),
        NodeCommand::Remove { name, consent, wait } => {
            consent::ask(consent, &format!("{name} will be permanently removed from the cluster."))?;
            done(client, AdminCommand::NodeRemove { name: name.clone() })?;
            if wait { waiting::for_removal(client, &name) } else { Ok(Exit::Done) }
        }
        NodeCommand::Replace { old, new, consent, wait } => {
            consent::ask(consent, &format!("{old} will be permanently removed from the cluster."))?;
            done(client, AdminCommand::NodeReplace { old: old.clone(), new })?;
            if wait { waiting::for_removal(client, &old) } else { Ok(Exit::Done) }
        }
        NodeCommand::Address { name, address } => {
            done(client, AdminCommand::NodeAddress { name: name.clone(), address: address.to_string() })?;
            print(&format!("{name} is reachable at {address}\n"))
        }
    }
}

pub(super) fn shard(client: &mut Client, command: ShardCommand) -> Result<Exit, Failure> {
    match command {
        ShardCommand::List(how) => match client.call(AdminCommand::ShardList)? {
            AdminReply::Shards(shards) => shards_shown(&shards, how),
            _ => Err(unexpected()),
        },
        ShardCommand::Move { shard, from, to } => done(client, AdminCommand::ShardMove { shard, from, to }),
        ShardCommand::Repair { shard, write, skip_entry, consent, listing } => {
            if let Some(entry) = skip_entry {
                consent::ask(consent, &format!("{}: the change in entry {entry} will be lost.", group_name(shard)))?;
            }
            match client.call(AdminCommand::ShardRepair { shard, write, skip_entry })? {
                AdminReply::Repair(report) if listing.json => json(&report),
                AdminReply::Repair(report) => print(&report.lines().join("\n")),
                _ => Err(unexpected()),
            }
        }
        ShardCommand::Rebalance { dry_run, listing } => match client.call(AdminCommand::ShardRebalance { dry_run })? {
            AdminReply::Moves(moves) => moves_shown(&moves, dry_run, listing),
            _ => Err(unexpected()),
        },
    }
}

fn shards_shown(shards: &[ShardItem], how: Listing) -> Result<Exit, Failure> {
    let row = |shard: &ShardItem| vec![group_name(shard.shard), leader(shard), replicas(shard)];
    show(shards, how, &["SHARD", "LEADER", "REPLICAS"], row)
}

fn moves_shown(moves: &[MoveItem], dry_run: bool, how: Listing) -> Result<Exit, Failure> {
    if moves.is_empty() && !how.json {
        return print("replicas are already balanced\n");
    }
    let titles = ["SHARD", if dry_run { "WOULD MOVE FROM" } else { "FROM" }, "TO"];
    let name = |node: &Option<String>| node.clone().unwrap_or_else(|| "-".to_owned());
    show(moves, how, &titles, |item| vec![item.shard.to_string(), name(&item.from), name(&item.to)])
}

/// A table of nodes, titles first.
pub(super) fn node_rows(nodes: &[NodeItem]) -> Vec<Vec<String>> {
    let titles = ["NODE", "STATE", "LEADS", "HOLDS", "LAG", "CLOCK", "RELEASE", "ADDRESS", "DISK"];
    let row = |node: &NodeItem| {
        let state = match (node.reachable, node.here) {
            (false, _) => format!("{}, unreachable", node.standing.word()),
            (true, true) => format!("{}, this node", node.standing.word()),
            (true, false) => node.standing.word().to_owned(),
        };
        vec![
            node.name.clone(),
            state,
            node.leads.to_string(),
            node.replicas.to_string(),
            node.lag.map_or_else(|| "?".to_owned(), |lag| lag.to_string()),
            node.clock_offset_ms.map_or_else(|| "?".to_owned(), clock),
            node.version.clone(),
            node.address.clone(),
            disk(node),
        ]
    };
    std::iter::once(titles.map(str::to_owned).to_vec()).chain(nodes.iter().map(row)).collect()
}

fn disk(node: &NodeItem) -> String {
    let free = node.disk_free_bytes.map_or_else(|| "?".to_owned(), |bytes| format!("{} MiB free", bytes >> 20));
    let fault = match node.disk_state {
        None | Some(DiskState::Healthy) => return free,
        Some(DiskState::NearlyFull) => "nearly full",
        Some(DiskState::Full) => "full",
        Some(DiskState::Slow) => "slow",
        Some(DiskState::Failing) => "failing",
        Some(DiskState::Hung) => "hung",
    };
    format!("{free}, {fault}!")
}

fn clock(offset_ms: i64) -> String {
    if offset_ms.unsigned_abs() > CLOCK_OFFSET_WARNED_MS {
        format!("{:+} s!", offset_ms / 1_000)
    } else {
        format!("{offset_ms:+} ms")
    }
}

/// A table of shards, titles first: those that stand alike share a row.
pub(super) fn shard_rows(shards: &[ShardItem]) -> Vec<Vec<String>> {
    let mut alike: Vec<(Vec<u32>, [String; 2])> = Vec::new();
    for shard in shards {
        let cells = [leader(shard), replicas(shard)];
        match alike.iter_mut().find(|(numbers, other)| *other == cells && !numbers.contains(&0)) {
            Some((numbers, _)) => numbers.push(shard.shard),
            None => alike.push((vec![shard.shard], cells)),
        }
    }
    let row = |(numbers, cells): (Vec<u32>, [String; 2])| {
        let name = if numbers == [0] { group_name(0) } else { ranges(numbers.into_iter()) };
        [&[name], &cells[..]].concat()
    };
    let titles = ["SHARDS", "LEADER", "REPLICAS"].map(str::to_owned).to_vec();
    std::iter::once(titles).chain(alike.into_iter().map(row)).collect()
}

fn leader(shard: &ShardItem) -> String {
    shard.leader.clone().unwrap_or_else(|| "none".to_owned())
}

fn replicas(shard: &ShardItem) -> String {
    shard.replicas.iter().map(replica).collect::<Vec<_>>().join(", ")
}

fn replica(replica: &ReplicaItem) -> String {
    let mut said = Vec::new();
    if !replica.reachable {
        said.push("unreachable".to_owned());
    }
    if replica.stopped {
        said.push("has stopped".to_owned());
    }
    said.extend(replica.obstacle.map(|obstacle| describe(obstacle).to_owned()));
    if !replica.voter {
        said.push("non-voter".to_owned());
    }
    if let Some(lag) = replica.lag.filter(|lag| *lag > 0) {
        said.push(format!("{lag} behind"));
    }
    if said.is_empty() { replica.node.clone() } else { format!("{} ({})", replica.node, said.join(", ")) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_api::admin::TokenItem;

    fn held(shard: u32, leader: &str, nodes: &[&str]) -> ShardItem {
        let replica = |node: &&str| ReplicaItem {
            node: (*node).to_owned(),
            voter: true,
            reachable: true,
            stopped: false,
            obstacle: None,
            lag: Some(0),
        };
        ShardItem { shard, leader: Some(leader.to_owned()), term: 1, replicas: nodes.iter().map(replica).collect() }
    }

    #[test]
    fn shards_that_stand_alike_share_a_row_and_what_is_wrong_stands_behind_the_node() {
        let mut odd = held(3, "a", &["a", "b"]);
        odd.replicas[0].stopped = true;
        odd.replicas[1] = ReplicaItem { voter: false, lag: Some(7), ..odd.replicas[1].clone() };
        let shards = [
            held(0, "a", &["a", "b"]),
            held(1, "a", &["a", "b"]),
            held(2, "a", &["a", "b"]),
            odd,
            held(4, "b", &["b"]),
        ];
        let expected = "\
SHARDS     LEADER  REPLICAS
directory  a       a, b
1-2        a       a, b
3          a       a (has stopped), b (non-voter, 7 behind)
4          b       b
";
        assert_eq!(table(&shard_rows(&shards)), expected);
    }

    #[test]
    fn nodes_show_what_an_operator_looks_for() {
        let node = NodeItem {
            name: "b".into(),
            address: "192.0.2.2:7025".into(),
            version: "0.1.0".into(),
            clock_offset_ms: Some(-61_000),
            disk_state: Some(DiskState::Hung),
            disk_free_bytes: Some(5 << 20),
            ..NodeItem::default()
        };
        let rows = table(&node_rows(&[node]));
        let expected =
            "b     active, unreachable  0      0      ?    -61 s!  0.1.0    192.0.2.2:7025  5 MiB free, hung!\n";
        assert!(rows.ends_with(expected), "{rows}");
    }

    #[test]
    fn the_join_command_can_be_pasted() {
        let token = TokenItem { token: "MN1.a.b.c".into(), address: "192.0.2.1:7025".into(), valid_seconds: 60 };
        assert_eq!(token.join_command(), "mailnode --join 192.0.2.1:7025 --token MN1.a.b.c");
    }
}
