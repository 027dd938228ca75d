//! Settings for outgoing mail.

use crate::host_port::relay_host;
use crate::settings::section::OUTBOUND;
use crate::settings::{Definition, Kind, parse};
use std::time::Duration;

pub(super) const SETTINGS: &[Definition] = &[
    Definition {
        name: "trusted-network",
        section: OUTBOUND,
        kind: Kind::List,
        value_name: "NETWORK",
        default: None,
        help: "Network whose hosts may send mail anywhere, as anybody, without a login; may be repeated",
        read: |all, text| parse::trusted_network(text).map(|item| all.trusted_networks.push(item)),
    },
    Definition {
        name: "sendmail-user",
        section: OUTBOUND,
        kind: Kind::List,
        value_name: "USER",
        default: None,
        help: "Unix user, uid or %GROUP that may send with sendmail, or \"none\"; may be repeated [default: everybody]",
        read: |all, text| parse::sendmail_user(&mut all.sendmail_users, text),
    },
    Definition {
        name: "relay",
        section: OUTBOUND,
        kind: Kind::Single,
        value_name: "HOST:PORT",
        default: None,
        help: "Send all outgoing mail through this host instead of looking up MX records",
        read: |all, text| relay_host(text).map(|value| all.relay = Some(value)),
    },
    Definition {
        name: "relay-login",
        section: OUTBOUND,
        kind: Kind::Login,
        value_name: "FILE",
        default: None,
        help: "File with the relay's user name and password on two lines, and for Microsoft 365 \"oauth TENANT \
            CLIENT-ID\" on a third; requires TLS with a valid certificate, except on loopback",
        read: |all, text| parse::login(text).map(|value| all.relay_login = Some(value)),
    },
    Definition {
        name: "relay-spf",
        section: OUTBOUND,
        kind: Kind::List,
        value_name: "TERM",
        default: None,
        help: "What the relay's provider wants in SPF records, such as include:spf.example.net, for `mailnode dns`; \
            may be repeated",
        read: |all, text| all.relay_options.read_spf(text),
    },
    Definition {
        name: "relay-provider",
        section: OUTBOUND,
        kind: Kind::List,
        value_name: "HOST:PORT=NAME",
        default: None,
        help: "Treat this relay as the provider NAME, such as ses, or as \"none\"; may be repeated [default: by its \
            host name]",
        read: |all, text| all.relay_options.read_provider(text),
    },
    Definition {
        name: "route",
        section: OUTBOUND,
        kind: Kind::List,
        value_name: "MATCH=ACTION",
        default: None,
        help: "Rule of the routing table, such as example.net=HOST:PORT; see `mailnode route add --help`; may be \
            repeated",
        read: |all, text| text.parse().map(|item| all.rules.push(item)),
    },
    Definition {
        name: "route-login",
        section: OUTBOUND,
        kind: Kind::HostLogins,
        value_name: "HOST:PORT=FILE",
        default: None,
        help: "Credentials file for a --route host, in the format of --relay-login; may be repeated",
        read: |all, text| parse::host_login(text).map(|item| all.route_logins.push(item)),
    },
    Definition {
        name: "dane",
        section: OUTBOUND,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Enforce DANE (TLSA records); requires a resolver that returns DNSSEC signatures",
        read: |all, text| parse::boolean(text).map(|value| all.dane = value),
    },
    Definition {
        name: "arc-seal",
        section: OUTBOUND,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Add an ARC seal to mail that aliases forward to other servers",
        read: |all, text| parse::boolean(text).map(|value| all.arc_seal = value),
    },
    Definition {
        name: "dkim-sign",
        section: OUTBOUND,
        kind: Kind::List,
        value_name: "KEYS",
        default: None,
        help: "Which DKIM keys sign: all, rsa or none, or HOST:PORT=KEYS for one relay; may be repeated [default: rsa \
            for a known provider or a relay with a login, otherwise all]",
        read: |all, text| all.relay_options.read_signing(text),
    },
    Definition {
        name: "dkim-rotation",
        section: OUTBOUND,
        kind: Kind::Single,
        value_name: "DAYS",
        default: None,
        help: "Rotate DKIM keys after this many days; new keys sign once their records are published [default: never]",
        read: |all, text| parse::key_days(text).map(|value| all.dkim_rotation = Some(value)),
    },
    Definition {
        name: "from-check",
        section: OUTBOUND,
        kind: Kind::Row,
        value_name: "MODE",
        default: Some("enforce"),
        help: "Whether submission rejects a From address that the account may not use (enforce), allows it with the account's own Sender or Resent-From (sender), or only logs it (log)",
        read: |_, text| parse::from_check(text),
    },
    Definition {
        name: "recipients-per-hour",
        section: OUTBOUND,
        kind: Kind::Single,
        value_name: "N",
        // People write to fewer; a stolen password serves to write to many more.
        default: Some("2000"),
        help: "Maximum recipients per account and hour, in submission and JMAP on all nodes together; 0 for no limit",
        read: |all, text| parse::number(text).map(|value| all.recipients_per_hour = value),
    },
    Definition {
        name: "sieve-redirects",
        section: OUTBOUND,
        kind: Kind::Single,
        value_name: "N",
        default: Some("4"),
        help: "Maximum addresses to which an account's Sieve scripts may redirect one message, up to 100; 0 forbids \
            redirects",
        read: |all, text| parse::redirects(text).map(|value| all.sieve_redirects = value),
    },
    Definition {
        name: "spam-hold-outgoing",
        section: OUTBOUND,
        kind: Kind::Single,
        value_name: "BOOL",
        default: Some("true"),
        help: "While the spam filter is on, hold the mail of an account that sends spam or collects bounces",
        read: |all, text| parse::boolean(text).map(|value| all.spam_hold_outgoing = value),
    },
    Definition {
        name: "queue-retry-first",
        section: OUTBOUND,
        kind: Kind::Single,
        value_name: "SECONDS",
        default: Some("300"),
        help: "Delay before the first retry of a deferred message",
        read: |all, text| {
            all.retry.first_ms = parse::seconds(text)? * 1_000;
            all.retry.soon_ms = all.retry.soon_ms.min(all.retry.first_ms);
            Ok(())
        },
    },
    Definition {
        name: "queue-expiry",
        section: OUTBOUND,
        kind: Kind::Duration,
        value_name: "TIME",
        default: Some("5d"),
        help: "How long to retry a message before bouncing it, such as 5d or 36h",
        read: |all, text| parse::duration(text).map(|value| all.retry.lifetime_ms = millis(value)),
    },
    Definition {
        name: "queue-delay-notice",
        section: OUTBOUND,
        kind: Kind::Duration,
        value_name: "TIME",
        default: Some("4h"),
        help: "Delay before a \"delivery delayed\" notice is sent, or \"never\"",
        read: |all, text| parse::duration_or_never(text).map(|value| all.retry.delay_told_after_ms = millis(value)),
    },
];

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}
