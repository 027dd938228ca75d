//! The connections of one request, and complete searches on them: all pages, value ranges and permitted referrals.
//!
//! [`Pool`] has the replicas of one directory, and idle connections to them.

use super::connection::{Connection, Extent, Query, malformed};
use super::entry::{Dn, Entry};
use super::race::{first_success, within};
use super::response::{Response, code, describe};
use super::server::{Dialer, Server};
use crate::limits::ldap::{FAILOVER_DELAY, IDLE_CONNECTIONS_MAX, REFERRALS_MAX};
use futures::FutureExt;
use ldap3::{LdapResult, get_url_params};
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet, HashSet, btree_map};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use url::Url;

/// The pool of the source's own servers. Each referred server has a further one.
pub const HOME: usize = 0;
/// Active Directory refers every search of a domain to these partitions, which hold no users.
const SYSTEM_PARTITIONS: [&str; 4] =
    ["cn=configuration,dc=", "cn=schema,cn=configuration,dc=", "dc=domaindnszones,", "dc=forestdnszones,"];

#[derive(Clone, Copy)]
pub struct Budget {
    pub connect: Duration,
    pub response: Duration,
    /// Of all responses together.
    pub bytes: usize,
}

pub struct Session<'a> {
    dialer: &'a Dialer,
    pools: &'a [Pool],
    budget: Budget,
    received_bytes: usize,
    leases: BTreeMap<usize, Lease>,
    /// About referrals that were not followed.
    pub warnings: BTreeSet<String>,
}

/// One server's part of a search.
struct Results {
    entries: Vec<Entry>,
    references: Vec<Vec<String>>,
    end: LdapResult,
}

impl<'a> Session<'a> {
    pub fn new(dialer: &'a Dialer, pools: &'a [Pool], budget: Budget) -> Session<'a> {
        Session { dialer, pools, budget, received_bytes: 0, leases: BTreeMap::new(), warnings: BTreeSet::new() }
    }

    pub async fn connect(&mut self, pool: usize) -> io::Result<&mut Lease> {
        Ok(match self.leases.entry(pool) {
            btree_map::Entry::Occupied(lease) => lease.into_mut(),
            btree_map::Entry::Vacant(slot) => {
                slot.insert(self.pools[pool].acquire(self.dialer, self.budget.connect).await?)
            }
        })
    }

    /// The servers in use, with encryption and identity.
    pub fn describe(&self) -> String {
        Vec::from_iter(self.leases.values().map(|lease| self.dialer.describe(&lease.server))).join("; ")
    }

    /// After a request whose operations have all ended.
    pub fn release(mut self) {
        while let Some((pool, lease)) = self.leases.pop_first() {
            self.pools[pool].release(lease);
        }
    }

    /// Binds as a user, at the server that holds the entry. No search may follow.
    pub async fn bind(&mut self, entry: &Entry, password: &str) -> io::Result<LdapResult> {
        within(self.budget.response, self.connect(entry.pool).await?.connection.bind(&entry.dn, password)).await
    }

    pub async fn search(&mut self, query: Query<'_>) -> io::Result<Vec<Entry>> {
        let (mut pending, mut visited) = (vec![(HOME, query.base.to_owned())], HashSet::new());
        let (mut found, mut names, mut has_base) = (Vec::new(), HashSet::new(), query.extent == Extent::Base);
        while let Some((pool, base)) = pending.pop().filter(|_| query.extent == Extent::All || found.is_empty()) {
            if !visited.insert((pool, Dn::new(&base))) {
                continue;
            }
            if visited.len() > REFERRALS_MAX {
                return Err(io::Error::other(format!("the search exceeds the limit of {REFERRALS_MAX} referrals")));
            }
            let Results { entries, references, end } = self.pages(pool, Query { base: &base, ..query }).await?;
            has_base |= end.rc != code::REFERRAL;
            for mut entry in entries {
                if names.insert(entry.dn.clone()) {
                    self.complete_ranges(&mut entry).await?;
                    found.push(entry);
                }
                tokio::task::consume_budget().await;
            }
            for urls in references.iter().chain([&end.refs]) {
                pending.extend(self.target(urls, &base));
            }
        }
        if !has_base {
            let cause = self.warnings.first().map_or("the referrals form a loop", String::as_str);
            return Err(io::Error::other(format!("the server does not hold {:?}: {cause}", query.base)));
        }
        Ok(found)
    }

    /// The pool and the base at which a referral is followed, if the operator has named one of its servers.
    fn target(&mut self, urls: &[String], base: &str) -> Option<(usize, String)> {
        for mut url in urls.iter().filter_map(|url| Url::parse(url).ok()) {
            url.set_query(None);
            let Ok(dn) = get_url_params(&url).map(|parameters| parameters.base) else { continue };
            if SYSTEM_PARTITIONS.iter().any(|start| dn.to_ascii_lowercase().starts_with(start)) {
                return None;
            }
            let is_named = |pool: &Pool| pool.servers().iter().any(|server| server.is_target_of(&url));
            if let Some(pool) = self.pools.iter().rposition(is_named) {
                return Some((pool, if dn.is_empty() { base.to_owned() } else { dn.into_owned() }));
            }
        }
        self.warnings.insert(format!("the referral to {:?} was not followed (see --referral-url)", urls.first()?));
        None
    }

    async fn complete_ranges(&mut self, entry: &mut Entry) -> io::Result<()> {
        let mut ranges = entry.next_ranges();
        while !ranges.is_empty() {
            let query = Query { base: &entry.dn, extent: Extent::Base, filter: "(objectClass=*)", attributes: &ranges };
            let rest = self.pages(entry.pool, query).await?.entries.pop().filter(|rest| rest.next_ranges() != ranges);
            let rest = rest.ok_or_else(|| io::Error::other(format!("cannot read all values of {:?}", entry.dn)))?;
            ranges = rest.next_ranges();
            entry.attributes.extend(rest.attributes);
        }
        Ok(())
    }

    async fn pages(&mut self, pool: usize, query: Query<'_>) -> io::Result<Results> {
        let (Budget { response: limit, bytes: bytes_max, .. }, mut received) = (self.budget, self.received_bytes);
        let (mut entries, mut references) = (Vec::new(), Vec::new());
        let connection = &mut self.connect(pool).await?.connection;
        within(limit, connection.search(query, Vec::new())).await?;
        let end = loop {
            let (response, bytes) = within(limit, connection.next_result(bytes_max)).await?;
            received += bytes;
            if received > bytes_max {
                return Err(io::Error::other(format!("the search results exceed the limit of {bytes_max} bytes")));
            }
            match response {
                Response::Entry(entry) => entries.push(Entry { pool, ..entry }),
                Response::Reference(urls) => references.push(urls),
                Response::Done { result, cookie } if result.rc != code::SUCCESS || cookie.is_empty() => break result,
                Response::Done { cookie, .. } => within(limit, connection.search(query, cookie)).await?,
                Response::Bind(_) | Response::Extended(_) => return Err(malformed()),
            }
        };
        self.received_bytes = received;
        let hint = match (end.rc, query.extent, entries.len()) {
            (code::SUCCESS | code::REFERRAL, ..)
            | (code::NO_SUCH_OBJECT, Extent::Base, _)
            | (code::SIZE_LIMIT_EXCEEDED, Extent::First, 2..) => return Ok(Results { entries, references, end }),
            (code::SIZE_LIMIT_EXCEEDED | code::ADMIN_LIMIT_EXCEEDED, ..) => {
                "; raise the server's size limit for the service account"
            }
            (code::NO_SUCH_OBJECT, ..) => "; check the base DN, and that the service account may read it",
            _ => "",
        };
        Err(io::Error::other(format!("the search of {:?} failed with {}{hint}", query.base, describe(&end))))
    }
}

