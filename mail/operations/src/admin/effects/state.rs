//! The site at one moment. It answers with the code that delivers mail and checks rights. Blocks.

use super::fact::Thing;
use super::holdings::ByAccount;
use super::rows::Rows;
use mail_api::admin::Role;
use mail_core::directory::routing::{Action, Direction, Routing};
use mail_core::directory::{Directory, login_name};
use mail_core::settings::{Overrides, Settings};
use mail_flow::recipients::Policy;
use mail_flow::scripts::targets::stays_here;
use model::directory::view::{self, NoTarget, Routes, Target};
use model::directory::{domain_aliases, domain_of, forward, groups, masks, roles, send_as, tenants};
use model::mailbox::name::INBOX;
use model::mailbox::sharing::{Acl, Grantee, Rights};
use model::{AccountId, ReadError, UnixMillis};
use protocols_dav::Service;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Stands for the addresses of a domain that name nothing.
const UNUSED_LOCAL_PART: &str = "an-address-that-nobody-has";

pub(super) struct State {
    rows: Rows,
    directory: Directory,
    pub routing: Arc<Routing>,
    pub domains: BTreeSet<String>,
    pub people: BTreeMap<AccountId, Person>,
    pub holdings: ByAccount,
    /// The disabled accounts whose inbox nobody else reads.
    unread: BTreeSet<AccountId>,
    now: UnixMillis,
}

/// An account, as far as facts depend on it.
#[derive(Debug, PartialEq)]
pub(super) struct Person {
    pub address: String,
    pub access: Access,
    /// A domain administrator has one for each domain.
    pub roles: Vec<String>,
    /// Of [`send_as`].
    pub grants: BTreeSet<String>,
    pub is_forwarded: bool,
}

/// What decides which shares an account can use and give.
#[derive(Debug, PartialEq)]
pub(super) struct Access {
    pub is_enabled: bool,
    tenant: Option<String>,
    /// Where a grant to `anyone` ends without a tenant.
    domain: Option<String>,
    groups: BTreeSet<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Destination {
    Mailbox(AccountId),
    Elsewhere(String),
}

/// Ends the way of mail at each hidden address, as if that had a route, so that its forwarding stays hidden too.
struct Border<'a>(&'a Routing, &'a dyn Fn(&str) -> bool);

impl Routes for Border<'_> {
    fn diverts(&self, address: &str, is_named: bool) -> bool {
        self.1(address) || self.0.diverts(address, is_named)
    }
}

impl State {
    pub fn read(rows: Rows, overrides: &Overrides, holdings: ByAccount, now: UnixMillis) -> Result<State, ReadError> {
        let rows = rows.bounded(Arc::default());
        let directory = Directory::new(rows.clone());
        let routing = Arc::clone(&Settings::new(directory.clone(), overrides.clone()).current().routing);
        let directory = directory.routed_by(Arc::clone(&routing));

        let domains = BTreeSet::from_iter(view::domains(&rows)?.into_iter().map(|(name, _)| name));
        let people = people(&rows, &domains)?;
        let holdings = holdings.into_iter().map(|(id, all)| (id, Arc::new(Arc::unwrap_or_clone(all).only_shared())));
        let holdings = holdings.filter(|(id, _)| people.contains_key(id)).collect();

        let mut state = State { rows, directory, routing, domains, people, holdings, unread: BTreeSet::new(), now };
        state.unread = state.people.keys().copied().filter(|account| !state.is_read(*account)).collect();
        Ok(state)
    }

    /// The account, if it can log in.
    pub fn user(&self, account: AccountId) -> Option<&Person> {
        self.people.get(&account).filter(|person| person.access.is_enabled)
    }

    /// Whether more than the directory's row decides what becomes of mail for the account's address.
    pub fn has_detour(&self, account: AccountId) -> bool {
        self.people.get(&account).is_some_and(|person| person.is_forwarded || !person.access.is_enabled)
            || self.holdings.get(&account).is_some_and(|holdings| !holdings.redirects.is_empty())
    }

    /// With their targets.
    pub fn aliases(&self) -> Result<BTreeMap<String, Vec<String>>, ReadError> {
        Ok(view::aliases(&self.rows)?.into_iter().map(|(address, row)| (address, row.targets)).collect())
    }

    /// All local addresses but those of accounts and aliases. `@domain` stands for those that name nothing.
    pub fn other_addresses(&self) -> Result<Vec<String>, ReadError> {
        let mut all = Vec::new();
        for domain in &self.domains {
            all.extend([format!("@{domain}"), format!("postmaster@{domain}")]);
            all.extend(masks::in_domain(&self.rows, domain)?.into_iter().map(|mask| mask.address));
        }
        Ok(all)
    }

    /// Pairs of a domain alias and its main domain.
    pub fn domain_aliases(&self) -> Result<BTreeSet<(String, String)>, ReadError> {
        let mut pairs = BTreeSet::new();
        for domain in &self.domains {
            pairs.extend(domain_aliases::target(&self.rows, domain)?.map(|main| (domain.clone(), main)));
        }
        Ok(pairs)
    }

