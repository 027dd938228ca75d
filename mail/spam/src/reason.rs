//! What speaks for or against a message: each reason's name in the header field, its points and its sentence.

use std::borrow::Cow;
use std::fmt;

/// Tenths of a point. Positive points count towards spam.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Points(pub i32);

/// What was found. No variant holds text that a sender chose.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    NoReverseName,
    ShortHelo,
    NoDate,
    NoFrom,
    NoMessageId,
    SpfFail,
    SpfSoftFail,
    DmarcFail,
    Unauthenticated,
    /// The zone of a DNS list of hosts, without a subscriber key.
    Dnsbl(String),
    DmarcQuarantine,
    Milter,
    Gtube,
    Blocked,
    Allowed,
    AllowSkipped,
    /// The zone of a DNS list of domains, without a subscriber key.
    Uribl(String),
    Impersonation,
    LookalikeDomain,
    DeceptiveLink,
    Executable,
    Prior,
    /// Only in the header fields of stored messages.
    Scam,
    /// Only in the header fields of stored messages.
    Advertising,
    Correspondent,
    Contact,
    Rule,
    ForwardedSpam,
    ForwardedWanted,
    Reply,
    MarkedSpam,
    MarkedHam,
    Model,
    Trap,
    Released,
}

/// One finding and its weight.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reason {
    /// What was found.
    pub cause: Cause,
    /// Its weight.
    pub points: Points,
}

const URIBL_PREFIX: &str = "uribl:";

/// Name and sentence of each cause without a zone.
static WORDING: [(Cause, &str, &str); 33] = [
    (Cause::NoReverseName, "no-reverse-name", "The sending server's address has no confirmed name in the DNS."),
    (Cause::ShortHelo, "short-helo", "The sending server did not give its full name."),
    (Cause::NoDate, "no-date", "The message has no date."),
    (Cause::NoFrom, "no-from", "The message names no author."),
    (Cause::NoMessageId, "no-message-id", "The message has no Message-ID."),
    (Cause::SpfFail, "spf-fail", "The sender's domain does not allow this server to send its mail."),
    (Cause::SpfSoftFail, "spf-softfail", "The sender's domain does not expect this server to send its mail."),
    (Cause::DmarcFail, "dmarc-fail", "The message fails the DMARC check of its author's domain."),
    (Cause::Unauthenticated, "unauthenticated", "Neither SPF nor DKIM confirms the sender."),
    (Cause::DmarcQuarantine, "dmarc-quarantine", "The author's domain asks to treat mail that fails DMARC as spam."),
    (Cause::Milter, "milter", "A content filter marked the message as spam."),
    (Cause::Gtube, "gtube", "The message contains GTUBE, the test string for spam filters."),
    (Cause::Blocked, "blocked", "The sender is on a block list."),
    (Cause::Allowed, "allowed", "The sender is on an allow list."),
    (Cause::AllowSkipped, "allow-skipped", "The sender is on an allow list, but is not authenticated."),
    (Cause::Impersonation, "impersonation", "The author's name imitates a user of this server."),
    (Cause::LookalikeDomain, "lookalike-domain", "The author's domain looks like a domain of this server."),
    (Cause::DeceptiveLink, "deceptive-link", "A link shows one site and leads to another."),
    (Cause::Executable, "executable", "An attachment is a program."),
    (Cause::Prior, "prior", "The wording is typical of spam."),
    (Cause::Scam, "scam", "The wording is typical of a scam."),
    (Cause::Advertising, "advertising", "The wording is typical of unsolicited advertising."),
    (Cause::Correspondent, "correspondent", "The recipient has written to this sender."),
    (Cause::Contact, "contact", "The sender is among the recipient's contacts."),
    (Cause::Rule, "rule", "A rule of the recipient names this sender."),
    (Cause::ForwardedSpam, "forwarded-spam", "The message is spam for the account that forwarded it."),
    (Cause::ForwardedWanted, "forwarded-wanted", "An account that forwarded the message wants mail from this sender."),
    (Cause::Reply, "reply", "The message answers one that the recipient sent."),
    (Cause::MarkedSpam, "marked-spam", "The recipient has marked mail from this sender as spam."),
    (Cause::MarkedHam, "marked-ham", "The recipient has marked mail from this sender as not spam."),
    (Cause::Model, "model", "The message resembles spam that the filter has learned."),
    (Cause::Trap, "trap", "The message was also sent to a spam trap."),
    (Cause::Released, "released", "An administrator released the message from quarantine."),
];

impl Points {
    /// What a decisive reason shows. The verdict follows its cause, whatever the sum.
    const DECISIVE: Points = Points(1000);

    /// Whole points, as settings give them.
    pub fn whole(points: u32) -> Points {
        Points(i32::try_from(points).unwrap_or(i32::MAX).saturating_mul(10))
    }

    /// In points, for JSON.
    pub fn as_f64(self) -> f64 {
        f64::from(self.0) / 10.0
    }

