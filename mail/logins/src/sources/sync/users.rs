//! Validates and normalises a listing. The result does not depend on its order.

use super::warnings::{Topic, Warnings, examples};
use crate::sources::{Group, Listing, User};
use mail_api::admin::Source;
use mail_core::directory::{is_single, normalise_new_address, unquoted};
use model::directory::{domain_of, groups};
use model::limits::{
    ACCOUNT_NAME_BYTES_MAX, ALIASES_PER_LINK_MAX, GROUP_NAME_BYTES_MAX, GROUPS_PER_LINK_MAX, LINK_ID_BYTES_MAX,
};
use std::collections::{BTreeMap, BTreeSet};

/// The users that can have an account.
#[derive(Clone, Default)]
pub struct Users {
    pub by_id: BTreeMap<String, User>,
    /// Ids of several different entries. Their accounts are left as they are.
    pub ambiguous: BTreeSet<String>,
    /// Names of several groups with different members, each with the ids of those groups.
    pub namesakes: BTreeMap<String, Vec<String>>,
    pub warnings: Warnings,
    /// Addresses that no sender would write, such as `smtp:ann@`. Nobody gets one, but who has one keeps it.
    pub implausible: BTreeSet<String>,
    /// For each address its strongest claim, and the user who makes it, unless several do.
    claims: BTreeMap<String, (Claim, Option<String>)>,
}

/// Directories keep the addresses of people who have left, so an active user's claim is stronger.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Claim {
    is_active: bool,
    is_primary: bool,
}

/// Normalises users, and collects what it leaves out.
struct Normaliser<'a> {
    source: &'a Source,
    warnings: Warnings,
    /// The addresses outside the source's domains, by domain.
    foreign: BTreeMap<(Topic, String), BTreeSet<String>>,
    implausible: BTreeSet<String>,
}

impl Users {
    pub fn new(listing: Listing, source: &Source) -> Users {
        let warnings = listing.warnings.into_iter().map(|warning| (Topic::SkippedUser, warning)).collect();
        let mut normaliser = Normaliser { source, warnings, foreign: BTreeMap::new(), implausible: BTreeSet::new() };
        let mut users = Users::default();
        for user in listing.users {
            match normaliser.user(user) {
                Ok(Some(user)) if users.by_id.get(&user.id).is_some_and(|other| *other != user) => {
                    let warning = format!("several users have the id {:?}; all are skipped", user.id);
                    normaliser.warn(Topic::SkippedUser, warning);
                    users.ambiguous.insert(user.id);
                }
                Ok(user) => users.by_id.extend(user.map(|user| (user.id.clone(), user))),
                Err(reason) => normaliser.warn(Topic::SkippedUser, reason),
            }
        }
        users.by_id.retain(|id, _| !users.ambiguous.contains(id));
        users.implausible = std::mem::take(&mut normaliser.implausible);
        (users.namesakes, users.warnings) = (namesakes(&users.by_id), normaliser.into_warnings());
        for user in users.by_id.values() {
            for address in user.aliases.iter().chain([&user.address]) {
                let claim = Claim { is_active: !user.disabled, is_primary: *address == user.address };
                let strongest = users.claims.get(address).map(|(claim, _)| *claim);
                if Some(claim) >= strongest {
                    users.claims.insert(address.clone(), (claim, (Some(claim) > strongest).then(|| user.id.clone())));
                }
            }
        }
        users
    }

    /// Whether any user has this address or alias.
    pub fn lists(&self, address: &str) -> bool {
        self.claims.contains_key(address)
    }

    /// Whether an address goes to this user, if no other user holds it.
    pub fn wins(&self, user: &User, address: &str) -> bool {
        !self.implausible.contains(address)
            && self.claims.get(address).is_some_and(|(_, winner)| winner.as_ref() == Some(&user.id))
    }
}

/// Why a text cannot be a user's id.
pub fn check_id(id: &str) -> Result<(), String> {
    if (1..=LINK_ID_BYTES_MAX).contains(&id.len()) {
        return Ok(());
    }
    Err(format!("a user's id must have 1 to {LINK_ID_BYTES_MAX} bytes"))
}

/// Groups with equal members count as one: directories often keep a POSIX twin of a group.
fn namesakes(users: &BTreeMap<String, User>) -> BTreeMap<String, Vec<String>> {
    let mut by_name = BTreeMap::<&str, BTreeMap<&str, Vec<&str>>>::new();
    for user in users.values() {
        for Group { name, id } in &user.groups {
            by_name.entry(name.as_str()).or_default().entry(&**id).or_default().push(user.id.as_str());
        }
    }
    by_name.retain(|_, by_id| by_id.values().any(|members| Some(members) != by_id.values().next()));
    by_name.into_iter().map(|(name, ids)| (name.to_owned(), ids.into_keys().map(str::to_owned).collect())).collect()
}

