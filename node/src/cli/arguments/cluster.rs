//! Commands about the cluster: tokens, nodes, shards, disaster recovery.

use super::{Consent, Listing};
use clap::Subcommand;
use mail::limits::admin::TOKEN_VALID_SECONDS_MAX;
use node_server::config::HostPort;
use std::path::PathBuf;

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
        #[arg(long)]
        write: bool,
        /// Skip this log entry and lose its change (last resort). All replicas of the shard must skip the same entries
        #[arg(long, value_name = "INDEX", requires = "write")]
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

/// `cluster …`
#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// Replace the damaged database of a stopped node with new replicas from the other nodes
    #[command(after_help = "Stop the node first, and start it afterwards. Its old data is set aside, not deleted.\n\
        Example:\n  mailnode cluster rebuild --data /srv/mail")]
    Rebuild {
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Take over the mail that only another data directory of this cluster has
    #[command(
        after_help = "Run it on a running node, which must be able to write to DIRECTORY. Messages, queued mail \
        and accounts return.\nExample:\n  mailnode cluster salvage /var/lib/mailnode/old"
    )]
    Salvage {
        /// The data directory of a node that was given up
        directory: PathBuf,
        /// Whether to ask
        #[command(flatten)]
        consent: Consent,
    },
    /// List the salvaged mail on this node that has not returned, or put it into an account
    #[command(after_help = "Examples:\n  mailnode cluster set-aside\n  \
        mailnode cluster set-aside ann@example.org --into ann.old@example.org")]
    SetAside {
        /// An owner from the list
        #[arg(requires = "into")]
        owner: Option<String>,
        /// The account that gets this owner's mail
        #[arg(long, value_name = "ADDRESS", requires = "owner")]
        into: Option<String>,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Turn a stopped node into a single-node cluster after quorum is permanently lost
    #[command(
        after_help = "Stop the node first. The command lists possible data loss before it changes anything.\nIt refuses while most of the other nodes answer.\nExample:\n  mailnode cluster recover --data /srv/mail"
    )]
    Recover {
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

/// A time with a unit, in seconds.
pub(super) fn parse_validity(text: &str) -> Result<u64, String> {
    let expected =
        || format!("expected a duration from 1m to {}d, such as 30m, 1h or 2d", TOKEN_VALID_SECONDS_MAX / 86_400);
    mail::units::seconds(text).filter(|seconds| (60..=TOKEN_VALID_SECONDS_MAX).contains(seconds)).ok_or_else(expected)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_are_good_for_a_time_with_a_unit() {
        let seconds = |text: &str| parse_validity(text).ok();
        assert_eq!(
            [seconds("90s"), seconds("30m"), seconds("1h"), seconds("1w")].map(Option::unwrap),
            [90, 1_800, 3_600, 604_800]
        );
        for text in ["", "h", "1", "1y", "59s", "31d", "-1h", "99999999999999999999d", "1ü"] {
            assert!(parse_validity(text).is_err(), "{text}");
        }
    }
}
