//! An iTIP message as mail (RFC 6047): a text for people and the calendar as its alternative, which is where Outlook
//! and Gmail look for it.

use super::seconds;
use crate::dav::context::Context;
use crate::dav::plan::{Mail, cut};
use crate::dav::store::Store;
use crate::limits::dav::{INVITATION_TEXT_BYTES_MAX, INVITATION_TITLE_BYTES_MAX};
use model::hex;
use protocols_base::address::Address;
use protocols_base::limits::mime::SENT_LINE_BYTES_MAX;
use protocols_base::mime::write;
use protocols_ical::ical::content::{Component, Property};
use protocols_ical::ical::itip::{Message, Method};
use protocols_ical::ical::object::{ComponentKind, Object};
use protocols_ical::ical::time::{Form, Time};
use std::collections::BTreeSet;

pub fn is_deliverable(context: &Context, address: &str) -> bool {
    !context.undeliverable.contains(address) && Address::parse(address).is_ok()
}

pub fn mail(store: &dyn Store, context: &Context, message: &Message) -> Mail {
    let normalised = |text: &String| Address::parse(text).map_or_else(|_| text.clone(), |it| it.to_string());
    let (from, to) = (normalised(&message.from), Vec::from_iter(message.to.iter().map(normalised)));
    let instances =
        Vec::from_iter(message.calendar.components.iter().filter(|it| ComponentKind::of(&it.name).is_some()));
    let (subject, unique) = (subject(message, &instances), hex::encode(&store.random()));
    let boundary = hex::encode(&store.random());

    let name = context.owner.name_as(&message.from).map(|name| cut(name, INVITATION_TITLE_BYTES_MAX));
    let mut mail = write::field("From", &write::mailbox(name, &from).unwrap_or_default());
    mail += &write::field("To", &address_list(&to));
    mail += &write::text_field("Subject", &subject);
    mail += &write::date_field(seconds(context.now));
    mail += &write::message_id_field(unique, from.rsplit('@').next().unwrap_or_default());
    mail += &write::field("MIME-Version", &["1.0"]);
    let parameters = [write::parameter("boundary", &boundary)];
    mail += &write::field("Content-Type", &write::with_parameters("multipart/alternative", parameters));
    let calendar_type = format!("text/calendar; charset=utf-8; method={}", message.method.name());
    for (media_type, content) in [
        ("text/plain; charset=utf-8", text(&subject, message.method, &instances).into_bytes()),
        (calendar_type.as_str(), message.calendar.write()),
    ] {
        mail += &format!("\r\n--{boundary}\r\n");
        mail += &part(media_type, &content);
    }
    mail += &format!("\r\n--{boundary}--\r\n");
    Mail { from, to, message: mail.into_bytes() }
}

/// Tells the owner who has not heard that a meeting was changed or deleted, since `former` is no longer the owner's.
pub fn notice(
    store: &dyn Store,
    context: &Context,
    meeting: &Object,
    what: &str,
    former: &str,
    untold: &BTreeSet<String>,
) -> Option<Mail> {
    if untold.is_empty() {
        return None;
    }
    let (from, to) = (context.owner.address.clone(), vec![context.owner.address.clone()]);
    let title = cut(&meeting.title(), INVITATION_TITLE_BYTES_MAX).replace(char::is_control, " ");
    let start = meeting.instances().find_map(|instance| instance.property("DTSTART")).and_then(Time::of);
    let mut lines = vec![format!("This meeting was {what} in your calendar: {title}")];
    lines.extend(start.map(|start| format!("Start: {}", readable(&start))));
    lines.extend([String::new(), format!("It names you as {former}, which is no longer your address.")]);
    lines.push("So these people were not told:".to_owned());
    lines.extend(untold.iter().map(|address| format!("  {address}")));
    lines.extend([String::new(), "Please tell them yourself, or have your administrator add that".to_owned()]);
    lines.push("address as your alias again. Changes after that are sent as usual.".to_owned());
    let text: String = lines.iter().flat_map(|line| [line.as_str(), "\r\n"]).collect();

    let mut mail = write::field("From", &write::mailbox(None, &from).unwrap_or_default());
    mail += &write::field("To", &address_list(&to));
    mail += &write::text_field("Subject", &format!("Not sent: {title}"));
    mail += &write::date_field(seconds(context.now));
    mail += &write::message_id_field(hex::encode(&store.random()), from.rsplit('@').next().unwrap_or_default());
    mail += &write::field("Auto-Submitted", &["auto-generated"]);
    mail += &write::field("MIME-Version", &["1.0"]);
    mail += &part("text/plain; charset=utf-8", text.as_bytes());
    Some(Mail { from, to, message: mail.into_bytes() })
}

