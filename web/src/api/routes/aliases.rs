//! Aliases and lists, which distribute mail, and groups, which share folders.

use super::shared::not_empty;
use crate::api::prelude::*;
use mail_api::admin::{AddressChange, ChangeReport};

inputs! {
    struct Targets { targets: Vec<String> }
    struct Members { members: Vec<String> }
    struct GroupChange {
        /// To remove none removes all, and so the group.
        members: Vec<String>,
        /// False removes them.
        add: bool,
        /// Gives a new group the shares and lists that already name it.
        #[serde(default)]
        reuse: bool,
        /// Only lists the effects.
        #[serde(default)]
        dry_run: bool,
    }
    struct Senders {
        /// `anyone` alone, or any of `members`, `accounts`, addresses and `@domain`s.
        senders: Vec<String>,
    }
    #[derive(Serialize)]
    struct MembersSendAs {
        /// Whether members may send as the alias without a grant.
        allowed: bool,
    }
}

pub fn routes() -> Vec<Route> {
    vec![
        put("/aliases/{address}", "setAlias", "Add or replace an alias", async |call, Targets { targets }| {
            let targets = not_empty("targets", targets)?;
            call.changed(command::AliasAdd { address: call.path("address"), targets }).await
        }),
        delete("/aliases/{address}", "removeAlias", "Remove an alias", async |call, _: Nothing| {
            call.changed(command::AliasRemove { address: call.path("address") }).await
        }),
        post("/aliases/{address}/members", "addMembers", "Add members", async |call, Members { members }| {
            change_alias(&call, not_empty("members", members)?, true).await
        }),
        delete("/aliases/{address}/members/{member}", "removeMember", "Remove a member", async |call, _: Nothing| {
            change_alias(&call, vec![call.path("member")], false).await
        }),
        put("/aliases/{address}/senders", "setSenders", "Restrict the senders", async |call, Senders { senders }| {
            let (address, senders) = (call.path("address"), not_empty("senders", senders)?);
            call.changed(command::AliasSenders { address, senders }).await
        }),
        get(
            "/aliases/{address}/send-as",
            "getAliasSendAs",
            "Whether members may send as it",
            async |call, _: Nothing| send_as(&call, None).await,
        ),
        put(
            "/aliases/{address}/send-as",
            "setAliasSendAs",
            "Let members send as it",
            async |call, new: MembersSendAs| send_as(&call, Some(new.allowed)).await,
        ),
        get("/groups", "listGroups", "List groups", async |call, _: Nothing| {
            call.run(command::GroupList).await.map(Items::all)
        }),
        delete("/groups/{name}", "removeGroup", "Remove a group", async |call, _: Nothing| {
            change_group(&call, Vec::new(), false).await
        }),
        post("/groups/{name}/changes", "changeGroup", "Add or remove members, and get the effects", report_group),
        post("/groups/{name}/members", "addGroupMembers", "Create or extend a group", async |call, new: Members| {
            change_group(&call, not_empty("members", new.members)?, true).await
        }),
        delete("/groups/{name}/members/{member}", "removeGroupMember", "Remove a member", async |call, _: Nothing| {
            change_group(&call, vec![call.path("member")], false).await
        }),
    ]
}

async fn send_as(call: &Call, allowed: Option<bool>) -> Result<MembersSendAs, Problem> {
    let allowed = call.run(command::AliasSendAs { address: call.path("address"), allowed }).await?;
    Ok(MembersSendAs { allowed })
}

async fn change_alias(call: &Call, members: Vec<String>, add: bool) -> Result<AddressChange, Problem> {
    call.changed(command::AliasMembers { address: call.path("address"), members, add }).await
}

async fn report_group(call: Call, change: GroupChange) -> Result<ChangeReport, Problem> {
    let GroupChange { members, add, reuse, dry_run } = change;
    let (name, members) = (call.path("name"), if add { not_empty("members", members)? } else { members });
    if dry_run {
        return call.run(command::GroupDryRun { name, members, add, reuse }).await;
    }
    call.run(command::Group { name, members, add, reuse, with_effects: true }).await.map(Option::unwrap_or_default)
}

async fn change_group(call: &Call, members: Vec<String>, add: bool) -> Result<(), Problem> {
    call.done(command::Group { name: call.path("name"), members, add, reuse: false, with_effects: false }).await
}
