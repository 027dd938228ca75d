//! Finds the content of an S/MIME part (RFC 8551 section 3.2, RFC 5652). It verifies nothing. Mail programs stream BER
//! with indefinite lengths, and the ASN.1 libraries need all of their input in memory, so the few tags are read here.

use super::View;
use super::cursor::{Cursor, Fault, require, unless_malformed};
use crate::limits::parts::CMS_SEGMENTS_MAX;
use protocols_base::mime::{Part, ReadAt};
use std::io;

const END: u8 = 0x00;
const INTEGER: u8 = 0x02;
const OCTETS: u8 = 0x04;
const OID: u8 = 0x06;
const SEGMENTED_OCTETS: u8 = 0x24;
const SEQUENCE: u8 = 0x30;
const SET: u8 = 0x31;
const EXPLICIT_0: u8 = 0xa0;

const DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x01";
const SIGNED_DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02";
const ENVELOPED_DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x03";
const AUTH_ENVELOPED_DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x17";
/// Encoded bytes that hold the content type, in any transfer encoding.
const HEAD_BYTES: u64 = 256;

/// Whether a part wraps the message. A signed document, such as `invoice.pdf.p7m`, does not: it is a file.
pub fn is_smime(part: &Part) -> bool {
    match part.file_name() {
        Some(name) => name.eq_ignore_ascii_case("smime.p7m") && &*part.media_type == "application",
        None => matches!(&*part.subtype, "pkcs7-mime" | "x-pkcs7-mime"),
    }
}

/// Decides by the content, because the parameter `smime-type` is optional.
pub fn is_encrypted(part: &Part, body: &mut dyn ReadAt) -> io::Result<bool> {
    let head = View::body(part.body.end).slice(part.body.start..part.body.start + HEAD_BYTES);
    let rest = head.decoded(body, part.transfer_encoding())?;
    let found = unless_malformed(content_type(&mut Cursor { rest, body }))?;
    Ok(matches!(found.as_deref(), Some(ENVELOPED_DATA | AUTH_ENVELOPED_DATA)))
}

/// ```text
/// ContentInfo ::= SEQUENCE { contentType, [0] EXPLICIT SignedData }
/// SignedData ::= SEQUENCE { version, digestAlgorithms SET, SEQUENCE { eContentType, [0] EXPLICIT OCTET STRING }, … }
/// ```
pub(super) fn signed_content(cursor: &mut Cursor) -> Result<View, Fault> {
    require(content_type(cursor)? == SIGNED_DATA)?;
    enter(cursor, EXPLICIT_0)?;
    enter(cursor, SEQUENCE)?;
    value(cursor, INTEGER)?;
    let length = enter(cursor, SET)?;
    members(cursor, length, SEQUENCE)?;
    require(content_type(cursor)? == DATA)?;
    enter(cursor, EXPLICIT_0)?;
    match header(cursor)? {
        (OCTETS, Some(length)) => cursor.take(length),
        (SEGMENTED_OCTETS, length) => members(cursor, length, OCTETS).map(View::join),
        _ => Err(Fault::Malformed),
    }
}

fn content_type(cursor: &mut Cursor) -> Result<Vec<u8>, Fault> {
    enter(cursor, SEQUENCE)?;
    Ok(value(cursor, OID)?.head(cursor.body, AUTH_ENVELOPED_DATA.len() + 1)?)
}

/// The contents of the members of a constructed value, which all have this tag.
fn members(cursor: &mut Cursor, length: Option<u64>, tag: u8) -> Result<Vec<View>, Fault> {
    let (before, mut found) = (cursor.rest.length(), Vec::new());
    while length.is_none_or(|length| before - cursor.rest.length() < length) {
        match header(cursor)? {
            (END, Some(0)) if length.is_none() => break,
            (own, Some(length)) if own == tag && found.len() < CMS_SEGMENTS_MAX => found.push(cursor.take(length)?),
            _ => return Err(Fault::Malformed),
        }
    }
    Ok(found)
}

fn value(cursor: &mut Cursor, tag: u8) -> Result<View, Fault> {
    let length = enter(cursor, tag)?.ok_or(Fault::Malformed)?;
    cursor.take(length)
}

fn enter(cursor: &mut Cursor, tag: u8) -> Result<Option<u64>, Fault> {
    let (found, length) = header(cursor)?;
    require(found == tag).map(|()| length)
}

/// Tag and length, which is `None` if it is indefinite (X.690 section 8.1).
fn header(cursor: &mut Cursor) -> Result<(u8, Option<u64>), Fault> {
    match cursor.array()? {
        [tag, length @ 0..0x80] => Ok((tag, Some(length.into()))),
        [tag, 0x80] => Ok((tag, None)),
        [tag, count @ 0x81..=0x88] => {
            let octets = cursor.take((count - 0x80).into())?.head(cursor.body, size_of::<u64>())?;
            Ok((tag, Some(octets.into_iter().fold(0, |length, octet| (length << 8) | u64::from(octet)))))
        }
        _ => Err(Fault::Malformed),
    }
}
