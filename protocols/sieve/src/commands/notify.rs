//! `notify` (RFC 5435) by mail (RFC 5436).

use super::edit_header::check_name;
use super::file_into::Target;
use crate::compile::{Entry, Template};
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::limits::sieve::NOTIFY_RECIPIENTS_MAX;
use crate::new_mail::{Draft, NewMail, Purpose, address_field, outbound_address};
use crate::run::{Command, Halt, HeaderField, Next, Run};
use protocols_base::address::Address;
use protocols_base::mime::write::{field, parameter, with_parameters};
use protocols_base::mime::{addresses, decode_text, unescape};

pub(super) const NOTIFY: Entry<dyn Command> = Entry {
    name: "notify",
    needs: Some(Extension::Notify),
    compile: |call| {
        let from = call.tagged_text("from", None)?;
        if let Some(from) = &from {
            call.compiler.check_constant(call.at, from, outbound_address);
        }
        let importance = call.tagged_text("importance", None)?;
        if importance.as_ref().and_then(Template::as_constant).is_some_and(|text| !["1", "2", "3"].contains(&text)) {
            return Err(ScriptError::new(call.at, ":importance must be \"1\", \"2\" or \"3\""));
        }
        // Mail has no options (RFC 5436 section 2.5), so only their syntax matters.
        for option in call.tagged_list("options", None)?.unwrap_or_default() {
            call.compiler.check_constant(call.at, &option, check_option);
        }
        let message = call.tagged_text("message", None)?;
        let copy = Target::of_copy(call)?;
        let at = call.next_position();
        let method = call.text("an address such as \"mailto:ann@example.org\"")?;
        if let Some(uri) = method.as_constant() {
            let constant = mail_to(uri).map_err(|error| ScriptError::new(at, error))?;
            call.compiler.reach.addresses.extend(constant.recipients);
        } else {
            call.compiler.reach.has_computed = true;
        }
        call.compiler.check_constant(at, &method, check_method);
        Ok(Box::new(Notify { from, message, copy, method }))
    },
};

#[derive(Debug)]
struct Notify {
    from: Option<Template>,
    message: Option<Template>,
    copy: Option<Target>,
    method: Template,
}

/// What a `mailto` URI says (RFC 6068).
#[derive(Debug, Default, PartialEq, Eq)]
struct Method {
    recipients: Vec<Address>,
    subject: Option<String>,
    body: Option<String>,
}

/// Reads a URI. Header fields other than recipients, subject and body are passed over: some are unsafe (RFC 5436 section 2.7).
fn mail_to(uri: &str) -> Result<Method, String> {
    let wrong = || format!("cannot notify {}: expected an address such as \"mailto:ann@example.org\"", quoted(uri));
    let (scheme, rest) = uri.split_once(':').ok_or_else(wrong)?;
    if !scheme.eq_ignore_ascii_case("mailto") {
        return Err(wrong());
    }
    let (to, headers) = rest.split_once('?').unwrap_or((rest, ""));
    let mut method = Method::default();
    // Commas within an address are encoded.
    let mut recipients: Vec<String> = to.split(',').map(decoded).collect();
    for header in headers.split('&').filter(|header| !header.is_empty()) {
        let (name, value) = header.split_once('=').ok_or_else(wrong)?;
        match name.to_ascii_lowercase().as_str() {
            "to" | "cc" => recipients.extend(value.split(',').map(decoded)),
            "subject" => method.subject = Some(decode_text(decoded(value).as_bytes())),
            "body" => method.body = Some(decoded(value)),
            _ => {}
        }
    }
    for recipient in recipients.iter().filter(|recipient| !recipient.is_empty()) {
        let address = outbound_address(recipient)?;
        if !method.recipients.contains(&address) {
            method.recipients.push(address);
        }
        if method.recipients.len() > NOTIFY_RECIPIENTS_MAX {
            return Err(format!("a notification is limited to {NOTIFY_RECIPIENTS_MAX} recipients"));
        }
    }
    if method.recipients.is_empty() { Err(wrong()) } else { Ok(method) }
}

fn decoded(text: &str) -> String {
    String::from_utf8_lossy(&unescape(text.as_bytes(), b'%')).into_owned()
}

/// Validates a URI, including the names of the header fields that [`mail_to`] ignores for the sake of stored scripts.
pub(crate) fn check_method(uri: &str) -> Result<(), String> {
    mail_to(uri)?;
    let (_, headers) = uri.split_once('?').unwrap_or_default();
    headers.split('&').filter_map(|header| header.split_once('=')).try_for_each(|(name, _)| check_name(&decoded(name)))
}

