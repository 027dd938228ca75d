//! Commands about tokens, nodes and shards, and how they are shown.

use crate::cli::arguments::{Consent, Listing};
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print, show};
use crate::cli::run::done;
use crate::cli::time::parse_validity;
use crate::cli::{consent, waiting};
use clap::Subcommand;
use mail_api::admin::{DiskState, command};
use mail_core::health::fault_tolerance::describe;
use mail_core::health::{removal_warning, witness, zones};
use mail_core::units::count;
use mail_operations::limits::admin::CLOCK_OFFSET_WARNED_MS;
use node_server::admin::{Client, InvitationItem, MoveItem, NodeItem, ReplicaItem, ShardItem, group_name, ranges};
use node_server::config::HostPort;
use node_server::terminal::{Destructive, table};

/// `token …`
#[derive(Debug, Subcommand)]
pub enum TokenCommand {
    /// Create a single-use join token and print the join command
    #[command(after_help = "Examples:\n  mailnode token create\n  mailnode token create --valid 1d --json")]
    Create {
        /// Token lifetime, such as 30m, 1h or 2d
        #[arg(long, value_name = "TIME", default_value = "1h", value_parser = parse_validity)]
        valid: u64,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// List open, used and expired tokens
    List(Listing),
    /// Revoke an unused token
    #[command(add = Destructive)]
    Revoke {
        /// Token ID from `token list`, or the token itself
        token: String,
    },
}

/// `node …`
#[derive(Debug, Subcommand)]
pub enum NodeCommand {
    /// List nodes
    List(Listing),
    /// Prepare a node for a restart: transfer its leaderships and ask its clients to reconnect
    #[command(add = Destructive)]
    Drain {
        /// Node name
        name: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
        /// Wait until the node leads no group and, with three or more nodes, the others can commit without it
        #[arg(long)]
        wait: bool,
    },
    /// Return a drained node to service
    Undrain {
        /// Node name
        name: String,
    },
    /// Remove a node permanently, after moving its replicas to other nodes
    #[command(add = Destructive)]
    Remove {
        /// Node name
        name: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
        /// Wait until the node has left the cluster
        #[arg(long)]
        wait: bool,
    },
    /// Replace a node permanently, moving its replicas to a node that has already joined
    #[command(add = Destructive)]
    Replace {
        /// Node to remove
        old: String,
        /// Replacement node
        new: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
        /// Wait until the old node has left the cluster
        #[arg(long)]
        wait: bool,
    },
    /// Make this witness a full node: it restarts and copies all mail from the other nodes
    #[command(after_help = "Run it on the witness, while all other nodes are running.")]
    #[command(add = Destructive)]
    Promote {
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
    /// Set the zone of a node: the site or rack that it may fail with
    #[command(
        after_help = "A node that is started with --zone returns to that zone at each start.\nExample:\n  mailnode node zone mail2 berlin"
    )]
    Zone {
        /// Node name
        name: String,
        /// Zone name
        #[arg(required_unless_present = "off", value_parser = mail_core::settings::parse::zone)]
        zone: Option<String>,
        /// Make the node a zone of its own
        #[arg(long, conflicts_with = "zone", add = Destructive)]
        off: bool,
    },
    /// Set a node's new address when it cannot be discovered automatically
    #[command(
        after_help = "Use this when all nodes changed address at once. Run it on one node, once for each unreachable node.\nExample:\n  mailnode node address mail2 192.0.2.12:7025"
    )]
    Address {
        /// Node name
        name: String,
        /// New address of the node's cluster port
        #[arg(value_name = "HOST:PORT")]
        address: HostPort,
    },
}

