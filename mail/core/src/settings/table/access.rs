//! Settings for the cluster's names and zone, and for how clients connect and log in.

use crate::settings::section::{CLUSTER, TLS};
use crate::settings::{Definition, Kind, origin, parse};

pub(super) const SETTINGS: &[Definition] = &[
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
        name: "default-domain",
        section: CLUSTER,
        kind: Kind::Single,
        value_name: "DOMAIN",
        default: None,
        help: "Local domain of addresses and logins that have none, such as root [default: the oldest domain]",
        read: |all, text| parse::domain(text).map(|value| all.default_domain = Some(value)),
    },
    Definition {
        name: "leader-zone",
        section: CLUSTER,
        kind: Kind::Row,
        value_name: "ZONE",
        default: None,
        help: "Zone whose nodes lead all groups while they are healthy [default: leaders are spread over all nodes]",
        read: |_, text| parse::zone(text).map(drop),
    },
    Definition {
        name: mail_api::gate::NETWORKS_SETTING,
        section: TLS,
        kind: Kind::List,
        value_name: "NETWORK",
        default: None,
        help: "Network from which the admin console and the HTTP API can be used, or \"none\" to turn them off; may \
            be repeated [default: anywhere]",
        read: |all, text| all.admin_from.add(text),
    },
    Definition {
        name: "cors-origin",
        section: TLS,
        kind: Kind::List,
        value_name: "ORIGIN",
        default: None,
        help: "Origin of a web client that may use JMAP from a browser, such as https://webmail.example.org; may be \
            repeated",
        read: |all, text| origin::parse(text).map(|item| all.cors_origins.push(item)),
    },
    Definition {
        name: "jmap-lenient-using",
        section: TLS,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Serve JMAP methods whose capability is missing from the request's \"using\", for clients that omit it",
        read: |all, text| parse::boolean(text).map(|value| all.jmap_lenient_using = value),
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
        name: "smtp-auth",
        section: TLS,
        kind: Kind::Switch,
        value_name: "BOOL",
        default: Some("false"),
        help: "Offer AUTH on port 25 to other hosts, under TLS; loopback always has it",
        read: |all, text| parse::boolean(text).map(|value| all.smtp_auth = value),
    },
    Definition {
        name: "master-user",
        section: TLS,
        kind: Kind::List,
        value_name: "ADDRESS",
        default: None,
        help: "Administrator who may log in as any account, as USER*MASTER; each login is audited; may be repeated",
        read: |all, text| parse::plain_address(text).map(|item| all.master_users.push(item)),
    },
];
