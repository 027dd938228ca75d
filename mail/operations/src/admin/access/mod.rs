//! Who may log in, administer, or read what others share.

pub(super) mod api_tokens;
pub(super) mod credentials;
pub(super) mod password_link;
pub(super) mod password_reset;
pub(super) mod roles;
pub(super) mod shares;
