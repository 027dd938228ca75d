//! Domains, their DNS records and their DKIM keys.

use super::shared::within;
use crate::api::prelude::*;
use crate::limits::API_VALID_SECONDS;
use mail_api::admin::{AddressChange, ChangeReport};

inputs! {
    struct NewDomain { name: String }
    struct Target { target: String }
    struct DomainRenaming {
        /// The new name.
        name: String,
        /// Changes nothing, and replies what would change.
        #[serde(default)]
        dry_run: bool,
    }
    struct DomainRemoval {
        /// Changes nothing, and replies what would change.
        #[serde(default)]
        dry_run: bool,
    }
    struct Mirroring {
        /// Without it, the domain becomes independent.
        target: Option<String>,
        /// Changes nothing, and replies what would change.
        #[serde(default)]
        dry_run: bool,
    }
    struct DnsQuery {
        /// Compares each record with what the DNS has.
        #[serde(default)]
        check: bool,
    }
    struct Rotation {
        /// Until the new keys sign: from a minute to 30 days. By default, two days after their records are published.
        overlap_seconds: Option<u64>,
    }
}

pub fn routes() -> Vec<Route> {
    vec![
        post("/domains", "addDomain", "Add a domain", async |call, NewDomain { name }| {
            call.done(command::DomainAdd { name }).await
        }),
        get("/domains/{domain}/inventory", "showDomainInventory", "List what it has", async |call, _: Nothing| {
            call.run(command::DomainShow { name: call.path("domain") }).await
        }),
        delete("/domains/{domain}", "removeDomain", "Remove an empty domain", async |call, _: Nothing| {
            call.done(command::DomainRemove { name: call.path("domain"), with_effects: false }).await
        }),
        post("/domains/{domain}/remove", "removeDomainWith", "Remove it, and get the effects", remove),
        post(
            "/domains/{domain}/rename",
            "renameDomain",
            "Move all to a new name",
            async |call, given: DomainRenaming| {
                call.run(command::DomainRename { old: call.path("domain"), new: given.name, dry_run: given.dry_run })
                    .await
            },
        ),
        put("/domains/{domain}/catch-all", "setCatchAll", "Set the catch-all address", |call, Target { target }| {
            catch_all(call, Some(target))
        }),
        delete("/domains/{domain}/catch-all", "removeCatchAll", "Reject unknown addresses", |call, _: Nothing| {
            catch_all(call, None)
        }),
        put("/domains/{domain}/alias-of", "setDomainAlias", "Mirror another domain", |call, Target { target }| {
            alias(call, Mirroring { target: Some(target), dry_run: false })
        }),
        delete("/domains/{domain}/alias-of", "removeDomainAlias", "Stop mirroring a domain", |call, _: Nothing| {
            alias(call, Mirroring { target: None, dry_run: false })
        }),
        post("/domains/{domain}/alias-of", "changeDomainAlias", "Start or stop mirroring, or try it out", alias),
        get(
            "/domains/{domain}/dns",
            "listDnsRecords",
            "List the records to publish",
            async |call, DnsQuery { check }| {
                call.run(command::DnsRecords { domain: call.path("domain"), check }).await.map(Items::all)
            },
        ),
        get("/domains/{domain}/dkim", "listDkimKeys", "List DKIM keys", async |call, _: Nothing| {
            call.run(command::DkimList { domain: call.path("domain") }).await.map(Items::all)
        }),
        post("/domains/{domain}/dkim", "rotateDkimKeys", "Rotate DKIM keys", async |call, given: Rotation| {
            let overlap_seconds = within("overlap_seconds", given.overlap_seconds, API_VALID_SECONDS)?;
            call.run(command::DkimRotate { domain: call.path("domain"), overlap_seconds }).await.map(Items::all)
        }),
    ]
}

async fn catch_all(call: Call, target: Option<String>) -> Result<AddressChange, Problem> {
    call.changed(command::CatchAll { domain: call.path("domain"), target }).await
}

async fn alias(call: Call, Mirroring { target, dry_run }: Mirroring) -> Result<ChangeReport, Problem> {
    let domain = call.path("domain");
    if dry_run {
        return call.run(command::DomainAliasDryRun { domain, target }).await;
    }
    call.run(command::DomainAlias { domain, target }).await
}

async fn remove(call: Call, DomainRemoval { dry_run }: DomainRemoval) -> Result<ChangeReport, Problem> {
    let name = call.path("domain");
    if dry_run {
        return call.run(command::DomainRemoveDryRun { name }).await;
    }
    call.run(command::DomainRemove { name, with_effects: true }).await.map(Option::unwrap_or_default)
}
