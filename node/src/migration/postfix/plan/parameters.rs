//! Gives a line to each parameter of main.cf that has none yet, and to what master.cf adds.

use super::super::report::Status::{self, NotCarried, NotNeeded};
use super::Planner;
use std::collections::HashSet;

/// Names, in which `*` is any beginning or end, and what to say. The first match counts.
pub(super) type Verdicts = &'static [(&'static str, Status, &'static str)];

const VERDICTS: Verdicts = &[
    (
        "alias_maps virtual_alias_maps virtual_alias_domains virtual_mailbox_maps virtual_mailbox_domains \
         transport_maps relay_domains relay_recipient_maps relay_transport sender_dependent_relayhost_maps mynetworks \
         smtp_sasl_password_maps sender_bcc_maps recipient_bcc_maps header_checks smtp_header_checks \
         smtpd_sender_login_maps mydestination",
        NotNeeded,
        "its entries, if it has any, are listed on their own",
    ),
    (
        "mydomain home_mailbox mail_spool_directory virtual_mailbox_base mynetworks_style smtp_sasl_auth_enable \
         smtp_sender_dependent_authentication milter_default_action parent_domain_matches_subdomains",
        NotNeeded,
        "the import has taken it into account",
    ),
    ("myhostname", NotNeeded, "a node has its own name, from `mailnode setup` or --hostname"),
    (
        "*_cert_file *_key_file *_chain_files tls_server_sni_maps",
        NotCarried,
        "use `mailnode certificate on`, or give the node readable copies with --certificate and --private-key",
    ),
    (
        "smtp_tls_policy_maps smtp_tls_security_level smtp_dns_support_level",
        NotNeeded,
        "TLS is used where it is offered, and MTA-STS is enforced; see the setting `dane`",
    ),
    ("smtpd_tls_* smtp_tls_* lmtp_tls_* tls_* *_use_tls", NotNeeded, "mailnode chooses its TLS parameters itself"),
    ("smtpd_sasl_* smtp_sasl_* broken_sasl_auth_clients cyrus_sasl_*", NotNeeded, "logins are built in"),
    ("inet_interfaces smtp_bind_address*", NotCarried, "a node listens on the addresses of --bind"),
    ("mailbox_size_limit virtual_mailbox_limit", NotNeeded, "it limited mbox files; see `mailnode quota set`"),
    ("recipient_delimiter", NotCarried, "the delimiter is always +"),
    ("content_filter smtpd_proxy_filter", NotCarried, "use the setting `milter` or `spam-filter`"),
    ("body_checks *_header_checks", NotCarried, "use a global Sieve script or a milter"),
    ("mailbox_command* forward_path", NotCarried, "mailnode runs no commands and reads only ~/.forward; use Sieve"),
    ("*_transport *_transport_maps", NotCarried, "use `mailnode route add`, or the setting `relay`"),
    ("luser_relay", NotCarried, "use `mailnode catch-all`"),
    (
        "*canonical_maps *canonical_classes *_generic_maps masquerade_*",
        NotCarried,
        "addresses are not rewritten; SRS is built in",
    ),
    ("postscreen_*", NotCarried, "see the settings `dnsbl`, `dnswl`, `greeting-delay` and `greylist`"),
    ("non_smtpd_milters", NotCarried, "mailnode signs its own mail; only smtpd_milters are imported"),
    ("authorized_submit_users", NotCarried, "use the setting `sendmail-user`"),
    (
        "*_rate_limit *_rate_delay *_concurrency_limit",
        NotCarried,
        "see `mailnode queue limit` and the setting `recipients-per-hour`",
    ),
    (
        "*_directory *_path *_database *_database_type compatibility_level mail_owner setgid_group debug* biff \
         append_* inet_protocols smtpd_banner mail_name syslog_* maillog_* *_reject_code milter_* virtual_uid_maps \
         virtual_gid_maps virtual_minimum_uid local_recipient_maps proxy_* *_recipient_limit smtpd_helo_required \
         smtpd_delay_reject disable_vrfy_command smtpd_forbid_* smtputf8_enable strict_rfc821_envelopes *_timeout \
         *_time_limit *_backoff_time queue_run_delay bounce_queue_lifetime enable_* *_error_limit",
        NotNeeded,
        "it concerns how Postfix itself works",
    ),
];

pub(super) fn account_for_the_rest(planner: &mut Planner<'_>) {
    let (postconf, plan) = (&planner.host.postconf, &planner.plan);
    let places = plan.steps.iter().map(|step| &step.place).chain(plan.findings.lines.iter().map(|line| &line.place));
    let covered: HashSet<String> = places.cloned().collect();
    for name in postconf.names().filter(|name| !covered.contains(*name)) {
        let value = postconf.get(name);
        let (status, text) = match (name, value.as_str()) {
            (_, "") => (NotNeeded, "it is empty"),
            ("recipient_delimiter", "+") | ("inet_interfaces", "all") => (NotNeeded, "the same here"),
            ("smtp_tls_security_level", "encrypt" | "verify" | "secure" | "dane" | "dane-only") => {
                (NotCarried, "TLS is required for a relay with a login, by MTA-STS, and with the setting `dane`")
            }
            ("smtpd_tls_security_level", "encrypt") => (NotCarried, "port 25 also takes mail without TLS"),
            ("inet_protocols", "ipv4" | "ipv6") => {
                (NotCarried, "a node uses both IPv4 and IPv6; limit it with --bind and --source-address")
            }
            ("mailbox_command", command) if command.contains("dovecot") => (NotNeeded, "mailnode delivers itself"),
            ("non_smtpd_milters", list) if list == postconf.get("smtpd_milters") => (NotNeeded, "see smtpd_milters"),
            _ => verdict(VERDICTS, name),
        };
        planner.plan.findings.add(status, name, text);
    }
    for service in &planner.services {
        let is_usual =
            ["smtp", "25", "submission", "587", "submissions", "smtps", "465"].contains(&service.name.as_str());
        if service.is_network && !is_usual {
            let text = format!("mailnode does not listen on {}", service.name);
            planner.plan.findings.add(NotCarried, &service.place, text);
        }
        let is_filter = |name: &str| matches!(name, "content_filter" | "smtpd_proxy_filter" | "smtpd_milters");
        for (name, _) in service.overrides().filter(|(name, value)| is_filter(name) && !value.is_empty()) {
            planner.plan.findings.add(NotCarried, &service.place, format!("{name}: use the setting `milter`"));
        }
    }
}

/// What is unknown is not carried.
pub(super) fn verdict(verdicts: Verdicts, name: &str) -> (Status, &'static str) {
    let is_match = |pattern: &str| match (pattern.strip_prefix('*'), pattern.strip_suffix('*')) {
        (Some(end), _) => name.ends_with(end),
        (_, Some(beginning)) => name.starts_with(beginning),
        _ => name == pattern,
    };
    let found = verdicts.iter().find(|(patterns, ..)| patterns.split_whitespace().any(is_match));
    found.map_or((NotCarried, "it has no equivalent"), |(_, status, text)| (*status, *text))
}
