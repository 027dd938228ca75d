//! The commands that only the HTTP API has: overview, history, searches, and the import of a whole file.

use super::prelude::*;

commands! { Console:
    /// Health, and what needs attention. Works without a quorum.
    "console/overview" ConsoleOverview -> "console/overview" Overview {
        text: "overview",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Nodes, shards and moves. Works without a quorum.
    "console/cluster" ConsoleCluster -> "console/cluster" ClusterMap {
        text: "cluster map",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// The figures of all nodes over time.
    "console/history" ConsoleHistory(span: HistorySpan) -> "console/history" History {
        text: "history",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Searches only the caller's domains.
    "console/domains" ConsoleDomains(search: DomainSearch) -> "console/domains" DomainPage {
        text: "domain search",
        rights: allow(ALL, []), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Searches only the caller's domains.
    "console/accounts" ConsoleAccounts(search: AccountSearch) -> "console/accounts" AccountPage {
        text: "account search",
        rights: allow(ALL, []), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Searches only the caller's domains.
    "console/aliases" ConsoleAliases(search: AliasSearch) -> "console/aliases" AliasPage {
        text: "alias search",
        rights: allow(ALL, []), effect: Reads, risk: Harmless,
        redact: |page, viewer| {
            page.items.iter_mut().for_each(|alias| alias.dead_ends.retain(|target| !is_hidden(target, viewer)))
        },
    }

    "console/queue" ConsoleQueue(search: QueueSearch) -> "console/queue" QueuePage {
        text: "queue search",
        rights: allow(&[HelpDesk, ReadOnly], []), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Reads the message's header only for an administrator.
    "console/queued" ConsoleQueued(id: String) -> "console/queued" QueueDetails {
        text: "queue show",
        rights: allow(&[HelpDesk, ReadOnly], []), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Checks or imports a file of accounts. It changes things only through [`super::AccountImport`], as its caller.
    /// Before it is parsed, any table may have an administrator.
    "console/table" ConsoleTable(table: AccountTable) -> "console/table" TableReport {
        text: "account table",
        rights: allow(&[DomainAdmin], []), effect: Reads, risk: dangerous_if(!table.dry_run), redact: nothing,
    }
}
