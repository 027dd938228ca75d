//! Every setting of the cluster. Commands, flags, variables, keys in files and the reference all come from this table.
//! Names and the syntax of values are stored, so a parser must keep accepting what it has accepted.

use super::section::{ALERTS, CLUSTER, INBOUND, OUTBOUND, REPORTS, STORAGE, TLS};
use super::{Definition, Kind, parse};
use std::sync::Arc;
use std::time::Duration;

/// In the order of listings.
pub static TABLE: &[Definition] = &[
    Definition {
        name: "public-hostname",
        section: CLUSTER,
        kind: Kind::Single,
        value_name: "HOST",
        default: None,
        help: "Name under which users reach the cluster, such as that of a load balancer [default: each node's host \
            name]",
        read: |all, text| parse::public_hostname(text).map(|value| all.public_hostname = Some(value)),
    },
    Definition {
        name: "channel-binding",
        section: TLS,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Offer SCRAM-SHA-256-PLUS (TLS channel binding); clients that only support tls-unique will fail to log \
            in",
        read: |all, text| parse::boolean(text).map(|value| all.channel_binding = value),
    },
    Definition {
        name: "scram-sha1",
        section: TLS,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Offer SCRAM-SHA-1 in IMAP for old clients. It works after the account's next password change or PLAIN \
            login",
        read: |all, text| parse::boolean(text).map(|value| all.scram_sha1 = value),
    },
    Definition {
        name: "message-size",
        section: INBOUND,
        kind: Kind::Single,
        value_name: "SIZE",
        default: Some("80M"),
        help: "Largest message that SMTP, IMAP and JMAP accept, from 64K to 80M",
        read: |all, text| parse::message_size(text).map(|value| all.message_bytes_max = value),
    },
    Definition {
        name: "milter",
        section: INBOUND,
        kind: Kind::List,
        value_name: "ADDRESS",
        default: None,
        help: "Milter at HOST:PORT or unix:PATH; prefix with \"optional:\" to accept mail when it fails; may be \
            repeated",
        read: |all, text| text.parse().map(|item| all.filters.push(Arc::new(item))),
    },
    Definition {
        name: "dnsbl",
        section: INBOUND,
        kind: Kind::Zones,
        value_name: "ZONE[=POINTS]",
        default: None,
        help: "DNS blocklist, such as zen.spamhaus.org; listed hosts are rejected, or scored if POINTS is given; may \
            be repeated",
        read: |all, text| parse::block_list(text).map(|item| all.dnsbl.push(item)),
    },
    Definition {
        name: "dnswl",
        section: INBOUND,
        kind: Kind::Zones,
        value_name: "ZONE",
        default: None,
        help: "DNS allowlist that overrides --dnsbl, such as list.dnswl.org; may be repeated",
        read: |all, text| parse::hostname(text).map(|item| all.dnswl.push(item)),
    },
    Definition {
        name: "greylist",
        section: INBOUND,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Greylist unknown hosts for one minute",
        read: |all, text| parse::boolean(text).map(|value| all.greylist = value),
    },
    Definition {
        name: "require-reverse-dns",
        section: INBOUND,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Reject mail from hosts without forward-confirmed reverse DNS",
        read: |all, text| parse::boolean(text).map(|value| all.requires_reverse_dns = value),
    },
    Definition {
        name: "greeting-delay",
        section: INBOUND,
        kind: Kind::Single,
        value_name: "SECONDS",
        default: Some("0"),
        help: "Delay the greeting on port 25 and reject clients that talk before it",
        read: |all, text| parse::greeting_delay(text).map(|value| all.greeting_delay = Duration::from_secs(value)),
    },
    Definition {
        name: "dmarc-observe-only",
        section: INBOUND,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Record SPF, DKIM and DMARC results in each message, but do not enforce DMARC policies",
        read: |all, text| parse::boolean(text).map(|value| all.dmarc_observe_only = value),
    },
    Definition {
        name: "trusted-forwarder",
        section: INBOUND,
        kind: Kind::List,
        value_name: "DOMAIN",
        default: None,
        help: "Domain whose ARC seals are trusted, such as a mailing list's; may be repeated",
        read: |all, text| parse::hostname(text).map(|item| all.trusted_forwarders.push(item)),
    },
    Definition {
        name: "junk-score",
        section: INBOUND,
        kind: Kind::Single,
        value_name: "POINTS",
        default: None,
        help: "Spam score at which incoming mail is filed in Junk, such as 5 [default: no scoring]",
        read: |all, text| parse::points(text).map(|value| all.junk_score = Some(value)),
    },
    Definition {
        name: "quarantine-score",
        section: INBOUND,
        kind: Kind::Single,
        value_name: "POINTS",
        default: None,
        help: "Spam score at which incoming mail is held in the queue for review [default: never]",
        read: |all, text| parse::points(text).map(|value| all.quarantine_score = Some(value)),
    },
    Definition {
        name: "reject-score",
        section: INBOUND,
        kind: Kind::Single,
        value_name: "POINTS",
        default: None,
        help: "Spam score at which incoming mail is rejected [default: never]",
        read: |all, text| parse::points(text).map(|value| all.reject_score = Some(value)),
    },
    Definition {
        name: "relay",
        section: OUTBOUND,
        kind: Kind::Single,
        value_name: "HOST:PORT",
        default: None,
        help: "Send all outgoing mail through this host instead of looking up MX records",
        read: |all, text| parse::host_port(text).map(|value| all.relay = Some(value)),
    },
    Definition {
        name: "relay-login",
        section: OUTBOUND,
        kind: Kind::Login,
        value_name: "FILE",
        default: None,
        help: "File with the relay's user name and password on two lines; requires TLS with a valid certificate, \
            except on loopback",
        read: |all, text| parse::login(text).map(|value| all.relay_login = Some(value)),
    },
    Definition {
        name: "route",
        section: OUTBOUND,
        kind: Kind::List,
        value_name: "DOMAIN=HOST:PORT",
        default: None,
        help: "Send mail for DOMAIN (or *.DOMAIN for subdomains) to this host; prefix HOST with \"lmtp:\" for LMTP; \
            may be repeated",
        read: |all, text| text.parse().map(|item| all.routes.push(item)),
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
        help: "Whether submission rejects a From address that the account may not use (enforce) or only logs it (log)",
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
        kind: Kind::Single,
        value_name: "TIME",
        default: Some("5d"),
        help: "How long to retry a message before bouncing it, such as 5d or 36h",
        read: |all, text| parse::duration(text).map(|value| all.retry.lifetime_ms = millis(value)),
    },
    Definition {
        name: "queue-delay-notice",
        section: OUTBOUND,
        kind: Kind::Single,
        value_name: "TIME",
        default: Some("4h"),
        help: "Delay before a \"delivery delayed\" notice is sent, or \"never\"",
        read: |all, text| parse::duration_or_never(text).map(|value| all.retry.delay_told_after_ms = millis(value)),
    },
    Definition {
        name: "dmarc-reports",
        section: REPORTS,
        kind: Kind::Single,
        value_name: "BOOL",
        default: Some("true"),
        help: "Send daily DMARC aggregate reports to domains that request them",
        read: |all, text| parse::boolean(text).map(|value| all.dmarc_reports = value),
    },
    Definition {
        name: "tls-reports",
        section: REPORTS,
        kind: Kind::Single,
        value_name: "BOOL",
        default: Some("true"),
        help: "Send daily TLS reports (TLS-RPT) to domains that request them",
        read: |all, text| parse::boolean(text).map(|value| all.tls_reports = value),
    },
    Definition {
        name: "report-address",
        section: REPORTS,
        kind: Kind::Single,
        value_name: "ADDRESS",
        default: None,
        help: "Local address that receives reports; published by `mailnode dns` and read by `mailnode reports list`",
        read: |all, text| parse::mail_address(text).map(|value| all.report_address = Some(value)),
    },
    Definition {
        name: "undelete-retention",
        section: STORAGE,
        kind: Kind::Row,
        value_name: "TIME",
        default: Some("14d"),
        help: "How long deleted mail can be restored; 0 erases it at once",
        read: |_, text| parse::retention(text).map(drop),
    },
    Definition {
        name: "alert-to",
        section: ALERTS,
        kind: Kind::List,
        value_name: "ADDRESS",
        default: None,
        help: "Address that receives alerts, or \"none\"; may be repeated [default: all administrators]",
        read: |all, text| parse::alert_to(&mut all.alert_to, text),
    },
    Definition {
        name: "alert-webhook",
        section: ALERTS,
        kind: Kind::Secret,
        value_name: "URL",
        default: None,
        help: "URL that alerts are posted to; treated as a secret",
        read: |all, text| parse::webhook(text).map(|value| all.alert_webhook = Some(value)),
    },
];

/// The setting of this name.
pub fn find(name: &str) -> Option<&'static Definition> {
    TABLE.iter().find(|setting| setting.name == name)
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}
