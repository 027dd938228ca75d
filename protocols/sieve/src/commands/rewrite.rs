//! `replace` and `enclose` (RFC 5703 sections 5 and 6).

use super::edit_header::check_name;
use crate::added_field::added_field;
use crate::compile::{Entry, Template};
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::limits::sieve::FIELDS_ADDED_MAX;
use crate::new_mail::{address_field, base64_text, check_entity, entity, outbound_address, plain_text, seven_bit};
use crate::run::{Command, Halt, HeaderField, Next, Run};
use protocols_base::mime::{addresses, decode_text, write};
use protocols_smtp::received::RECIPIENT_FIELDS;

pub(super) const REPLACE: Entry<dyn Command> = Entry {
    name: "replace",
    needs: Some(Extension::Replace),
    compile: |call| {
        let is_mime = call.flag("mime", None)?;
        let (subject, from) = (call.tagged_text("subject", None)?, call.tagged_text("from", None)?);
        if is_mime && (subject.is_some() || from.is_some()) {
            return Err(ScriptError::new(call.at, "replace cannot combine :mime with :subject or :from"));
        }
        if let Some(from) = from.as_ref().and_then(Template::as_constant) {
            mailbox_list(from).map_err(|error| ScriptError::new(call.at, error))?;
        }
        let text = call.text("a text string")?;
        if is_mime {
            call.compiler.check_constant(call.at, &text, check_entity);
        }
        Ok(Box::new(Replace { is_mime, subject, from, text }))
    },
};

pub(super) const ENCLOSE: Entry<dyn Command> = Entry {
    name: "enclose",
    needs: Some(Extension::Enclose),
    compile: |call| {
        let (subject, headers) = (call.tagged_text("subject", None)?, call.tagged_list("headers", None)?);
        headers.iter().flatten().for_each(|name| call.compiler.check_constant(call.at, name, check_name));
        Ok(Box::new(Enclose { subject, headers: headers.unwrap_or_default(), text: call.text("a text string")? }))
    },
};

#[derive(Debug)]
struct Replace {
    is_mime: bool,
    subject: Option<Template>,
    from: Option<Template>,
    text: Template,
}

#[derive(Debug)]
struct Enclose {
    subject: Option<Template>,
    /// Names of fields that the new message takes over.
    headers: Vec<Template>,
    text: Template,
}

/// `mailbox-list` (RFC 5322 section 3.4), as words of a field.
fn mailbox_list(text: &str) -> Result<Vec<String>, String> {
    let wrong = || format!("{} is not a valid address list", quoted(text));
    let (all, mut words) = (addresses(text.as_bytes()), Vec::<String>::new());
    for address in &all {
        let plain = address.address().filter(|_| !address.is_group_marker()).ok_or_else(wrong)?;
        outbound_address(&plain).map_err(|_| wrong())?;
        if let Some(last) = words.last_mut() {
            last.push(',');
        }
        words.extend(write::mailbox(address.decoded_name().as_deref(), &plain).ok_or_else(wrong)?);
    }
    if words.is_empty() { Err(wrong()) } else { Ok(words) }
}

impl Replace {
    /// New fields in the place of Subject and From.
    fn fields(&self, run: &mut Run<'_>) -> Result<Vec<HeaderField>, Halt> {
        let mut fields = Vec::new();
        if let Some(subject) = &self.subject {
            fields.push(HeaderField::new("Subject", added_field("Subject", &run.text(subject)?)));
        }
        if let Some(from) = &self.from {
            let words = mailbox_list(&run.text(from)?).map_err(Halt::error)?;
            fields.push(HeaderField::new("From", write::field("From", &words)));
        }
        Ok(fields)
    }
}

impl Command for Replace {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let text = run.text(&self.text)?;
        run.count_rewrite(text.len())?;
        let mut new = String::new();
        if self.is_mime {
            entity(&text, &mut new).map_err(Halt::error)?;
        } else {
            plain_text(&text, &mut new);
        }
        // The parts around it may be declared as 7bit (RFC 2045 section 6.4).
        let mut new = seven_bit(new)?;
        // The first part is the message.
        match run.part.filter(|place| *place > 0) {
            Some(place) => {
                // Such a line could be the boundary of an enclosing part (RFC 2046 section 5.1.1).
                if !self.is_mime && new.contains("\n--") {
                    new.clear();
                    base64_text(&text, &mut new);
                }
                run.mail.replace_part(place, new)?;
            }
            None => {
                let fields = self.fields(run)?;
                run.mail.replace_all(&fields, &new)?;
            }
        }
        Ok(Next::Command)
    }
}

impl Command for Enclose {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let text = run.text(&self.text)?;
        run.count_rewrite(text.len())?;
        let mut names = vec!["Return-Path".to_owned()];
        names.extend(RECIPIENT_FIELDS.map(str::to_owned));
        for name in run.texts(&self.headers)? {
            check_name(&name).map_err(Halt::error)?;
            names.push(name.into_owned());
        }
        let subject = match &self.subject {
            Some(subject) => decode_text(run.text(subject)?.as_bytes()),
            None => run.mail.field("Subject").map(HeaderField::text).unwrap_or_default(),
        };
        // Its subject and the structure are new ones.
        let is_copied = |field: &&HeaderField| {
            names.iter().any(|name| field.is(name)) && !field.is("Subject") && !field.is_of_mime()
        };
        let copied: Vec<&HeaderField> = run.mail.fields().iter().filter(is_copied).take(FIELDS_ADDED_MAX).collect();
        let mut top: String = copied.iter().map(|field| String::from_utf8_lossy(field.whole())).collect();
        let has = |name: &str| copied.iter().any(|field| field.is(name));
        let (occasion, number) = (run.occasion, run.mail.enclosures());
        if !has("From") {
            top.push_str(&address_field("From", None, &occasion.recipient));
        }
        if !has("Date") {
            top.push_str(&write::date_field(occasion.now));
        }
        if !has("Message-ID") {
            top.push_str(&write::message_id_field(format_args!("{}.e{number}", occasion.id), &occasion.hostname));
        }
        top.push_str(&write::text_field("Subject", &subject));
        let boundary = format!("enclosed-{number}-{}", occasion.id);
        top.push_str("MIME-Version: 1.0\r\nContent-Transfer-Encoding: 8bit\r\n");
        top.push_str(&format!("Content-Type: multipart/mixed;\r\n boundary=\"{boundary}\"\r\n\r\n--{boundary}\r\n"));
        plain_text(&text, &mut top);
        top.push_str(&format!("\r\n--{boundary}\r\nContent-Type: message/rfc822\r\n"));
        top.push_str("Content-Transfer-Encoding: 8bit\r\nContent-Disposition: attachment\r\n\r\n");
        run.mail.enclose(top, &format!("\r\n--{boundary}--\r\n"))?;
        // The parts have other places now.
        run.part = None;
        Ok(Next::Command)
    }
}
