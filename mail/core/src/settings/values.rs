//! The parsed values of all settings, and the rules for combining them. Pure.

use super::filter::FilterAddress;
use super::list_item::ListItem;
use super::parse::{HostPort, Login};
use super::stored::Stored;
use super::{AdminFrom, Overrides, TABLE};
use crate::directory::routing::{Relay, RelayOptions, Routing, Rule};
use crate::retry::{Expiry, Retry};
use ipnet::IpNet;
use mail_api::admin::SettingTexts;
use protocols_base::retention::Selector;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// Each field is the setting of its name. It holds secrets, so it has no `Debug`. `Default` is blank: the defaults of
/// the settings are in the table.
#[derive(Clone, Default, PartialEq)]
pub struct Values {
    /// In A-labels.
    pub public_hostname: Option<String>,
    pub admin_from: AdminFrom,
    /// As browsers write them in `Origin`.
    pub cors_origins: Vec<String>,
    pub jmap_lenient_using: bool,
    pub alert_to: AlertTo,
    /// An `http` or `https` URL. Secret.
    pub alert_webhook: Option<String>,
    pub alert_delay: Duration,
    pub check_dnsbl: Vec<String>,
    pub check_smtp: Option<HostPort>,
    pub channel_binding: bool,
    pub scram_sha1: bool,
    pub message_bytes_max: u64,
    pub filters: Vec<Arc<FilterAddress>>,
    pub dnsbl: Vec<ListItem>,
    pub dnswl: Vec<String>,
    pub greylist: bool,
    pub requires_reverse_dns: bool,
    pub greeting_delay: Duration,
    pub dmarc_observe_only: bool,
    pub trusted_forwarders: Vec<String>,
    pub gateway_networks: Vec<IpNet>,
    pub spam_filter: bool,
    /// Zero keeps the mail.
    pub junk_retention: Duration,
    /// In seconds.
    pub folder_retention: Vec<(Selector, u64)>,
    pub junk_digest: bool,
    pub uribl: Vec<ListItem>,
    /// Normalised.
    pub spam_traps: Vec<String>,
    pub spam_hold_outgoing: bool,
    pub junk_score: Option<u32>,
    pub quarantine_score: Option<u32>,
    pub reject_score: Option<u32>,
    pub trusted_networks: Vec<IpNet>,
    pub smtp_auth: bool,
    /// Names, uids, `%` and groups, or `none`. Empty allows everybody.
    pub sendmail_users: Vec<String>,
    /// Normalised.
    pub master_users: Vec<String>,
    pub daily_summary: bool,
    /// Built from the six fields below.
    pub routing: Arc<Routing>,
    pub(super) rules: Vec<Rule>,
    pub(super) default_domain: Option<String>,
    pub(super) relay: Option<HostPort>,
    pub(super) relay_login: Option<Login>,
    pub(super) route_logins: Vec<(HostPort, Login)>,
    pub(super) relay_options: RelayOptions,
    pub dane: bool,
    pub arc_seal: bool,
    pub dkim_rotation: Option<Duration>,
    pub recipients_per_hour: u32,
    pub sieve_redirects: usize,
    pub masked_addresses: crate::masks::Limit,
    /// The `queue-…` settings.
    pub retry: Retry,
    /// `queue-expiry` for mail that is queued already.
    pub expiry: Expiry,
    pub dmarc_reports: bool,
    pub tls_reports: bool,
    pub report_address: Option<String>,
}

/// Who gets alerts by mail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum AlertTo {
    /// All accounts that are administrators.
    #[default]
    Administrators,
    /// These normalised addresses; empty for `none`.
    Addresses(Vec<String>),
}

impl Values {
    /// The values of one source over the defaults.
    ///
    /// # Errors
    /// The first wrong value or combination, without secrets.
    pub fn checked(texts: &SettingTexts) -> Result<Values, String> {
        for setting in TABLE.iter() {
            texts.get(setting.name).map_or(Ok(()), |items| setting.check(items))?;
        }
        let values = Values::of_stored(texts);
        values.contradiction().map_or(Ok(values), Err)
    }