/// `shard …`
#[derive(Debug, Subcommand)]
pub enum ShardCommand {
    /// List shards with their leaders and replicas
    List(Listing),
    /// Move a replica to another node
    Move {
        /// Shard number
        #[arg(value_parser = clap::value_parser!(u32).range(1..=i64::from(model::limits::SHARDS)))]
        shard: u32,
        /// Source node
        from: String,
        /// Destination node
        to: String,
    },
    /// Diagnose and repair a replica on this node that has stopped or has missing files
    #[command(
        after_help = "Nothing is changed without --write.\nExamples:\n  mailnode shard repair 3\n  mailnode shard repair 3 --write"
    )]
    Repair {
        /// Shard number, or 0 for the directory
        #[arg(value_parser = clap::value_parser!(u32).range(0..=i64::from(model::limits::SHARDS)))]
        shard: u32,
        /// Apply the repair instead of only reporting problems
        #[arg(long, add = Destructive)]
        write: bool,
        /// Skip this log entry and lose its change (last resort). All replicas of the shard must skip the same entries
        #[arg(long, value_name = "INDEX", requires = "write", add = Destructive)]
        skip_entry: Option<u64>,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Distribute replicas evenly across nodes
    Rebalance {
        /// Show the planned moves without making them
        #[arg(long)]
        dry_run: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
}

pub(in crate::cli) fn token(client: &mut Client, command: TokenCommand) -> Result<Exit, Failure> {
    match command {
        TokenCommand::Create { valid, listing } => create_token(client, valid, listing),
        TokenCommand::Revoke { token } => done(client, command::TokenRevoke { id: token }),
        TokenCommand::List(how) => {
            let tokens = client.call(command::TokenList)?;
            let row = |token: &InvitationItem| {
                let used_by = token.used_by.clone().unwrap_or_default();
                vec![token.id.clone(), token.state.clone(), token.expires.clone(), used_by]
            };
            show(&tokens, how, &["ID", "STATE", "EXPIRES", "USED BY"], row)
        }
    }
}

fn create_token(client: &mut Client, valid: u64, listing: Listing) -> Result<Exit, Failure> {
    let token = client.call(command::TokenCreate { valid_seconds: valid })?;
    let join = token.join_command();
    if listing.json {
        let id = token.id();
        return json(&serde_json::json!({ "id": id, "token": token.token, "address": token.address, "join": join }));
    }
    let minutes = count(token.valid_seconds / 60, "minute", "minutes");
    print(&format!(
        "Run this on the new machine within {minutes} (the token works once):\n\n  {join}\n\n\
         For its DNS records and checks too, give the same options to: mailnode setup\n"
    ))
}

pub(in crate::cli) fn node(client: &mut Client, command: NodeCommand) -> Result<Exit, Failure> {
    match command {
        NodeCommand::List(how) => {
            let nodes = client.call(command::NodeList)?;
            if how.json { json(&nodes) } else { print(&table(&node_rows(&nodes))) }
        }
        NodeCommand::Drain { name, consent, wait } => {
            let drain = waiting::Drain::poll(client, &name)?;
            if let Some(reason) = drain.needed.or(drain.with_drained).or(drain.zones_at_risk) {
                eprintln!("warning: {reason}");
            }
            consent::ask(consent, &drain_effect(&client.call(command::NodeList)?, &name))?;
            done(client, command::NodeDrain { name: name.clone() })?;
            if wait { waiting::for_drain(client, &name) } else { Ok(Exit::Done) }
        }
        NodeCommand::Undrain { name } => done(client, command::NodeUndrain { name }),
        NodeCommand::Remove { name, consent, wait } => {
            warn_of_removal(client, &name)?;
            consent::require(consent, &format!("{name} will be permanently removed from the cluster."))?;
            done(client, command::NodeRemove { name: name.clone() })?;
            if wait { waiting::for_removal(client, &name) } else { Ok(Exit::Done) }
        }
        NodeCommand::Replace { old, new, consent, wait } => {
            warn_of_removal(client, &old)?;
            consent::require(consent, &format!("{old} will be permanently removed from the cluster."))?;
            done(client, command::NodeReplace { old: old.clone(), new })?;
            if wait { waiting::for_removal(client, &old) } else { Ok(Exit::Done) }
        }
        NodeCommand::Promote { consent } => promote(client, consent),
        NodeCommand::Zone { name, zone, off } => {
            let exit = done(client, command::NodeZone { name: name.clone(), zone: zone.filter(|_| !off) })?;
            eprintln!("note: if {name} is started with --zone, change that too: it applies again at each start");
            Ok(exit)
        }
        NodeCommand::Address { name, address } => {
            done(client, command::NodeAddress { name: name.clone(), address: address.to_string() })?;
            print(&format!("{name} is reachable at {address}\n"))
        }
    }
}

fn promote(client: &mut Client, consent: Consent) -> Result<Exit, Failure> {
    consent::require(consent, "This witness will become a full node for good, and needs the disk space of one.")?;
    let next = if client.call(command::NodePromote)? {
        "The node restarts as a full node."
    } else {
        "The node stops, and cannot restart by itself because it has given up root. Start it again now."
    };
    print(&format!(
        "{next}\nIt then copies the mail from the other nodes; to follow that: mailnode status\n\
         Remove --witness from its configuration, and afterwards publish its records: mailnode dns DOMAIN\n"
    ))
}

fn drain_effect(nodes: &[NodeItem], name: &str) -> String {
    if nodes.iter().any(|node| node.witness && node.name == name) {
        return format!("{name} is a witness and has no clients. While it is stopped, both full nodes are needed.");
    }
    let copies =
        if witness::is_one_of_pair(nodes, name) { " While it is stopped, older mail has one live copy." } else { "" };
    format!("{name} will ask its clients to reconnect and stop accepting new sessions.{copies}")
}

fn warn_of_removal(client: &mut Client, name: &str) -> Result<(), Failure> {
    let (nodes, shards) = (client.call(command::NodeList)?, client.call(command::ShardList)?);
    for reason in removal_warning(&nodes, &shards, name).into_iter().chain(zones::removal_warning(&nodes, name)) {
        eprintln!("warning: {reason}");
    }
    Ok(())
}

pub(in crate::cli) fn shard(client: &mut Client, command: ShardCommand) -> Result<Exit, Failure> {
    match command {
        ShardCommand::List(how) => shards_shown(&client.call(command::ShardList)?, how),
        ShardCommand::Move { shard, from, to } => done(client, command::ShardMove { shard, from, to }),
        ShardCommand::Repair { shard, write, skip_entry, consent, listing } => {
            if let Some(entry) = skip_entry {
                consent::require(
                    consent,
                    &format!("{}: the change in entry {entry} will be lost.", group_name(shard)),
                )?;
            }
            let report = client.call(command::ShardRepair { shard, write, skip_entry })?;
            if listing.json { json(&report) } else { print(&report.lines().join("\n")) }
        }
        ShardCommand::Rebalance { dry_run, listing } => {
            moves_shown(&client.call(command::ShardRebalance { dry_run })?, dry_run, listing)
        }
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
pub(in crate::cli) fn node_rows(nodes: &[NodeItem]) -> Vec<Vec<String>> {
    let titles = ["NODE", "STATE", "LEADS", "HOLDS", "LAG", "CLOCK", "RTT", "RELEASE", "ADDRESS", "DISK"];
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
            round_trip(node),
            node.version.clone(),
            node.address.clone(),
            disk(node),
        ]
    };
    let mut rows = Vec::from_iter(std::iter::once(titles.map(str::to_owned).to_vec()).chain(nodes.iter().map(row)));
    if nodes.iter().any(|node| node.zone.is_some()) {
        let zones = std::iter::once("ZONE").chain(nodes.iter().map(|node| node.zone.as_deref().unwrap_or("-")));
        rows.iter_mut().zip(zones).for_each(|(row, zone)| row.push(zone.to_owned()));
    }
    if nodes.iter().any(|node| node.witness) {
        let roles = nodes.iter().map(|node| if node.witness { "witness" } else { "full" });
        rows.iter_mut().zip(std::iter::once("ROLE").chain(roles)).for_each(|(row, role)| row.push(role.to_owned()));
    }
    rows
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

fn round_trip(node: &NodeItem) -> String {
    match node.round_trip_ms {
        Some(ms) => format!("{ms} ms"),
        None if node.here => "-".to_owned(),
        None => "?".to_owned(),
    }
}

fn clock(offset_ms: i64) -> String {
    if offset_ms.unsigned_abs() > CLOCK_OFFSET_WARNED_MS {
        format!("{:+} s!", offset_ms / 1_000)
    } else {
        format!("{offset_ms:+} ms")
    }
}

/// A table of shards, titles first: those that stand alike share a row.
pub(in crate::cli) fn shard_rows(shards: &[ShardItem]) -> Vec<Vec<String>> {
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
    if replica.witness {
        said.push("witness".to_owned());
    }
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
            witness: false,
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
            round_trip_ms: Some(31),
            disk_state: Some(DiskState::Hung),
            disk_free_bytes: Some(5 << 20),
            ..NodeItem::default()
        };
        let rows = table(&node_rows(&[node]));
        let expected =
            "b     active, unreachable  0      0      ?    -61 s!  31 ms  0.1.0    192.0.2.2:7025  5 MiB free, hung!\n";
        assert!(rows.ends_with(expected), "{rows}");
    }

    #[test]
    fn the_join_command_can_be_pasted() {
        let token = TokenItem { token: "MN1.a.b.c".into(), address: "192.0.2.1:7025".into(), valid_seconds: 60 };
        assert_eq!(token.join_command(), "mailnode --join 192.0.2.1:7025 --token MN1.a.b.c");
    }
}
