//! The DNS lists that the settings name, and the test whether one answers. No other list is ever tested.

use super::SpamFilter;
use mail_core::dns::Resolver;
use mail_core::dns::list::{DnsList, ListFault, Purpose};
use mail_core::settings::Values;
use mail_core::settings::parse::public_zone;
use std::collections::BTreeSet;

/// A zone, by the setting that names it. It has no `Debug`, because the zone may begin with a subscriber's key (I14).
#[derive(PartialEq, Eq)]
pub enum ListInUse {
    Dnsbl(String, Purpose),
    Dnswl(String),
    Uribl(String),
}

impl ListInUse {
    /// Each zone once for each setting.
    pub fn all(values: &Values) -> Vec<ListInUse> {
        let of_hosts = DnsList::of_items(&values.dnsbl).into_iter();
        let of_hosts = of_hosts.map(|list| ListInUse::Dnsbl(list.zone().to_owned(), list.purpose()));
        let exempting = values.dnswl.iter().cloned().map(ListInUse::Dnswl);
        let of_domains = BTreeSet::from_iter(values.uribl.iter().map(|item| item.zone.clone()));
        of_hosts.chain(exempting).chain(of_domains.into_iter().map(ListInUse::Uribl)).collect()
    }

    /// Its zone without a subscriber's key.
    pub fn name(&self) -> &str {
        public_zone(self.zone())
    }

    fn zone(&self) -> &str {
        let (ListInUse::Dnsbl(zone, _) | ListInUse::Dnswl(zone) | ListInUse::Uribl(zone)) = self;
        zone
    }

    /// Sends the test queries of RFC 5782 section 5. `None` if the list works.
    pub async fn probe(&self, filter: &SpamFilter, dns: &dyn Resolver) -> Option<ListFault> {
        match self {
            ListInUse::Dnsbl(zone, purpose) => DnsList::new(zone.clone()).probe(dns, *purpose).await,
            ListInUse::Dnswl(zone) => DnsList::new(zone.clone()).probe(dns, Purpose::Allow).await,
            ListInUse::Uribl(zone) => filter.judge.domain_list(zone).probe(dns).await,
        }
    }

    /// What the operator can do about a fault.
    pub fn remedy(&self, fault: ListFault) -> String {
        let setting = match self {
            ListInUse::Dnsbl(..) => "dnsbl",
            ListInUse::Dnswl(_) => "dnswl",
            ListInUse::Uribl(_) => "uribl",
        };
        match fault {
            _ if self.name() != self.zone() => "check your key, its quota, and the resolver".to_owned(),
            ListFault::Refuses => "use a resolver of your own, or subscribe to the list".to_owned(),
            ListFault::Silent => format!("check the resolver and the setting {setting}"),
            ListFault::FailsTests => format!("use a resolver of your own, and check the setting {setting}"),
        }
    }
}
