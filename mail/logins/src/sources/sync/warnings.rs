//! The warnings of a run, in the order in which an operator needs them, because a report shows only the first.

use crate::limits::sync::EXAMPLES_MAX;
use std::collections::BTreeSet;

/// What a warning is about; the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// The run as a whole.
    Run,
    /// A user gets no account, or not its address.
    SkippedUser,
    /// Lists or routes already name an address that gets a new holder.
    Inherited,
    /// Users have their addresses in a domain of others.
    ForeignUsers,
    /// A group is not copied as it is.
    Group,
    /// An account is out of its source's reach.
    Orphan,
    /// An alias, name or quota is left out.
    Value,
    /// Aliases are in a domain of others, which is usual.
    ForeignAliases,
}

pub type Warnings = BTreeSet<(Topic, String)>;

/// The first few items, and the number of the others.
pub fn examples(items: impl ExactSizeIterator<Item = impl ToString>) -> String {
    let rest = items.len().saturating_sub(EXAMPLES_MAX);
    let shown = Vec::from_iter(items.take(EXAMPLES_MAX).map(|item| item.to_string())).join(", ");
    if rest == 0 { shown } else { format!("{shown} and {rest} more") }
}