    /// Where mail for a local address ends, after the redirects of scripts. A mailbox counts whatever its script does.
    pub fn destinations(
        &self,
        address: &str,
        is_hidden: &dyn Fn(&str) -> bool,
    ) -> Result<BTreeSet<Destination>, ReadError> {
        let (address, border) = (concrete(address), Border(&self.routing, is_hidden));
        let mut next = match view::expand_routed(&self.rows, &address, &border)? {
            Ok(expansion) => expansion.targets,
            Err(NoTarget::Unknown) if address.starts_with("postmaster@") => match view::first_admin(&self.rows)? {
                Some((_, row)) => self.targets(&row.address, &border)?,
                None => Vec::new(),
            },
            Err(_) => Vec::new(),
        };

        let mut found = BTreeSet::new();
        while let Some(target) = next.pop() {
            let Target::Account { account, address, .. } = target else {
                found.insert(Destination::Elsewhere(target.address().replace(UNUSED_LOCAL_PART, "")));
                continue;
            };
            if found.insert(Destination::Mailbox(account)) && !is_hidden(&address) {
                next.extend(self.redirected(account, &border)?);
            }
        }
        Ok(found)
    }

    fn redirected(&self, account: AccountId, border: &Border) -> Result<Vec<Target>, ReadError> {
        let mut targets = Vec::new();
        for to in self.holdings.get(&account).iter().flat_map(|holdings| &holdings.redirects) {
            let is_allowed = self.user(account).is_some() || stays_here(&self.directory, account, to)?;
            // Delivery gives the catch-all no redirect to a removed address.
            if is_allowed && self.policy().is_removed(to) != Ok(true) {
                targets.extend(self.targets(&login_name(&to.to_string()), border)?);
            }
        }
        Ok(targets)
    }

    fn policy(&self) -> Policy<'_> {
        Policy { directory: &self.directory, hostname: "", now: self.now }
    }

    fn targets(&self, address: &str, border: &Border) -> Result<Vec<Target>, ReadError> {
        Ok(match view::expand_routed(&self.rows, address, border)? {
            Ok(expansion) => expansion.targets,
            Err(NoTarget::NotLocal) => vec![Target::Outside(address.to_owned())],
            Err(NoTarget::Unknown | NoTarget::Loop) => Vec::new(),
        })
    }

    /// Whether the account answers its mail, which it does not if that is forwarded without a copy.
    pub fn replies(&self, account: AccountId) -> Result<bool, ReadError> {
        let has_reply = self.holdings.get(&account).is_some_and(|holdings| holdings.has_reply);
        let Some(person) = self.people.get(&account).filter(|_| has_reply) else { return Ok(false) };
        Ok(self.destinations(&person.address, &|_| false)?.contains(&Destination::Mailbox(account)))
    }

    /// The `destinations` if nobody reads any of them, and otherwise none.
    pub fn unread_of(&self, destinations: &BTreeSet<Destination>) -> BTreeSet<Destination> {
        let is_unread = |to: &Destination| matches!(to, Destination::Mailbox(id) if self.unread.contains(id));
        if destinations.iter().all(is_unread) { destinations.clone() } else { BTreeSet::new() }
    }

    fn is_read(&self, owner: AccountId) -> bool {
        if self.user(owner).is_some() {
            return true;
        }
        let mut folders = self.holdings.get(&owner).into_iter().flat_map(|holdings| &holdings.folders);
        let Some((_, acl)) = folders.find(|(name, _)| name == INBOX) else { return false };

        let is_open = acl.names_groups() || acl.0.keys().any(Grantee::is_anyone);
        let mut guests = acl.accounts().chain(self.people.keys().copied().take_while(|_| is_open));
        guests.any(|guest| self.guest(owner, guest).is_some_and(|groups| may_read(acl, guest, &groups)))
    }

    /// The groups by which the account has rights at `owner`; `None` if no share of `owner` counts for it.
    fn guest(&self, owner: AccountId, guest: AccountId) -> Option<BTreeSet<String>> {
        let (home, access) = (&self.people.get(&owner)?.access, &self.user(guest)?.access);
        let neighbours = (home.domain == access.domain).then(|| groups::NEIGHBOURS.to_owned());
        (owner != guest && home.tenant == access.tenant)
            .then(|| access.groups.iter().cloned().chain(neighbours).collect())
    }

    /// The accounts that the shares of `owner` name; `None` if one names a group or anyone.
    pub fn named_guests(&self, owner: AccountId) -> Option<BTreeSet<AccountId>> {
        let Some(holdings) = self.holdings.get(&owner) else { return Some(BTreeSet::new()) };
        let of_folders = holdings.folders.iter().flat_map(|(_, acl)| acl.0.keys());
        let of_collections = holdings.collections.iter().flat_map(|(_, shared)| &shared.grants).map(|(to, _)| to);

        let account = |grantee: &Grantee| match grantee {
            Grantee::Account(account) => Some(*account),
            Grantee::Anyone | Grantee::Group(_) => None,
        };
        of_folders.chain(of_collections).map(account).collect()
    }

    /// What `guest` can read of `owner`, by name.
    pub fn readable(&self, owner: AccountId, guest: AccountId) -> BTreeSet<(Thing, &str)> {
        let (Some(holdings), Some(groups)) = (self.holdings.get(&owner), self.guest(owner, guest)) else {
            return BTreeSet::new();
        };
        let folders = holdings.folders.iter().filter(|(_, acl)| may_read(acl, guest, &groups));
        let mut found = BTreeSet::from_iter(folders.map(|(name, _)| (Thing::Folder, name.as_str())));

        for (name, shared) in &holdings.collections {
            if shared.rights_of(guest, &groups) >= Some(protocols_dav::Rights::Read) {
                let thing = if shared.service == Service::Calendars { Thing::Calendar } else { Thing::AddressBook };
                found.insert((thing, name));
            }
        }
        found
    }

    /// The accounts to which an address belongs, so that they may send as it.
    pub fn owners(&self, address: &str) -> Result<BTreeSet<AccountId>, ReadError> {
        let targets = view::resolve(&self.rows, &concrete(address))?.unwrap_or_default();
        Ok(targets.iter().filter_map(mail_core::accounts::account_of).filter(|id| self.user(*id).is_some()).collect())
    }

    /// `address` may be any grant.
    pub fn may_send_as(&self, account: AccountId, address: &str) -> Result<bool, ReadError> {
        let Some(user) = self.user(account) else { return Ok(false) };
        if address == send_as::ANY {
            return Ok(user.grants.contains(address));
        }
        let policy = self.policy();
        policy.may_send_as(account, &concrete(address)).map_err(|reply| ReadError(reply.to_string()))
    }

    /// The archives that reach somebody.
    pub fn working_archives(&self) -> Result<BTreeSet<&str>, ReadError> {
        let mut working = BTreeSet::new();
        for archive in self.routing.archives() {
            if !self.routing.is_dead_archive(&self.rows, archive)? {
                working.insert(archive);
            }
        }
        Ok(working)
    }

    /// What an address of a domain alias means, if that is an account or alias of the main domain.
    pub fn in_main_domain(&self, address: &str) -> Result<Option<String>, ReadError> {
        let named = view::named_by(&self.rows, address)?.filter(|(name, _)| domain_of(name) != domain_of(address));
        Ok(named.and_then(|(name, folder)| view::with_subaddress(&name, folder)))
    }

    /// Each archive of the account, with whether it gets what the account sends and what it receives.
    pub fn archives(&self, account: AccountId) -> Result<BTreeMap<String, (bool, bool)>, ReadError> {
        let mut found = BTreeMap::<String, (bool, bool)>::new();
        let Some(person) = self.people.get(&account) else { return Ok(found) };
        for rule in self.directory.archive_rules(&person.address)? {
            if let Action::Archive(direction, archive) = rule.action {
                let (of_sent, of_received) = found.entry(archive).or_default();
                *of_sent |= direction.covers(Direction::From);
                *of_received |= direction.covers(Direction::To);
            }
        }
        Ok(found)
    }
}

