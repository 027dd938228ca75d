//! What `account leave` has done. Plain data; a field is only ever added with a default.

use crate::admin::{Effects, Note};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What was done for a person who leaves, or would be done.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct LeaveReport {
    /// Whether nothing was changed.
    pub dry_run: bool,
    /// In the order of execution. What was so already is left out.
    pub steps: Vec<LeaveStep>,
    /// Sentences about what stays, and may need attention.
    #[schema(value_type = Vec<String>)]
    pub warnings: Vec<Note>,
    #[serde(flatten)]
    pub effects: Effects,
}

/// One change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LeaveStep {
    pub kind: LeaveStepKind,
    /// The change in words, such as `end 2 sessions`.
    pub text: String,
}

/// What a step is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LeaveStepKind {
    Login,
    Role,
    ApiToken,
    Sessions,
    AppPasswords,
    Passkeys,
    PasswordLink,
    CalendarLinks,
    Script,
    Forwarding,
    TakeBack,
    HandOver,
    Reply,
    Meetings,
    ScheduledMail,
}
