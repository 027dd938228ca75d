//! Names the limit behind a refusal. The replicated state only reports that one was reached; the request implies which.

use model::Uid;
use model::limits::{
    ACL_ENTRIES_MAX, FOLDERS_PER_ACCOUNT_MAX, KEYWORDS_PER_FOLDER_MAX, OBJECTS_CREATED_PER_HOUR_MAX,
    SUBSCRIPTIONS_PER_ACCOUNT_MAX,
};
use protocols_base::store::{Limit, StoreError};
use protocols_imap::store::Request;

/// The limit that a request can reach, apart from those that its handler names.
pub(super) fn of(request: &Request) -> Option<Limit> {
    Some(match request {
        Request::Create { .. } | Request::Rename { .. } => {
            Limit::new(FOLDERS_PER_ACCOUNT_MAX, "mailboxes in an account")
        }
        Request::Subscribe { .. } => Limit::new(SUBSCRIPTIONS_PER_ACCOUNT_MAX, "subscriptions"),
        Request::Store { .. } => Limit::new(KEYWORDS_PER_FOLDER_MAX, "keywords in a mailbox"),
        Request::Acl { .. } => Limit::new(ACL_ENTRIES_MAX, "entries in an access control list"),
        Request::AuthorizeUrl(_) => Limit::new(OBJECTS_CREATED_PER_HOUR_MAX, "new URLAUTH keys in an hour"),
        Request::AppendCommit { .. } | Request::Copy { .. } | Request::Move { .. } => {
            Limit::new(Uid::MAX - 1, "UIDs in the lifetime of a mailbox")
        }
        _ => return None,
    })
}

pub(super) fn named(error: StoreError, limit: Limit) -> StoreError {
    if error == StoreError::Limit { limit.into() } else { error }
}
