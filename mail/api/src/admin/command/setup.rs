//! The steps of setting up a cluster, for `mailnode setup` and the wizard. Each can be repeated.

use super::prelude::*;
use crate::password_link::LinkItem;
use std::net::IpAddr;

commands! { Setup:
    "setup/status" SetupStatus -> "setup/status" admin::SetupStatus {
        text: "setup: status",
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Creates the link to the wizard, which replaces the previous one.
    "setup/link" SetupLink -> "password-link" LinkItem {
        text: "setup --link",
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Changes the host name of a new cluster's only node, which then restarts if it can.
    "setup/host" SetupHost { hostname: String, public_addresses: Vec<IpAddr> } -> "done" () {
        text: format!("setup --hostname {hostname}{}", options("public-address", public_addresses)),
        rights: admins(), effect: Changes(Directory, Steps), risk: Dangerous, redact: nothing,
    }

    /// Adds a domain if it is missing. `None` is the local domain nearest to the host name, else the host name's.
    "setup/domain" SetupDomain { name: Option<String> } -> "setup/domain" admin::SetupDomain {
        text: name.as_ref().map_or("setup: default domain".to_owned(), |name| format!("setup --domain {name}")),
        rights: admins(), effect: Changes(Directory, Steps), risk: Harmless, redact: nothing,
    }

    /// Adds an administrator if it is missing; without a password, with a generated one. An existing account gets the
    /// password too if it `is_unclaimed`: its first one was never shown.
    "setup/administrator" SetupAdministrator { address: String, password: Option<String>, is_unclaimed: bool }
    -> "setup/administrator" admin::SetupAdministrator {
        text: format!("setup --account {address}"),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Renames the first administrator of a new cluster. The old address and its domain stay if they are in use.
    "setup/first-address" SetupFirstAddress { address: String } -> "done" () {
        text: format!("setup: first administrator {address}"),
        rights: admins(), effect: Changes(Directory, Steps), risk: Dangerous, redact: nothing,
    }

    /// Sets `check-smtp` and `check-dnsbl` to well-known hosts where they are empty, or takes those out again.
    "setup/outside-checks" SetupOutsideChecks { enabled: bool } -> "done" () {
        text: if *enabled { "setup --outside-checks" } else { "setup: no outside checks" },
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Turns ACME on, unless it is on or the node has a certificate. Replies the CA's directory if it has done so.
    "setup/acme" SetupAcme(options: Box<AcmeOptions>) -> "setup/acme" Option<String> {
        text: "setup: certificate on",
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Checks the DNS records and the certificate. What is not given comes from [`admin::SetupStatus`].
    "setup/progress" SetupProgress { domain: Option<String>, public_addresses: Vec<IpAddr> }
    -> "setup/progress" admin::SetupProgress {
        text: "setup: progress",
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Queues a message with a fixed text.
    "setup/test-message" SetupTestMessage { to: String } -> "setup/sent" TestMessage {
        text: format!("setup: test message to {to}"),
        rights: admins(), effect: Changes(AnyShard, Atomic), risk: Harmless, redact: nothing,
    }

    /// Ends the first run and its link.
    "setup/finish" SetupFinish -> "done" () {
        text: "setup: finish",
        rights: admins(), effect: Changes(Directory, Steps), risk: Harmless, redact: nothing,
    }
}
