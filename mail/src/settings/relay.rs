//! Next hops that an operator names: for all mail (`--relay`) or for some domains (`--route`). It connects to nothing.

use super::parse::HostPort;
use mail_api::admin::SettingTexts;
use protocols::sasl::Password;
use std::fmt;
use std::str::FromStr;

/// A host that takes mail for domains whose MX hosts are not asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Relay {
    /// Name or address, and port.
    pub address: HostPort,
    /// Whether it speaks LMTP (RFC 2033) rather than SMTP.
    pub lmtp: bool,
    /// User name and password, when it wants them.
    pub login: Option<(String, Password)>,
}

/// The relay of some domains.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Route {
    /// A domain; `*.example.net` for all names below it, `*` for every domain. In lower case, Unicode in A-label form.
    pub domains: String,
    /// Where their mail goes.
    pub relay: Relay,
}

impl Relay {
    /// One without a password that speaks SMTP.
    pub fn new(address: HostPort) -> Relay {
        Relay { address, lmtp: false, login: None }
    }
}

impl fmt::Display for Relay {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}{}", if self.lmtp { "lmtp:" } else { "" }, self.address)
    }
}

impl Route {
    /// The route of every domain that has no other.
    pub fn of_all(relay: Relay) -> Route {
        Route { domains: "*".to_owned(), relay }
    }

    fn includes(&self, domain: &str) -> bool {
        match self.domains.strip_prefix('*') {
            Some(end) => domain.len() > end.len() && domain.ends_with(end),
            None => domain == self.domains,
        }
    }
}

/// The relay of a domain: by its own name, else by the nearest one above.
pub fn find<'a>(routes: &'a [Route], domain: &str) -> Option<&'a Relay> {
    if routes.is_empty() {
        return None;
    }
    let domain = idna::domain_to_ascii(domain).unwrap_or_else(|_| domain.to_ascii_lowercase());
    let fitting = routes.iter().filter(|route| route.includes(&domain));
    fitting.max_by_key(|route| (!route.domains.starts_with('*'), route.domains.len())).map(|route| &route.relay)
}

/// The value of the setting `relay`.
pub fn named_in(texts: &SettingTexts) -> Option<HostPort> {
    host(texts.get("relay")?.first()?).ok()
}

/// Normalises a relay in the form of `--route` to its name in the queue.
pub fn relay_name(text: &str) -> Result<String, String> {
    format!("x={text}").parse::<Route>().map(|route| route.relay.to_string())
}

impl FromStr for Route {
    type Err = String;

    fn from_str(text: &str) -> Result<Route, String> {
        let expected = || "expected DOMAIN=HOST:PORT, such as example.net=mx.example.net:25".to_owned();
        let (domains, to) = text.split_once('=').ok_or_else(expected)?;
        let (above, name) = domains.strip_prefix("*.").map_or(("", domains), |name| ("*.", name));
        let name = idna::domain_to_ascii_strict(name).ok().filter(|name| !name.is_empty()).ok_or_else(expected)?;
        // A host may be called lmtp.
        let bare = to.strip_prefix("lmtp:").filter(|rest| rest.contains(':'));
        Ok(Route {
            domains: format!("{above}{name}"),
            relay: Relay { lmtp: bare.is_some(), ..Relay::new(host(bare.unwrap_or(to))?) },
        })
    }
}

/// Brackets around a name are those of Postfix's transport maps, where they say what is always true here: that its MX records
/// are not asked for.
pub(super) fn host(text: &str) -> Result<HostPort, String> {
    let name = text.strip_prefix('[').and_then(|rest| rest.split_once("]:")).filter(|(name, _)| !name.contains(':'));
    name.map_or_else(|| text.parse(), |(name, port)| format!("{name}:{port}").parse())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn route(text: &str) -> Route {
        text.parse().unwrap()
    }

    #[test]
    fn relays_are_named_as_the_queue_names_them() {
        assert_eq!(relay_name("[mx.example.net]:25").unwrap(), "mx.example.net:25");
        assert_eq!(relay_name("lmtp:127.0.0.1:24").unwrap(), "lmtp:127.0.0.1:24");
        assert!(relay_name("mx:smtp").is_err());
    }

    #[test]
    fn the_nearest_name_decides() {
        let routes = [
            "example.net=a:25",
            "*.example.net=[b]:25",
            "*.x.example.net=lmtp:c:24",
            "Bücher.example=[2001:db8::1]:25",
            "lmtp.test=lmtp:24",
        ];
        let mut routes = routes.map(route).to_vec();
        let to = |routes: &[Route], domain| find(routes, domain).map(ToString::to_string).unwrap_or_default();
        for (domain, expected) in [
            ("example.net", "a:25"),
            ("Y.Example.Net", "b:25"),
            ("y.x.example.net", "lmtp:c:24"),
            ("x.example.net", "b:25"),
            ("bücher.example", "[2001:db8::1]:25"),
            ("lmtp.test", "lmtp:24"),
            ("anexample.net", ""),
            ("net", ""),
        ] {
            assert_eq!(to(&routes, domain), expected, "{domain}");
        }
        routes.push(Route::of_all(route("x=all:25").relay));
        assert_eq!([to(&routes, "net"), to(&routes, "example.net")], ["all:25", "a:25"]);
    }

    #[test]
    fn what_names_no_domain_or_no_host_is_refused() {
        for text in [
            "",
            "example.net",
            "=a:25",
            "*.=a:25",
            "*=a:25",
            "a b=c:25",
            "example.net=a",
            "example.net=[a]",
            "a.test=lmtp:",
        ] {
            assert!(text.parse::<Route>().is_err(), "{text}");
        }
    }
}
