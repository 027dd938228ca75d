//! The header fields in which programs keep the state of a message. Only those of the program that wrote the file
//! count and are removed: others came with the message, and are stale or forged.

use super::entry::{Cause, Entry};
use super::gmail;
use super::separator::{FromLine, without_bom};
use super::write::{FLAGS, SIZE_FIELD};
use crate::mime::{Field, SentDate, fields};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::ops::Range;

/// What Dovecot hides from IMAP clients. mutt, Alpine and UW IMAP write the same fields.
const UNIX: &[&str] = &["Status", "X-Status", "X-Keywords", "X-UID", "X-IMAP", "X-IMAPbase", "Content-Length"];
const MOZILLA: &[&str] = &["X-Mozilla-Status", "X-Mozilla-Status2", "X-Mozilla-Keys"];
const TAKEOUT: &[&str] = &["X-GM-THRID", "X-Gmail-Labels"];
/// One of these distinguishes a header from text with a colon.
const USUAL: &[&str] = &["From", "To", "Subject", "Date", "Received", "Message-ID", "Return-Path", "Content-Type"];

/// Bits of `X-Mozilla-Status` and `X-Mozilla-Status2` (Thunderbird's `nsMsgMessageFlags`).
const MOZILLA_KEYWORDS: [(u32, &str); 5] =
    [(0x1, "$seen"), (0x2, "$answered"), (0x4, "$flagged"), (0x1000, "$Forwarded"), (0x80_0000, "$MDNSent")];
const MOZILLA_EXPUNGED: u32 = 0x8;
const MOZILLA_PARTIAL: u32 = 0x400;
const MOZILLA_IMAP_DELETED: u32 = 0x20_0000;
const MOZILLA_LABEL: u32 = 0xe00_0000;

/// Bits of `X-Evolution: UID-FLAGS` (`CamelMessageFlags`).
const EVOLUTION_KEYWORDS: [(u32, &str); 4] = [(0x10, "$seen"), (0x1, "$answered"), (0x8, "$flagged"), (0x4, "$draft")];
const EVOLUTION_DELETED: u32 = 0x2;

/// The program that wrote a message into the file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Writer {
    Mailnode,
    Dovecot,
    Thunderbird,
    Takeout,
    #[default]
    Unknown,
}

/// The lines between a separator and the next empty line.
pub struct Header<'a> {
    fields: Vec<Field<'a>>,
    pub writer: Writer,
}

/// Whether the text starts with a field name and a colon (RFC 5322 section 2.2).
pub fn is_field(text: &[u8]) -> bool {
    let name = text.iter().take_while(|byte| byte.is_ascii_graphic() && **byte != b':').count();
    name > 0 && text[name..].iter().find(|byte| **byte != b' ') == Some(&b':')
}

impl<'a> Header<'a> {
    pub fn parse(separator: &[u8], section: &'a [u8]) -> Header<'a> {
        if let Some(own) = own_fields(section) {
            return Header { fields: fields(own).collect(), writer: Writer::Mailnode };
        }
        let mut header = Header { fields: fields(section).collect(), writer: Writer::Unknown };
        let sender = without_bom(separator).split(u8::is_ascii_whitespace).nth(1).unwrap_or_default();
        let has_uid = header.has(&["X-UID", "X-IMAPbase"]);
        header.writer = if sender.ends_with(b"@xxx") && header.fields.first().is_some_and(|it| is_any(it, TAKEOUT)) {
            Writer::Takeout
        } else if !has_uid && sender == b"MAILER-DAEMON" && section.starts_with(b"Status: ") {
            // Our export before it recorded sizes.
            Writer::Unknown
        } else if header.has(MOZILLA) && (!has_uid || matches!(sender, b"" | b"-")) {
            Writer::Thunderbird
        } else if has_uid {
            Writer::Dovecot
        } else if header.has(&["X-Gmail-Labels"]) && !header.has(&["X-Gmail-MsgID"]) {
            // getmail writes both fields, with labels in another syntax.
            Writer::Takeout
        } else {
            Writer::Unknown
        };
        header
    }

    fn has(&self, names: &[&str]) -> bool {
        self.fields.iter().any(|field| is_any(field, names))
    }

    fn raw(&self, name: &str) -> &'a [u8] {
        self.fields.iter().find(|field| field.is(name)).map_or(&[], |field| field.value.trim_ascii())
    }

