//! Accounts: their names, forwarding, vacation replies and send-as grants.

use super::shared::{AddedAccount, inherited, not_empty};
use crate::api::prelude::*;
use mail_api::admin::{AddressChange, ChangeReport, FolderRetention, Forwarding, Vacation};

inputs! {
    struct NewAccount {
        address: String,
        /// Generated if left out.
        password: Option<String>,
    }
    struct Enabled { enabled: bool }
    struct Shared { shared: bool }
    struct DisplayName { name: String }
    struct EnabledChange {
        enabled: bool,
        /// Only lists the effects.
        #[serde(default)]
        dry_run: bool,
    }
    struct NewAddress {
        address: String,
        /// Renames it even if an archive rule of its domain then no longer covers it.
        #[serde(default)]
        end_archiving: bool,
        /// Only lists the effects.
        #[serde(default)]
        dry_run: bool,
    }
    struct Removal {
        /// First ends its access, and cancels the future meetings that it organises.
        #[serde(default)]
        cancel_meetings: bool,
        /// The lists, forwardings and grants of other domains keep the address, whose domain moves to another server.
        #[serde(default)]
        keep_references: bool,
        /// Only lists the effects.
        #[serde(default)]
        dry_run: bool,
    }
    struct NewForwarding { targets: Vec<String>, keeps_copy: bool }
    /// Times are in RFC 3339. While a reply is on, fields that are left out stay.
    struct NewVacation { from: Option<String>, until: Option<String>, subject: Option<String>, text: Option<String> }
    struct NewRetention {
        /// Its full name.
        folder: String,
        /// 0 keeps the mail. Null leaves it to the site's default.
        days: Option<u32>,
    }
    struct SendAs {
        /// Addresses and `@domain`s.
        senders: Vec<String>,
    }
}

pub fn routes() -> Vec<Route> {
    accounts().into_iter().chain(mail_handling()).collect()
}

fn accounts() -> Vec<Route> {
    vec![
        post("/accounts", "addAccount", "Add an account", async |call, NewAccount { address, password }| {
            let warnings = inherited(&call, vec![address.clone()]).await;
            let added = call.run(command::AccountAdd { address, password, admin: false }).await;
            added.map(|password| AddedAccount { password, warnings })
        }),
        get("/accounts/{address}", "showAccount", "Show an account", async |call, _: Nothing| {
            call.run(command::AccountShow { address: call.path("address") }).await
        }),
        get("/accounts/{address}/inventory", "showAccountInventory", "List what it has", async |call, _: Nothing| {
            call.run(command::AccountInventory { address: call.path("address"), references_only: false }).await
        }),
        delete("/accounts/{address}", "removeAccount", "Remove an account and its mail", async |call, _: Nothing| {
            call.run(command::AccountRemove { address: call.path("address") }).await
        }),
        post(
            "/accounts/{address}/remove",
            "removeAccountWith",
            "Remove it, with options",
            async |call, new: Removal| {
                let (address, Removal { cancel_meetings, keep_references, dry_run }) = (call.path("address"), new);
                call.run(command::AccountRemoval { address, cancel_meetings, keep_references, dry_run }).await
            },
        ),
        put(
            "/accounts/{address}/enabled",
            "setEnabled",
            "Allow or refuse logins",
            async |call, Enabled { enabled }| {
                call.done(command::AccountEnable { address: call.path("address"), enabled }).await
            },
        ),
        // `PUT` was released without content, so it cannot carry the warnings.
        post("/accounts/{address}/enabled", "changeEnabled", "Allow or refuse logins, and get warnings", set_enabled),
        put("/accounts/{address}/shared", "setShared", "Mark a shared mailbox", async |call, Shared { shared }| {
            call.done(command::AccountShare { address: call.path("address"), shared }).await
        }),
        put("/accounts/{address}/name", "setName", "Set the display name", async |call, DisplayName { name }| {
            call.changed(command::AccountName { address: call.path("address"), name }).await
        }),
        post("/accounts/{address}/rename", "renameAccount", "Change the address", rename),
    ]
}

