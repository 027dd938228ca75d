//! DELETE (RFC 9051 section 6.3.5).

use super::step::{Finish, News, Step, call_done};
use crate::mailbox_name::INBOX;
use crate::store::{Request, StoreError};

pub(super) fn start(name: String) -> Step {
    if name == INBOX {
        return Finish::no("[CANNOT]", "INBOX cannot be deleted").into();
    }
    // It may be the selected mailbox. Without news, the client can still close it or select another one.
    let done = Finish::ok("DELETE completed").news(News::Hold);
    call_done(Request::Delete { name }, done, |error| match error {
        // The name only holds children (RFC 9051 sections 6.3.5 and 7.1).
        StoreError::Cannot => Finish::no("[HASCHILDREN]", "Mailbox has children, delete them first"),
        error => Finish::refused(error),
    })
}
