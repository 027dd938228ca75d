//! Changes and lists the allowed and blocked senders.

use crate::admin::errors::{no_domain, unreadable};
use crate::admin::paging::page_of;
use crate::admin::people::accounts;
use crate::admin::rights::domain_of;
use crate::admin::{Admin, arguments};
use mail_api::admin::{AdminError, Caller, Page, SpamList, SpamListEntry, SpamListPage, SpamScope};
use mail_junk::spam::lists::ListError;
use model::directory::spam::{self, Listing, Scope};
use model::directory::view;
use model::{Read, ReadError};

/// Returns the sender, normalised.
pub async fn set(admin: &Admin, scope: &SpamScope, sender: &str, list: Option<SpamList>) -> Result<String, AdminError> {
    let listing = list.map(|list| if list == SpamList::Allow { Listing::Allow } else { Listing::Block });
    admin.services.spam.lists.set_list_entry(resolve(admin, scope)?, sender, listing).await.map_err(|error| match error
    {
        ListError::Refused(reason) => AdminError::refused(reason),
        ListError::Unavailable(reason) => AdminError::unavailable(reason),
    })
}

pub async fn page(
    admin: &Admin,
    caller: &Caller,
    scope: Option<SpamScope>,
    cursor: Option<String>,
) -> Result<SpamListPage, AdminError> {
    let scope = scope.map(|scope| resolve(admin, &scope)).transpose()?;
    let domains = caller.domains().map(<[String]>::to_vec);
    let page = admin.read_directory(move |rows| {
        let mut entries = entries(rows, scope)?;
        if let Some(own) = domains {
            entries.retain(|entry| owner(entry).and_then(domain_of).is_some_and(|domain| own.contains(&domain)));
        }
        let keyed = Vec::from_iter(entries.into_iter().map(|entry| (sort_key(&entry), entry)));
        let end = keyed.iter().map(|(key, _)| key).max().cloned();
        let page = page_of(keyed, &Page { after: cursor }, |(key, _)| key);
        let next = page.last().map(|(key, _)| key).filter(|key| Some(*key) != end.as_ref()).cloned();
        Ok(SpamListPage { items: page.into_iter().map(|(_, entry)| entry).collect(), next })
    });
    page.await
}

fn entries(rows: &dyn Read, scope: Option<Scope>) -> Result<Vec<SpamListEntry>, ReadError> {
    let stored = match scope {
        Some(scope) => spam::list(rows, &scope)?.into_iter().map(|(sender, on)| (scope.clone(), sender, on)).collect(),
        None => spam::all_lists(rows)?,
    };
    let entry = |(scope, sender, listing)| {
        let (domain, account) = match scope {
            Scope::Cluster => (None, None),
            Scope::Domain(domain) => (Some(domain), None),
            Scope::Account(id) => (None, view::account(rows, id)?.map(|row| row.address)),
        };
        let list = if listing == Listing::Allow { SpamList::Allow } else { SpamList::Block };
        Ok(SpamListEntry { sender, list, domain, account })
    };
    stored.into_iter().map(entry).collect()
}

fn owner(entry: &SpamListEntry) -> Option<&str> {
    entry.account.as_deref().or(entry.domain.as_deref())
}

fn sort_key(entry: &SpamListEntry) -> String {
    format!("{} {} {}", u8::from(entry.account.is_some()), owner(entry).unwrap_or_default(), entry.sender)
}

fn resolve(admin: &Admin, scope: &SpamScope) -> Result<Scope, AdminError> {
    match scope {
        SpamScope::Cluster => Ok(Scope::Cluster),
        SpamScope::Account(name) => accounts::existing(admin, name).map(|(id, _)| Scope::Account(id)),
        SpamScope::Domain(name) => {
            let domain = arguments::existing_domain(admin, name)?;
            let is_local = admin.services.directory.is_local_domain(&domain).map_err(unreadable)?;
            is_local.then_some(Scope::Domain(domain)).ok_or_else(|| no_domain().about(name))
        }
    }
}
