//! `spam rescue`: the way back from a Junk digest for a user who cannot follow its links.

use crate::admin::{Admin, accounts};
use mail::digest::{Rescue, named_account, named_email};
use mail_api::admin::AdminError;
use mail_api::junk_link::Whereabouts;

/// Returns the ID of the message, which is in the inbox then.
pub(super) async fn run(admin: &Admin, name: &str, message: &str) -> Result<String, AdminError> {
    let owner = accounts::owner(admin, name)?;
    let email = named_email(message).ok_or_else(|| AdminError::refused("not an ID or a link from a Junk digest"))?;
    let services = &admin.services;
    let rescue = Rescue { filter: &services.spam, delivery: &services.delivery, mailboxes: &services.mailboxes };
    let found = rescue.rescue(&owner, email).await;
    match found.map_err(|error| AdminError::unavailable(error.to_string()))? {
        Whereabouts::Inbox | Whereabouts::Forwarded => Ok(email.to_string()),
        Whereabouts::Unforwarded => {
            let text = format!("the message is in the inbox of {name}, but not on its way to all targets");
            Err(AdminError::refused(text)
                .remedy("a target waits for its new user, or has failed too often today; try again later"))
        }
        // Only now: an account that was restored under a new id still has the messages of its old links.
        Whereabouts::Gone if named_account(message).is_some_and(|account| account != owner.id) => {
            Err(AdminError::refused(format!("the link belongs to another account, not to {name}"))
                .remedy("use the address in the command at the end of the digest".to_owned()))
        }
        Whereabouts::Gone => Err(AdminError::not_found(format!("{name} has no such message"))
            .remedy(format!("if it has expired, restore it first: mailnode undelete {name}"))),
        Whereabouts::Elsewhere | Whereabouts::Junk { .. } => {
            Err(AdminError::refused(format!("{name} has moved the message to another folder")))
        }
    }
}
