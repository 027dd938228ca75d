//! Storage quotas, and limits on outgoing mail.

use crate::api::prelude::*;
use mail_api::admin::{QuotaChange, SendingLimitChange};

inputs! {
    /// What is left out is unlimited.
    struct NewQuota { bytes: Option<u64>, messages: Option<u64> }
    /// What is left out is as in `default`.
    struct NewLimit { connections: Option<u32>, per_minute: Option<u32> }
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/quotas", "listQuotas", "List the quotas that are set", async |call, _: Nothing| {
            ask!(call, AdminCommand::QuotaList, AdminReply::Quotas(items) => items).map(Items::all)
        }),
        get(
            "/quotas/{of}",
            "showQuota",
            "Show the quota of an address, domain or `default`",
            async |call, _: Nothing| {
                let command = AdminCommand::Quota { of: call.path("of"), change: QuotaChange::Show };
                ask!(call, command, AdminReply::Quotas(items) => items)?.pop().ok_or_else(Problem::unexpected_reply)
            },
        ),
        put("/quotas/{of}", "setQuota", "Set a quota", |call, NewQuota { bytes, messages }| {
            quota(call, QuotaChange::Set { bytes, messages })
        }),
        delete("/quotas/{of}", "removeQuota", "Remove a quota", |call, _: Nothing| quota(call, QuotaChange::Remove)),
        get("/sending-limits", "listSendingLimits", "List limits on outgoing mail", async |call, _: Nothing| {
            ask!(call, AdminCommand::SendingLimitList, AdminReply::SendingLimits(items) => items).map(Items::all)
        }),
        put("/sending-limits/{of}", "setSendingLimit", "Limit a domain, relay or `default`", |call, new: NewLimit| {
            limit(call, SendingLimitChange::Set { connections: new.connections, per_minute: new.per_minute })
        }),
        delete("/sending-limits/{of}", "removeSendingLimit", "Remove a limit", |call, _: Nothing| {
            limit(call, SendingLimitChange::Remove)
        }),
    ]
}

async fn quota(call: Call, change: QuotaChange) -> Result<(), Problem> {
    call.done(AdminCommand::Quota { of: call.path("of"), change }).await
}

async fn limit(call: Call, change: SendingLimitChange) -> Result<(), Problem> {
    call.done(AdminCommand::SendingLimit { of: call.path("of"), change }).await
}
