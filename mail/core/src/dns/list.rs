//! Lists of addresses in the DNS (RFC 5782), which say whether a host is known to send unwanted mail, or good mail. A
//! list that does not work is ignored.

use crate::dns::Resolver;
use crate::limits::inbound::{DNS_LIST_CHECK_INTERVAL, DNS_LIST_PATIENCE};
use crate::settings::list_item::ListItem;
use crate::settings::parse::public_zone;
use cluster::runtime::{Instant, timeout};
use futures::join;
use parking_lot::Mutex;
use protocols_auth::authentication::{Answer, Question};
use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// RFC 5782 section 5: every list has an entry for this address, and none for the other.
const ALWAYS: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);
/// See [`ALWAYS`].
const NEVER: Ipv4Addr = Ipv4Addr::LOCALHOST;

/// Why a list is ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ListFault {
    /// It answers with an error code.
    #[error("it refuses queries (over quota, or a public resolver)")]
    Refuses,
    /// A test query has failed or timed out.
    #[error("no answer")]
    Silent,
    /// It lacks the test entry, or lists everything.
    #[error("it fails the test queries of RFC 5782 section 5")]
    FailsTests,
}

/// A list.
#[derive(Debug)]
pub struct DnsList {
    zone: String,
    /// What its answers lead to. None of them has another zone.
    items: Vec<ListItem>,
    /// When it was tested and whether it worked, for IPv4 and IPv6.
    tested: Mutex<[Option<(Instant, bool)>; 2]>,
    /// When a refused query was last logged.
    refusal_logged: Mutex<Option<Instant>>,
}

/// What a list is asked for, which decides what its codes mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Hosts that send unwanted mail.
    Block,
    /// Hosts that send good mail.
    Allow,
}

/// What an entry means for a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weight {
    /// The list decides alone.
    Decisive,
    /// Whole points, negative in an allow list.
    Points(i32),
}

/// What the DNS has for an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Entry {
    Nothing,
    Listed,
    /// `127.0.x.0` of an allow list: the host is known and has the trust level "none" (RFC 8904 appendix B).
    Untrusted,
    /// A code by which lists refuse to answer, such as one for public resolvers or for too many queries.
    QueryRefused,
}

/// What a block list says about one of the cluster's own addresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Listing {
    /// The list works and has no entry.
    Absent,
    /// It has an entry.
    Listed,
    /// It refuses the query.
    Refused,
    /// It fails the test queries in the address's family.
    NotServed,
}

impl DnsList {
    /// The list in this zone, which decides alone.
    pub fn new(zone: String) -> DnsList {
        DnsList::of_zone(zone.clone(), vec![ListItem { zone, codes: None, points: None }])
    }

    /// One list for each zone of the setting `dnsbl`, so that a zone is asked once.
    pub fn of_items(items: &[ListItem]) -> Vec<DnsList> {
        let mut lists: Vec<DnsList> = Vec::new();
        for item in items {
            match lists.iter_mut().find(|list| list.zone == item.zone) {
                Some(list) => list.items.push(item.clone()),
                None => lists.push(DnsList::of_zone(item.zone.clone(), vec![item.clone()])),
            }
        }
        lists
    }

    fn of_zone(zone: String, items: Vec<ListItem>) -> DnsList {
        DnsList { zone, items, tested: Mutex::default(), refusal_logged: Mutex::default() }
    }

    /// Its zone, which may begin with a secret.
    pub fn zone(&self) -> &str {
        &self.zone
    }

    /// `Allow` if an answer gives negative points.
    pub fn purpose(&self) -> Purpose {
        if self.items.iter().any(ListItem::allows) { Purpose::Allow } else { Purpose::Block }
    }

    /// Its name for other people. The zone of a subscriber begins with the secret key of the subscription, which is
    /// left out.
    pub fn name(&self) -> &str {
        public_zone(&self.zone)
    }

    /// `None` unless it lists the address, in time and with a code that counts. Of several items with points, the
    /// last one that matches counts.
    pub async fn weigh(&self, dns: &dyn Resolver, purpose: Purpose, address: IpAddr) -> Option<Weight> {
        let asked = async { join!(self.answer(dns, address), self.works(dns, purpose, address.is_ipv6())) };
        let Ok((Some(found), true)) = timeout(DNS_LIST_PATIENCE, asked).await else { return None };
        if entry(&found, purpose) == Entry::QueryRefused {
            self.log_refusal();
        }

        let codes = codes(&found, purpose);
        let matching = self.items.iter().filter(|item| item.counts(&codes));
        let points: Option<Vec<i32>> = matching.map(|item| item.points).collect();
        points.map_or(Some(Weight::Decisive), |points| points.last().copied().map(Weight::Points))
    }

