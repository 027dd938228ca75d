//! The findings of `doctor`. A field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What `doctor` checks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DoctorRequest {
    /// Uses a well-known mail server and block lists where the settings name none.
    pub outside_checks: bool,
}

/// How much a finding matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// Nothing to do.
    Ok,
    /// Not checked.
    Skipped,
    /// Mail works, but may not everywhere or for long.
    Warning,
    /// Mail fails or is likely to be rejected.
    Problem,
}

/// One result of a check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Finding {
    /// Such as `reverse-dns`.
    pub check: String,
    /// How much it matters.
    pub severity: Severity,
    /// What was found.
    pub text: String,
    /// What to do; empty only for [`Severity::Ok`].
    pub remedy: String,
}

impl Severity {
    /// The word for it.
    pub fn word(self) -> &'static str {
        match self {
            Severity::Ok => "ok",
            Severity::Skipped => "skipped",
            Severity::Warning => "warning",
            Severity::Problem => "problem",
        }
    }

    /// A finding of this severity.
    pub fn finding(self, check: &str, text: impl Into<String>, remedy: impl Into<String>) -> Finding {
        Finding { check: check.to_owned(), severity: self, text: text.into(), remedy: remedy.into() }
    }
}

impl Finding {
    /// A check that passed.
    pub fn ok(check: &str, text: impl Into<String>) -> Finding {
        Severity::Ok.finding(check, text, "")
    }
}