impl Normaliser<'_> {
    /// `None` for a user of another domain.
    fn user(&mut self, user: User) -> Result<Option<User>, String> {
        if user.address.is_empty() {
            return Err(format!("user {:?} has no address, or none that is verified", user.id));
        }
        let Some(address) = self.own_address(&user.address, Topic::ForeignUsers)? else { return Ok(None) };
        check_id(&user.id).map_err(|reason| format!("{address}: {reason}"))?;
        let mut aliases = BTreeSet::new();
        for alias in &user.aliases {
            match self.own_address(alias, Topic::ForeignAliases) {
                Ok(alias) => aliases.extend(alias.filter(|alias| *alias != address)),
                Err(reason) => self.warn(Topic::Value, format!("{address}: alias {reason}")),
            }
        }
        let groups = BTreeSet::from_iter(user.groups.iter().filter_map(|group| self.group(group)));
        let aliases = self.first(aliases, ALIASES_PER_LINK_MAX, &address, "aliases");
        let groups = self.first(groups, GROUPS_PER_LINK_MAX, &address, "groups");
        let mut name = user.name.trim().to_owned();
        if name.len() > ACCOUNT_NAME_BYTES_MAX || name.chars().any(char::is_control) {
            let warning = format!("{address}: the name has over {ACCOUNT_NAME_BYTES_MAX} bytes or control characters");
            self.warn(Topic::Value, warning);
            name.clear();
        }
        // As in Dovecot, 0 is not a limit.
        let quota_bytes = user.quota_bytes.filter(|bytes| *bytes > 0);
        Ok(Some(User { address, name, aliases, groups, quota_bytes, ..user }))
    }

    /// `None` for one of another domain, which is noted under `topic`.
    fn own_address(&mut self, text: &str, topic: Topic) -> Result<Option<String>, String> {
        let address = unquoted(text).and_then(|plain| normalise_new_address(&plain));
        let address = address.map_err(|error| format!("{text:?}: {error}"))?;
        if address.matches('@').count() > 1 {
            return Err(format!("{text:?}: expected one address"));
        }
        // A user whose name has a space inside can log in.
        if !is_single(&text.replace(' ', "")) || address.contains(" @") {
            self.implausible.insert(address.clone());
        }
        let domain = domain_of(&address).to_owned();
        if self.source.domains.contains(&domain) {
            return Ok(Some(address));
        }
        self.foreign.entry((topic, domain)).or_default().insert(address);
        Ok(None)
    }

    fn group(&mut self, group: &Group) -> Option<Group> {
        let (prefix, own) = (self.source.group_prefix.as_deref().unwrap_or_default(), group.name.trim());
        let name = groups::name(&format!("{prefix}{}", own.replace(' ', "-"))).filter(|_| !own.is_empty());
        if name.is_none() {
            let rule = format!("a name has up to {GROUP_NAME_BYTES_MAX} ASCII letters, digits, spaces and ._-");
            self.warn(Topic::Value, format!("group {:?}: {rule}", format!("{prefix}{own}")));
        }
        Some(Group { name: name?, id: group.id.clone() })
    }

    fn first<T>(&mut self, values: BTreeSet<T>, limit: usize, address: &str, what: &str) -> Vec<T> {
        if values.len() > limit {
            self.warn(Topic::Value, format!("{address}: only the first {limit} of {} {what} are used", values.len()));
        }
        values.into_iter().take(limit).collect()
    }

    fn warn(&mut self, topic: Topic, warning: String) {
        self.warnings.insert((topic, warning));
    }

    fn into_warnings(mut self) -> Warnings {
        for ((topic, domain), addresses) in self.foreign {
            let (count, shown) = (addresses.len(), examples(addresses.iter()));
            let warning = match (topic == Topic::ForeignUsers, count) {
                (true, 1) => format!("{shown}: not in the source's domains"),
                (false, 1) => format!("alias {shown}: not in the source's domains"),
                (true, _) => format!("{domain}: not in the source's domains, so {count} users are skipped: {shown}"),
                (false, _) => format!("{domain}: not in the source's domains, so {count} aliases are skipped: {shown}"),
            };
            self.warnings.insert((topic, warning));
        }
        self.warnings
    }
}
