//! `reject` and `ereject` (RFC 5429).

use super::vacation::{is_program, reason_for_silence};
use crate::compile::{Call, Effect, Entry, Template};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::limits::sieve::ACTIONS_MAX;
use crate::new_mail::{Draft, NewMail, Purpose, address_field, message_ids, plain_text, relations, seven_bit};
use crate::outcome::Rejection;
use crate::run::{Command, Halt, Next, Run};
use protocols_base::address::Address;
use protocols_smtp::xtext;

/// What a notice quotes. Other fields would show the sender how this server has judged and routed the message.
const QUOTED_FIELDS: [&str; 5] = ["From", "To", "Subject", "Date", "Message-ID"];

pub(super) const REJECT: Entry<dyn Command> =
    Entry { name: "reject", needs: Some(Extension::Reject), compile: |call| compile(call, false) };

pub(super) const EXTENDED_REJECT: Entry<dyn Command> =
    Entry { name: "ereject", needs: Some(Extension::ExtendedReject), compile: |call| compile(call, true) };

#[derive(Debug)]
struct Reject {
    reason: Template,
    is_extended: bool,
}

fn compile(call: &mut Call<'_>, is_extended: bool) -> Result<Box<dyn Command>, ScriptError> {
    call.compiler.add_effect(call.at, Effect::Reject);
    call.compiler.may_store_nothing = true;
    Ok(Box::new(Reject { reason: call.text("a reason")?, is_extended }))
}

/// The MDN with the reason (RFC 5429 section 2.2.1, RFC 8098).
fn notice(run: &Run<'_>, sender: &Address, reason: &str) -> Result<Box<NewMail>, Halt> {
    let (recipient, boundary) = (&run.occasion.recipient, format!("rejected-{}", run.occasion.id));
    let field = |name: &str| run.mail.original_fields().iter().find(|field| field.is(name));
    let raw = |name: &str| field(name).map_or(&[][..], |field| field.raw());
    let mut body = "Content-Type: multipart/report; report-type=disposition-notification;\r\n".to_owned();
    body += &format!(" boundary=\"{boundary}\"\r\n\r\n--{boundary}\r\n");
    plain_text(&format!("The mail filter of {recipient} rejected your message:\r\n\r\n{reason}"), &mut body);
    body += &format!("\r\n--{boundary}\r\nContent-Type: message/disposition-notification\r\n\r\n");
    body += &if recipient.is_ascii() {
        format!("Final-Recipient: rfc822; {recipient}\r\n")
    } else {
        format!("Final-Recipient: utf-8; {}\r\n", xtext::encode_unicode(&recipient.to_string()))
    };
    body.extend(message_ids(raw("Message-ID")).first().map(|id| format!("Original-Message-ID: {id}\r\n")));
    body += "Disposition: automatic-action/MDN-sent-automatically; deleted\r\n";
    body += &format!("\r\n--{boundary}\r\nContent-Type: text/rfc822-headers; charset=utf-8\r\n\r\n");
    body.extend(QUOTED_FIELDS.into_iter().filter_map(field).map(|field| String::from_utf8_lossy(field.whole())));
    body += &format!("\r\n--{boundary}--\r\n");
    let subject = "Your message was rejected";
    let draft = Draft {
        fields: address_field("From", None, recipient)
            + &address_field("To", None, sender)
            + &relations(raw("Message-ID"), raw("References")),
        subject,
        auto_submitted: vec!["auto-replied".to_owned()],
        body: &seven_bit(body)?,
        is_mime: true,
        // Above that of any notification.
        number: ACTIONS_MAX,
    };
    Ok(Box::new(NewMail {
        purpose: Purpose::Rejection,
        sender: None,
        recipients: vec![sender.clone()],
        subject: subject.to_owned(),
        content: draft.write(run.occasion).map_err(Halt::error)?,
        copy: None,
        origin: run.origin(),
    }))
}

impl Command for Reject {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let reason = run.text(&self.reason)?.into_owned();
        let sender = run.occasion.sender.as_ref().filter(|_| !self.is_extended && !reason.is_ascii());
        // Lists and programs get no automatic mail (RFC 3834 section 2), and act only on a rejection in SMTP.
        let sender = sender.filter(|sender| !is_program(sender) && reason_for_silence(run).is_none());
        let notice = sender.map(|sender| notice(run, sender, &reason)).transpose()?;
        run.reject(Rejection { reason, notice })?;
        run.cancel_keep();
        Ok(Next::Command)
    }
}
