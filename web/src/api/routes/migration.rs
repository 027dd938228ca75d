//! Accounts with their password hashes, out of and into a cluster.

use super::shared::Cursor;
use crate::api::prelude::*;
use mail_api::admin::ImportItem;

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
            let command = AdminCommand::AccountExport { after: cursor.number()? };
            let (items, next) = ask!(call, command, AdminReply::Exported { items, next } => (items, next))?;
            Ok(Items { items, next: next.map(|next| next.to_string()) })
        }),
        get(
            "/export/aliases",
            "exportAliases",
            "Export aliases; lists lack targets",
            async |call, Cursor { cursor }| {
                let items =
                    ask!(call, AdminCommand::AliasExport { after: cursor }, AdminReply::Aliases(items) => items)?;
                Ok(Items { next: items.last().map(|item| item.address.clone()), items })
            },
        ),
        post(
            "/account-batches",
            "addAccounts",
            "Add many accounts",
            async |call, AccountBatch { accounts, dry_run }| {
                let command = if dry_run {
                    AdminCommand::AccountCheck { accounts }
                } else {
                    AdminCommand::AccountImport { accounts }
                };
                ask!(call, command, AdminReply::Imported(outcomes) => Items::all(outcomes))
            },
        ),
    ]
}
