//! One thing that an import adds to the cluster.

use crate::Owner;
use mail_api::admin::{Forwarding, ImportItem};
use mail_core::directory::routing::Rule;
use mail_core::settings::find;
use mail_core::units::{count, size_text};
use node_server::accounts_file::passwd::Quota;
use std::collections::BTreeSet;
use std::fmt;
use std::path::PathBuf;

/// Holds secrets, so it has no `Debug`; `Display` leaves them out.
#[derive(Clone)]
pub enum Change {
    Domain(String),
    DomainAlias {
        domain: String,
        target: String,
    },
    DkimKey {
        domain: String,
        selector: String,
        kind: &'static str,
        secret: String,
    },
    Account(ImportItem),
    /// The value of a setting, or one item of a list.
    Setting {
        name: &'static str,
        item: String,
    },
    /// Only for this relay: another one must not get the password.
    RelayLogin {
        relay: String,
        login: String,
    },
    Alias {
        address: String,
        targets: Vec<String>,
    },
    Forward {
        address: String,
        forward: Forwarding,
    },
    CatchAll {
        domain: String,
        target: String,
    },
    SendAs {
        address: String,
        sender: String,
    },
    Mail {
        address: String,
        store: Store,
        path: PathBuf,
        owner: Owner,
    },
    /// `of` is an account, or `default`.
    Quota {
        of: String,
        quota: Quota,
    },
}

/// What an account has in files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Store {
    Maildir,
    Mbox,
    Sieve,
}

impl Change {
    /// Changes are made in this order, and the items of one setting together. A login follows its route, a
    /// catch-all the aliases, whose mail it would take, and quotas the mail, which may exceed them.
    pub fn rank(&self) -> (u8, &'static str) {
        match self {
            Change::Domain(_) => (0, ""),
            Change::DomainAlias { .. } => (1, ""),
            Change::DkimKey { .. } => (2, ""),
            Change::Account(_) => (3, ""),
            // After the forwardings, since an archive's account takes none without a copy.
            Change::Setting { .. } if self.is_archive_rule() => (6, "route"),
            Change::Setting { name, .. } => (4, *name),
            Change::RelayLogin { .. } => (5, ""),
            Change::Alias { .. } | Change::Forward { .. } | Change::SendAs { .. } => (6, ""),
            Change::CatchAll { .. } => (6, "catch-all"),
            Change::Mail { .. } => (7, ""),
            Change::Quota { .. } => (8, ""),
        }
    }

    /// Whether it sends copies of mail to an archive.
    pub fn is_archive_rule(&self) -> bool {
        let Change::Setting { name: "route", item } = self else { return false };
        ["archive:", "archive-from:", "archive-to:"].iter().any(|prefix| item.starts_with(prefix))
    }

    /// The account that it creates or belongs to.
    pub fn account(&self) -> Option<&String> {
        match self {
            Change::Account(item) => Some(&item.address),
            Change::Forward { address, .. } | Change::SendAs { address, .. } | Change::Mail { address, .. } => {
                Some(address)
            }
            Change::Quota { of, .. } if of.contains('@') => Some(of),
            _ => None,
        }
    }

    /// The address or domain whose mail it directs.
    pub fn subject(&self) -> Option<String> {
        match self {
            Change::Domain(domain) | Change::DomainAlias { domain, .. } | Change::CatchAll { domain, .. } => {
                Some(domain.clone())
            }
            Change::Alias { address, .. } | Change::Forward { address, .. } => Some(address.clone()),
            Change::Account(item) => Some(item.address.clone()),
            Change::Setting { name: "route", item } => item.parse::<Rule>().ok().map(|rule| rule.pattern.to_string()),
            _ => None,
        }
    }

