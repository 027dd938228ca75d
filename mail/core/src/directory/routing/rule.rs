//! One item of the setting `route`. Its syntax is stored, so the parser must keep accepting what it has accepted.

use super::pattern::single_address;
use super::{Hop, Pattern, Relay};
use std::fmt;
use std::str::FromStr;

/// What happens to mail for, or from, some addresses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule {
    /// The addresses.
    pub pattern: Pattern,
    /// What happens, and whether they are senders or recipients.
    pub action: Action,
}

/// What a rule does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// `PATTERN=HOP`: mail for these recipients goes there.
    To(Hop),
    /// `relay:PATTERN=HOP`: the same, and it is accepted from anybody.
    Relay(Hop),
    /// `from:PATTERN=HOP`: mail from these senders goes there, unless its recipient has a rule.
    From(Hop),
    /// `mx:PATTERN=HOP`: mail for domains with such an MX host goes there, unless its recipient or sender has a hop.
    ByExchange(Hop),
    /// `tls:PATTERN=LEVEL`: mail for these recipients leaves only under TLS. `None` is an exception to a wider rule.
    Tls(Option<RequiredTls>),
    /// `from:PATTERN=reject`: strangers may not use these senders.
    Reject,
    /// `from:PATTERN=accept`: an exception to a wider [`Action::Reject`].
    Accept,
    /// `from:PATTERN=hide-client`: Received does not name the client that has submitted the message.
    HideClient,
    /// `archive:PATTERN=ADDRESS`: this address gets a copy of their mail.
    Archive(Direction, String),
}

/// What the connection to the next hop must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequiredTls {
    /// TLS with any certificate.
    Encrypted,
    /// TLS with a certificate for the host's name from a known authority, or one that its TLSA records name.
    Verified,
}

impl RequiredTls {
    /// The word of a rule with this level, or of an exception.
    pub fn word(level: Option<RequiredTls>) -> &'static str {
        match level {
            Some(RequiredTls::Encrypted) => "encrypted",
            Some(RequiredTls::Verified) => "verified",
            None => "optional",
        }
    }
}

/// Which mail of some addresses is copied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// What they send and what they get.
    Both,
    /// What they send.
    From,
    /// What they get.
    To,
}

impl Direction {
    /// What its rules have before the colon.
    pub fn prefix(self) -> &'static str {
        match self {
            Direction::Both => "archive",
            Direction::From => "archive-from",
            Direction::To => "archive-to",
        }
    }

    /// Whether it copies all that `other` does.
    pub fn covers(self, other: Direction) -> bool {
        self == Direction::Both || self == other
    }
}

/// What a rule decides. Of the rules on one question, the most specific counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Question {
    HopOfRecipient,
    HopOfSender,
    HopOfExchange,
    Tls,
    Access,
    Hiding,
    /// All that match count.
    Archive,
}

impl Rule {
    /// The next hop that it names.
    pub fn hop(&self) -> Option<&Hop> {
        match &self.action {
            Action::To(hop) | Action::Relay(hop) | Action::From(hop) | Action::ByExchange(hop) => Some(hop),
            Action::Tls(_) | Action::Reject | Action::Accept | Action::HideClient | Action::Archive(..) => None,
        }
    }

    /// The server that it names.
    pub fn relay(&self) -> Option<&Relay> {
        if let Hop::Host(relay) = self.hop()? { Some(relay) } else { None }
    }

    /// As [`Self::relay`].
    pub fn relay_mut(&mut self) -> Option<&mut Relay> {
        let (Action::To(hop) | Action::Relay(hop) | Action::From(hop) | Action::ByExchange(hop)) = &mut self.action
        else {
            return None;
        };
        if let Hop::Host(relay) = hop { Some(relay) } else { None }
    }

    /// Whether its host passes mail on to the world. That of a recipient's rule receives it, unless it wants a login.
    pub fn is_smarthost(&self) -> bool {
        match &self.action {
            Action::From(Hop::Host(_)) | Action::ByExchange(Hop::Host(_)) => true,
            Action::To(Hop::Host(relay)) => relay.login.is_some(),
            _ => false,
        }
    }

    /// Whether a table can have only one of the two.
    pub fn conflicts_with(&self, other: &Rule) -> bool {
        let question = self.question();
        (question, &self.pattern) == (other.question(), &other.pattern)
            && (question != Question::Archive || self.action == other.action)
    }

    pub(super) fn question(&self) -> Question {
        match self.action {
            Action::To(_) | Action::Relay(_) => Question::HopOfRecipient,
            Action::From(_) => Question::HopOfSender,
            Action::ByExchange(_) => Question::HopOfExchange,
            Action::Tls(_) => Question::Tls,
            Action::Reject | Action::Accept => Question::Access,
            Action::HideClient => Question::Hiding,
            Action::Archive(..) => Question::Archive,
        }
    }