    fn text(&self, name: &str) -> Cow<'a, str> {
        String::from_utf8_lossy(self.raw(name))
    }

    /// Of the whole section, or in our export of the added fields.
    pub fn bytes(&self) -> usize {
        self.fields.iter().map(|field| field.whole.len()).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.fields.is_empty()
    }

    pub fn has_fields(&self) -> bool {
        self.fields.iter().any(|field| is_field(field.whole))
    }

    /// Whether it is the header of a message beyond reasonable doubt.
    pub fn is_convincing(&self) -> bool {
        let starts_well = self.fields.first().is_some_and(|first| is_field(first.whole) || is_separator(first));
        starts_well && (self.writer != Writer::Unknown || self.has(USUAL))
    }

    pub fn content_length(&self) -> Option<u64> {
        self.text("Content-Length").parse().ok()
    }

    /// The time of the last hop, or else of writing, in UTC seconds.
    pub fn date(&self) -> Option<i64> {
        let received = self.raw("Received");
        let received = memchr::memrchr(b';', received).and_then(|at| SentDate::parse(&received[at..]));
        received.or_else(|| SentDate::parse(self.raw("Date"))).map(|date| date.utc_seconds)
    }

    /// The ranges of the section that are no part of the message, ascending.
    pub fn state_ranges(&self) -> impl Iterator<Item = Range<usize>> {
        let mut end = 0;
        self.fields.iter().filter_map(move |field| {
            let start = end;
            end += field.whole.len();
            let is_added = field.is(SIZE_FIELD) || (start == 0 && is_separator(field));
            let is_state = match self.writer {
                Writer::Dovecot => is_any(field, UNIX),
                Writer::Takeout => is_any(field, TAKEOUT),
                Writer::Thunderbird => is_added || is_any(field, MOZILLA),
                Writer::Unknown if is_any(field, &["Status", "X-Status"]) => is_flag_letters(field.value),
                Writer::Unknown if field.is("X-Evolution") => self.evolution_bits().is_some(),
                Writer::Mailnode | Writer::Unknown => is_added || is_any(field, UNIX),
            };
            is_state.then_some(start..end)
        })
    }

    /// Fills in flags, keywords and labels.
    pub fn read_state(&self, entry: &mut Entry) {
        entry.has_state = self.writer != Writer::Unknown || self.has(&["Status", "X-Status"]);
        match self.writer {
            Writer::Takeout => gmail::read_labels(self.raw("X-Gmail-Labels"), entry),
            Writer::Thunderbird => self.read_mozilla(entry),
            Writer::Dovecot | Writer::Unknown => self.read_unix(entry),
            Writer::Mailnode => {
                entry.encoding.size = self.text(SIZE_FIELD).parse().ok();
                self.read_unix(entry);
            }
        }
    }

    fn read_unix(&self, entry: &mut Entry) {
        let letters = [self.raw("Status"), self.raw("X-Status")];
        let has = |letter| letters.iter().any(|it| it.contains(&letter) && is_flag_letters(it));
        FLAGS.iter().filter(|(_, letter)| has(*letter)).for_each(|(keyword, _)| entry.add_keyword(keyword));
        entry.is_deleted = has(b'D');
        if let Some(bits) = self.evolution_bits() {
            EVOLUTION_KEYWORDS.iter().filter(|(bit, _)| bits & bit != 0).for_each(|(_, name)| entry.add_keyword(name));
            entry.is_deleted |= bits & EVOLUTION_DELETED != 0;
            entry.has_state = true;
        }
        let divides = |it: char| it.is_ascii_whitespace() || (it == ',' && self.writer == Writer::Unknown);
        self.text("X-Keywords").split(divides).for_each(|name| entry.add_keyword(name));
        let has_subject = || self.text("Subject").ends_with("-- FOLDER INTERNAL DATA");
        if self.has(&["X-IMAP", "X-IMAPbase"]) && (has_subject() || (entry.start.offset == 0 && self.has(&["X-IMAP"])))
        {
            entry.skip(Cause::Pseudo);
        }
    }

    /// Evolution appends its field. A `Status` at the top is from an export of ours, which is later.
    fn evolution_bits(&self) -> Option<u32> {
        let is_current = self.writer == Writer::Unknown && !self.fields.first()?.is("Status");
        let field = self.fields.last().filter(|last| is_current && last.is("X-Evolution"))?;
        let (_, flags) = str::from_utf8(field.value).ok()?.split_once('-')?;
        u32::from_str_radix(flags.get(..4)?, 16).ok()
    }

    fn read_mozilla(&self, entry: &mut Entry) {
        let hex = |name| u32::from_str_radix(&self.text(name), 16).unwrap_or(0);
        let bits = (hex("X-Mozilla-Status") & 0xffff) | (hex("X-Mozilla-Status2") & !0xffff);
        if bits & MOZILLA_EXPUNGED != 0 {
            return entry.skip(Cause::Expunged);
        }
        MOZILLA_KEYWORDS.iter().filter(|(bit, _)| bits & bit != 0).for_each(|(_, name)| entry.add_keyword(name));
        if let label @ 1..=5 = (bits & MOZILLA_LABEL) >> MOZILLA_LABEL.trailing_zeros() {
            entry.add_keyword(&format!("$label{label}"));
        }
        self.text("X-Mozilla-Keys").split_ascii_whitespace().for_each(|name| entry.add_keyword(name));
        entry.is_deleted = bits & MOZILLA_IMAP_DELETED != 0;
        if bits & MOZILLA_PARTIAL != 0 {
            entry.report(Cause::Partial);
        }
    }
}

/// Distinguishes flags, including nonstandard ones, from a sender's field such as `X-Status: FAILED`.
fn is_flag_letters(value: &[u8]) -> bool {
    value.trim_ascii().iter().all(|letter| b"ROAFTDNUGCQS$ ".contains(letter))
}

fn is_any(field: &Field<'_>, names: &[&str]) -> bool {
    names.iter().any(|name| field.is(name)) && is_field(field.whole)
}

/// ImportExportTools NG leaves Thunderbird's separator below its own, quoted or not.
fn is_separator(field: &Field<'_>) -> bool {
    let line = field.whole.strip_prefix(b">").unwrap_or(field.whole).trim_ascii_start();
    FromLine::parse(line).is_some_and(|line| line != FromLine::Sentence)
}

/// The lines that [`super::status`] wrote, if the section starts with them.
fn own_fields(section: &[u8]) -> Option<&[u8]> {
    let mut end = 0;
    for line in section.split_inclusive(|byte| *byte == b'\n') {
        end += line.len();
        let field = fields(line).next()?;
        if !is_any(&field, &["Status", "X-Status", "X-Keywords"]) {
            return (field.is(SIZE_FIELD) && end > line.len()).then(|| &section[..end]);
        }
    }
    None
}
