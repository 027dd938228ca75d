//! Overview, history, searchable lists, and the import of a table.

use crate::api::prelude::*;
use crate::limits::ACCOUNT_TABLE_BYTES_MAX;
use mail_api::admin::{AccountTable, HistorySpan};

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

pub fn routes() -> Vec<Route> {
    vec![
        get("/overview", "getOverview", "Show health and what needs attention", async |call, _: Nothing| {
            call.run(command::ConsoleOverview).await
        }),
        get("/cluster", "getCluster", "Show nodes, shards and moves", async |call, _: Nothing| {
            call.run(command::ConsoleCluster).await
        }),
        get("/history", "getHistory", "Show figures over time", async |call, query: HistoryQuery| {
            call.run(command::ConsoleHistory(query.span.unwrap_or_default())).await
        }),
        get("/domains", "listDomains", "List or search domains", async |call, query| {
            call.run(command::ConsoleDomains(query)).await
        }),
        get("/accounts", "listAccounts", "List or search accounts", async |call, query| {
            call.run(command::ConsoleAccounts(query)).await
        }),
        get("/aliases", "listAliases", "List or search aliases", async |call, query| {
            call.run(command::ConsoleAliases(query)).await
        }),
        get("/queue", "listQueue", "List or search the queue", async |call, query| {
            call.run(command::ConsoleQueue(query)).await
        }),
        get("/queue/{id}", "getQueuedMessage", "Show a queued message", async |call, _: Nothing| {
            call.run(command::ConsoleQueued(call.path("id"))).await
        }),
        upload("/account-table", "importAccountTable", "Import a file of accounts", async |call, query: TableQuery| {
            let (dry_run, without_passwords) = (query.dry_run == Some(true), query.without_passwords == Some(true));
            call.run(command::ConsoleTable(AccountTable { bytes: call.body.to_vec(), dry_run, without_passwords }))
                .await
        })
        .body_limit(ACCOUNT_TABLE_BYTES_MAX),
    ]
}
