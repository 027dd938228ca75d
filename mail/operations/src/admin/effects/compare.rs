//! Finds the facts that differ between two states, and that the caller may see. Blocks.
//!
//! A site has far more facts than fit in memory: one folder that is shared with anyone makes one for each account. So
//! each kind is asked only about the accounts and addresses whose answer can differ, one at a time.

use super::fact::{Fact, Predicate, Tense};
use super::state::{Destination, State};
use crate::limits::admin::EFFECTS_FOUND_MAX;
use mail_api::admin::{Caller, RoleName};
use model::directory::domain_of;
use model::{AccountId, ReadError};
use std::collections::{BTreeMap, BTreeSet};

/// Who is told.
pub(super) struct Audience {
    /// Only administrators may read the routing table.
    pub is_admin: bool,
    /// Other local domains are hidden; `None` hides none.
    pub domains: Option<Vec<String>>,
}

impl Audience {
    pub fn of(caller: &Caller) -> Audience {
        Audience { is_admin: caller.role.name == RoleName::Admin, domains: caller.domains().map(<[String]>::to_vec) }
    }
}

pub(super) struct Comparison<'a> {
    before: &'a State,
    after: &'a State,
    /// The accounts that the command is about.
    subjects: &'a [AccountId],
    audience: &'a Audience,
    /// Of either state.
    accounts: BTreeSet<AccountId>,
}

type Found = BTreeSet<(Tense, Fact)>;

impl<'a> Comparison<'a> {
    pub fn new(before: &'a State, after: &'a State, subjects: &'a [AccountId], audience: &'a Audience) -> Self {
        let accounts = before.people.keys().chain(after.people.keys()).copied().collect();
        Comparison { before, after, subjects, audience, accounts }
    }

    /// Also returns whether these are all.
    pub fn run(&self) -> (Vec<(Tense, Fact)>, bool) {
        let (mut found, mut is_complete) = (Found::new(), true);
        for compare in [Self::users, Self::replies, Self::archives, Self::mail, Self::shares] {
            let mut some = Found::new();
            if let Err(error) = compare(self, &mut some) {
                tracing::warn!(%error, "the effects of an admin command are incomplete");
                is_complete = false;
            }
            found.append(&mut some);
        }
        (Vec::from_iter(found), is_complete)
    }

    fn users(&self, found: &mut Found) -> Result<(), ReadError> {
        for account in self.accounts.iter().copied().filter(|account| self.is_concerned(*account)) {
            let name = self.name(account);
            let [was, is] = self.both(|state| state.user(account));
            if was.is_some() != is.is_some() {
                self.note(found, Tense::of(was.is_some(), is.is_some()), Fact::new(Predicate::Login, name, ""))?;
            }

            let roles = [was, is].map(|user| BTreeSet::from_iter(user.into_iter().flat_map(|user| &user.roles)));
            for (tense, role) in tenses(&roles).filter(|(tense, _)| *tense != Tense::Stays) {
                self.note(found, Some(tense), Fact::new(Predicate::Role, name, role))?;
            }

            for grant in [was, is].into_iter().flatten().flat_map(|user| &user.grants) {
                let (could, can) = (self.before.may_send_as(account, grant)?, self.after.may_send_as(account, grant)?);
                self.note_sender(found, (could, can), account, grant)?;
            }
        }
        Ok(())
    }

    fn replies(&self, found: &mut Found) -> Result<(), ReadError> {
        for &account in &self.accounts {
            let tense = Tense::of(self.before.replies(account)?, self.after.replies(account)?);
            if tense.is_some_and(|tense| tense != Tense::Stays || self.subjects.contains(&account)) {
                self.note(found, tense, Fact::new(Predicate::Reply, self.name(account), ""))?;
            }
        }
        Ok(())
    }