fn mail_handling() -> Vec<Route> {
    vec![
        put("/accounts/{address}/forward", "setForwarding", "Forward mail", async |call, new: NewForwarding| {
            let targets = not_empty("targets", new.targets)?;
            forward(call, Some(Forwarding { targets, keeps_copy: new.keeps_copy })).await
        }),
        delete("/accounts/{address}/forward", "stopForwarding", "Stop forwarding", |call, _: Nothing| {
            forward(call, None)
        }),
        get("/accounts/{address}/vacation", "showVacation", "Show the vacation reply", async |call, _: Nothing| {
            call.run(command::VacationShow { address: call.path("address") }).await
        }),
        put("/accounts/{address}/vacation", "setVacation", "Set the vacation reply", async |call, new: NewVacation| {
            let NewVacation { from, until, subject, text } = new;
            let new = Some(Vacation { enabled: true, from, until, subject, text });
            call.run(command::VacationSet { address: call.path("address"), vacation: new }).await
        }),
        delete("/accounts/{address}/vacation", "endVacation", "End the vacation reply", async |call, _: Nothing| {
            call.run(command::VacationSet { address: call.path("address"), vacation: None }).await
        }),
        get("/accounts/{address}/retention", "listFolderRetention", "List retentions", async |call, _: Nothing| {
            call.run(command::RetentionList { address: call.path("address") }).await.map(Items::all)
        }),
        put("/accounts/{address}/retention", "setFolderRetention", "Set a folder's retention", set_retention),
        get(
            "/accounts/{address}/send-as-lists",
            "listSendAsLists",
            "Lists it may send as",
            async |call, _: Nothing| {
                call.run(command::AccountSendAsLists { address: call.path("address") }).await.map(Items::all)
            },
        ),
        post("/accounts/{address}/send-as", "addSendAs", "Allow other senders", async |call, SendAs { senders }| {
            send_as(&call, not_empty("senders", senders)?, true).await
        }),
        delete("/accounts/{address}/send-as/{sender}", "removeSendAs", "Revoke a sender", async |call, _: Nothing| {
            send_as(&call, vec![call.path("sender")], false).await
        }),
        get("/accounts/{address}/sieve-errors", "listSieveErrors", "List Sieve errors", async |call, _: Nothing| {
            call.run(command::SieveFailures { address: call.path("address") }).await.map(Items::all)
        }),
    ]
}

async fn set_enabled(call: Call, EnabledChange { enabled, dry_run }: EnabledChange) -> Result<ChangeReport, Problem> {
    let address = call.path("address");
    if dry_run {
        return call.run(command::AccountEnableDryRun { address, enabled }).await;
    }
    call.run(command::AccountEnable { address, enabled }).await.map(Option::unwrap_or_default)
}

async fn rename(call: Call, given: NewAddress) -> Result<ChangeReport, Problem> {
    let (old, NewAddress { address: new, end_archiving, dry_run }) = (call.path("address"), given);
    if dry_run {
        return call.run(command::AccountRenameDryRun { old, new, end_archiving }).await;
    }
    call.run(command::AccountRename { old, new, end_archiving }).await
}

async fn forward(call: Call, forward: Option<Forwarding>) -> Result<AddressChange, Problem> {
    call.changed(command::AccountForward { address: call.path("address"), forward }).await
}

async fn send_as(call: &Call, senders: Vec<String>, add: bool) -> Result<(), Problem> {
    call.done(command::AccountSendAs { address: call.path("address"), senders, add }).await
}

async fn set_retention(call: Call, NewRetention { folder, days }: NewRetention) -> Result<FolderRetention, Problem> {
    call.run(command::RetentionSet { address: call.path("address"), folder, days }).await
}
