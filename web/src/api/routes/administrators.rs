//! Roles, API tokens and the audit log.

use super::shared::within;
use crate::api::prelude::*;
use crate::limits::{API_PAGE_ITEMS, API_PAGE_ITEMS_MAX};
use mail_api::admin::{AuditQuery, Role};

inputs! {
    struct NewApiToken { name: String, role: Role, valid_seconds: u64 }
    struct NewRole {
        /// Null removes the role.
        role: Option<Role>,
    }
    struct AuditSearch {
        /// Text in the actor, peer or action.
        search: Option<String>,
        /// The `next` of the page before.
        cursor: Option<String>,
        /// 1 to 1,000; by default 50.
        limit: Option<u64>,
    }
}

pub fn routes() -> Vec<Route> {
    vec![
        put("/accounts/{address}/role", "setRole", "Give an account a role", |call, role| set_role(call, Some(role))),
        delete("/accounts/{address}/role", "removeRole", "Remove the role", |call, _: Nothing| set_role(call, None)),
        // `PUT` and `DELETE` were released without content, so they cannot carry the warnings.
        post("/accounts/{address}/role", "changeRole", "Change the role, with warnings", async |call, new: NewRole| {
            call.changed(command::AccountRole { address: call.path("address"), role: new.role }).await
        }),
        get("/api-tokens", "listApiTokens", "List API tokens", async |call, _: Nothing| {
            call.run(command::ApiTokenList).await.map(Items::all)
        }),
        post("/api-tokens", "createApiToken", "Create an API token", async |call, new: NewApiToken| {
            let command = command::ApiTokenCreate { name: new.name, role: new.role, valid_seconds: new.valid_seconds };
            call.run(command).await.map(|[token]| token)
        }),
        delete("/api-tokens/{name}", "revokeApiToken", "Revoke an API token", async |call, _: Nothing| {
            call.done(command::ApiTokenRevoke { name: call.path("name") }).await
        }),
        get(
            "/audit",
            "listAudit",
            "List changes, newest first",
            async |call, AuditSearch { search, cursor, limit }| {
                let limit = within("limit", limit, 1..=API_PAGE_ITEMS_MAX)?.unwrap_or(API_PAGE_ITEMS) as usize;
                call.run(command::Audit(AuditQuery { search, cursor, limit })).await
            },
        ),
    ]
}

async fn set_role(call: Call, role: Option<Role>) -> Result<(), Problem> {
    call.done(command::AccountRole { address: call.path("address"), role }).await
}
