//! Refuses a message, or some of its recipients, for a host that lacks an extension that they need. Pure.

use super::super::envelope::{Body, Recipient};
use super::super::reply::EnhancedCode;
use super::commands::{needs_smtputf8, seconds_left};
use super::extensions::Extensions;
use super::{Message, Outcome, Stage};
use model::queue::deliver_by::ByMode;

/// What can be refused without asking the host, by recipient.
pub(super) fn unfit_recipients(message: &Message, extensions: &Extensions) -> Vec<Option<Outcome>> {
    let mail = &message.mail;
    let all = if let Some(size_max) = extensions.size_max.filter(|size_max| message.bytes > *size_max) {
        // RFC 1870 section 6.2.
        let enhanced = EnhancedCode::new(5, 3, 4);
        let text = format!("The message is too big for the remote server (limit: {size_max} bytes)");
        Some(Outcome::unfit(Stage::Mail, 552, enhanced, text))
    } else if mail.body == Body::Binary && !(extensions.chunking && extensions.binary) {
        // RFC 3030 section 3: without conversion binary content cannot go to such a host.
        let enhanced = EnhancedCode::new(5, 6, 3);
        Some(Outcome::unfit(Stage::Mail, 554, enhanced, "The remote server does not accept binary content"))
    } else if mail.requires_tls && mail.sender.is_some() && !extensions.require_tls {
        // RFC 8689 section 4.2.1. Section 5: a report goes on without it.
        let enhanced = EnhancedCode::new(5, 7, 30);
        Some(Outcome::unfit(Stage::Mail, 550, enhanced, "REQUIRETLS support required"))
    } else if let Some((enhanced, text)) = comes_late(message, extensions) {
        Some(Outcome::unfit(Stage::Mail, 550, enhanced, text))
    } else if !extensions.smtputf8 && needs_smtputf8(mail) {
        // RFC 6531 section 3.1.
        let enhanced = EnhancedCode::new(5, 6, 7);
        Some(Outcome::unfit(Stage::Mail, 550, enhanced, "The remote server does not support SMTPUTF8"))
    } else {
        None
    };
    let of_one = |recipient: &Recipient| {
        let unfit = !extensions.smtputf8 && !recipient.address.is_ascii();
        let enhanced = EnhancedCode::new(5, 6, 7);
        let text = "The remote server does not support SMTPUTF8";
        unfit.then(|| Outcome::unfit(Stage::Recipient, 553, enhanced, text))
    };
    message.recipients.iter().map(|recipient| all.clone().or_else(|| of_one(recipient))).collect()
}

/// RFC 2852 section 4.1.4.1: a message that is to be returned when it is late goes only to hosts that do so.
fn comes_late(message: &Message, extensions: &Extensions) -> Option<(EnhancedCode, &'static str)> {
    message.mail.deliver_by.filter(|by| by.mode == ByMode::Return)?;
    let left = seconds_left(message);
    match extensions.deliver_by {
        _ if left <= 0 => Some((EnhancedCode::new(5, 4, 7), "Delivery time expired")),
        Some(least) if left >= i64::from(least) => None,
        Some(_) => {
            Some((EnhancedCode::new(5, 4, 7), "The remote server's minimum delivery time exceeds the time remaining"))
        }
        // RFC 3463 X.3.3: the system is not capable of the selected features.
        None => Some((EnhancedCode::new(5, 3, 3), "The remote server does not support DELIVERBY")),
    }
}
