//! Email/get (RFC 8621 section 4.2).
//!
//! Also Email/changes (section 4.3).

use super::attached::has_attachment;
use super::body::{Message, PartProperties, Shown};
use super::facts::{self, Facts};
use super::header::{self, HeaderProperty, people, utc_date};
use super::{delivered_to, delivery_report, index_of, invitation, protection};
use crate::arguments::{read, read_for};
use crate::blob::Source;
use crate::error::MethodError;
use crate::guest::Guest;
use crate::ids::{self, BlobId};
use crate::limits::jmap::{BODY_VALUE_BYTES_MAX, BODY_VALUES_BYTES_MAX, PROPERTIES_MAX};
use crate::standard::{self, GetChanges};
use crate::store::Store;
use crate::{reminder, snooze};
use model::mailbox::changes::{self, Changes, Since};
use model::mailbox::email::EmailId;
use model::mailbox::lookup;
use model::{AccountId, Read, ReadError};
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{Digest, ReadAt, Structure, part_text, preview, read_range};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    account_id: String,
    ids: Option<Vec<String>>,
    #[serde(flatten)]
    asked: Asked,
}

/// What is asked for of each Email.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Asked {
    pub properties: Option<Vec<String>>,
    body_properties: Option<Vec<String>>,
    fetch_text_body_values: bool,
    #[serde(rename = "fetchHTMLBodyValues")]
    fetch_html_body_values: bool,
    fetch_all_body_values: bool,
    max_body_value_bytes: u64,
}

impl Asked {
    pub fn with_all_texts(properties: Vec<String>, body_properties: Option<Vec<String>>) -> Asked {
        Asked { properties: Some(properties), body_properties, fetch_all_body_values: true, ..Asked::default() }
    }
}

/// Default properties that come from the message itself.
pub const OF_MESSAGE: [&str; 17] = [
    "messageId",
    "inReplyTo",
    "references",
    "sender",
    "from",
    "to",
    "cc",
    "bcc",
    "replyTo",
    "subject",
    "sentAt",
    "hasAttachment",
    "preview",
    "bodyValues",
    "textBody",
    "htmlBody",
    "attachments",
];

