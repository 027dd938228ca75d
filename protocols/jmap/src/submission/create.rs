//! A new submission out of its properties (RFC 8621 section 7.5).

use super::envelope::{self, Envelope};
use super::scheduled::{IS_SCHEDULED, with_date};
use super::{Kept, Outgoing};
use crate::blob::Source;
use crate::error::{MethodError, SetError};
use crate::exchange::Created;
use crate::identity::Identity;
use crate::object::{self, Members};
use crate::properties::Invalid;
use crate::store::Store;
use model::mailbox::email::EmailId;
use model::mailbox::lookup;
use protocols_base::address::Address;
use protocols_base::concealment::Concealment;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{
    FilterMode, TransferEncoding, ambiguous_from, fields, filter_fields, read_range, with_quoted_from,
};
use protocols_smtp::Body;
use protocols_smtp::body_start::misplaced_text;
use protocols_smtp::submission::{authors, without_foreign_sender};
use serde_json::{Value, json};

/// What the properties name.
struct Named {
    email: lookup::Email,
    identity_id: String,
    identity: Members,
    envelope: Option<Envelope>,
}

fn resolve(store: &dyn Store, mut properties: Members, created: &Created) -> Result<Named, SetError> {
    let mut invalid = Invalid::of_create(&mut properties, &["emailId", "identityId", "envelope"]);
    let envelope = invalid.check(envelope::parse(properties.remove("envelope").unwrap_or_default())).flatten();
    let id = |name: &str| {
        let id = properties.get(name).and_then(Value::as_str).unwrap_or_default();
        id.strip_prefix('#').and_then(|name| created.get(name)).map_or(id, String::as_str).to_owned()
    };
    let email = EmailId::parse(&id("emailId")).map_or(Ok(None), |id| lookup::email(store.rows(), store.account(), id));
    let email =
        email.map_err(MethodError::from)?.ok_or_else(|| SetError::invalid_properties(["emailId"], "no such Email"));
    let identity_id = id("identityId");
    let identity = object::find::<Identity>(store, &identity_id)?;
    let identity = identity.ok_or_else(|| SetError::invalid_properties(["identityId"], "no such identity"));
    invalid.check(email.clone());
    invalid.check(identity.clone());
    invalid.finish()?;
    Ok(Named { email: email?, identity_id, identity: identity?, envelope })
}

/// Where the body of an imported message starts that has no empty line before it. A Bcc field must not become text,
/// nor the From field that was checked.
fn text_start(header: &[u8]) -> Option<usize> {
    let start = misplaced_text(header)?;
    (!fields(header.get(start..)?).any(|field| field.is("Bcc") || field.is("From"))).then_some(start)
}

/// The header section as it is checked and sent. RFC 6409 section 6.1: who sends in the name of others is refused.
fn with_own_authors(store: &dyn Store, mut header: Vec<u8>) -> Result<Vec<u8>, SetError> {
    // A CR alone would be sent as a line end, and could begin another From field.
    let mut next = None;
    for octet in header.iter_mut().rev() {
        if *octet == b'\r' && next != Some(b'\n') {
            *octet = b' ';
        }
        next = Some(*octet);
    }

    let header = with_quoted_from(&header);
    let authors = authors(&header);
    if authors.is_empty() || ambiguous_from(&header).is_some() || !authors.iter().all(|from| store.may_send_as(from)) {
        return Err(SetError::new("forbiddenFrom", "the From address does not belong to your account"));
    }
    Ok(without_foreign_sender(&header, |sender| store.may_send_as(sender)))
}

/// The object to store and the message to queue.
pub fn create(store: &dyn Store, properties: Members, created: &Created) -> Result<(Kept, Outgoing), SetError> {
    let Named { email, identity_id, identity, envelope: given } = resolve(store, properties, created)?;
    let digest = store.digest(&email).map_err(MethodError::from)?;
    let header = &digest.envelope;
    let from = identity.get("email").and_then(Value::as_str).unwrap_or_default();
    let mut envelope = given.unwrap_or_else(|| Envelope::of(header, from));
    if !store.may_send_as(&envelope.mail_from.email) {
        return Err(SetError::new("forbiddenMailFrom", "the envelope sender does not belong to your account"));
    }
    let envelope::Read { mut mail, recipients, send_at, is_scheduled } = envelope.read(store.now())?;
    let range = digest.structure.root().map_or(0..0, |root| root.header.clone());
    if range.end > HEADER_SECTION_BYTES_MAX as u64 {
        return Err(SetError::new(
            "invalidEmail",
            format!("a header section is limited to {HEADER_SECTION_BYTES_MAX} bytes"),
        ));
    }
    let mut content = range.end..email.size;
    let header = store.body(&email).and_then(|mut body| read_range(&mut *body, range, HEADER_SECTION_BYTES_MAX));
    let mut header = header.map_err(MethodError::from)?;
    if let Some(start) = text_start(&header) {
        content.start = start as u64;
        header.truncate(start);
    }
    let header = with_own_authors(store, header)?;
    // RFC 8621 section 7.5: Bcc is not sent.
    let header = filter_fields(&header, &["Bcc"], FilterMode::Drop);
    let header = match store.conceal(&header, &mail, &recipients).map_err(MethodError::from)? {
        Concealment::Needless => header,
        Concealment::Concealed { mask, header } => {
            mail.sender = Address::parse(&mask).ok();
            envelope.mail_from.email = mask;
            header
        }
        Concealment::Refused(reason) => return Err(SetError::new("invalidEmail", reason)),
    };
    let header = if send_at > store.now() { with_date(header, send_at) } else { header };
    mail.body = Body::EightBit;
    mail.smtputf8 = !header.is_ascii() || recipients.iter().any(|to| !to.address.is_ascii());
    let kept = json!({
        "identityId": identity_id,
        "emailId": email.id.to_string(),
        "threadId": email.thread.to_string(),
        "envelope": envelope,
        "sendAt": send_at,
        IS_SCHEDULED: is_scheduled,
    });
    let (encoding, held) = (TransferEncoding::Identity, None);
    let content = Source { hash: email.hash, size: email.size, range: content, encoding, held, derived: None };
    let outgoing = Outgoing { header, content, mail, recipients, send_at };
    Ok((kept.as_object().cloned().unwrap_or_default(), outgoing))
}