    fn archives(&self, found: &mut Found) -> Result<(), ReadError> {
        if !self.audience.is_admin {
            return Ok(());
        }
        let working = [self.before.working_archives()?, self.after.working_archives()?];
        let is_site_wide = working[0] != working[1] || self.before.routing != self.after.routing;

        // An archive that has moved with its domain is the same one.
        let mut moved = BTreeMap::new();
        for old in working[0].difference(&working[1]) {
            moved.extend(self.after.in_main_domain(old)?.map(|new| (*old, new)));
        }

        for account in self.accounts.iter().copied().filter(|account| is_site_wide || self.is_concerned(*account)) {
            let mut archives = [BTreeSet::new(), BTreeSet::new()];
            for ((state, working), archives) in [self.before, self.after].iter().zip(&working).zip(&mut archives) {
                let own = state.archives(account)?.into_iter().filter(|(to, _)| working.contains(to.as_str()));
                archives
                    .extend(own.map(|(to, directions)| (moved.get(to.as_str()).cloned().unwrap_or(to), directions)));
            }
            for (tense, (archive, (of_sent, of_received))) in tenses(&archives) {
                let predicate = Predicate::Archive { of_sent: *of_sent, of_received: *of_received };
                let tense = Some(tense).filter(|tense| *tense != Tense::Stays);
                self.note(found, tense, Fact::new(predicate, self.name(account), archive))?;
            }
        }
        Ok(())
    }

    fn mail(&self, found: &mut Found) -> Result<(), ReadError> {
        for address in self.addresses()?.iter().filter(|address| !self.is_hidden(address)) {
            self.destinations(found, address)?;

            let [owned, owns] = [self.before.owners(address)?, self.after.owners(address)?];
            // A member who stays can still leave the list's tenant, or its senders.
            let staying = owned.intersection(&owns).filter(|account| self.is_concerned(**account));
            for &account in owned.symmetric_difference(&owns).chain(staying) {
                let (could, can) =
                    (self.before.may_send_as(account, address)?, self.after.may_send_as(account, address)?);
                self.note_sender(found, (could, can), account, address)?;
            }
        }
        Ok(())
    }

    /// The local addresses whose mail may go elsewhere, or belong to somebody else.
    fn addresses(&self) -> Result<BTreeSet<String>, ReadError> {
        let domain_aliases = [self.before.domain_aliases()?, self.after.domain_aliases()?];
        let is_site_wide = self.before.routing != self.after.routing || domain_aliases[0] != domain_aliases[1];

        let (mut all, mut unchanged) = (BTreeSet::new(), BTreeSet::new());
        for &id in &self.accounts {
            if is_site_wide || self.is_concerned(id) || self.both(|state| state.has_detour(id)).contains(&true) {
                let people = self.both(|state| state.people.get(&id));
                all.extend(people.into_iter().flatten().map(|person| person.address.clone()));
            } else {
                unchanged.insert(self.name(id));
            }
        }

        let [were, are] = [self.before.aliases()?, self.after.aliases()?];
        for (address, targets) in were.iter().chain(&are) {
            if were.get(address) != are.get(address) || !targets.iter().all(|to| unchanged.contains(to.as_str())) {
                all.insert(address.clone());
            }
        }
        all.extend([self.before.other_addresses()?, self.after.other_addresses()?].concat());

        let mut mirrored = Vec::new();
        for (alias, main) in domain_aliases[0].union(&domain_aliases[1]) {
            let in_main = all.iter().filter(|address| domain_of(address) == main);
            mirrored.extend(in_main.filter_map(|address| Some(format!("{}{alias}", address.strip_suffix(main)?))));
        }
        all.extend(mirrored);
        Ok(all)
    }

    fn destinations(&self, found: &mut Found, address: &str) -> Result<(), ReadError> {
        let is_hidden = |name: &str| self.is_hidden(name);
        let reached = [self.before.destinations(address, &is_hidden)?, self.after.destinations(address, &is_hidden)?];
        let is_of_subject = self.subjects.iter().any(|account| self.name(*account) == address);
        let predicate = Predicate::Mail { is_refused: reached[1].is_empty() };
        for (tense, to) in tenses(&reached) {
            let to = self.address_of(to);
            if tense != Tense::Stays || (is_of_subject && to != address) {
                self.note(found, Some(tense), Fact::new(predicate.clone(), address, to))?;
            }
        }

        let unread = [self.before.unread_of(&reached[0]), self.after.unread_of(&reached[1])];
        for (tense, to) in tenses(&unread) {
            if tense != Tense::Stays || matches!(to, Destination::Mailbox(id) if self.subjects.contains(id)) {
                self.note(found, Some(tense), Fact::new(Predicate::Unread, address, self.address_of(to)))?;
            }
        }
        Ok(())
    }

