//! Recognises a forwarded message that another server sends back, so that it is not forwarded there again.
//!
//! Reception writes a mark for each outside address that an alias, a forwarding or a route leads to. Marks are keyed
//! hashes: all recipients get the field, and must not learn of each other.

use super::Resolved;
use super::srs::secret;
use crate::limits::{FORWARDING_MARKS_MAX, FORWARDING_MARKS_PER_MESSAGE_MAX, ROUTED_ROUNDS_MAX};
use mail_core::accounts::account_of;
use mail_core::directory::{Directory, Resolution, fold};
use mail_core::trace::TraceEvent;
use mail_logins::auth::passwords::keyed;
use model::directory::view::Target;
use model::limits::OPERATION_MEMORY_MS;
use model::{MessageId, ReadError, hex};
use protocols_base::mime::fields;
use protocols_base::mime::write::field;
use std::collections::BTreeSet;

/// Its value is a salt, then the marks.
const FORWARDED: &str = "X-Forwarding-Loop";
/// Stands among the marks when several recipients lead outside. They get one body, and one of them may be a list that
/// rightly writes to another. So such a mark counts only when a second round has added it again.
const SHARED: &str = "shared";

/// The field for a message; empty when nothing forwards it. An unreadable directory only costs the field.
pub fn forwarding_marks(directory: &Directory, id: MessageId, recipients: &[Resolved]) -> String {
    let mut names = BTreeSet::new();
    for to in recipients {
        match forwarded(to).count() {
            0 if is_routed(directory, to) => names.extend([to.recipient.address.to_string()]),
            0..=FORWARDING_MARKS_MAX => names.extend(forwarded(to).map(str::to_owned)),
            _ => names.extend([to.recipient.address.to_string()]),
        }
    }
    let Some(Ok(Some(secret))) = (!names.is_empty()).then(|| secret(directory)) else { return String::new() };
    let salt = id.to_hex();
    let marks =
        BTreeSet::from_iter(names.iter().take(FORWARDING_MARKS_PER_MESSAGE_MAX).map(|name| mark(&secret, &salt, name)));
    let outside = recipients.iter().filter(|to| to.targets.iter().any(|target| !target.is_local()));
    let shared = (outside.count() > 1).then(|| SHARED.to_owned());
    field(FORWARDED, &Vec::from_iter([salt].into_iter().chain(shared).chain(marks)))
}

/// Removes the outside targets that the message with this header has been forwarded to. An account that only forwards
/// gets the message instead. A recipient without a mailbox or another target is left to the queue, which bounces it.
/// Returns whether that holds for all, or a routed recipient keeps coming back: the queue would send that on again.
///
/// # Errors
/// When the directory cannot be read.
pub fn end_loops(
    directory: &Directory,
    id: MessageId,
    header: &[u8],
    recipients: &mut [Resolved],
) -> Result<bool, ReadError> {
    let values = fields(header).filter(|field| field.is(FORWARDED)).map(|field| String::from_utf8_lossy(field.value));
    let values = Vec::from_iter(values.take(FORWARDING_MARKS_MAX));
    let Some(secret) = (if values.is_empty() { None } else { secret(directory)? }) else { return Ok(false) };
    let known = values.iter().map(|value| value.split_ascii_whitespace());
    let known = known.filter_map(|mut words| Some((words.next()?, BTreeSet::from_iter(words))));
    // No queue holds a message for longer.
    let is_recent = |then: MessageId| id.millis().saturating_sub(then.millis()) < OPERATION_MEMORY_MS;
    let known = Vec::from_iter(known.filter(|(salt, _)| MessageId::from_hex(salt).is_some_and(is_recent)));
    let marking = |name: &str| {
        Vec::from_iter(known.iter().filter(|(salt, marks)| marks.contains(mark(&secret, salt, name).as_str())))
    };
    let circles = |to: &&Resolved| {
        is_routed(directory, to) && marking(&to.recipient.address.to_string()).len() >= ROUTED_ROUNDS_MAX
    };
    if let Some(to) = recipients.iter().find(circles) {
        tracing::info!(%id, alias = %to.recipient.address, "{}", TraceEvent::LoopEnded);
        return Ok(true);
    }
    let is_marked = |name: &str| {
        let mut marked = marking(name).into_iter();
        marked.next().is_some_and(|(_, marks)| !marks.contains(SHARED) || marked.next().is_some())
    };
    let mut is_hopeless = !recipients.is_empty();
    for to in recipients {
        let mut looping = BTreeSet::from_iter(forwarded(to).map(str::to_owned));
        if looping.len() <= FORWARDING_MARKS_MAX {
            looping.retain(|name| is_marked(name));
        } else if !is_marked(&to.recipient.address.to_string()) {
            looping.clear();
        }
        if looping.is_empty() {
            is_hopeless = false;
            continue;
        }
        tracing::info!(%id, alias = %to.recipient.address, "{}", TraceEvent::LoopEnded);
        let is_cut = |target: &Target| matches!(target, Target::Outside(address) if looping.contains(address));
        let mut rest = Vec::from_iter(to.targets.iter().filter(|target| !is_cut(target)).cloned());
        let address = &to.recipient.address;
        if let Resolution::Targets(members) = directory.resolve(&address.unquoted())? {
            let reached = BTreeSet::from_iter(rest.iter().filter_map(account_of));
            for member in members.iter() {
                if let Target::Account { account, address, .. } = member
                    && !reached.contains(account)
                    && directory.expand_account(address)?.is_ok_and(|forwarding| forwarding.targets.iter().all(is_cut))
                {
                    rest.push(member.clone());
                }
            }
        }
        is_hopeless &= rest.is_empty();
        to.targets = if rest.is_empty() { vec![Target::Outside(to.recipient.address.to_string())] } else { rest };
    }
    Ok(is_hopeless)
}

/// Whether a recipient goes to a server behind this cluster under its own address.
fn is_routed(directory: &Directory, to: &Resolved) -> bool {
    let named = to.recipient.address.to_string();
    matches!(&to.targets[..], [Target::Outside(address)] if *address == named)
        && directory.downstream(&named).is_ok_and(|reason| reason.is_some())
}

/// The outside addresses of a recipient, unless the sender has named them.
fn forwarded(to: &Resolved) -> impl Iterator<Item = &str> {
    let named = to.recipient.address.to_string();
    to.targets.iter().filter_map(move |target| match target {
        Target::Outside(address) if *address != named => Some(address.as_str()),
        _ => None,
    })
}

fn mark(secret: &[u8; 32], salt: &str, name: &str) -> String {
    hex::encode(&keyed(secret, &[b"forwarding loop", salt.as_bytes(), b" ", fold(name).as_bytes()])[..8])
}
