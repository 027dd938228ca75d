//! The MAIL and RCPT commands, with the parameters that the host's extensions allow. Pure.
//!
//! A message, or some of its recipients, is refused for a host that lacks an extension that they need.

use super::super::envelope::{Body, Mail, Notify, Recipient};
use super::super::reply::EnhancedCode;
use super::super::xtext;
use super::extensions::Extensions;
use super::{Message, Outcome, Stage};
use crate::limits::smtp::BY_SECONDS_MAX;
use model::queue::deliver_by::ByMode;

/// Until the message is to be delivered; negative when that time is over.
pub(super) fn seconds_left(message: &Message) -> i64 {
    let at = message.mail.deliver_by.map_or(message.now, |by| by.at);
    let seconds = |milliseconds: u64| i64::try_from(milliseconds / 1000).unwrap_or(i64::MAX);
    (seconds(at) - seconds(message.now)).clamp(-BY_SECONDS_MAX, BY_SECONDS_MAX)
}

fn has_utf8_sender(mail: &Mail) -> bool {
    mail.sender.as_ref().is_some_and(|sender| !sender.is_ascii())
}

pub(super) fn mail_line(message: &Message, extensions: &Extensions) -> String {
    let mail = &message.mail;
    let sender = mail.sender_text();
    let mut line = format!("MAIL FROM:<{sender}>");
    if extensions.size {
        line.push_str(&format!(" SIZE={}", message.bytes));
    }
    // RFC 6152 section 3: the driver converts 8-bit content for a host without 8BITMIME and then names it 7-bit.
    let named = match mail.body {
        Body::SevenBit => false,
        Body::EightBit => extensions.eight_bit,
        Body::Binary => true,
    };
    if named {
        line.push_str(&format!(" BODY={}", mail.body.keyword()));
    }
    let utf8_recipient = message.recipients.iter().any(|recipient| !recipient.address.is_ascii());
    if extensions.smtputf8 && (mail.smtputf8 || has_utf8_sender(mail) || utf8_recipient) {
        line.push_str(" SMTPUTF8");
    }
    if mail.requires_tls && extensions.require_tls {
        line.push_str(" REQUIRETLS");
    }
    if let (Some(by), Some(_)) = (mail.deliver_by, extensions.deliver_by) {
        let mode = if by.mode == ByMode::Return { "R" } else { "N" };
        line.push_str(&format!(" BY={};{mode}{}", seconds_left(message), if by.trace { "T" } else { "" }));
    }
    if extensions.dsn {
        if let Some(ret) = mail.ret {
            line.push_str(&format!(" RET={}", ret.keyword()));
        }
        if let Some(id) = &mail.envelope_id {
            line.push_str(&format!(" ENVID={}", xtext::encode(id)));
        }
    }
    line
}

/// RFC 2852 section 4.1.4.2: a host that does not know the time of a message is asked to report delays.
pub(super) fn notify_of(recipient: &Recipient, mail: &Mail, extensions: &Extensions) -> Option<Notify> {
    if mail.deliver_by.is_none() || extensions.deliver_by.is_some() {
        return recipient.notify;
    }
    match recipient.notify {
        Some(Notify::NEVER) => Some(Notify::NEVER),
        Some(notify) => Some(Notify { delay: true, ..notify }),
        None => Some(Notify { success: false, failure: true, delay: true }),
    }
}

pub(super) fn recipient_line(recipient: &Recipient, notify: Option<Notify>, extensions: &Extensions) -> String {
    let mut line = format!("RCPT TO:<{}>", recipient.address);
    if extensions.dsn {
        if let Some(notify) = notify {
            line.push_str(&format!(" NOTIFY={notify}"));
        }
        if let Some(original) = &recipient.original {
            let encoded = if original.address_type == "utf-8" {
                xtext::encode_unicode(&original.address)
            } else {
                xtext::encode(&original.address)
            };
            line.push_str(&format!(" ORCPT={};{encoded}", original.address_type));
        }
    }
    line
}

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
    } else if !extensions.smtputf8 && has_utf8_sender(mail) {
        // RFC 6531 section 3.1. UTF-8 in the header alone is sent anyway, as it is when a client does not declare it.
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
