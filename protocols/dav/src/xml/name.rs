//! Names of elements, and the namespaces of DAV.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// The namespaces that every response declares, with their prefixes.
pub(super) const PREFIXES: [(&str, &str); 5] = [
    ("d", Name::DAV),
    ("cal", Name::CALDAV),
    ("card", Name::CARDDAV),
    ("cs", Name::CALENDARSERVER),
    ("ical", Name::APPLE),
];

/// An expanded name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Name {
    /// Empty for none.
    pub namespace: Cow<'static, str>,
    /// Without a prefix.
    pub local: Cow<'static, str>,
}

impl Name {
    /// RFC 4918.
    pub const DAV: &'static str = "DAV:";
    /// RFC 4791.
    pub const CALDAV: &'static str = "urn:ietf:params:xml:ns:caldav";
    /// RFC 6352.
    pub const CARDDAV: &'static str = "urn:ietf:params:xml:ns:carddav";
    /// Extensions of Apple's Calendar Server.
    pub const CALENDARSERVER: &'static str = "http://calendarserver.org/ns/";
    /// Colour and order of calendars.
    pub const APPLE: &'static str = "http://apple.com/ns/ical/";

    /// A name in any namespace.
    pub fn new(namespace: &str, local: &str) -> Name {
        let known = PREFIXES.iter().find(|(_, known)| *known == namespace);
        let namespace = known.map_or_else(|| Cow::Owned(namespace.to_owned()), |(_, known)| Cow::Borrowed(*known));
        Name { namespace, local: Cow::Owned(local.to_owned()) }
    }

    /// A name in [`Self::DAV`].
    pub const fn dav(local: &'static str) -> Name {
        Name::fixed(Name::DAV, local)
    }

    /// A name in [`Self::CALDAV`].
    pub const fn caldav(local: &'static str) -> Name {
        Name::fixed(Name::CALDAV, local)
    }

    /// A name in [`Self::CARDDAV`].
    pub const fn carddav(local: &'static str) -> Name {
        Name::fixed(Name::CARDDAV, local)
    }

    /// A name in [`Self::CALENDARSERVER`].
    pub const fn calendarserver(local: &'static str) -> Name {
        Name::fixed(Name::CALENDARSERVER, local)
    }

    /// A name in [`Self::APPLE`].
    pub const fn apple(local: &'static str) -> Name {
        Name::fixed(Name::APPLE, local)
    }

    /// A name of constants.
    pub const fn fixed(namespace: &'static str, local: &'static str) -> Name {
        Name { namespace: Cow::Borrowed(namespace), local: Cow::Borrowed(local) }
    }

    /// Namespace and local name, for `match`.
    pub fn parts(&self) -> (&str, &str) {
        (&self.namespace, &self.local)
    }

    /// `{namespace}local`.
    pub fn clark(&self) -> String {
        format!("{{{}}}{}", self.namespace, self.local)
    }

    /// Reads what [`Self::clark`] writes.
    pub fn from_clark(text: &str) -> Option<Name> {
        let (namespace, local) = text.strip_prefix('{')?.rsplit_once('}')?;
        Name::checked(namespace, local)
    }

    /// A client's name, if a response can repeat it: the local part is an `NCName`, and both parts are short.
    pub fn checked(namespace: &str, local: &str) -> Option<Name> {
        let is_letter = |c: char| c == '_' || c.is_ascii_alphabetic() || (c >= '\u{c0}' && c.is_alphabetic());
        let is_valid = local.starts_with(is_letter)
            && local.chars().all(|c| is_letter(c) || c.is_ascii_digit() || c == '-' || c == '.')
            && namespace.len().max(local.len()) <= crate::limits::dav::XML_NAME_BYTES_MAX
            // No prefix of ours may be bound to these (Namespaces in XML, section 3).
            && !matches!(namespace, "http://www.w3.org/XML/1998/namespace" | "http://www.w3.org/2000/xmlns/");
        is_valid.then(|| Name::new(namespace, local))
    }
}