    fn shares(&self, found: &mut Found) -> Result<(), ReadError> {
        let has_other_access = |account: &AccountId| {
            let [was, is] = self.both(|state| state.people.get(account).map(|person| &person.access));
            was != is
        };
        let changed = BTreeSet::from_iter(self.accounts.iter().copied().filter(has_other_access));
        let owners = BTreeSet::from_iter(self.before.holdings.keys().chain(self.after.holdings.keys()).copied());

        for owner in owners {
            let is_subject = self.subjects.contains(&owner);
            let concerned = if is_subject || changed.contains(&owner) { &self.accounts } else { &changed };
            let named = match self.both(|state| state.named_guests(owner)) {
                [Some(were), Some(are)] => Some(&(&were | &are) & concerned),
                _ => None,
            };

            for &guest in named.as_ref().unwrap_or(concerned) {
                let readable = self.both(|state| state.readable(owner, guest));
                for (tense, (thing, name)) in tenses(&readable) {
                    if tense != Tense::Stays || is_subject {
                        let predicate = Predicate::Reads { owner: self.name(owner).to_owned(), thing: *thing };
                        self.note(found, Some(tense), Fact::new(predicate, self.name(guest), name))?;
                    }
                }
            }
        }
        Ok(())
    }

    fn note_sender(
        &self,
        found: &mut Found,
        (could, can): (bool, bool),
        account: AccountId,
        address: &str,
    ) -> Result<(), ReadError> {
        let tense = Tense::of(could, can).filter(|tense| *tense != Tense::Stays);
        self.note(found, tense, Fact::new(Predicate::SendAs, self.name(account), address))
    }

    /// Every fact comes this way, so none that names a hidden domain is shown or counted.
    fn note(&self, found: &mut Found, tense: Option<Tense>, fact: Fact) -> Result<(), ReadError> {
        let is_hidden = self.is_hidden(&fact.subject)
            || match &fact.predicate {
                Predicate::Role => self.audience.domains.is_some(),
                Predicate::Reads { owner, .. } => self.is_hidden(owner),
                _ => self.is_hidden(&fact.object),
            };
        found.extend(tense.filter(|_| !is_hidden).map(|tense| (tense, fact)));
        if found.len() > EFFECTS_FOUND_MAX { Err(ReadError("too many effects".to_owned())) } else { Ok(()) }
    }

    /// Whether an address is local, but not in a domain of the audience.
    fn is_hidden(&self, address: &str) -> bool {
        let domain = domain_of(address);
        self.audience.domains.as_ref().is_some_and(|own| own.iter().all(|name| name != domain))
            && self.both(|state| state.domains.contains(domain)).contains(&true)
    }

    fn is_concerned(&self, account: AccountId) -> bool {
        self.before.people.get(&account) != self.after.people.get(&account) || self.subjects.contains(&account)
    }

    /// Its latest address, so that what only follows a rename is no effect.
    fn name(&self, account: AccountId) -> &'a str {
        let person = self.after.people.get(&account).or_else(|| self.before.people.get(&account));
        person.map_or("", |person| &person.address)
    }

    fn address_of<'b>(&'b self, destination: &'b Destination) -> &'b str {
        match destination {
            Destination::Mailbox(account) => self.name(*account),
            Destination::Elsewhere(address) => address,
        }
    }

    fn both<T>(&self, ask: impl Fn(&'a State) -> T) -> [T; 2] {
        [ask(self.before), ask(self.after)]
    }
}

/// The members of the set before and of the set after.
fn tenses<T: Ord>([before, after]: &[BTreeSet<T>; 2]) -> impl Iterator<Item = (Tense, &T)> {
    before.union(after).filter_map(|item| Some((Tense::of(before.contains(item), after.contains(item))?, item)))
}
