//! An iTIP message as mail (RFC 6047): a text for people and the calendar as its alternative, which is where Outlook
//! and Gmail look for it.

mod text;
mod times;
mod words;

use super::seconds;
use crate::context::{Context, profile};
use crate::error::Error;
use crate::limits::dav::INVITATION_TITLE_BYTES_MAX;
use crate::plan::{Mail, cut};
use crate::request::Headers;
use crate::store::Store;
use model::hex;
use protocols_base::address::Address;
use protocols_base::limits::mime::SENT_LINE_BYTES_MAX;
use protocols_base::mime::write;
use protocols_ical::content::Component;
use protocols_ical::itip::{self, Message};
use protocols_ical::object::Object;
use protocols_ical::time::Time;
use std::collections::BTreeSet;
use text::Text;
use words::Language;

pub fn is_deliverable(context: &Context, address: &str) -> bool {
    !context.undeliverable.contains(address) && Address::parse(address).is_ok()
}

pub fn mail(store: &dyn Store, context: &Context, headers: &Headers, message: &Message) -> Result<Mail, Error> {
    let tags = profile::languages(store.rows(), store.account(), headers.accept_language.as_deref())?;
    let text = Text::of(Language::choose(&tags), message);
    Ok(compose(store, context, &message.from, &message.to, &text, &message.calendar))
}

/// The mail for `calendar`, a DECLINECOUNTER (RFC 5546 section 3.2.8).
pub fn declined_proposal(store: &dyn Store, context: &Context, from: &str, to: &str, calendar: &Component) -> Mail {
    let tags = profile::languages(store.rows(), store.account(), None).unwrap_or_default();
    let text = Text::new(Language::choose(&tags), words::PROPOSAL_DECLINED, calendar);
    compose(store, context, from, &[to.to_owned()], &text, calendar)
}

/// The heading of a reminder and the start of its event, in the language of the store's account.
pub fn reminder_words(store: &dyn Store, start: &Time) -> Result<(&'static str, String), Error> {
    let language = Language::choose(&profile::languages(store.rows(), store.account(), None)?);
    Ok((language.say(words::REMINDER), times::moment(language, start)))
}

fn compose(
    store: &dyn Store,
    context: &Context,
    sender: &str,
    to: &[String],
    text: &Text<'_>,
    calendar: &Component,
) -> Mail {
    let normalised = |text: &str| Address::parse(text).map_or_else(|_| text.to_owned(), |it| it.to_string());
    let (from, to) = (normalised(sender), Vec::from_iter(to.iter().map(|it| normalised(it))));
    let (unique, boundary) = (hex::encode(&store.random()), hex::encode(&store.random()));

    let name = context.owner.name_as(sender).map(|name| cut(name, INVITATION_TITLE_BYTES_MAX));
    let mut mail = write::field("From", &write::mailbox(name, &from).unwrap_or_default());
    mail += &write::field("To", &address_list(&to));
    mail += &write::text_field("Subject", &text.subject);
    mail += &write::date_field(seconds(context.now));
    mail += &write::message_id_field(unique, from.rsplit('@').next().unwrap_or_default());
    mail += &write::field("MIME-Version", &["1.0"]);
    let parameters = [write::parameter("boundary", &boundary)];
    mail += &write::field("Content-Type", &write::with_parameters("multipart/alternative", parameters));
    let method = calendar.value("METHOD").unwrap_or_default();
    let calendar_type = format!("text/calendar; charset=utf-8; method={method}");
    for (media_type, content) in [
        ("text/plain; charset=utf-8", text.body().into_bytes()),
        (calendar_type.as_str(), signed(calendar, sender, name).write()),
    ] {
        mail += &format!("\r\n--{boundary}\r\n");
        mail += &part(media_type, &content);
    }
    mail += &format!("\r\n--{boundary}--\r\n");
    Mail { from, to, message: mail.into_bytes() }
}

/// Gives the sender's own lines their `name`, where a client has written none, or the address.
fn signed(calendar: &Component, sender: &str, name: Option<&str>) -> Component {
    let mut calendar = calendar.clone();
    let lines = calendar.components.iter_mut().flat_map(|instance| &mut instance.properties);
    for line in lines.filter(|line| line.is("ORGANIZER") || line.is("ATTENDEE")) {
        let is_nameless = line.parameter("CN").is_none_or(|written| written.eq_ignore_ascii_case(sender));
        if is_nameless && itip::address(line).as_deref() == Some(sender) {
            line.set_parameter("CN", name);
        }
    }
    calendar
}

/// Tells the user who has not heard that a meeting was changed or deleted, since `former` is no longer the owner's.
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
    let (from, to) = (context.owner.address.clone(), vec![context.user.address.clone()]);
    let title = cut(&meeting.title(), INVITATION_TITLE_BYTES_MAX).replace(char::is_control, " ");
    let start = meeting.instances().find_map(|instance| instance.property("DTSTART")).and_then(Time::of);
    let whose = if context.is_guest() { format!("{from}'s") } else { "your".to_owned() };
    let mut lines = vec![format!("This meeting was {what} in {whose} calendar: {title}")];
    lines.extend(start.map(|start| format!("Start: {}", times::moment(Language::default(), &start))));
    lines.extend([String::new(), format!("It names {former}, which is no longer {whose} address.")]);
    lines.push("So these people were not told:".to_owned());
    lines.extend(untold.iter().map(|address| format!("  {address}")));
    lines.extend([String::new(), "Please tell them yourself, or have your administrator add that".to_owned()]);
    lines.push(format!("address as {whose} alias again. Changes after that are sent as usual."));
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
