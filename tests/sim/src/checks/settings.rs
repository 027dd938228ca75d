//! Changes of the settings are serial: the history has each acknowledged one, each starts from the result of the one
//! before and leaves a valid combination, and the last result is in force on all nodes.

use crate::administration::settings::change;
use crate::administration::{execute, on};
use crate::world::administration::Administration;
use crate::world::{LOOK, World};
use cluster::runtime::{sleep, timeout};
use mail_api::admin::{SettingTexts, command};
use mail_core::settings::Values;
use std::time::Duration;

/// The faults are over, and all replicas have caught up.
const PATIENCE: Duration = Duration::from_secs(20);

/// To be called after the faults.
pub async fn check(world: &World, administration: &Administration) {
    // Makes every change whose outcome is still unknown stale.
    change(world, administration, &[("greylist", "true")]).await;
    let answer = execute(world, command::SettingsHistory).await;
    let Some(history) = answer.reply::<command::SettingsHistory>() else {
        return world.violation("settings: there is no history".to_owned());
    };
    for outcome in administration.settings.lock().iter().filter(|outcome| !outcome.changes.is_empty()) {
        if !history.iter().any(|entry| entry.revision == outcome.revision && entry.changes == outcome.changes) {
            world.violation(format!("settings: an acknowledged change is lost: {outcome:?}"));
        }
    }
    let (mut texts, mut expected) = (SettingTexts::new(), Values::default());
    for entry in history.iter().rev() {
        for change in &entry.changes {
            if texts.insert(change.name.clone(), change.added.clone()).unwrap_or_default() != change.removed {
                world.violation(format!("settings: {entry:?} does not follow from the revision before"));
            }
        }
        match Values::checked(&texts) {
            Ok(values) => expected = values,
            Err(reason) => world.violation(format!("settings: revision {} is wrong: {reason}", entry.revision)),
        }
    }
    let changed = |all: &Values| (all.greylist, all.junk_score, all.reject_score, all.recipients_per_hour);
    for machine in world.full_machines() {
        let in_force = || on(world, machine, move |node| async move { changed(&node.settings.current()) });
        let converged = async {
            while in_force().await != Some(changed(&expected)) {
                sleep(LOOK).await;
            }
        };
        if timeout(PATIENCE, converged).await.is_err() {
            world.violation(format!("settings: machine {machine} does not have {texts:?}"));
        }
    }
}