    fn checked(self) -> Result<Rule, String> {
        match (&self.action, &self.pattern) {
            (Action::To(_), Pattern::Any) => Err("for all recipients use the setting relay".to_owned()),
            (Action::Relay(_), Pattern::Any) => Err("this would make an open relay".to_owned()),
            (Action::Relay(_), Pattern::Subdomains(name)) if !name.contains('.') => {
                Err("this would relay for a whole top-level domain".to_owned())
            }
            (Action::From(Hop::Discard), _) => Err("only recipients can be discarded; use reject".to_owned()),
            (Action::Relay(Hop::Reject), _) => Err("to refuse recipients, leave out relay:".to_owned()),
            (Action::ByExchange(Hop::Discard | Hop::Reject), _) => Err("expected HOST:PORT or mx".to_owned()),
            (Action::ByExchange(_), Pattern::Address(_) | Pattern::Any) => {
                Err("expected the name of an MX host, or *.NAME, after mx:".to_owned())
            }
            _ => Ok(self),
        }
    }
}

impl FromStr for Rule {
    type Err = String;

    fn from_str(text: &str) -> Result<Rule, String> {
        let expected = "expected MATCH=ACTION, such as example.net=mx.example.net:25";
        let (matched, action) = text.split_once('=').ok_or(expected)?;
        let (prefix, pattern) = matched.split_once(':').map_or((None, matched), |(prefix, rest)| (Some(prefix), rest));
        let hop = |others: &str| action.parse().map_err(|expected| format!("{expected}, or {others}"));
        let action = match (prefix, action) {
            (None, _) => Action::To(hop("mx, discard or reject")?),
            (Some("relay"), _) => Action::Relay(hop("mx or discard")?),
            (Some("from"), "reject") => Action::Reject,
            (Some("from"), "accept") => Action::Accept,
            (Some("from"), "hide-client") => Action::HideClient,
            (Some("from"), _) => Action::From(hop("mx, reject, accept or hide-client")?),
            (Some("mx"), _) => Action::ByExchange(hop("mx")?),
            (Some("tls"), "encrypted") => Action::Tls(Some(RequiredTls::Encrypted)),
            (Some("tls"), "verified") => Action::Tls(Some(RequiredTls::Verified)),
            (Some("tls"), "optional") => Action::Tls(None),
            (Some("tls"), _) => return Err("expected encrypted, verified or optional".to_owned()),
            (Some("archive"), _) => Action::Archive(Direction::Both, single_address(action)?),
            (Some("archive-from"), _) => Action::Archive(Direction::From, single_address(action)?),
            (Some("archive-to"), _) => Action::Archive(Direction::To, single_address(action)?),
            (Some(_), _) => {
                return Err(
                    "expected relay:, from:, mx:, tls:, archive:, archive-from:, archive-to: or no prefix".to_owned()
                );
            }
        };
        Rule { pattern: pattern.parse()?, action }.checked()
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pattern = &self.pattern;
        match &self.action {
            Action::To(hop) => write!(out, "{pattern}={hop}"),
            Action::Relay(hop) => write!(out, "relay:{pattern}={hop}"),
            Action::From(hop) => write!(out, "from:{pattern}={hop}"),
            Action::ByExchange(hop) => write!(out, "mx:{pattern}={hop}"),
            Action::Tls(level) => write!(out, "tls:{pattern}={}", RequiredTls::word(*level)),
            Action::Reject => write!(out, "from:{pattern}=reject"),
            Action::Accept => write!(out, "from:{pattern}=accept"),
            Action::HideClient => write!(out, "from:{pattern}=hide-client"),
            Action::Archive(direction, address) => write!(out, "{}:{pattern}={address}", direction.prefix()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_are_written_as_they_are_read() {
        for text in [
            "example.net=a:25",
            "*.example.net=mx",
            "rt@example.org=lmtp:unix:/run/rt=1",
            "noreply@example.org=discard",
            "relay:bücher.example=mx",
            "burnt@example.org=reject",
            "mx:*.example.net=a:587",
            "tls:*=encrypted",
            "tls:example.net=verified",
            "tls:ann@example.net=optional",
            "from:*=a:587",
            "from:*.example.net=reject",
            "from:ann@example.net=accept",
            "from:example.org=hide-client",
            "archive:*=archive@example.org",
            "archive-from:ann@example.org=ann+sent@example.org",
            "archive-to:*.example.org=archive@example.org",
        ] {
            let rule: Rule = text.parse().unwrap();
            assert_eq!(rule.to_string(), text);
        }
    }

    #[test]
    fn what_names_nothing_or_opens_the_relay_is_refused() {
        let texts = "example.net =a:25 *.=a:25 *=a:25 example.net=a example.net=[a] a.test=lmtp: *=reject \
            relay:a.test=reject mx:*=a:25 mx:a@a.test=a:25 mx:a.test=discard tls:a.test=yes \
            relay:*=mx relay:*.com=mx from:a.test=discard to:a@a.test=mx *@a.test=mx @a.test=mx archive:*=a.test \
            archive:*=a@a.test,b@a.test [192.0.2.1]=mx";
        for text in texts.split(' ').chain(["", "a b=c:25"]) {
            assert!(text.parse::<Rule>().is_err(), "{text}");
        }
    }
}
