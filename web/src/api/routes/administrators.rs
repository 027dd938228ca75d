//! Roles, API tokens and the audit log.

use super::shared::within;
use crate::api::prelude::*;
use crate::limits::{API_PAGE_ITEMS, API_PAGE_ITEMS_MAX};
use mail_api::admin::{ApiTokenCommand, ApiTokenItem, AuditQuery, Role};

inputs! {
    struct NewApiToken { name: String, role: Role, valid_seconds: u64 }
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
        get("/api-tokens", "listApiTokens", "List API tokens", async |call, _: Nothing| {
            tokens(call, ApiTokenCommand::List).await.map(Items::all)
        }),
        post("/api-tokens", "createApiToken", "Create an API token", async |call, new: NewApiToken| {
            let command = ApiTokenCommand::Create { name: new.name, role: new.role, valid_seconds: new.valid_seconds };
            tokens(call, command).await?.pop().ok_or_else(Problem::unexpected_reply)
        }),
        delete("/api-tokens/{name}", "revokeApiToken", "Revoke an API token", async |call, _: Nothing| {
            call.done(AdminCommand::ApiToken(ApiTokenCommand::Revoke { name: call.path("name") })).await
        }),
        get(
            "/audit",
            "listAudit",
            "List changes, newest first",
            async |call, AuditSearch { search, cursor, limit }| {
                let limit = within("limit", limit, 1..=API_PAGE_ITEMS_MAX)?.unwrap_or(API_PAGE_ITEMS) as usize;
                ask!(call, AdminCommand::Audit(AuditQuery { search, cursor, limit }), AdminReply::Audit(page) => page)
            },
        ),
    ]
}

async fn set_role(call: Call, role: Option<Role>) -> Result<(), Problem> {
    call.done(AdminCommand::AccountRole { address: call.path("address"), role }).await
}

async fn tokens(call: Call, command: ApiTokenCommand) -> Result<Vec<ApiTokenItem>, Problem> {
    ask!(call, AdminCommand::ApiToken(command), AdminReply::ApiTokens(items) => items)
}