    /// Names what it creates, without a secret. Stored between runs, so the spelling must stay.
    pub fn key(&self) -> String {
        match self {
            Change::Domain(domain) => format!("domain {domain}"),
            Change::DomainAlias { domain, .. } => format!("domain-alias {domain}"),
            Change::DkimKey { domain, selector, .. } => format!("dkim {domain} {selector}"),
            Change::Account(item) => account_key(&item.address),
            Change::Setting { name, item } if is_list(name) => format!("setting {name} {}", masked(name, item)),
            Change::Setting { name, .. } => format!("setting {name}"),
            Change::RelayLogin { .. } => "setting relay-login".to_owned(),
            Change::Alias { address, .. } => format!("alias {address}"),
            Change::Forward { address, .. } => format!("forward {address}"),
            Change::CatchAll { domain, .. } => format!("catch-all {domain}"),
            Change::SendAs { address, sender } => format!("send-as {address} {sender}"),
            Change::Mail { address, store, path, .. } => format!("{store:?} {address} {}", path.display()),
            Change::Quota { of, .. } => format!("quota {of}"),
        }
    }

    /// What can change under one key. May be a secret. Its digest is stored between runs, so the spelling must stay.
    pub fn value(&self) -> String {
        match self {
            Change::Domain(_) | Change::SendAs { .. } | Change::Mail { .. } => String::new(),
            Change::DomainAlias { target, .. } => target.clone(),
            Change::DkimKey { secret, .. } => secret.clone(),
            Change::Account(item) => item.hash.clone().or_else(|| item.password.clone()).unwrap_or_default(),
            Change::Setting { item, .. } => item.clone(),
            Change::RelayLogin { login, .. } => login.clone(),
            Change::Alias { targets, .. } => targets_value(targets),
            Change::Forward { forward, .. } => forward_value(forward),
            Change::CatchAll { target, .. } => target.to_lowercase(),
            Change::Quota { quota, .. } => quota_value(quota.bytes, quota.messages),
        }
    }
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::Domain(domain) => write!(out, "domain {domain}"),
            Change::DomainAlias { domain, target } => write!(out, "domain {domain} as an alias of {target}"),
            Change::DkimKey { domain, selector, .. } => write!(out, "DKIM key {selector} of {domain}"),
            Change::Account(item) if item.disabled => write!(out, "account {}, disabled", item.address),
            Change::Account(item) => write!(out, "account {}", item.address),
            Change::Setting { name, item } => write!(out, "{name} {}", masked(name, item)),
            Change::RelayLogin { relay, .. } => write!(out, "relay-login for {relay}"),
            Change::Alias { address, targets } => write!(out, "alias {address} to {}", targets.join(" ")),
            Change::Forward { address, forward } => {
                let copy = if forward.keeps_copy { "with" } else { "without" };
                write!(out, "forwarding of {address} to {}, {copy} a copy", forward.targets.join(" "))
            }
            Change::CatchAll { domain, target } => write!(out, "catch-all of {domain} to {target}"),
            Change::SendAs { address, sender } => write!(out, "{address} may send as {sender}"),
            Change::Mail { address, store: Store::Sieve, .. } => write!(out, "Sieve scripts of {address}"),
            Change::Mail { address, .. } => write!(out, "mail of {address}"),
            Change::Quota { of, quota } => {
                let size = quota.bytes.map_or_else(|| "unlimited size".to_owned(), size_text);
                let messages = quota.messages.map(|most| count(most, "message", "messages"));
                write!(out, "quota of {of}: {size}, {}", messages.as_deref().unwrap_or("unlimited messages"))
            }
        }
    }
}

pub fn account_key(address: &str) -> String {
    format!("account {address}")
}

pub fn targets_value(targets: &[String]) -> String {
    Vec::from_iter(targets.iter().map(|target| target.to_lowercase()).collect::<BTreeSet<_>>()).join("\n")
}

pub fn forward_value(forward: &Forwarding) -> String {
    format!("{} {}", forward.keeps_copy, targets_value(&forward.targets))
}

pub fn quota_value(bytes: Option<u64>, messages: Option<u64>) -> String {
    [bytes, messages].map(|limit| limit.map(|it| it.to_string()).unwrap_or_default()).join(" ")
}

pub fn is_list(setting: &str) -> bool {
    find(setting).is_some_and(|setting| setting.is_list())
}

/// An item as the node shows it.
pub fn masked(setting: &str, item: &str) -> String {
    find(setting).map(|setting| setting.masked(item)).unwrap_or_default()
}
