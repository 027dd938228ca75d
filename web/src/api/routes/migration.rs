//! Accounts with their password hashes, out of and into a cluster.

use super::shared::{Cursor, inherited};
use crate::api::prelude::*;
use mail_api::admin::{ExportPage, ImportItem, ImportOutcome};

inputs! {
    struct AccountBatch {
        /// At most 500.
        accounts: Vec<ImportItem>,
        #[serde(default)]
        dry_run: bool,
    }
}

#[derive(Serialize, ToSchema)]
struct AddedAccounts {
    /// In the order of the accounts.
    items: Vec<ImportOutcome>,
    /// Always null.
    #[schema(required)]
    next: Option<String>,
    /// Lists, routes and the like that already name the new addresses.
    warnings: Vec<String>,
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
        post("/account-batches", "addAccounts", "Add many accounts", add_accounts),
    ]
}

async fn add_accounts(call: Call, AccountBatch { accounts, dry_run }: AccountBatch) -> Result<AddedAccounts, Problem> {
    let addresses: Vec<String> = accounts.iter().flat_map(ImportItem::addresses).collect();
    let warnings = inherited(&call, addresses).await;
    let items = match dry_run {
        true => call.run(command::AccountCheck { accounts }).await?,
        false => call.run(command::AccountImport { accounts }).await?,
    };
    Ok(AddedAccounts { items, next: None, warnings })
}
