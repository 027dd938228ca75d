//! Overview, history, searchable lists, and the import of a table.

use crate::api::prelude::*;
use crate::limits::ACCOUNT_TABLE_BYTES_MAX;
use mail_api::admin::{AccountTable, ConsoleCommand, ConsoleReply, HistorySpan};

inputs! {
    struct HistoryQuery {
        /// How far back; an hour by default.
        #[schema(inline)]
        span: Option<HistorySpan>,
    }

    struct TableQuery {
        /// Only says what would happen.
        dry_run: Option<bool>,
        /// Accepts lines without a password or hash. Nobody can log in to those accounts until one is set.
        without_passwords: Option<bool>,
    }
}

/// Runs a [`ConsoleCommand`] and unwraps the reply of the same name.
macro_rules! console {
    ($call:expr, $name:ident $(($argument:expr))?) => {{
        let command = AdminCommand::Console(ConsoleCommand::$name $(($argument))?);
        ask!($call, command, AdminReply::Console(ConsoleReply::$name(reply)) => reply)
    }};
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/overview", "getOverview", "Show health and what needs attention", async |call, _: Nothing| {
            console!(call, Overview)
        }),
        get("/cluster", "getCluster", "Show nodes, shards and moves", async |call, _: Nothing| console!(call, Cluster)),
        get("/history", "getHistory", "Show figures over time", async |call, query: HistoryQuery| {
            console!(call, History(query.span.unwrap_or_default())).map(|history| *history)
        }),
        get("/domains", "listDomains", "List or search domains", async |call, query| console!(call, Domains(query))),
        get("/accounts", "listAccounts", "List or search accounts", async |call, query| {
            console!(call, Accounts(query))
        }),
        get("/aliases", "listAliases", "List or search aliases", async |call, query| console!(call, Aliases(query))),
        get("/queue", "listQueue", "List or search the queue", async |call, query| console!(call, Queue(query))),
        get("/queue/{id}", "getQueuedMessage", "Show a queued message", async |call, _: Nothing| {
            console!(call, Queued(call.path("id"))).map(|details| *details)
        }),
        upload("/account-table", "importAccountTable", "Import a file of accounts", async |call, query: TableQuery| {
            let (dry_run, without_passwords) = (query.dry_run == Some(true), query.without_passwords == Some(true));
            console!(call, Table(AccountTable { bytes: call.body.to_vec(), dry_run, without_passwords }))
        })
        .body_limit(ACCOUNT_TABLE_BYTES_MAX),
    ]
}