/// A property of an Email, by what has to be read for it.
enum Property {
    /// Of its rows.
    Row(&'static str),
    /// Of the digest that is kept beside it.
    Digest(&'static str),
    /// Of its structure and bytes.
    Body(&'static str),
    /// Of its header section.
    Header(HeaderProperty),
}

const OF_ROWS: [&str; 7] = ["id", "blobId", "threadId", "mailboxIds", "keywords", "size", "receivedAt"];
/// Only for those who ask for it: no RFC has it.
const SNOOZED: &str = "snoozed";
const OF_DIGEST: [&str; 8] = ["sender", "from", "to", "cc", "bcc", "replyTo", "subject", "hasAttachment"];
const OF_BODY: [&str; 7] = ["preview", "bodyValues", "textBody", "htmlBody", "attachments", "bodyStructure", "headers"];
/// Extensions, which are only returned on request.
pub const OF_CONTENT: [&str; 4] = ["deliveredTo", "deliveryReport", "invitation", "protection"];

impl Property {
    fn parse(name: &str) -> Result<Property, MethodError> {
        let known = |list: &[&'static str]| list.iter().copied().find(|known| *known == name);
        Ok(if let Some(known) = known(&OF_ROWS).or_else(|| known(&[SNOOZED, reminder::PROPERTY])) {
            Property::Row(known)
        } else if let Some(known) = known(&OF_DIGEST) {
            Property::Digest(known)
        } else if let Some(known) = known(&OF_BODY).or_else(|| known(&OF_CONTENT)) {
            Property::Body(known)
        } else {
            let unknown = || Err(MethodError::invalid_arguments(format!("unknown Email property {name}")));
            Property::Header(HeaderProperty::parse(name).unwrap_or_else(unknown)?)
        })
    }
}

pub fn is_property(name: &str) -> bool {
    Property::parse(name).is_ok()
}

/// What is wanted of each Email.
pub struct Wanted {
    properties: Vec<Property>,
    parts: PartProperties,
    /// Texts of these lists: text, HTML, all.
    values: (bool, bool, bool),
    value_bytes_max: usize,
}

impl Wanted {
    /// Refuses properties that an Email does not have.
    pub fn new(asked: Asked) -> Result<Wanted, MethodError> {
        let names = asked.properties;
        let names = names.unwrap_or_else(|| OF_ROWS.into_iter().chain(OF_MESSAGE).map(str::to_owned).collect());
        if names.len() > PROPERTIES_MAX {
            return Err(MethodError::invalid_arguments(format!("a call is limited to {PROPERTIES_MAX} properties")));
        }
        let mut properties = vec![Property::Row("id")];
        for name in names {
            properties.push(Property::parse(&name)?);
        }
        let most = usize::try_from(asked.max_body_value_bytes).unwrap_or(usize::MAX);
        Ok(Wanted {
            properties,
            parts: PartProperties::new(asked.body_properties)?,
            values: (asked.fetch_text_body_values, asked.fetch_html_body_values, asked.fetch_all_body_values),
            value_bytes_max: if most == 0 { BODY_VALUE_BYTES_MAX } else { most.min(BODY_VALUE_BYTES_MAX) },
        })
    }

    fn has_snoozed(&self) -> bool {
        self.properties.iter().any(|property| matches!(property, Property::Row(SNOOZED)))
    }
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Arguments = read_for(store, arguments)?;
    let wanted = Wanted::new(arguments.asked)?;
    let Some(ids) = arguments.ids else {
        return Err(MethodError::new("requestTooLarge", "ids is required; use Email/query to find them"));
    };
    let state = standard::state(store, index_of(store)?.emails);
    let (mut list, mut not_found, mut text_left) = (Vec::new(), Vec::new(), BODY_VALUES_BYTES_MAX);
    for id in standard::ids(ids)? {
        match EmailId::parse(&id).map(|id| one(store, id, &wanted, &mut text_left)).transpose()?.flatten() {
            Some(email) => list.push(email),
            None => not_found.push(id),
        }
    }
    Ok(standard::got(&arguments.account_id, &state, list, not_found))
}

/// An Email that the user may read.
pub fn one(
    store: &dyn Store,
    id: EmailId,
    wanted: &Wanted,
    text_left: &mut usize,
) -> Result<Option<Value>, MethodError> {
    let Some((email, facts)) = facts::find(store, id)? else { return Ok(None) };
    let snoozed = if wanted.has_snoozed() { snooze::property(store, id, &facts)? } else { Value::Null };
    let remind = reminder::property(store, id, &facts)?;
    let shown = |name: &str| match name {
        SNOOZED => snoozed.clone(),
        reminder::PROPERTY => remind.clone(),
        _ => of_rows(name, &email, &facts),
    };
    show(store, (Bytes::Email(&email), BlobId::email(id)), &shown, wanted, text_left).map(Some)
}

/// Where a message comes from.
#[derive(Clone, Copy)]
pub enum Bytes<'a> {
    Email(&'a lookup::Email),
    Blob(&'a Source),
}

/// What has been read of a message so far.
struct Reading<'a> {
    of: Bytes<'a>,
    digest: Option<Digest>,
    body: Option<Box<dyn ReadAt + 'a>>,
    header: Option<Vec<u8>>,
}

impl<'a> Reading<'a> {
    fn digest(&mut self, store: &dyn Store) -> Result<&Digest, MethodError> {
        match &mut self.digest {
            Some(digest) => Ok(digest),
            unread => Ok(unread.insert(match self.of {
                Bytes::Email(email) => store.digest(email)?,
                Bytes::Blob(source) => source.digest(store)?,
            })),
        }
    }

    fn preview(&mut self, store: &'a dyn Store) -> Result<String, MethodError> {
        Ok(match self.of {
            Bytes::Email(email) => store.preview(email)?,
            Bytes::Blob(_) => {
                let structure = self.digest(store)?.structure.clone();
                preview(&structure, self.body(store)?)?
            }
        })
    }

    fn body(&mut self, store: &'a dyn Store) -> Result<&mut (dyn ReadAt + 'a), MethodError> {
        match &mut self.body {
            Some(body) => Ok(&mut **body),
            unread => Ok(&mut **unread.insert(match self.of {
                Bytes::Email(email) => store.body(email)?,
                Bytes::Blob(source) => Box::new(source.open(store)?),
            })),
        }
    }
}

/// A message as it is asked for; `of_rows` has what is not in its bytes.
pub fn show<'a>(
    store: &'a dyn Store,
    (of, blob): (Bytes<'a>, BlobId),
    of_rows: &dyn Fn(&str) -> Value,
    wanted: &Wanted,
    text_left: &mut usize,
) -> Result<Value, MethodError> {
    let (mut shown, mut reading) = (Map::new(), Reading { of, digest: None, body: None, header: None });
    for property in &wanted.properties {
        let (name, value) = match property {
            Property::Row(name) => (*name, of_rows(name)),
            Property::Digest("hasAttachment") => {
                let structure = reading.digest(store)?.structure.clone();
                ("hasAttachment", has_attachment(&structure, reading.body(store)?)?.into())
            }
            Property::Digest(name) => (*name, of_digest(name, reading.digest(store)?)),
            Property::Header(property) => {
                if reading.header.is_none() {
                    let range = reading.digest(store)?.structure.root().map(|root| root.header.clone());
                    let header = read_range(reading.body(store)?, range.unwrap_or(0..0), HEADER_SECTION_BYTES_MAX)?;
                    reading.header = Some(header);
                }
                (property.name.as_str(), property.value(reading.header.as_deref().unwrap_or_default()))
            }
            // The top of an attached message is its sender's.
            Property::Body("deliveredTo") if matches!(of, Bytes::Blob(_)) => ("deliveredTo", Value::Null),
            Property::Body("preview") => ("preview", reading.preview(store)?.into()),
            Property::Body(name) => {
                let digest = reading.digest(store)?.clone();
                let source = reading.body(store)?;
                (*name, of_body(name, (&blob, &digest), source, wanted, text_left)?)
            }
        };
        shown.insert(name.to_owned(), value);
    }
    Ok(Value::Object(shown))
}

fn of_rows(name: &str, email: &lookup::Email, facts: &Facts) -> Value {
    let set =
        |names: &mut dyn Iterator<Item = String>| names.map(|name| (name, Value::Bool(true))).collect::<Map<_, _>>();
    match name {
        "id" => json!(email.id.to_string()),
        "blobId" => json!(BlobId::email(email.id).to_string()),
        "threadId" => json!(email.thread.to_string()),
        "mailboxIds" => set(&mut facts.mailboxes.iter().map(|mailbox| ids::mailbox(*mailbox))).into(),
        "keywords" => set(&mut facts.keywords.iter().cloned()).into(),
        "size" => json!(email.size),
        _ => json!(utc_date(email.received)),
    }
}

fn of_digest(name: &str, digest: &Digest) -> Value {
    let envelope = &digest.envelope;
    let list = match name {
        "subject" => return json!(envelope.subject.as_ref().map(|subject| header::text(subject.as_bytes()))),
        "sender" => &envelope.sender,
        "from" => &envelope.from,
        "to" => &envelope.to,
        "cc" => &envelope.cc,
        "bcc" => &envelope.bcc,
        _ => &envelope.reply_to,
    };
    if list.is_empty() { Value::Null } else { people(list).into() }
}

fn of_body(
    name: &str,
    (blob, digest): (&BlobId, &Digest),
    source: &mut dyn ReadAt,
    wanted: &Wanted,
    text_left: &mut usize,
) -> Result<Value, MethodError> {
    let structure = &digest.structure;
    let shown = Shown::of(structure);
    let list = match name {
        "bodyValues" => return values(digest, &shown, source, wanted, text_left),
        "deliveryReport" => return Ok(delivery_report::property(structure, source)?),
        "invitation" => return Ok(invitation::property(structure, source)?),
        "protection" => return Ok(protection::property(structure, source)?),
        "headers" | "deliveredTo" => {
            let range = structure.root().map_or(0..0, |root| root.header.clone());
            let section = read_range(source, range, HEADER_SECTION_BYTES_MAX)?;
            return Ok(if name == "headers" { header::all(&section) } else { delivered_to::property(&section) });
        }
        "bodyStructure" => {
            return Ok(Message { blob: blob.clone(), structure, source }.part(0, &wanted.parts, true)?);
        }
        "textBody" => &shown.text,
        "htmlBody" => &shown.html,
        _ => &shown.attachments,
    };
    let mut message = Message { blob: blob.clone(), structure, source };
    let parts = list.iter().map(|index| message.part(*index, &wanted.parts, false));
    Ok(parts.collect::<Result<Vec<_>, _>>()?.into())
}

/// `bodyValues`: the texts of the lists that are wanted.
fn values(
    digest: &Digest,
    shown: &Shown,
    source: &mut dyn ReadAt,
    wanted: &Wanted,
    text_left: &mut usize,
) -> Result<Value, MethodError> {
    let (text, html, all) = wanted.values;
    let mut indexes = BTreeSet::new();
    indexes.extend(shown.text.iter().filter(|_| text));
    indexes.extend(shown.html.iter().filter(|_| html));
    // Texts within embedded messages belong to those.
    if all {
        let embedded = embedded(&digest.structure);
        indexes.extend((0..digest.structure.parts.len() as u32).filter(|index| !embedded.contains(index)));
    }
    let mut values = Map::new();
    for index in indexes {
        let Some(part) = digest.structure.part(index).filter(|part| part.is_text()) else { continue };
        let value = part_text(part, source, wanted.value_bytes_max.min(*text_left))?;
        *text_left = text_left.saturating_sub(value.text.len());
        let shown = json!({ "value": value.text, "isEncodingProblem": value.has_errors, "isTruncated": value.is_cut });
        values.insert(index.to_string(), shown);
    }
    Ok(values.into())
}

/// The parts that lie within embedded messages. Children stand behind their parent.
fn embedded(structure: &Structure) -> BTreeSet<u32> {
    let mut embedded = BTreeSet::new();
    for (index, part) in (0_u32..).zip(&structure.parts) {
        if part.is_message() || embedded.contains(&index) {
            embedded.extend(&part.children);
        }
    }
    embedded
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: GetChanges = read(arguments)?;
    let (since, most) = arguments.check(store)?;
    let changes = changed(store.rows(), store.account(), store.guest(), &since, most)?;
    let changes = changes.map(|changes| shown(store, changes)).transpose()?;
    arguments.response(store, changes, |email| email.to_string()).map(Value::Object)
}

/// The Emails that changed for the owner or a guest; `None` when they cannot be calculated.
pub fn changed(
    from: &dyn Read,
    account: AccountId,
    guest: Option<&Guest>,
    since: &Since,
    most: usize,
) -> Result<Option<Changes<EmailId>>, ReadError> {
    match guest {
        Some(guest) => guest.changed_emails(from, account, since, most),
        None => changes::emails(from, account, since, most),
    }
}

/// The changes as clients see them: an Email of which every place has `\Deleted` is destroyed (RFC 8621 section 4.1.1).
fn shown(store: &dyn Store, changes: Changes<EmailId>) -> Result<Changes<EmailId>, MethodError> {
    let mut shown = Changes { created: Vec::new(), updated: Vec::new(), ..changes };
    for (ids, list) in [(changes.created, &mut shown.created), (changes.updated, &mut shown.updated)] {
        for id in ids {
            let is_there = facts::find(store, id)?.is_some();
            if is_there { list.push(id) } else { shown.destroyed.push(id) }
        }
    }
    Ok(shown)
}
