//! What the scanner reports about one message of a file.

use crate::limits::mbox::{FINDINGS_MAX, REPEATED_FINDINGS_MAX};
use model::limits::{KEYWORD_BYTES_MAX, KEYWORDS_PER_FOLDER_MAX};
use model::mailbox::muting::mutes;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// How a file keeps body lines that start with `From ` apart from separators.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Dialect {
    /// `From ` is quoted with `>`.
    Mboxo,
    /// `From `, `>From `, `>>From ` and so on get one more `>`.
    Mboxrd,
    /// As mboxo, with Content-Length.
    Mboxcl,
    /// Content-Length, and no quoting.
    #[default]
    Mboxcl2,
    /// The file is a single message.
    Eml,
}

/// The start of a line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// Bytes before it.
    pub offset: u64,
    /// Its number, from 1.
    pub line: u64,
}

/// What [`super::Decoder`] has to undo.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Encoding {
    /// Selects the lines that lose a `>`.
    pub dialect: Dialect,
    /// The original size in bytes, which our own export records. It shows whether the last line end was added.
    pub size: Option<u64>,
}

/// A Gmail label that stands for a folder.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Label {
    /// The inbox.
    Inbox,
    /// Sent mail.
    Sent,
    /// Drafts.
    Drafts,
    /// Spam.
    Junk,
    /// The trash.
    Trash,
    /// Mail that is in no other folder.
    Archive,
    /// A label of the user, with `/` between levels.
    Named(String),
}

/// A message, or text between messages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Entry {
    /// Where its separator is.
    pub start: Position,
    /// Its bytes in the file, ascending, without the separator and the state fields.
    pub parts: Vec<Range<u64>>,
    /// How to decode them.
    pub encoding: Encoding,
    /// When it arrived, in UTC seconds: from the separator, or else from Received or Date.
    pub date: Option<i64>,
    /// The date was read as UTC, but Dovecot wrote it in its machine's time zone.
    pub is_local_time: bool,
    /// Flags and keywords, named as in JMAP (RFC 8621 section 4.1.1).
    pub keywords: Vec<String>,
    /// It has IMAP's `\Deleted` flag and was not expunged.
    pub is_deleted: bool,
    /// The file records whether it was read.
    pub has_state: bool,
    /// Its folders, if it comes from Takeout. Sorted and unique.
    pub labels: Vec<Label>,
    /// It is not to be imported; a finding says why.
    pub is_skipped: bool,
    /// What the user should know.
    pub findings: Vec<Finding>,
}

/// Something odd at a line of the file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// From 1.
    pub line: u64,
    /// What it is.
    pub cause: Cause,
    /// That of the cause.
    pub severity: Severity,
    /// The keyword or label concerned, or empty. Text from the file.
    pub value: String,
}

/// How a finding is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Severity {
    /// The usual reading was taken where another is possible.
    Note,
    /// Left out on purpose.
    LeftOut,
    /// Something is lost, or messages may be split wrongly.
    Problem,
}

/// The kinds of findings. Webmail has a translation of each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "camelCase")]
pub enum Cause {
    #[error("deleted in Thunderbird")]
    Expunged,
    #[error("the mail server's internal folder data, not a message")]
    Pseudo,
    #[error("skipped text before the first message")]
    NotMail,
    #[error("the file is in UTF-16; convert it to UTF-8")]
    Utf16,
    #[error("lines end with CR alone; convert them to LF")]
    CarriageReturns,
    #[error("the message is empty")]
    Empty,
    #[error("the message has no header; it may be the rest of the previous one")]
    NoHeader,
    #[error("the header is too long to be searched for flags")]
    LongHeader,
    #[error("the file ends in the middle of a line: its last message was imported but may be truncated")]
    Truncated,
    #[error("the message is shorter than its Content-Length and may be truncated")]
    Short,
    #[error("Thunderbird had downloaded only the start of this message")]
    Partial,
    #[error("the first message has no From line and may be incomplete")]
    NoSeparator,
    #[error("no empty line precedes this From line; read as the start of a message")]
    NoEmptyLine,
    #[error("this From line has a date, but no header follows; kept as text of the message above")]
    SeparatorWithoutHeader,
    #[error("a header follows this From line, but it has no date; kept as text of the message above")]
    HeaderWithoutSeparator,
    #[error("a From line starts in the middle of this line; kept as text, so two messages may be joined")]
    Joined,
    #[error("the message above ends where an attachment should start; what follows may be that attachment")]
    CutAtPart,
    #[error("dropped a keyword that is invalid in IMAP, or one too many")]
    Keyword,
    #[error("this From line starts a git patch; kept as text of the message above")]
    Patch,
    #[error("Content-Length covers this From line; kept as text of the message above")]
    Covered,
    #[error("Content-Length is wrong; the message was read up to the next From line")]
    WrongLength,
    #[error("removed one > before From, as in mboxrd; in other dialects it may belong to the text")]
    Unquoted,
    #[error("kept >From, as in mboxcl2; in other dialects it would lose its >")]
    KeptQuoted,
    #[error("no date found; the time of the import is used")]
    NoDate,
    #[error("Gmail's categories do not become folders")]
    Category,
    #[error("no Gmail system label in a known language; all labels became folders, and the message counts as read")]
    UnknownLabels,
}

impl Cause {
    fn severity(self) -> Severity {
        use Cause::*;
        match self {
            Expunged | Pseudo => Severity::LeftOut,
            Patch | Covered | WrongLength | Unquoted | KeptQuoted | NoDate | Category | UnknownLabels => Severity::Note,
            _ => Severity::Problem,
        }
    }
}

impl Entry {
    /// Bytes that it takes in the file.
    pub fn bytes(&self) -> u64 {
        self.parts.iter().map(|part| part.end.saturating_sub(part.start)).sum()
    }

    pub(super) fn report(&mut self, cause: Cause) {
        self.report_at(self.start.line, cause, "");
    }

    pub(super) fn report_at(&mut self, line: u64, cause: Cause, value: &str) {
        let is_new = self.findings.len() < FINDINGS_MAX && self.findings.iter().all(|it| it.cause != cause);
        if self.findings.len() < REPEATED_FINDINGS_MAX || is_new {
            let value = value.chars().take(KEYWORD_BYTES_MAX).collect();
            self.findings.push(Finding { line, cause, severity: cause.severity(), value });
        }
    }

    pub(super) fn skip(&mut self, cause: Cause) {
        self.is_skipped = true;
        self.findings.clear();
        self.report(cause);
    }

    pub(super) fn add_keyword(&mut self, name: &str) {
        // The sender may have written the field, and must not mute the thread.
        if name.is_empty() || mutes(name) || self.keywords.iter().any(|known| known.eq_ignore_ascii_case(name)) {
            return;
        }
        // RFC 9051 section 9: flag-keyword is an atom.
        let is_atom = name.bytes().all(|byte| byte.is_ascii_graphic() && !b"(){%*\"\\]".contains(&byte));
        let has_room = self.keywords.len() < KEYWORDS_PER_FOLDER_MAX + super::write::FLAGS.len();
        if is_atom && has_room && name.len() <= KEYWORD_BYTES_MAX {
            self.keywords.push(name.to_owned());
        } else {
            self.report_at(self.start.line, Cause::Keyword, name);
        }
    }
}