/// The request has failed or run out of time, so the next one starts with another replica.
impl Drop for Session<'_> {
    fn drop(&mut self) {
        for (pool, lease) in &self.leases {
            self.pools[*pool].demote(|server| Arc::ptr_eq(server, &lease.server));
        }
    }
}

pub struct Pool(Mutex<State>);

struct State {
    /// In the order in which they are tried: first the one that answered last.
    servers: Vec<Arc<Server>>,
    idle: Vec<Lease>,
}

/// A connection that one request has to itself.
pub struct Lease {
    pub server: Arc<Server>,
    pub connection: Connection,
}

impl Pool {
    pub fn new(servers: Vec<Arc<Server>>) -> Pool {
        Pool(Mutex::new(State { servers, idle: Vec::new() }))
    }

    pub fn servers(&self) -> Vec<Arc<Server>> {
        self.0.lock().servers.clone()
    }

    /// A connection that has just been bound as the service account. On an idle connection, that bind ends the last
    /// user's identity and shows that the server is still there.
    pub async fn acquire(&self, dialer: &Dialer, limit: Duration) -> io::Result<Lease> {
        let idle = self.0.lock().idle.pop();
        let mut attempts = Vec::new();
        if let Some(mut lease) = idle {
            let reuse = async move {
                match within(limit, dialer.bind(&mut lease.connection)).await {
                    Ok(()) => Ok(lease),
                    Err(error) => Err(io::Error::other(format!("{}: {error}", lease.server.url))),
                }
            };
            attempts.push(reuse.boxed());
        }
        for server in self.servers() {
            attempts.push(async move { Ok(Lease { connection: dialer.open(&server, limit).await?, server }) }.boxed());
        }
        let lease = first_success(attempts, FAILOVER_DELAY, limit).await?;
        self.demote(|server| !Arc::ptr_eq(server, &lease.server));
        Ok(lease)
    }

    /// Takes back a connection that has no operation in progress.
    pub fn release(&self, lease: Lease) {
        let idle = &mut self.0.lock().idle;
        if idle.len() < IDLE_CONNECTIONS_MAX {
            idle.push(lease);
        }
    }

    /// Moves servers to the end of the order, and closes their idle connections.
    pub fn demote(&self, is_demoted: impl Fn(&Arc<Server>) -> bool) {
        let mut state = self.0.lock();
        state.servers.sort_by_key(&is_demoted);
        state.idle.retain(|lease| !is_demoted(&lease.server));
    }
}
