//! An administrator who adds domains, lists their DKIM keys and publishes the records, while the leader's jobs create and
//! rotate keys too. `checks/dkim_keys.rs` looks at the keys in the end.

use super::execute;
use crate::world::World;
use crate::world::administration::Administration;
use cluster::runtime::sleep;
use mail_api::admin::{DkimKeyItem, command};
use std::sync::Arc;
use std::time::Duration;

/// In the directory without keys when the faults begin, as an earlier release leaves a domain. Only the jobs touch the first.
pub const OLD_DOMAINS: [&str; 3] = ["idle.example", "old1.example", "old2.example"];
/// Added during the faults.
pub const NEW_DOMAINS: [&str; 2] = ["new1.example", "new2.example"];

/// Looks after one domain. Each command is given twice within milliseconds, so that the two race.
pub async fn run(world: Arc<World>, administration: Arc<Administration>, domain: &'static str, steps: u64) {
    let mut random = world.random.lock().fork();
    if NEW_DOMAINS.contains(&domain) {
        sleep(Duration::from_millis(random.range(1, 3_000))).await;
        let add = || execute(&world, command::DomainAdd { name: domain.to_owned() });
        futures::future::join(add(), add()).await;
    }
    let rotates_at = random.below(steps);
    for step in 0..steps {
        let rotates = step == rotates_at;
        let delay = Duration::from_micros(random.below(15_000));
        let second = async {
            sleep(delay).await;
            publish(&world, &administration, domain, rotates).await
        };
        futures::future::join(publish(&world, &administration, domain, rotates), second).await;
        sleep(Duration::from_millis(random.range(1, 3_000))).await;
    }
}

/// Lists or rotates the keys, publishes their records, and returns them.
pub async fn publish(world: &World, administration: &Administration, domain: &str, rotates: bool) -> Vec<DkimKeyItem> {
    // A replica that lags refuses to list a new domain.
    let keys = match rotates {
        true => execute(world, command::DkimRotate { domain: domain.to_owned(), overlap_seconds: Some(0) })
            .await
            .reply::<command::DkimRotate>(),
        false => execute(world, command::DkimList { domain: domain.to_owned() }).await.reply::<command::DkimList>(),
    };
    let keys = keys.unwrap_or_default();
    for DkimKeyItem { state, record, selector, .. } in &keys {
        let (name, text) =
            (record.name.trim_end_matches('.').to_owned(), record.value.replace("\" \"", "").replace('"', ""));
        if state == "signing" {
            administration.signing_keys.lock().insert((name.clone(), text.clone()));
        }
        let mut records = administration.internet.records.lock();
        if state == "waiting" && !records.contains_key(&name) {
            world.violation(format!(
                "dkim: key {selector} of {domain} is activated, but its record was never published"
            ));
        }
        records.insert(name, text);
    }
    keys
}
