//! The commands that only the HTTP API has: overview, history, searches, and the import of a whole file.

use super::account_table::{AccountTable, TableReport};
use super::history::{History, HistorySpan};
use super::overview::{ClusterMap, Overview};
use super::search::{
    AccountPage, AccountSearch, AliasPage, AliasSearch, DomainPage, DomainSearch, QueueDetails, QueuePage, QueueSearch,
};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Each is answered by the [`ConsoleReply`] of the same name.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ConsoleCommand {
    /// Health, and what needs attention. Works without a quorum.
    Overview,
    /// Nodes, shards and moves. Works without a quorum.
    Cluster,
    /// The figures of all nodes over time.
    History(HistorySpan),
    /// A page of the caller's domains.
    Domains(DomainSearch),
    /// A page of the accounts in the caller's domains.
    Accounts(AccountSearch),
    /// A page of the aliases in the caller's domains.
    Aliases(AliasSearch),
    /// A page of the queue.
    Queue(QueueSearch),
    /// The queued message with this id.
    Queued(String),
    /// Checks or imports a file of accounts.
    Table(AccountTable),
    /// Makes a job of the backup command that gave this reply. Answered by [`ConsoleReply::Job`].
    Detach(super::BackupReply),
    /// The backup job with this id, whichever node runs it.
    Job(String),
}

/// The reply to a [`ConsoleCommand`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ConsoleReply {
    Overview(Overview),
    Cluster(ClusterMap),
    History(Box<History>),
    Domains(DomainPage),
    Accounts(AccountPage),
    Aliases(AliasPage),
    Queue(QueuePage),
    Queued(Box<QueueDetails>),
    Table(TableReport),
    Job(Box<super::BackupJob>),
}

impl fmt::Display for ConsoleCommand {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            ConsoleCommand::Overview => "overview",
            ConsoleCommand::Cluster => "cluster map",
            ConsoleCommand::History(_) => "history",
            ConsoleCommand::Domains(_) => "domain search",
            ConsoleCommand::Accounts(_) => "account search",
            ConsoleCommand::Aliases(_) => "alias search",
            ConsoleCommand::Queue(_) => "queue search",
            ConsoleCommand::Queued(_) => "queue show",
            ConsoleCommand::Table(_) => "account table",
            ConsoleCommand::Detach(_) | ConsoleCommand::Job(_) => "backup job",
        })
    }
}
