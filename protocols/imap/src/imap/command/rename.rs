//! RENAME (RFC 9051 section 6.3.6).

use super::step::{Finish, Step, call_done};
use crate::imap::mailbox_name::{self, BadName, DELIMITER, INBOX};
use crate::imap::store::Request;

pub(super) fn start(from: String, mut to: String) -> Step {
    if to.len() > 1 && to.ends_with(DELIMITER) {
        to.pop();
    }
    if to == INBOX {
        return Finish::no("[ALREADYEXISTS]", "Mailbox already exists").into();
    }
    let below_itself = mailbox_name::is_below(&to, &from) && from != INBOX;
    if let Err(bad) = mailbox_name::check_new(&to).and(if below_itself { Err(BadName::Invalid) } else { Ok(()) }) {
        return Finish::bad_name(bad).into();
    }
    call_done(Request::Rename { from, to }, Finish::ok("RENAME completed"), Finish::refused)
}
