//! The sensor that turns the findings of a survey into problems.

use super::monitor::ANY_SUBJECT;
use super::{Alerts, Kind, Observation, Problem, Sensor};
use crate::admin::Admin;
use futures::future::BoxFuture;
use mail_core::health::{Findings, Kind as Found, Level};
use mail_core::time::rfc3339;
use std::sync::Arc;

/// The subject of alerts that concern no single node.
const CLUSTER: &str = "cluster";

/// See the module.
pub struct HealthSensor(pub Arc<Admin>);

impl Sensor for HealthSensor {
    fn kinds(&self) -> &'static [Kind] {
        &[
            Kind::NoMargin,
            Kind::Relay,
            Kind::NodeDown,
            Kind::Disk,
            Kind::Certificate,
            Kind::Backup,
            Kind::Queue,
            Kind::Damage,
            Kind::LoginSource,
            Kind::AccountHeld,
            Kind::ReplicaStopped,
            Kind::Lag,
            Kind::DiskFault,
            Kind::Clock,
            Kind::Distance,
            Kind::OldData,
            Kind::Rollback,
            Kind::Divergence,
            Kind::SetAside,
            Kind::Milter,
            Kind::Blocked,
            Kind::Job,
            Kind::Archive,
            Kind::Records,
            Kind::DeadAlias,
            Kind::NoAdministrator,
            Kind::OrphanedToken,
            Kind::DnsList,
            Kind::ErasedEarly,
            Kind::StoppedMail,
            Kind::OneFullCopy,
        ]
    }

    fn observe<'a>(&'a mut self, _: &'a Alerts) -> BoxFuture<'a, Result<Observation, String>> {
        Box::pin(async move { Ok(observation(self.0.findings().await)) })
    }
}

/// Each result must be among the sensor's kinds, or its alerts never end.
fn alert_kind(found: Found) -> Option<Kind> {
    Some(match found {
        Found::NoQuorum | Found::Stalled | Found::NoMargin | Found::Zone => Kind::NoMargin,
        Found::Relay | Found::RelayDown => Kind::Relay,
        Found::Blocked => Kind::Blocked,
        Found::NodeDown => Kind::NodeDown,
        Found::Disk => Kind::Disk,
        Found::Certificate => Kind::Certificate,
        Found::Backup => Kind::Backup,
        Found::Queue => Kind::Queue,
        Found::Damage => Kind::Damage,
        Found::LoginSource => Kind::LoginSource,
        Found::AccountHeld => Kind::AccountHeld,
        Found::ReplicaStopped => Kind::ReplicaStopped,
        Found::Lag | Found::Link => Kind::Lag,
        Found::DiskFault => Kind::DiskFault,
        Found::Clock => Kind::Clock,
        Found::Distance => Kind::Distance,
        Found::OldData => Kind::OldData,
        Found::Rollback => Kind::Rollback,
        Found::Divergence => Kind::Divergence,
        Found::SetAside => Kind::SetAside,
        Found::Milter => Kind::Milter,
        Found::Job => Kind::Job,
        Found::Archive => Kind::Archive,
        Found::Records => Kind::Records,
        Found::DeadAlias => Kind::DeadAlias,
        Found::NoAdministrator => Kind::NoAdministrator,
        Found::OrphanedToken => Kind::OrphanedToken,
        Found::DnsList => Kind::DnsList,
        Found::ErasedEarly => Kind::ErasedEarly,
        Found::StoppedMail => Kind::StoppedMail,
        Found::OneFullCopy => Kind::OneFullCopy,
        // These come from the alerts of other sensors.
        Found::Dns | Found::BlockList => return None,
        Found::Draining
        | Found::Leaving
        | Found::Learners
        | Found::Upgrade
        | Found::NoBackup
        | Found::Quarantine
        | Found::Listener
        | Found::TwoNodes
        | Found::Reinstalled
        | Found::Other => return None,
    })
}

