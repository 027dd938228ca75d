//! Where a filter listens, and what happens to mail when it does not answer.

use super::parse::HostPort;
use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

/// A filter as `--milter` names it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FilterAddress {
    /// Where it listens.
    pub place: Place,
    /// What happens without it.
    pub on_failure: OnFailure,
}

/// Where a filter listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    /// By TCP.
    Inet(HostPort),
    /// A socket of this machine.
    Unix(PathBuf),
}

/// What happens to mail while a filter cannot be reached or breaks the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnFailure {
    /// The client is asked to try again later.
    Defer,
    /// It is accepted unfiltered.
    Accept,
}

impl FromStr for FilterAddress {
    type Err = String;

    fn from_str(text: &str) -> Result<FilterAddress, String> {
        let (place, on_failure) = match text.strip_prefix("optional:") {
            Some(place) => (place, OnFailure::Accept),
            None => (text, OnFailure::Defer),
        };
        let place = match place.strip_prefix("unix:") {
            Some(path) if path.starts_with('/') => Place::Unix(path.into()),
            Some(_) => return Err("expected an absolute path after unix:".to_owned()),
            None => Place::Inet(place.strip_prefix("inet:").unwrap_or(place).parse()?),
        };
        Ok(FilterAddress { place, on_failure })
    }
}

impl fmt::Display for FilterAddress {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.place {
            Place::Inet(address) => write!(out, "{address}"),
            Place::Unix(path) => write!(out, "unix:{}", path.display()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_name_a_place_and_what_happens_without_it() {
        let filter = |text: &str| text.parse::<FilterAddress>();
        let inet = Place::Inet(HostPort { host: "127.0.0.1".into(), port: 11332 });
        for text in ["127.0.0.1:11332", "inet:127.0.0.1:11332"] {
            assert_eq!(filter(text), Ok(FilterAddress { place: inet.clone(), on_failure: OnFailure::Defer }));
        }
        let unix = Place::Unix("/run/clamav/milter.ctl".into());
        let optional = FilterAddress { place: unix, on_failure: OnFailure::Accept };
        assert_eq!(filter("optional:unix:/run/clamav/milter.ctl"), Ok(optional));
        for bad in ["", "unix:relative", "127.0.0.1", "optional:", "optional:unix:"] {
            assert!(filter(bad).is_err(), "{bad}");
        }
    }
}