fn may_read(acl: &Acl, guest: AccountId, groups: &BTreeSet<String>) -> bool {
    acl.rights_of(guest, groups).contains(Rights::READ)
}

fn concrete(address: &str) -> String {
    if address.starts_with('@') { format!("{UNUSED_LOCAL_PART}{address}") } else { address.to_owned() }
}

fn by_domain(role: Role) -> Vec<String> {
    if role.domains.is_empty() {
        return vec![role.to_string()];
    }
    role.domains.into_iter().map(|domain| Role { name: role.name, domains: vec![domain] }.to_string()).collect()
}

fn people(rows: &Rows, domains: &BTreeSet<String>) -> Result<BTreeMap<AccountId, Person>, ReadError> {
    let mut tenant_of = BTreeMap::new();
    for domain in domains {
        tenant_of.insert(domain.as_str(), tenants::of(rows, domain)?);
    }
    let mut groups_of = BTreeMap::<AccountId, BTreeSet<String>>::new();
    for (group, account) in groups::members(rows)? {
        groups_of.entry(account).or_default().insert(group);
    }
    let mut grants = BTreeMap::from_iter(send_as::by_account(rows)?);
    let forwarded = BTreeMap::from_iter(forward::all(rows)?);
    let lesser_roles = BTreeMap::from_iter(roles::lesser(rows)?);

    let mut people = BTreeMap::new();
    for (id, row) in view::accounts(rows)? {
        let has_role = row.admin || lesser_roles.contains_key(&id);
        let role = if has_role { crate::admin::access::roles::of(rows, id)? } else { None };
        let tenant = tenant_of.get(domain_of(&row.address)).cloned().flatten();
        let access = Access {
            is_enabled: row.enabled,
            domain: tenant.is_none().then(|| domain_of(&row.address).to_owned()),
            tenant,
            groups: groups_of.remove(&id).unwrap_or_default(),
        };
        let person = Person {
            address: row.address,
            access,
            roles: role.map(by_domain).unwrap_or_default(),
            grants: grants.remove(&id).unwrap_or_default(),
            is_forwarded: forwarded.contains_key(&id),
        };
        people.insert(id, person);
    }
    Ok(people)
}