fn observation(findings: Findings) -> Observation {
    let mut seen = Observation::default();
    for finding in findings.found.iter().filter(|finding| finding.level != Level::Notice) {
        let Some(kind) = alert_kind(finding.kind) else { continue };
        let subject = match (finding.subject.as_str(), finding.at) {
            ("", _) => CLUSTER.to_owned(),
            // Each event has its own alert.
            (subject, Some(at)) => format!("{subject} at {}", rfc3339(at)),
            (subject, None) => subject.to_owned(),
        };
        let problem = Problem::new(kind, &subject, &finding.detail());
        match seen.problems.iter_mut().find(|known| known.is_same(&problem)) {
            Some(known) => *known = Problem::new(kind, &subject, &format!("{}; {}", known.detail, problem.detail)),
            None => seen.problems.push(problem),
        }
    }
    for (kind, subject) in findings.unchecked {
        seen.unknown.extend(alert_kind(kind).map(|kind| (kind, subject.unwrap_or_else(|| ANY_SUBJECT.to_owned()))));
    }
    seen
}

#[cfg(test)]
mod tests {
    use super::super::monitor::Debounce;
    use super::super::state::State;
    use super::*;
    use cluster::runtime::Instant;
    use mail_api::admin::AdminError;
    use mail_core::health::Finding;
    use std::time::Duration;

    const KINDS: &[Kind] = &[Kind::NodeDown, Kind::Job, Kind::LoginSource, Kind::Backup];

    #[test]
    fn a_failed_check_keeps_its_own_alerts_and_holds_up_no_other() {
        let mut state = State::default();
        state.begin(&Problem::new(Kind::LoginSource, "ldap", ""), 0);
        state.begin(&Problem::new(Kind::Disk, "a", ""), 0);
        let mut findings = Findings::default();
        findings.checked::<()>(&[Found::LoginSource], Err(AdminError::unavailable("unreadable")));
        findings.found.push(Finding::new(Found::NodeDown, Level::Warning, "c", ""));
        let kinds = [Kind::LoginSource, Kind::Disk, Kind::NodeDown];
        for change in Debounce::default().due(&state, &kinds, &observation(findings), Instant::now(), Duration::ZERO) {
            change.apply(&mut state, 1);
        }
        assert_eq!(Vec::from_iter(state.open.iter().map(|alert| &alert.problem.subject)), ["ldap", "c"]);
    }

    #[test]
    fn a_failed_poll_of_the_nodes_ends_none_of_their_alerts_and_holds_up_no_other() {
        let mut state = State::default();
        for (kind, subject) in [(Kind::NodeDown, "c"), (Kind::Job, "b"), (Kind::LoginSource, "ldap")] {
            state.begin(&Problem::new(kind, subject, ""), 0);
        }
        let warning = |kind, subject| Finding::new(kind, Level::Warning, subject, "");
        let found = vec![warning(Found::Backup, ""), warning(Found::Job, "a")];
        let unreadable = Err(AdminError::unavailable("unreadable"));
        let seen = observation(crate::admin::survey::with_nodes(Findings { found, unchecked: Vec::new() }, unreadable));
        for change in Debounce::default().due(&state, KINDS, &seen, Instant::now(), Duration::ZERO) {
            change.apply(&mut state, 1);
        }
        assert_eq!(Vec::from_iter(state.open.iter().map(|alert| &alert.problem.subject)), ["c", "b", CLUSTER, "a"]);
    }

    #[test]
    fn states_of_a_node_share_an_alert_and_events_do_not() {
        let milter = |text| Finding::new(Found::Milter, Level::Critical, "c", text);
        let rollback = |at| Finding { at: Some(at), ..Finding::new(Found::Rollback, Level::Warning, "c", "old") };
        let found = vec![milter("one"), milter("two"), rollback(0), rollback(3_600_000)];
        let seen = observation(Findings { found, unchecked: Vec::new() });
        assert_eq!(Vec::from_iter(seen.problems.iter().map(|problem| &problem.detail)), ["one; two", "old", "old"]);
    }
}