    /// Unlike [`Self::weigh`], distinguishes a clean address from a list that does not work. `None` when a query fails.
    pub async fn listing(&self, dns: &dyn Resolver, address: IpAddr) -> Option<Listing> {
        let entry = |address| self.entry(dns, Purpose::Block, address);
        let test = |known| entry(test_address(known, address.is_ipv6()));
        let (own, always, never) = join!(entry(address), test(ALWAYS), test(NEVER));
        Some(match (own?, always?, never?) {
            (Entry::QueryRefused, ..) => Listing::Refused,
            (Entry::Listed, Entry::Listed, Entry::Nothing) => Listing::Listed,
            (_, Entry::Listed, Entry::Nothing) => Listing::Absent,
            _ => Listing::NotServed,
        })
    }

    /// Sends the test queries for IPv4. `None` if the list works.
    pub async fn probe(&self, dns: &dyn Resolver, purpose: Purpose) -> Option<ListFault> {
        let asked = async { join!(self.entry(dns, purpose, ALWAYS.into()), self.entry(dns, purpose, NEVER.into())) };
        match timeout(DNS_LIST_PATIENCE, asked).await.unwrap_or_default() {
            (Some(Entry::QueryRefused), _) | (_, Some(Entry::QueryRefused)) => Some(ListFault::Refuses),
            (Some(Entry::Listed | Entry::Untrusted), Some(Entry::Nothing)) => None,
            (None, _) | (_, None) => Some(ListFault::Silent),
            _ => Some(ListFault::FailsTests),
        }
    }

    fn log_refusal(&self) {
        let mut logged = self.refusal_logged.lock();
        if logged.is_none_or(|at| at.elapsed() >= DNS_LIST_CHECK_INTERVAL) {
            *logged = Some(Instant::now());
            tracing::warn!(list = self.name(), "DNS list ignored: {}", ListFault::Refuses);
        }
    }

    /// Why it lists an address, in its own words.
    pub async fn reason(&self, dns: &dyn Resolver, address: IpAddr) -> Option<String> {
        let question = Question::Texts(entry_name(address, &self.zone));
        match timeout(DNS_LIST_PATIENCE, dns.answer(&question)).await {
            Ok(Answer::Texts(texts)) => texts.first().map(|text| String::from_utf8_lossy(text).into_owned()),
            _ => None,
        }
    }

    /// `None` when the DNS gives no answer now.
    async fn entry(&self, dns: &dyn Resolver, purpose: Purpose, address: IpAddr) -> Option<Entry> {
        Some(entry(&self.answer(dns, address).await?, purpose))
    }

    async fn answer(&self, dns: &dyn Resolver, address: IpAddr) -> Option<Vec<IpAddr>> {
        match dns.answer(&Question::Addresses4(entry_name(address, &self.zone))).await {
            Answer::Trouble => None,
            Answer::Addresses(found) => Some(found.into_iter().map(|code| usual_code(&self.zone, code)).collect()),
            _ => Some(Vec::new()),
        }
    }

    /// Whether its test entries are as they must be, tested now and then.
    async fn works(&self, dns: &dyn Resolver, purpose: Purpose, is_ipv6: bool) -> bool {
        let known = self.tested.lock()[usize::from(is_ipv6)];
        if let Some((_, works)) = known.filter(|(at, _)| at.elapsed() < DNS_LIST_CHECK_INTERVAL) {
            return works;
        }
        let test = |address| test_address(address, is_ipv6);
        let (Some(always), Some(never)) =
            join!(self.entry(dns, purpose, test(ALWAYS)), self.entry(dns, purpose, test(NEVER)))
        else {
            return false;
        };
        // The test entry of an allow list may have any trust level.
        let works = matches!(always, Entry::Listed | Entry::Untrusted) && never == Entry::Nothing;
        self.tested.lock()[usize::from(is_ipv6)] = Some((Instant::now(), works));
        // Many lists have no IPv6 addresses at all.
        let is_for_ipv4 = is_ipv6 && never == Entry::Nothing;
        if !works && !is_for_ipv4 {
            tracing::warn!(
                list = self.name(),
                ?always,
                ?never,
                "DNS list ignored: it fails the test queries of RFC 5782 section 5"
            );
        }
        works
    }
}

fn test_address(address: Ipv4Addr, is_ipv6: bool) -> IpAddr {
    if is_ipv6 { address.to_ipv6_mapped().into() } else { address.into() }
}

/// To some resolvers over their limit, dnswl.org answers that every host has its highest trust, in its category 10 of
/// "special cases". The test entries are answered as usual.
fn usual_code(zone: &str, code: IpAddr) -> IpAddr {
    let IpAddr::V4(answer) = code else { return code };
    match answer.octets() {
        _ if !zone.ends_with(".dnswl.org") => code,
        [127, 0, 10, 3 | 255] => IpAddr::from([127, 0, 0, 255]),
        [127, 0, 10, _] => IpAddr::from([127, 0, 10, 0]),
        _ => code,
    }
}

