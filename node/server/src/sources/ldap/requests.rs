//! The searches and binds of each request, on a session with one replica.

use super::connection::{Extent, Query};
use super::entry::Entry;
use super::groups::{self, Groups};
use super::schema::Schema;
use super::session::Session;
use super::{id, unavailable, user};
use mail_logins::sources::{Listing, SourceError, Steps, User};
use model::UnixMillis;
use std::collections::HashSet;
use std::sync::Arc;
use std::{io, mem, slice};

pub struct Request<'a> {
    pub session: Session<'a>,
    pub schema: &'a Arc<Schema>,
    pub steps: &'a Steps,
    pub now: UnixMillis,
}

impl Request<'_> {
    /// Checks that some user can be read, and that groups can be searched.
    pub async fn probe(&mut self) -> Result<(), SourceError> {
        let Schema { base, user_filter, .. } = &**self.schema;
        let entry = self.any_user().await?;
        self.user(&entry).await?;
        self.steps.passed("search", format!("{base} has users that match {user_filter}"));
        let groups = groups::search_of(&mut self.session, self.schema, entry).await;
        groups.map(drop).map_err(|error| self.steps.failed("groups", unavailable(error)))
    }

    pub async fn authenticate(&mut self, id: &str, password: &str) -> Result<User, SourceError> {
        self.steps.passed("connect", self.session.describe());
        let attribute = &self.schema.id;
        let entries = self.users(&id::filter(attribute, id), Extent::First).await?;
        let Some(entry) = self.unique(entries)? else {
            self.any_user().await?;
            return Err(self.steps.failed("search", SourceError::Rejected(format!("no user has {attribute} {id}"))));
        };
        let user = self.user(&entry).await?;
        let result = self.session.bind(&entry, password).await.map_err(unavailable);
        result.and_then(|result| user::verdict(&user, &result)).map_err(|error| self.steps.failed("bind", error))?;
        self.steps.passed("bind", format!("the password of {} is correct", entry.dn));
        Ok(user)
    }

    pub async fn find(&mut self, address: &str) -> Result<Option<User>, SourceError> {
        self.steps.passed("connect", self.session.describe());
        let schema = self.schema;
        let mut entries = self.users(&user::address_filter(schema, address), Extent::All).await?;
        let is_other = |user: User| user.address.to_lowercase() != address.to_lowercase();
        entries.retain(|entry| !user::read(schema, entry, self.now, &mut Vec::new()).is_ok_and(is_other));
        let Some(entry) = self.unique(entries)? else {
            self.any_user().await?;
            self.steps.passed("search", format!("no match in {} among {}", schema.base, schema.user_filter));
            return Ok(None);
        };
        let user = self.user(&entry).await?;
        self.steps.passed("search", format!("found {}", entry.dn));
        let groups = groups::search_of(&mut self.session, schema, entry).await.map_err(|error| self.failed(error))?;
        let groups = groups::without_namesakes(&mut self.session, schema, groups).await;
        Ok(Some(User { groups: groups.map_err(|error| self.failed(error))?, ..user }))
    }

    pub async fn list(&mut self) -> Result<Listing, SourceError> {
        let (schema, now) = (Arc::clone(self.schema), self.now);
        let entries = self.users("", Extent::All).await?;
        let disabled = self.disabled("", Extent::All).await.map_err(unavailable)?;
        let groups = groups::search_all(&mut self.session, &schema).await.map_err(unavailable)?;
        let mut warnings = Vec::from_iter(mem::take(&mut self.session.warnings));
        let listing = tokio::task::spawn_blocking(move || {
            let (groups, mut users) = (Groups::new(&schema, &groups), Vec::with_capacity(entries.len()));
            let mut quotas = Vec::new();
            for entry in entries {
                match user::read(&schema, &entry, now, &mut quotas) {
                    Ok(user) => {
                        let disabled = user.disabled || disabled.contains(&entry.dn);
                        users.push(User { groups: groups.of(&schema, &entry), disabled, ..user });
                    }
                    Err(warning) => warnings.push(warning),
                }
            }
            warnings.extend(quotas.iter().min().map(|first| match quotas.len() {
                1 => first.clone(),
                count => format!("{count} quotas are left out; the first: {first}"),
            }));
            Listing { users, warnings }
        });
        listing.await.map_err(unavailable)
    }

    /// A service account that has lost its rights gets empty results, which must not count as wrong passwords.
    async fn any_user(&mut self) -> Result<Entry, SourceError> {
        let Schema { base, user_filter, .. } = &**self.schema;
        let entry = self.users("", Extent::First).await?.pop();
        let hint = "see --preset, and the service account's rights";
        entry.ok_or_else(|| self.failed(format!("no readable entry in {base} matches {user_filter} ({hint})")))
    }

    /// The users that also match `condition`, which may be empty.
    async fn users(&mut self, condition: &str, extent: Extent) -> Result<Vec<Entry>, SourceError> {
        let Schema { base, user_filter, user_attributes: attributes, .. } = &**self.schema;
        let filter = &format!("(&{condition}{user_filter})");
        self.session.search(Query { base, extent, filter, attributes }).await.map_err(|error| self.failed(error))
    }

    /// The DNs of those among [`Self::users`] that the operator's filter disables.
    async fn disabled(&mut self, condition: &str, extent: Extent) -> io::Result<HashSet<String>> {
        let Schema { base, user_filter, disabled_filter: Some(disabled), id, .. } = &**self.schema else {
            return Ok(HashSet::new());
        };
        let filter = &format!("(&{condition}{user_filter}{disabled})");
        let entries = self.session.search(Query { base, extent, filter, attributes: slice::from_ref(id) }).await?;
        Ok(entries.into_iter().map(|entry| entry.dn).collect())
    }

    async fn user(&mut self, entry: &Entry) -> Result<User, SourceError> {
        let mut user = user::read(self.schema, entry, self.now, &mut Vec::new()).map_err(|error| self.failed(error))?;
        let disabled = self.disabled(&id::filter(&self.schema.id, &user.id), Extent::First).await;
        user.disabled |= !disabled.map_err(|error| self.failed(error))?.is_empty();
        Ok(user)
    }

    fn unique(&self, mut entries: Vec<Entry>) -> Result<Option<Entry>, SourceError> {
        let cause = match entries.as_slice() {
            [one, other, ..] => format!("the user is ambiguous: both {:?} and {:?} match", one.dn, other.dn),
            // A bind without a name may count as anonymous, and succeed with any password.
            [entry] if entry.dn.trim().is_empty() => "the user's entry has no DN".to_owned(),
            _ => return Ok(entries.pop()),
        };
        Err(self.steps.failed("search", SourceError::Rejected(cause)))
    }

    fn failed(&self, cause: impl ToString) -> SourceError {
        self.steps.failed("search", unavailable(cause))
    }
}
