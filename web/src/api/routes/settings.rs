//! The cluster's settings and global Sieve scripts.

use crate::api::prelude::*;
use mail_api::admin::{SettingsEdit, SettingsOutcome};
use mail_api::gate::NETWORKS_SETTING;
use std::collections::BTreeMap;

inputs! {
    struct NewSettings {
        /// By name. An empty list unsets. A login is the user name and the password on two lines.
        values: BTreeMap<String, Vec<String>>,
        /// Only reports what would change.
        #[serde(default)]
        dry_run: bool,
        /// As `--yes` on the command line.
        #[serde(default)]
        confirmed: bool,
    }
    struct ScriptText { text: String }
}

#[derive(Serialize, ToSchema)]
struct SieveScript {
    name: String,
    text: String,
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/settings", "listSettings", "List settings, without secrets", async |call, _: Nothing| {
            call.run(command::SettingsList).await.map(Items::all)
        }),
        patch("/settings", "changeSettings", "Change some settings", |call, new| change(call, new, false)),
        put("/settings", "applySettings", "Set these settings and unset all others", |call, new| {
            change(call, new, true)
        }),
        get("/settings/history", "listSettingsHistory", "List the latest changes", async |call, _: Nothing| {
            call.run(command::SettingsHistory).await.map(Items::all)
        }),
        get("/sieve-scripts", "listSieveScripts", "List global Sieve scripts", async |call, _: Nothing| {
            let scripts = call.run(command::SieveList).await?;
            Ok(Items::all(scripts.into_iter().map(|(name, text)| SieveScript { name, text }).collect()))
        }),
        put("/sieve-scripts/{name}", "setSieveScript", "Store a global script", async |call, ScriptText { text }| {
            call.done(command::SieveSet { name: call.path("name"), text: Some(text) }).await
        }),
        delete("/sieve-scripts/{name}", "removeSieveScript", "Remove a global script", async |call, _: Nothing| {
            call.done(command::SieveSet { name: call.path("name"), text: None }).await
        }),
    ]
}

async fn change(call: Call, new: NewSettings, replace: bool) -> Result<SettingsOutcome, Problem> {
    let NewSettings { values, dry_run, confirmed } = new;
    if values.get(NETWORKS_SETTING).is_some_and(|value| call.services.gate.would_exclude(call.peer, value)) {
        return Err(Kind::Refused.because(format!(
            "{NETWORKS_SETTING} would lock you out; include your address {}, or use the command line",
            call.peer
        )));
    }
    call.run(command::SettingsChange(SettingsEdit { values, replace, dry_run, confirmed })).await
}
