//! The extensions of the language that this server has, by the names that `require` uses. What is not here is not advertised.

/// An extension.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Extension {
    Body,
    AsciiCasemap,
    AsciiNumeric,
    Octet,
    UnicodeCasemap,
    Copy,
    Date,
    Duplicate,
    EditHeader,
    Enclose,
    EncodedCharacter,
    Notify,
    Envelope,
    Environment,
    ExtendedReject,
    ExternalLists,
    ExtractText,
    FileCopy,
    FileInto,
    ForEveryPart,
    Ihave,
    Flags,
    Include,
    Index,
    Mailbox,
    MailboxId,
    MailboxMetadata,
    Mime,
    RedirectDeliverBy,
    RedirectReports,
    Regex,
    Reject,
    Relational,
    Replace,
    ServerMetadata,
    SpamTest,
    SpamTestPlus,
    SpecialUse,
    SubAddress,
    Vacation,
    VacationSeconds,
    Variables,
    VirusTest,
}

/// All of them, sorted by name.
const NAMES: [(&str, Extension); 43] = [
    ("body", Extension::Body),
    ("comparator-i;ascii-casemap", Extension::AsciiCasemap),
    ("comparator-i;ascii-numeric", Extension::AsciiNumeric),
    ("comparator-i;octet", Extension::Octet),
    ("comparator-i;unicode-casemap", Extension::UnicodeCasemap),
    ("copy", Extension::Copy),
    ("date", Extension::Date),
    ("duplicate", Extension::Duplicate),
    ("editheader", Extension::EditHeader),
    ("enclose", Extension::Enclose),
    ("encoded-character", Extension::EncodedCharacter),
    ("enotify", Extension::Notify),
    ("envelope", Extension::Envelope),
    ("environment", Extension::Environment),
    ("ereject", Extension::ExtendedReject),
    ("extlists", Extension::ExternalLists),
    ("extracttext", Extension::ExtractText),
    ("fcc", Extension::FileCopy),
    ("fileinto", Extension::FileInto),
    ("foreverypart", Extension::ForEveryPart),
    ("ihave", Extension::Ihave),
    ("imap4flags", Extension::Flags),
    ("include", Extension::Include),
    ("index", Extension::Index),
    ("mailbox", Extension::Mailbox),
    ("mailboxid", Extension::MailboxId),
    ("mboxmetadata", Extension::MailboxMetadata),
    ("mime", Extension::Mime),
    ("redirect-deliverby", Extension::RedirectDeliverBy),
    ("redirect-dsn", Extension::RedirectReports),
    ("regex", Extension::Regex),
    ("reject", Extension::Reject),
    ("relational", Extension::Relational),
    ("replace", Extension::Replace),
    ("servermetadata", Extension::ServerMetadata),
    ("spamtest", Extension::SpamTest),
    ("spamtestplus", Extension::SpamTestPlus),
    ("special-use", Extension::SpecialUse),
    ("subaddress", Extension::SubAddress),
    ("vacation", Extension::Vacation),
    ("vacation-seconds", Extension::VacationSeconds),
    ("variables", Extension::Variables),
    ("virustest", Extension::VirusTest),
];

/// The names of all extensions, as ManageSieve and JMAP announce them.
pub fn extensions() -> impl Iterator<Item = &'static str> {
    NAMES.iter().map(|(name, _)| *name)
}

impl Extension {
    /// Capability strings are case-sensitive (RFC 5228 section 6).
    pub(super) fn named(name: &str) -> Option<Extension> {
        NAMES.iter().find(|(known, _)| *known == name).map(|(_, extension)| *extension)
    }

    pub(super) fn name(self) -> &'static str {
        NAMES.iter().find(|(_, extension)| *extension == self).map_or("", |(name, _)| name)
    }

    /// Whether it changes how a script is read, so that `ihave` cannot enable it (RFC 5463 section 4).
    pub(super) fn changes_grammar(self) -> bool {
        matches!(self, Extension::EncodedCharacter | Extension::Variables | Extension::Ihave)
    }
}

/// A set of extensions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Extensions(u64);

impl Extensions {
    pub(super) fn add(&mut self, extension: Extension) {
        self.0 |= 1 << extension as u64;
        // RFC 6131 section 2.
        if extension == Extension::VacationSeconds {
            self.add(Extension::Vacation);
        }
        // RFC 5235 section 3.2.
        if extension == Extension::SpamTestPlus {
            self.add(Extension::SpamTest);
        }
    }

    pub(super) fn has(self, extension: Extension) -> bool {
        self.0 & 1 << extension as u64 != 0
    }

    pub(super) fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub(super) fn join(&mut self, other: Extensions) {
        self.0 |= other.0;
    }

    /// One that is in this set and not in the other.
    pub(super) fn first_without(self, other: Extensions) -> Option<&'static str> {
        NAMES.iter().find(|(_, extension)| self.has(*extension) && !other.has(*extension)).map(|(name, _)| *name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_extension_has_one_name() {
        assert!(NAMES.is_sorted_by_key(|(name, _)| *name));
        let mut all = Extensions::default();
        for (name, extension) in NAMES {
            assert_eq!((Extension::named(name), extension.name()), (Some(extension), name));
            all.add(extension);
        }
        assert_eq!(all.0.count_ones() as usize, NAMES.len());
        assert_eq!(Extension::named("FileInto"), None);
    }
}
