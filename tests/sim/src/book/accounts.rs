//! What the administrator has done to the accounts.

/// The acknowledged commands for one address.
#[derive(Clone, Debug)]
pub struct History {
    /// The account.
    pub address: String,
    /// Its alias.
    pub alias: String,
    /// Whether it was removed in the end.
    pub is_removed: bool,
    /// Its id, if the reply to the removal arrived.
    pub removed_id: Option<u64>,
    /// An attempt to create the account or alias has an unknown outcome, so it may be applied after the removal.
    pub may_reappear: bool,
}
