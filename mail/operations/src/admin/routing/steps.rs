//! Collects the steps of one part of an explanation.

use crate::limits::admin::EXPLAINED_STEPS_MAX;
use mail::directory::routing::Rule;
use mail_api::admin::{RouteStep, RouteStepKind};

#[derive(Default)]
pub(super) struct Steps(pub Vec<RouteStep>);

impl Steps {
    pub fn add(&mut self, kind: RouteStepKind, address: &str, text: String) {
        self.add_by(None, kind, address, text);
    }

    /// A rule is written without the login of its host.
    pub fn add_by(&mut self, rule: Option<&Rule>, kind: RouteStepKind, address: &str, text: String) {
        self.0.push(RouteStep { kind, address: address.to_owned(), text, rule: rule.map(ToString::to_string) });
    }

    pub fn is_full(&self) -> bool {
        self.0.len() >= EXPLAINED_STEPS_MAX
    }
}
