//! What the table says about one setting, and how its values are checked and shown.

use super::Values;
use crate::directory::routing::OauthClient;
use crate::limits::settings::{EXCERPT_BYTES_MAX, ITEM_BYTES_MAX};
use mail_api::admin::{SECRET_MASK, masked_rule};

/// Headings in `--help` and in the reference.
pub mod section {
    pub const CLUSTER: &str = "Cluster";
    pub const TLS: &str = "TLS and authentication";
    pub const INBOUND: &str = "Incoming mail and spam filtering";
    pub const OUTBOUND: &str = "Outgoing mail";
    pub const REPORTS: &str = "DMARC and TLS reports";
    pub const STORAGE: &str = "Storage";
    pub const ALERTS: &str = "Alerts";
}

/// One setting.
#[derive(Clone)]
pub struct Definition {
    /// Its flag, and its key in files.
    pub name: &'static str,
    /// One of [`section`].
    pub section: &'static str,
    /// How it is written.
    pub kind: Kind,
    /// The placeholder for its value in the help.
    pub value_name: &'static str,
    /// The value when it is unset.
    pub default: Option<&'static str>,
    /// The description.
    pub help: &'static str,
    /// Parses one item.
    pub(super) read: fn(&mut Values, &str) -> Result<(), String>,
}

/// How a setting is written, and which part of it is secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// `true` or `false`; its flag needs no value.
    Switch,
    /// One value.
    Single,
    /// One duration, stored in a spelling that every release reads.
    Duration,
    /// One value in a row of its own, which the model reads. It has no flag.
    Row,
    /// One secret value.
    Secret,
    /// Several values.
    List,
    /// Several values that must be the same on all nodes. It has no flag.
    ClusterList,
    /// DNS lists, whose zones may begin with a subscriber's key.
    Zones,
    /// A user name and a password. The command line reads them from a file.
    Login,
    /// Several of `HOST:PORT=` and a login.
    HostLogins,
}

impl Definition {
    /// Whether it takes several items.
    pub fn is_list(&self) -> bool {
        matches!(self.kind, Kind::List | Kind::ClusterList | Kind::Zones | Kind::HostLogins)
    }

    /// Whether a node can have a value of its own.
    pub fn is_overridable(&self) -> bool {
        !matches!(self.kind, Kind::Row | Kind::ClusterList)
    }

    /// [`Self::default`] as a value.
    pub fn default_items(&self) -> Vec<String> {
        self.default.into_iter().map(str::to_owned).collect()
    }

    /// Parses one item, for a caller that reports errors in its own form.
    ///
    /// # Errors
    /// What was expected.
    pub fn check_item(&self, item: &str) -> Result<(), String> {
        (self.read)(&mut Values::default(), item)
    }

    /// Parses a value.
    ///
    /// # Errors
    /// Names the setting, the item without its secret, and what was expected.
    pub fn check(&self, items: &[String]) -> Result<(), String> {
        let (name, mut values) = (self.name, Values::default());
        if items.len() > 1 && !self.is_list() {
            return Err(format!("{name}: expected a single value, found {}", items.len()));
        }
        if items.iter().any(|item| item.len() > ITEM_BYTES_MAX) {
            return Err(format!("{name}: a value can have at most {ITEM_BYTES_MAX} bytes"));
        }
        items.iter().try_for_each(|item| {
            (self.read)(&mut values, item).map_err(|reason| format!("{name} = {:?}: {reason}", self.masked(item)))
        })
    }

    /// Whether two values mean the same, such as `2d` and `48h`.
    pub(crate) fn is_same(&self, left: &[String], right: &[String]) -> bool {
        let parsed = |items: &[String]| {
            let mut values = Values::default();
            items.iter().try_for_each(|item| (self.read)(&mut values, item)).ok().map(|()| values)
        };
        left == right || parsed(left).is_some_and(|left| Some(left) == parsed(right))
    }

    /// An item without its secret.
    pub fn masked(&self, item: &str) -> String {
        match self.kind {
            Kind::Secret => SECRET_MASK.to_owned(),
            Kind::Login => login_mask(item),
            Kind::HostLogins => {
                let host = item.split_once('=').map(|(host, _)| host).filter(|host| !host.contains('\n'));
                format!("{}={}", host.unwrap_or_default(), login_mask(item))
            }
            Kind::Zones => match super::parse::public_zone(item) {
                public if public == item => item.to_owned(),
                public => format!("{SECRET_MASK}.{public}"),
            },
            Kind::List if self.name == "route" && self.check_item(item).is_err() => masked_rule(item),
            // `USER:PASSWORD@HOST:PORT` is refused, and the refusal is logged.
            Kind::Switch | Kind::Single | Kind::Duration | Kind::Row | Kind::List | Kind::ClusterList => {
                match item.rsplit_once('@') {
                    Some((login, host)) if login.contains(':') && self.check_item(item).is_err() => {
                        format!("{SECRET_MASK}@{host}")
                    }
                    _ => item.to_owned(),
                }
            }
        }
    }

    /// A value without its secrets.
    pub fn shown(&self, items: &[String]) -> Vec<String> {
        items.iter().map(|item| self.masked(item)).collect()
    }
}

/// The beginning of a long list, and the number of its other items.
pub(super) fn excerpt(mut items: Vec<String>) -> Vec<String> {
    let mut bytes = 0;
    let end = items.iter().position(|item| {
        bytes += item.len();
        bytes > EXCERPT_BYTES_MAX
    });
    if let Some(end) = end {
        let rest = items.split_off(end).len();
        items.push(format!("and {rest} more"));
    }
    items
}

/// Says whether a login has an OAuth client, and nothing else.
fn login_mask(item: &str) -> String {
    if item.lines().count() > 2 { OauthClient::masked_login() } else { SECRET_MASK.to_owned() }
}
