//! Problems that begin one after the other and last until the webhook has heard of them, and the alerts that arrive.

use cluster::runtime::{Instant, sleep};
use futures::future::BoxFuture;
use mail_operations::alerts::{Alerts, Host, Kind, Observation, Options, Problem, Sensor};
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Problems in a run.
pub const PROBLEMS: u32 = 8;
/// The domain of the address that receives alerts.
pub const DOMAIN: &str = "alerts.example";

/// What all machines observe, and their webhook.
#[derive(Default)]
pub struct Incidents {
    /// When the first problem begins, and how long it takes until all have.
    pub window: Mutex<Option<(Instant, Duration)>>,
    /// The ids of accepted requests, by subject and event.
    pub posted: Mutex<BTreeMap<(String, String), BTreeSet<String>>>,
}

/// Reports the problems that exist now.
pub struct IncidentSensor(pub Arc<Incidents>);

impl Sensor for IncidentSensor {
    fn kinds(&self) -> &'static [Kind] {
        &[Kind::Disk]
    }

    fn observe<'a>(&'a mut self, _: &'a Alerts) -> BoxFuture<'a, Result<Observation, String>> {
        let (window, posted) = (*self.0.window.lock(), self.0.posted.lock());
        let has_begun =
            |number: &u32| window.is_some_and(|(start, length)| start.elapsed() >= length * *number / PROBLEMS);
        let begun = (0..PROBLEMS).filter(has_begun).map(|number| number.to_string());
        let open = begun.filter(|subject| !posted.contains_key(&(subject.clone(), "begin".to_owned())));
        let problems = open.map(|subject| Problem::new(Kind::Disk, &subject, "low")).collect();
        Box::pin(std::future::ready(Ok(Observation { problems, unknown: Vec::new() })))
    }
}

impl Host for Incidents {
    fn options(&self) -> Options {
        Options {
            to: Some(vec![format!("operator@{DOMAIN}")]),
            webhook: Some(format!("https://{DOMAIN}/")),
            delay: Duration::from_millis(600),
            block_lists: Vec::new(),
        }
    }

    fn post<'a>(&'a self, _: &'a str, json: String) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move {
            if mail_core::ids::random::<1>()[0] < 50 {
                return Err("refused".to_owned());
            }
            let body: serde_json::Value = serde_json::from_str(&json).expect("JSON");
            let [subject, event, id] =
                ["subject", "event", "id"].map(|name| body[name].as_str().expect("a text").to_owned());
            self.posted.lock().entry((subject, event)).or_default().insert(id);
            sleep(Duration::from_millis(80)).await;
            Ok(())
        })
    }

    fn save(&self, _: String) -> BoxFuture<'_, ()> {
        unreachable!("the simulation does not watch for blocked writes")
    }

    fn load(&self) -> BoxFuture<'_, Option<String>> {
        unreachable!("the simulation does not watch for blocked writes")
    }
}