/// Answers outside of 127.0.0.0/8 are those of a domain that was sold, or of a resolver that invents addresses.
pub(super) fn entry(found: &[IpAddr], purpose: Purpose) -> Entry {
    let meaning = |address: &IpAddr| {
        let IpAddr::V4(code) = address else { return Entry::Nothing };
        match (code.octets(), purpose) {
            // Spamhaus; RFC 8904 section 5.1; URIBL and SURBL.
            ([127, 255, 255, _] | [127, 0, 0, 255], _) | ([127, 0, 0, 1], Purpose::Block) => Entry::QueryRefused,
            ([127, 0, _, 255], Purpose::Allow) => Entry::QueryRefused,
            ([127, 0, _, 0], Purpose::Allow) => Entry::Untrusted,
            ([127, ..], _) => Entry::Listed,
            _ => Entry::Nothing,
        }
    };
    let strongest_first = [Entry::QueryRefused, Entry::Listed, Entry::Untrusted];
    let is_found = |entry: &Entry| found.iter().any(|address| meaning(address) == *entry);
    strongest_first.into_iter().find(is_found).unwrap_or(Entry::Nothing)
}

/// The last octets of the answers that are entries; none if one of the answers refuses the query.
pub(super) fn codes(found: &[IpAddr], purpose: Purpose) -> BTreeSet<u8> {
    if entry(found, purpose) != Entry::Listed {
        return BTreeSet::new();
    }
    let code = |address: &IpAddr| match address {
        IpAddr::V4(code) if entry(&[*address], purpose) == Entry::Listed => code.octets().last().copied(),
        _ => None,
    };
    found.iter().filter_map(code).collect()
}

/// RFC 5782 sections 2.1 and 2.4: octets or nibbles from the last to the first.
fn entry_name(address: IpAddr, zone: &str) -> String {
    let reversed: Vec<String> = match address {
        IpAddr::V4(address) => address.octets().iter().rev().map(u8::to_string).collect(),
        IpAddr::V6(address) => nibbles(address).map(|nibble| format!("{nibble:x}")).collect(),
    };
    format!("{}.{zone}", reversed.join("."))
}

fn nibbles(address: Ipv6Addr) -> impl Iterator<Item = u8> {
    address.octets().into_iter().rev().flat_map(|octet| [octet & 15, octet >> 4])
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::future::BoxFuture;

    /// Passes the test queries, and has this entry for every other host.
    struct Always([u8; 4]);

    impl Resolver for Always {
        fn answer<'a>(&'a self, question: &'a Question) -> BoxFuture<'a, Answer> {
            let found: Vec<IpAddr> = match question {
                Question::Addresses4(name) if name.starts_with("1.0.0.127.") => Vec::new(),
                Question::Addresses4(name) if name.starts_with("2.0.0.127.") => vec![[127, 0, 10, 0].into()],
                _ => vec![self.0.into()],
            };
            Box::pin(async { Answer::Addresses(found) })
        }
    }

    #[tokio::test]
    async fn the_special_cases_of_dnswl_earn_nothing() {
        for (zone, code, expected) in [
            ("list.dnswl.org", [127, 0, 10, 3], None),
            ("list.dnswl.org", [127, 0, 10, 2], None),
            ("list.dnswl.org", [127, 0, 5, 3], Some(Weight::Points(-2))),
            ("allow.example", [127, 0, 10, 3], Some(Weight::Points(-2))),
        ] {
            let list = DnsList::of_items(&[format!("{zone}:2-3=-2").parse().unwrap()]).remove(0);
            let weight = list.weigh(&Always(code), Purpose::Allow, [192, 0, 2, 1].into()).await;
            assert_eq!(weight, expected, "{zone} {code:?}");
        }
    }

    #[test]
    fn entries_are_named_as_in_the_rfc() {
        let name = |address: &str| entry_name(address.parse().unwrap(), "ugly.example.com");
        assert_eq!(name("192.0.2.99"), "99.2.0.192.ugly.example.com");
        let nibbles = "b.a.9.8.7.6.5.0.4.0.0.0.3.0.0.0.2.0.0.0.1.0.0.0.8.b.d.0.1.0.0.2";
        assert_eq!(name("2001:db8:1:2:3:4:567:89ab"), format!("{nibbles}.ugly.example.com"));
    }

    #[test]
    fn only_answers_of_a_list_count() {
        let of =
            |codes: &[&str]| entry(&codes.iter().map(|code| code.parse().unwrap()).collect::<Vec<_>>(), Purpose::Block);
        assert_eq!(of(&["127.0.0.2"]), Entry::Listed);
        assert_eq!(of(&["192.0.2.1", "127.0.1.3"]), Entry::Listed);
        assert_eq!(of(&["192.0.2.1", "::1"]), Entry::Nothing);
        assert_eq!(of(&["127.255.255.254"]), Entry::QueryRefused);
    }

    #[test]
    fn the_key_of_a_subscriber_stays_secret_i14() {
        let name = |zone: &str| DnsList::new(zone.into()).name().to_owned();
        assert_eq!(name("zen.spamhaus.org"), "zen.spamhaus.org");
        assert_eq!(name("abcdefghijklmnopqrstuvwxyz.zen.dq.spamhaus.net"), "zen.dq.spamhaus.net");
    }
}
