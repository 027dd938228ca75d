//! Every setting of the cluster. Commands, flags, variables, keys in files and the reference all come from this table.
//! Names and the syntax of values are stored, so a parser must keep accepting what it has accepted.

mod access;
mod inbound;
mod operation;
mod outbound;

use super::Definition;
use std::sync::LazyLock;

/// In the order of listings.
pub static TABLE: LazyLock<Vec<Definition>> =
    LazyLock::new(|| [access::SETTINGS, inbound::SETTINGS, outbound::SETTINGS, operation::SETTINGS].concat());

/// The setting of this name.
pub fn find(name: &str) -> Option<&'static Definition> {
    TABLE.iter().find(|setting| setting.name == name)
}