    /// Stored values, without a node's overrides.
    pub fn of_stored(texts: &SettingTexts) -> Values {
        Values::parsed(texts).with_routing()
    }

    /// What is known without the cluster.
    pub fn of_node(overrides: &Overrides) -> Values {
        Values::in_force(&Stored::default(), overrides)
    }

    /// Each source was checked alone. What has lost its counterpart to an override has no effect.
    pub(super) fn in_force(stored: &Stored, overrides: &Overrides) -> Values {
        let mut values = Values::parsed(&overrides.over(&stored.with_defaults(&stored.values))).with_routing();
        let junk_ms = values.junk_retention.as_secs().saturating_mul(1000);
        values.expiry = Expiry {
            lifetime_ms: values.retry.lifetime_ms,
            former_ms: stored.former_expiries_ms[..].into(),
            withheld_ms: (junk_ms > 0 && values.spam_filter).then_some(junk_ms),
        };
        values
    }

    /// Skips what only a later release understands.
    pub(crate) fn parsed(texts: &SettingTexts) -> Values {
        let mut values = Values::default();
        for setting in TABLE.iter() {
            let given = texts.get(setting.name).into_iter().flatten().map(String::as_str);
            for item in setting.default.into_iter().chain(given) {
                if let Err(reason) = (setting.read)(&mut values, item) {
                    tracing::warn!(setting = setting.name, reason, "ignoring a stored value; upgrade this node");
                }
            }
        }
        values
    }

    fn contradiction(&self) -> Option<String> {
        let is_used = |host: &HostPort| self.rules.iter().filter_map(Rule::relay).any(|relay| relay.is_at(host));
        let is_scoring = self.spam_filter || self.junk_score.is_some();
        Some(if let Some((host, _)) = self.route_logins.iter().find(|(host, _)| !is_used(host)) {
            format!("route-login: no route uses {host}")
        } else if self.relay_login.is_some() && self.relay.is_none() {
            "relay-login requires relay".to_owned()
        } else if let Some(twice) = self.routing.conflict() {
            format!("route: duplicate route for {}", twice.pattern)
        } else if !is_scoring && self.dnsbl.iter().any(|list| list.points.is_some()) {
            "dnsbl with points requires junk-score or spam-filter; turn one on, or remove those entries".to_owned()
        } else if !is_scoring && self.quarantine_score.or(self.reject_score).is_some() {
            "quarantine-score and reject-score require junk-score or spam-filter".to_owned()
        } else {
            return None;
        })
    }

    fn with_routing(self) -> Values {
        let set_login = |relay: &mut Relay, login: Option<&Login>| {
            relay.login = login.map(|(credentials, _)| credentials.clone());
            relay.oauth = login.and_then(|(_, oauth)| oauth.clone()).map(Box::new);
        };
        let mut rules = self.rules.clone();
        for relay in rules.iter_mut().filter_map(Rule::relay_mut) {
            let login = self.route_logins.iter().rfind(|(host, _)| relay.is_at(host)).map(|(_, login)| login);
            set_login(relay, login);
        }
        let mut relay = self.relay.clone().map(Relay::new);
        if let Some(relay) = &mut relay {
            set_login(relay, self.relay_login.as_ref());
        }
        let routing = Routing::new(rules, relay, self.default_domain.clone()).with_options(self.relay_options.clone());
        Values { routing: Arc::new(routing), ..self }
    }

    /// Whether a client may relay without a login.
    pub fn trusts(&self, peer: IpAddr) -> bool {
        self.trusted_networks.iter().any(|network| network.contains(&peer.to_canonical()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::MESSAGE_BYTES_MAX;

    #[test]
    fn the_defaults_of_the_table_are_valid_and_agree_with_the_limits() {
        let defaults = TABLE.iter().map(|setting| (setting.name.to_owned(), setting.default_items())).collect();
        let values = Values::checked(&defaults).unwrap();
        assert_eq!((values.retry, values.message_bytes_max), (Retry::default(), MESSAGE_BYTES_MAX));
        assert_eq!(values.sieve_redirects, protocols_sieve::limits::sieve::REDIRECTS_DEFAULT);
    }
}