    /// The reverse of `Display`.
    pub(crate) fn parse(text: &str) -> Option<Points> {
        let (whole, tenth) = text.split_once('.').unwrap_or((text, "0"));
        format!("{whole}{tenth}").parse().ok().filter(|_| !whole.is_empty() && tenth.len() == 1).map(Points)
    }
}

/// `5`, `7.5` or `-0.3`.
impl fmt::Display for Points {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (sign, tenths) = (if self.0 < 0 { "-" } else { "" }, self.0.unsigned_abs());
        match (tenths / 10, tenths % 10) {
            (whole, 0) => write!(formatter, "{sign}{whole}"),
            (whole, tenth) => write!(formatter, "{sign}{whole}.{tenth}"),
        }
    }
}

impl Cause {
    /// Its name in the header field.
    pub fn name(&self) -> Cow<'_, str> {
        match self {
            Cause::Dnsbl(zone) => zone.into(),
            Cause::Uribl(zone) => format!("{URIBL_PREFIX}{zone}").into(),
            _ => self.wording().0.into(),
        }
    }

    /// Its name without a zone, for metrics.
    pub fn kind(&self) -> &'static str {
        match self {
            Cause::Dnsbl(_) => "dnsbl",
            Cause::Uribl(_) => "uribl",
            _ => self.wording().0,
        }
    }

    /// Whether it follows from the message's content alone.
    pub fn is_of_content(&self) -> bool {
        matches!(self, Cause::Gtube | Cause::Uribl(_) | Cause::DeceptiveLink | Cause::Executable)
    }

    /// Whether it can differ between the recipients of one message.
    pub(crate) fn is_per_account(&self) -> bool {
        matches!(
            self,
            Cause::Blocked
                | Cause::Allowed
                | Cause::AllowSkipped
                | Cause::Impersonation
                | Cause::LookalikeDomain
                | Cause::Prior
                | Cause::Scam
                | Cause::Advertising
                | Cause::Correspondent
                | Cause::Contact
                | Cause::Rule
                | Cause::Reply
                | Cause::MarkedSpam
                | Cause::MarkedHam
                | Cause::Model
        )
    }

    pub(crate) fn decides_for_junk(&self) -> bool {
        matches!(self, Cause::DmarcQuarantine | Cause::Milter | Cause::Gtube | Cause::Blocked | Cause::ForwardedSpam)
    }

    pub(crate) fn decides_for_inbox(&self) -> bool {
        matches!(self, Cause::Allowed | Cause::Contact | Cause::Rule | Cause::ForwardedWanted | Cause::Released)
    }

    /// The reverse of [`Self::name`].
    pub(crate) fn named(name: &str) -> Cause {
        match (WORDING.iter().find(|(_, known, _)| *known == name), name.strip_prefix(URIBL_PREFIX)) {
            (Some((cause, ..)), _) => cause.clone(),
            (None, Some(zone)) => Cause::Uribl(zone.to_owned()),
            (None, None) => Cause::Dnsbl(name.to_owned()),
        }
    }

    fn wording(&self) -> (&'static str, &'static str) {
        WORDING.iter().find(|(cause, ..)| cause == self).map_or(("", ""), |(_, name, sentence)| (name, sentence))
    }
}

impl Reason {
    /// A reason worth so many tenths of a point.
    pub fn new(cause: Cause, tenths: i32) -> Reason {
        Reason { cause, points: Points(tenths) }
    }

    /// For a cause that decides by itself, for Junk or for the inbox.
    pub fn decisive(cause: Cause) -> Reason {
        let sign = if cause.decides_for_inbox() { -1 } else { 1 };
        Reason::new(cause, sign * Points::DECISIVE.0)
    }

    /// Its name in the header field.
    pub fn name(&self) -> Cow<'_, str> {
        self.cause.name()
    }

    /// One sentence in plain English.
    pub fn sentence(&self) -> String {
        match &self.cause {
            Cause::Dnsbl(zone) if self.points.0 < 0 => format!("The sending server is on the allow list {zone}."),
            Cause::Dnsbl(zone) => format!("The sending server is listed by {zone}."),
            Cause::Uribl(zone) => format!("The domain of a link or of the sender is listed by {zone}."),
            Cause::Model if self.points.0 < 0 => "The message resembles good mail that the filter has learned.".into(),
            cause => cause.wording().1.into(),
        }
    }
}

/// `name=points`.
impl fmt::Display for Reason {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}={}", self.name(), self.points)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_and_names_are_read_as_written() {
        for (tenths, text) in [(0, "0"), (50, "5"), (75, "7.5"), (-3, "-0.3"), (i32::MIN, "-214748364.8")] {
            assert_eq!((Points(tenths).to_string().as_str(), Points::parse(text)), (text, Some(Points(tenths))));
        }
        assert_eq!(["", "1.25", "x", "99999999999"].map(Points::parse), [None; 4]);
        let zones = [Cause::Dnsbl("list.example".into()), Cause::Uribl("list.example".into())];
        for cause in WORDING.iter().map(|(cause, ..)| cause).chain(&zones) {
            assert_eq!(Cause::named(&cause.name()), *cause);
        }
    }
}
