//! Administrators who change settings at the same moment on different nodes. `checks/settings.rs` looks at the result.

use super::execute;
use crate::world::World;
use crate::world::administration::Administration;
use cluster::runtime::sleep;
use futures::future::join_all;
use mail_api::admin::{SettingsEdit, command};
use std::sync::Arc;
use std::time::Duration;

/// All their changes fit into the history.
const ROUNDS: u64 = 8;

/// Runs for about `length`.
pub async fn run(world: Arc<World>, administration: Arc<Administration>, length: Duration) {
    let mut random = world.random.lock().fork();
    for round in 1..=ROUNDS {
        let (number, days) = (round.to_string(), format!("{round}d"));
        change(&world, &administration, &[("junk-score", "5"), ("reject-score", "")]).await;
        // The first two are valid alone, but not together.
        let racing: [&[(&str, &str)]; 3] = [
            &[("junk-score", "")],
            &[("reject-score", "9")],
            &[("recipients-per-hour", &number), ("undelete-retention", &days)],
        ];
        join_all(racing.map(|values| change(&world, &administration, values))).await;
        sleep(Duration::from_millis(random.below(length.as_secs() * 1_500 / ROUNDS + 1))).await;
    }
}

/// Sets all values in one command. An empty one unsets.
pub async fn change(world: &World, administration: &Administration, values: &[(&str, &str)]) {
    let items = |value: &str| value.split_whitespace().map(str::to_owned).collect();
    let values = values.iter().map(|(name, value)| ((*name).to_owned(), items(value))).collect();
    let edit = SettingsEdit { values, confirmed: true, ..SettingsEdit::default() };
    let answer = execute(world, command::SettingsChange(edit)).await;
    match (answer.reply::<command::SettingsChange>(), answer.result) {
        (Some(outcome), _) => administration.settings.lock().push(outcome),
        (_, Err(reason)) if reason.contains("require junk-score") => {}
        (_, other) => world.violation(format!("settings: a change was answered with {other:?}")),
    }
}
