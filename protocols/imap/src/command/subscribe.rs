//! SUBSCRIBE and UNSUBSCRIBE (RFC 9051 sections 6.3.7 and 6.3.8).

use super::step::{Finish, Step, call_done};
use crate::mailbox_name::{self, BadName, DELIMITER};
use crate::store::Request;

pub(super) fn start(mut name: String, subscribed: bool) -> Step {
    if name.len() > 1 && name.ends_with(DELIMITER) {
        name.pop();
    }
    if let Some(bad) = mailbox_name::check_new(&name).err().filter(|bad| subscribed && *bad != BadName::Reserved) {
        return Finish::bad_name(bad).into();
    }
    let text = if subscribed { "SUBSCRIBE completed" } else { "UNSUBSCRIBE completed" };
    call_done(Request::Subscribe { name, subscribed }, Finish::ok(text), Finish::refused)
}
