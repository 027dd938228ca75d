//! Accounts with their password hashes, out of and into a cluster.

use super::shared::Cursor;
use crate::api::prelude::*;
use mail_api::admin::{ExportPage, ImportItem};

inputs! {
    struct AccountBatch {
        /// At most 500.
        accounts: Vec<ImportItem>,
        #[serde(default)]
        dry_run: bool,
    }
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/export/accounts", "exportAccounts", "Export accounts with their hashes", async |call, cursor: Cursor| {
            let ExportPage { items, next } = call.run(command::AccountExport { after: cursor.number()? }).await?;
            Ok(Items { items, next: next.map(|next| next.to_string()) })
        }),
        get(
            "/export/aliases",
            "exportAliases",
            "Export aliases; lists lack targets",
            async |call, Cursor { cursor }| {
                let items = call.run(command::AliasExport { after: cursor }).await?;
                Ok(Items { next: items.last().map(|item| item.address.clone()), items })
            },
        ),
        post(
            "/account-batches",
            "addAccounts",
            "Add many accounts",
            async |call, AccountBatch { accounts, dry_run }| match dry_run {
                true => call.run(command::AccountCheck { accounts }).await.map(Items::all),
                false => call.run(command::AccountImport { accounts }).await.map(Items::all),
            },
        ),
    ]
}