/// An address that needs UTF-8 is only in the envelope, so that the other recipients' hosts need no SMTPUTF8.
fn address_list(addresses: &[String]) -> Vec<String> {
    let mailboxes = addresses.iter().filter(|it| it.is_ascii()).filter_map(|it| write::mailbox(None, it));
    let mut words = Vec::from_iter(mailboxes.flatten().map(|word| word + ","));
    let last = words.pop().map_or_else(|| "undisclosed-recipients:;".to_owned(), |it| it.trim_end_matches(',').into());
    words.push(last);
    words
}

/// `content` has CRLF at the end of each line.
fn part(media_type: &str, content: &[u8]) -> String {
    let is_plain = |line: &str| line.len() <= SENT_LINE_BYTES_MAX && line.bytes().all(|it| matches!(it, b' '..=b'~'));
    let (encoding, body) = match str::from_utf8(content) {
        Ok(text) if text.split("\r\n").all(is_plain) => ("7bit", text.to_owned()),
        _ => ("base64", write::base64_lines(content)),
    };
    let header =
        write::folded_field("Content-Type", media_type) + &write::field("Content-Transfer-Encoding", &[encoding]);
    format!("{header}\r\n{body}")
}

fn subject(message: &Message, instances: &[&Component]) -> String {
    let answer = instances.first().and_then(|first| first.property("ATTENDEE")?.parameter("PARTSTAT"));
    let what = match (message.method, answer) {
        (Method::Request, _) if message.is_update => "Updated invitation",
        (Method::Request, _) => "Invitation",
        (Method::Cancel, _) => "Cancelled",
        (Method::Reply, Some("ACCEPTED")) => "Accepted",
        (Method::Reply, Some("DECLINED")) => "Declined",
        (Method::Reply, Some("TENTATIVE")) => "Tentative",
        (Method::Reply, Some("COMPLETED")) => "Completed",
        (Method::Reply, _) => "Reply",
    };
    let title = instances.first().and_then(|first| text_of(first, "SUMMARY"));
    let title = title.map(|title| cut(&title, INVITATION_TITLE_BYTES_MAX).replace(char::is_control, " "));
    title.map_or_else(|| what.to_owned(), |title| format!("{what}: {title}"))
}

/// Describes the first instance. An invitation's others are its exceptions.
fn text(subject: &str, method: Method, instances: &[&Component]) -> String {
    let mut lines = vec![subject.to_owned(), String::new()];
    if let Some(first) = instances.first() {
        let time = |name: &str| first.property(name).and_then(Time::of);
        lines.extend(time("DTSTART").map(|start| format!("Start: {}", readable(&start))));
        // The end of an all-day event is the day after it.
        let end = time("DTEND").filter(|end| !matches!(end.form, Form::Date));
        lines.extend(end.map(|end| format!("End: {}", readable(&end))));
        lines.extend(time("DUE").map(|due| format!("Due: {}", readable(&due))));
        lines.extend(text_of(first, "LOCATION").map(|location| format!("Location: {location}")));
        if first.property("RECURRENCE-ID").is_some() {
            let which = if instances.len() == 1 { "one occurrence" } else { "several occurrences" };
            lines.push(format!("This concerns {which} of a series."));
        } else if method == Method::Request && first.property("RRULE").is_some() {
            let has_exceptions = instances.len() > 1 || first.property("EXDATE").is_some();
            let which = if has_exceptions { ", with occurrences that are changed or cancelled" } else { "" };
            lines.push(format!("This is a series{which}."));
        }
        lines.extend(text_of(first, "DESCRIPTION").map(|description| format!("\n{description}")));
    }
    lines.iter().flat_map(|line| line.split('\n')).flat_map(|line| [line, "\r\n"]).collect()
}

fn text_of(instance: &Component, name: &str) -> Option<String> {
    let text = instance.property(name).map(Property::text_value)?;
    Some(cut(text.trim(), INVITATION_TEXT_BYTES_MAX).to_owned()).filter(|text| !text.is_empty())
}

fn readable(time: &Time) -> String {
    let (day, clock) = (time.local.strftime("%A, %-d %B %Y"), time.local.strftime("%H:%M"));
    match &time.form {
        Form::Date => day.to_string(),
        Form::Floating => format!("{day}, {clock}"),
        Form::Utc => format!("{day}, {clock} (UTC)"),
        Form::Zoned(zone) => format!("{day}, {clock} ({zone})"),
    }
}
