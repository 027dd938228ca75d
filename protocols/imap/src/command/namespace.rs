//! NAMESPACE (RFC 2342, RFC 9051 section 6.3.10): one personal namespace, one of other users, and one of mailboxes that
//! belong to no person.

use super::step::{Finish, Step};
use crate::core::Core;
use crate::mailbox_name::{OTHER_USERS, SHARED};

pub(super) fn start(core: &mut Core) -> Step {
    core.line(&format!("NAMESPACE ((\"\" \"/\")) ((\"{OTHER_USERS}\" \"/\")) ((\"{SHARED}\" \"/\"))"));
    Finish::ok("NAMESPACE completed").into()
}
