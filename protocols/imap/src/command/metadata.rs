//! GETMETADATA and SETMETADATA (RFC 5464): what clients note about mailboxes.

use std::collections::BTreeSet;

use super::filters;
use super::notify::note_own_entries;
use super::step::{Finish, Step, call};
use crate::core::Core;
use crate::encode;
use crate::limits::imap::METADATA_VALUE_BYTES_MAX;
use crate::parser::command::split_tag;
use crate::parser::metadata::{Depth, GetMetadata, SetMetadata, is_scope};
use crate::store::{Limit, Metadata, Reply, Request, StoreError};

pub(super) fn get(wanted: GetMetadata) -> Step {
    call(Request::Metadata { mailbox: wanted.mailbox.clone() }, move |core, reply| match reply {
        Ok(Reply::Metadata(metadata)) => show(core, &wanted, &metadata).into(),
        other => Finish::failed(other).into(),
    })
}

fn show(core: &mut Core, wanted: &GetMetadata, metadata: &Metadata) -> Finish {
    let mut found: Vec<(&str, Option<&[u8]>)> = Vec::new();
    for name in &wanted.entries {
        let value = metadata.get(name).map(Vec::as_slice);
        let below = |entry: &str| match entry.strip_prefix(name.as_str()).and_then(|rest| rest.strip_prefix('/')) {
            Some(rest) => wanted.depth == Depth::All || (wanted.depth == Depth::Children && !rest.contains('/')),
            None => false,
        };
        // An entry without a value is NIL, unless it only names those below it (RFC 5464 section 4.2.2).
        if value.is_some() || !(is_scope(name) || metadata.keys().any(|entry| below(entry))) {
            found.push((name, value));
        }
        found
            .extend(metadata.iter().filter(|(entry, _)| below(entry)).map(|(entry, value)| (&**entry, Some(&**value))));
    }
    let mut names = BTreeSet::new();
    found.retain(|(name, _)| names.insert(*name));
    let is_long = |value: &[u8]| wanted.bytes_max.is_some_and(|max| value.len() as u64 > max);
    let longest = found.iter().filter_map(|(_, value)| value.filter(|value| is_long(value))).map(<[u8]>::len).max();
    found.retain(|(_, value)| !value.is_some_and(is_long));
    if !found.is_empty() {
        write(core, wanted.mailbox.as_deref().unwrap_or_default(), &found);
    }
    let done = Finish::ok("GETMETADATA completed");
    match longest {
        Some(longest) => done.with_code(format!("[METADATA LONGENTRIES {longest}]")),
        None => done,
    }
}

/// ```text
/// metadata-resp = "METADATA" SP mailbox SP "(" entry SP value *(SP entry SP value) ")"
/// ```
pub(super) fn write(core: &mut Core, mailbox: &str, entries: &[(&str, Option<&[u8]>)]) {
    let utf8 = core.utf8();
    core.write("* METADATA ");
    encode::mailbox(&mut core.out, mailbox, utf8);
    for (at, (name, value)) in entries.iter().enumerate() {
        core.write(if at == 0 { " (" } else { " " });
        protocols_base::mime::string(name.as_bytes(), false, &mut core.out);
        core.write(" ");
        match value {
            // RFC 5464 section 5: only a literal8 may contain NUL.
            Some(value) if value.contains(&0) => {
                core.write(&format!("~{{{}}}\r\n", value.len()));
                core.out.extend_from_slice(value);
            }
            Some(value) => protocols_base::mime::string(value, utf8, &mut core.out),
            None => core.write("NIL"),
        }
    }
    core.write(")\r\n");
}

/// ```text
/// metadata-resp = "METADATA" SP mailbox SP entry *(SP entry)     ; without values, RFC 5464 section 4.4.2
/// ```
pub(super) fn write_names(core: &mut Core, mailbox: &str, entries: &[String]) {
    let utf8 = core.utf8();
    core.write("* METADATA ");
    encode::mailbox(&mut core.out, mailbox, utf8);
    for name in entries {
        core.write(" ");
        protocols_base::mime::string(name.as_bytes(), false, &mut core.out);
    }
    core.write("\r\n");
}

/// Whether a literal of this size after the start of a command is a value that SETMETADATA would refuse.
pub(crate) fn is_long_value(command: &[u8], size_bytes: u64) -> bool {
    size_bytes > METADATA_VALUE_BYTES_MAX as u64
        && split_tag(command).is_ok_and(|(_, mut cursor)| cursor.skip_word(" SETMETADATA "))
}

/// RFC 5464 section 4.3.
pub(crate) fn value_too_long() -> Finish {
    Finish::exceeded(Limit::new(METADATA_VALUE_BYTES_MAX, "bytes in a metadata value"))
        .with_code(format!("[METADATA MAXSIZE {METADATA_VALUE_BYTES_MAX}]"))
}

pub(super) fn set(SetMetadata { mailbox, entries }: SetMetadata) -> Step {
    if entries.iter().any(|(_, value)| value.as_ref().is_some_and(|value| value.len() > METADATA_VALUE_BYTES_MAX)) {
        return value_too_long().into();
    }
    if entries.iter().any(|(name, value)| value.as_ref().is_some_and(|value| !filters::is_valid(name, value))) {
        return Finish::no("[CANNOT]", "A filter value must be valid search criteria").into();
    }
    let (subject, names) = (mailbox.clone(), entries.iter().map(|(name, _)| name.clone()).collect::<Vec<_>>());
    call(Request::SetMetadata { mailbox, entries }, move |core, reply| match reply {
        Ok(_) => {
            note_own_entries(core, subject.as_deref(), names.into_iter());
            Finish::ok("SETMETADATA completed").into()
        }
        Err(StoreError::Exceeded(limit)) => Finish::exceeded(limit).with_code("[METADATA TOOMANY]").into(),
        Err(error) => Finish::refused(error).into(),
    })
}