/// RFC 5435 section 3.5: `name=value`, with a value of one line.
fn check_option(option: &str) -> Result<(), String> {
    let is_valid = option.split_once('=').is_some_and(|(name, value)| {
        name.starts_with(|first: char| first.is_ascii_alphanumeric())
            && name.bytes().all(|octet| octet.is_ascii_alphanumeric() || b".-_".contains(&octet))
            && !value.contains(['\r', '\n'])
    });
    if is_valid { Ok(()) } else { Err(format!("{} is not a valid option: expected \"name=value\"", quoted(option))) }
}

impl Notify {
    /// RFC 5435 section 3.3: the owner cannot write in the name of others.
    fn author(&self, run: &mut Run<'_>) -> Result<(Address, Option<String>), Halt> {
        if let Some(from) = &self.from {
            let text = run.text(from)?;
            if let Ok(address) = outbound_address(&text)
                && run.is_personal(&address)?
            {
                return Ok((address, addresses(text.as_bytes()).first().and_then(|address| address.decoded_name())));
            }
            run.note(format!(
                "{} does not belong exclusively to this account and is not used as the sender",
                quoted(&text)
            ));
        }
        Ok((run.personal_address()?, None))
    }
}

impl Command for Notify {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let Method { recipients, subject, body } = mail_to(&run.text(&self.method)?).map_err(Halt::error)?;
        // RFC 5436 section 2.7: programs could notify each other for ever.
        let submitted = run.mail.field("Auto-Submitted").map(HeaderField::text);
        if submitted.is_some_and(|submitted| !submitted.eq_ignore_ascii_case("no")) {
            run.note("no notification: the message is auto-submitted");
            return Ok(Next::Command);
        }
        let mut allowed = Vec::new();
        for recipient in recipients {
            if !run.is_suspended(Some(&recipient))? {
                allowed.push(recipient);
            }
        }
        if allowed.is_empty() {
            return Ok(Next::Command);
        }
        let recipients = allowed;
        let subject = match &self.message {
            Some(message) => decode_text(run.text(message)?.as_bytes()),
            None => {
                let original = || run.mail.field("Subject").map(HeaderField::text);
                subject.or_else(original).unwrap_or_else(|| "New mail".to_owned())
            }
        };
        let (sender, name) = self.author(run)?;
        let mut to: Vec<String> = recipients.iter().map(|recipient| format!("{recipient},")).collect();
        to.last_mut().into_iter().for_each(|last| last.truncate(last.len() - 1));
        let fields = address_field("From", name.as_deref(), &sender) + &field("To", &to);
        let owner = parameter("owner-email", &run.personal_address()?.to_string());
        let draft = Draft {
            fields,
            subject: &subject,
            auto_submitted: with_parameters("auto-notified", [owner]),
            body: &body.unwrap_or_default(),
            is_mime: false,
            number: run.sent_count(),
        };
        let content = draft.write(run.occasion).map_err(Halt::error)?;
        let copy = self.copy.as_ref().map(|copy| copy.store(run)).transpose()?;
        // The null sender stays null, or two programs would answer each other.
        let sender = run.occasion.sender.as_ref().map(|_| sender);
        let origin = run.origin();
        run.send(NewMail { purpose: Purpose::Notification, sender, recipients, subject, content, copy, origin })?;
        Ok(Next::Command)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uris_name_recipients_subject_and_body() {
        let method =
            mail_to("MAILTO:0123456789@sms.example.net?to=backup@example.com&subject=a%20b&body=c%26d&from=x").unwrap();
        let recipients: Vec<String> = method.recipients.iter().map(ToString::to_string).collect();
        assert_eq!(recipients, ["0123456789@sms.example.net", "backup@example.com"]);
        assert_eq!((method.subject.as_deref(), method.body.as_deref()), (Some("a b"), Some("c&d")));
        for wrong in ["mailto:", "tel:+14085551212", "mailto:ann", "ann@example.org", "mailto:a@example.org?to"] {
            assert!(mail_to(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn options_have_a_name_and_a_value() {
        for valid in ["a=", "1.b-c_d=e f=g"] {
            assert_eq!(check_option(valid), Ok(()));
        }
        for wrong in ["", "nope", "=b", "_a=b", "a b=c", "a=b\r\nc"] {
            assert!(check_option(wrong).is_err(), "{wrong}");
        }
    }
}
