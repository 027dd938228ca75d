//! Storage quotas, and limits on outgoing mail.

use crate::api::prelude::*;
use mail_api::admin::SendingLimitChange;

inputs! {
    /// What is left out is unlimited.
    struct NewQuota { bytes: Option<u64>, messages: Option<u64> }
    /// What is left out is as in `default`.
    struct NewLimit { connections: Option<u32>, per_minute: Option<u32> }
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/quotas", "listQuotas", "List the quotas that are set", async |call, _: Nothing| {
            call.run(command::QuotaList).await.map(Items::all)
        }),
        get(
            "/quotas/{of}",
            "showQuota",
            "Show the quota of an address, domain or `default`",
            async |call, _: Nothing| call.run(command::QuotaShow { of: call.path("of") }).await.map(|[quota]| quota),
        ),
        put("/quotas/{of}", "setQuota", "Set a quota", async |call, NewQuota { bytes, messages }| {
            call.done(command::QuotaSet { of: call.path("of"), bytes, messages }).await
        }),
        delete("/quotas/{of}", "removeQuota", "Remove a quota", async |call, _: Nothing| {
            call.done(command::QuotaRemove { of: call.path("of") }).await
        }),
        get("/sending-limits", "listSendingLimits", "List limits on outgoing mail", async |call, _: Nothing| {
            call.run(command::SendingLimitList).await.map(Items::all)
        }),
        put("/sending-limits/{of}", "setSendingLimit", "Limit a domain, relay or `default`", |call, new: NewLimit| {
            limit(call, SendingLimitChange::Set { connections: new.connections, per_minute: new.per_minute })
        }),
        delete("/sending-limits/{of}", "removeSendingLimit", "Remove a limit", |call, _: Nothing| {
            limit(call, SendingLimitChange::Remove)
        }),
    ]
}

async fn limit(call: Call, change: SendingLimitChange) -> Result<(), Problem> {
    call.done(command::SendingLimit { of: call.path("of"), change }).await
}
