//! What every file of routes uses.

pub use super::dispatch::Call;
pub use super::problem::{Kind, Problem};
pub use super::route::{Items, Nothing, Route, delete, get, patch, post, put, upload};
pub use mail_api::admin::{Command, command};
pub use serde::{Deserialize, Serialize};
pub use utoipa::ToSchema;

/// Declares bodies and queries. They refuse unknown fields: a misspelt `dry_run` must not be ignored.
macro_rules! inputs {
    ($($input:item)*) => {
        $(#[derive(Deserialize, ToSchema)] #[serde(deny_unknown_fields)] $input)*
    };
}

pub(crate) use inputs;
