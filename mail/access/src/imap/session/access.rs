//! Access control: finds out whose mailbox a request is about and whether the user may do that there (RFC 4314 section
//! 4). Behind it a request has the names and ids of the owner's account, and runs as the owner's own would. The list is
//! read for each request, so a right that was taken away ends with the next one.

use super::super::sharing::owner_and_id;
use super::{MailboxSession, unreadable};
use crate::imap::reading::{self, Freshness};
use crate::imap::reads::{Acls, IsDeleted, Which};
use crate::imap::sharing::namespace;
use mail_core::accounts::Account;
use mail_core::delegation::Target;
use mail_mailbox::metadata::is_shared;
use model::mailbox::muting;
use model::mailbox::name::INBOX;
use model::mailbox::sharing::Acl;
use model::{AccountId, FolderId};
use protocols_base::store::StoreError;
use protocols_imap::mailbox_name::of_other_user;
use protocols_imap::store::{AclAction, PartFolder, Request, Rights};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Rights that a request needs.
#[derive(Clone, Copy)]
pub(super) struct Needs {
    /// Each of these.
    all: Rights,
    /// One of these.
    any: Rights,
}

impl Needs {
    /// Each of these.
    pub const fn all(all: Rights) -> Needs {
        Needs { all, any: Rights::ALL }
    }

    /// Whether they are there. RFC 4314 section 6: to those who may not look it up, a mailbox does not exist.
    fn check(self, rights: Rights) -> Result<(), StoreError> {
        match rights.contains(self.all) && rights.intersects(self.any) {
            true => Ok(()),
            false if rights.contains(Rights::LOOKUP) => Err(StoreError::NotPermitted),
            false => Err(StoreError::NonExistent),
        }
    }
}

const READ: Needs = Needs::all(Rights::READ);
/// To change flags: which, depends on the flags.
const FLAG: Needs = Needs { all: Rights::READ, any: Rights::SEEN.with(Rights::WRITE).with(Rights::DELETE_MESSAGES) };
/// RFC 6851 section 4.2: those of STORE and EXPUNGE; the target is checked by itself.
pub(super) const MOVE: Needs = Needs::all(Rights::READ.with(Rights::DELETE_MESSAGES).with(Rights::EXPUNGE));
/// MYRIGHTS.
const ANY: Needs = Needs {
    all: Rights::NONE,
    any: Rights::LOOKUP
        .with(Rights::READ)
        .with(Rights::INSERT)
        .with(Rights::CREATE)
        .with(Rights::DELETE)
        .with(Rights::ADMINISTER),
};
/// RFC 5464 section 3.3.
pub(super) const SEE_METADATA: Needs = Needs {
    all: Rights::LOOKUP,
    any: Rights::READ.with(Rights::SEEN).with(Rights::WRITE).with(Rights::INSERT).with(Rights::POST),
};

/// What a request is about.
enum Subject<'r> {
    /// The session, or mailboxes that are looked at one by one later.
    Session,
    /// The user's account.
    User,
    /// A mailbox by its name.
    Named(&'r mut String, Needs),
    /// A mailbox by its id.
    Known(FolderId, Needs),
    /// A mailbox to be made: what is above it counts.
    New(&'r mut String),
    /// A mailbox with a name to come.
    Renamed(&'r mut String, &'r mut String),
}

/// The table of RFC 4314 section 4. It has every request, or this does not compile.
fn subject(request: &mut Request) -> Subject<'_> {
    match request {
        Request::OpenAccount { .. }
        | Request::CloseAccount
        | Request::Deselect { .. }
        | Request::ForgetAccountChanges
        // The target is that of the first message.
        | Request::AppendCommit { .. } => Subject::Session,
        Request::AccountChanges { .. }
        | Request::List
        | Request::Status { .. }
        | Request::Quota
        | Request::SetQuota { .. }
        | Request::MetadataOf { .. }
        // Their names are in the URLs, whose tokens count.
        | Request::AuthorizeUrl(_)
        | Request::FetchUrl(_)
        | Request::ResetUrlKeys { .. }
        // Names need not exist.
        | Request::Subscribe { .. }
        | Request::Metadata { mailbox: None }
        | Request::SetMetadata { mailbox: None, .. } => Subject::User,
        Request::Select { name, .. } | Request::Peek { name } => Subject::Named(name, READ),
        Request::Changes { folder, .. } | Request::Vanished { folder, .. } => Subject::Known(*folder, READ),
        Request::Metadata { mailbox: Some(name) } => Subject::Named(name, SEE_METADATA),
        Request::SetMetadata { mailbox: Some(name), entries } => {
let has_shared = entries.iter().any(|(entry, _)| is_shared(entry));
Subject::Named(name, if has_shared { Needs::all(Rights::LOOKUP | Rights::WRITE) } else { SEE_METADATA })
        }
        Request::Create { name, .. } => Subject::New(name),
        Request::Delete { name } => Subject::Named(name, Needs::all(Rights::DELETE)),
        Request::Rename { from, to } => Subject::Renamed(from, to),
        Request::AppendStart { mailbox, .. } => Subject::Named(mailbox, Needs::all(Rights::INSERT)),
        Request::AppendPart(source) => match &mut source.folder {
            PartFolder::Id(folder) => Subject::Known(*folder, READ),
            PartFolder::Named { name, .. } => Subject::Named(name, READ),
        },
        Request::Store { folder, .. } => Subject::Known(*folder, FLAG),
        Request::Copy { folder, .. } => Subject::Known(*folder, READ),
        Request::Move { folder, .. } => Subject::Known(*folder, MOVE),
        Request::Expunge { folder, .. } => Subject::Known(*folder, Needs::all(Rights::EXPUNGE)),
        Request::Fetch(plan) => Subject::Known(plan.folder, READ),
        Request::Search(plan) => Subject::Known(plan.folder, READ),
        Request::Order(plan) => Subject::Known(plan.folder, READ),
        Request::Acl { mailbox, action: AclAction::Mine } => Subject::Named(mailbox, ANY),
        Request::Acl { mailbox, .. } => Subject::Named(mailbox, Needs::all(Rights::ADMINISTER)),
    }
}

/// A mailbox that the user may use as asked.
pub(super) struct Place {
    /// Whose.
    pub owner: Arc<Account>,
    /// As the owner calls it; empty when it was found by its id.
    pub name: String,
    /// Its id in the owner's account; 0 when it was found by its name.
    pub folder: FolderId,
    /// What the user may do there.
    pub rights: Rights,
}

impl MailboxSession {
    /// Lets a request pass, or refuses it. Sets the account on which it works and gives it the owner's names; the id of
    /// the mailbox in that account, if the request has one, and the user's rights are the answer.
    pub(super) async fn admit(&mut self, request: &mut Request) -> Result<(FolderId, Rights), StoreError> {
        let place = match subject(request) {
            Subject::Session => return Ok((FolderId(0), Rights::ALL)),
            Subject::User => self.own("")?,
            Subject::Named(name, needs) => {
                let place = self.place(name, needs).await?;
                name.clone_from(&place.name);
                place
            }
            Subject::Known(folder, needs) => self.place_of(folder, needs).await?,
            Subject::New(name) => {
                let place = self.place_above(name).await?;
                name.clone_from(&place.name);
                place
            }
            Subject::Renamed(from, to) => {
                let (place, above) = (self.place(from, Needs::all(Rights::DELETE)).await?, self.place_above(to).await?);
                if place.owner.id != above.owner.id {
                    return Err(StoreError::Cannot);
                }
                from.clone_from(&place.name);
                to.clone_from(&above.name);
                place
            }
        };
        self.owner = Some(place.owner);
        Ok((place.folder, place.rights))
    }

    fn own(&self, name: &str) -> Result<Place, StoreError> {
        let owner = self.user()?;
        Ok(Place { owner, name: name.to_owned(), folder: FolderId(0), rights: Rights::ALL })
    }

    /// The mailbox with a name. Whether the user's own ones exist is not looked up.
    pub(super) async fn place(&self, name: &str, needs: Needs) -> Result<Place, StoreError> {
        self.place_by(name, Which::Named, needs).await
    }

    /// `which` chooses the mailbox whose rights count.
    async fn place_by(&self, name: &str, which: fn(String) -> Which, needs: Needs) -> Result<Place, StoreError> {
        let Some((address, own_name)) = of_other_user(name) else { return self.own(name) };
        let owner = self.other_user(name, address)?;
        let rights = self.rights(&owner, which(own_name.to_owned())).await?;
        needs.check(rights)?;
        Ok(Place { owner, name: own_name.to_owned(), folder: FolderId(0), rights })
    }

    /// As [`Self::place`] for several names, with one read per owner. The inner errors are refusals of single names.
    pub(super) async fn places(
        &self,
        names: &[String],
        needs: Needs,
    ) -> Result<Vec<Result<Place, StoreError>>, StoreError> {
        let (user, mut places, mut wanted) = (self.user()?.id, Vec::new(), Vec::new());
        for name in names {
            let place = match of_other_user(name) {
                None => self.own(name),
                Some((address, own_name)) => match self.other_user(name, address) {
                    Ok(owner) if self.mailboxes.may_share(owner.id, user).map_err(unreadable)? => {
                        Ok(Place { owner, name: own_name.to_owned(), folder: FolderId(0), rights: Rights::NONE })
                    }
                    Ok(_) | Err(StoreError::NonExistent) => Err(StoreError::NonExistent),
                    Err(error) => return Err(error),
                },
            };
            let shared = place.as_ref().ok().filter(|place| place.owner.id != user);
            wanted.push(shared.map(|place| (Target::from(&*place.owner), Which::Named(place.name.clone()))));
            places.push(place);
        }
        let combine = |_: AccountId, which: Vec<Which>| Acls(which);
        let (lists, _) = reading::by_account(&self.mailboxes, Freshness::CURRENT, wanted, combine).await?;
        let names_groups = lists.iter().flatten().any(Acl::names_groups);
        let groups = if names_groups { self.mailboxes.groups_of(user).await? } else { BTreeSet::new() };
        let mut checked = Vec::with_capacity(places.len());
        for (place, list) in places.into_iter().zip(lists) {
            checked.push(place.and_then(|place| {
                let rights = list.map_or(Ok(place.rights), |list| self.granted(&list, &place.owner, &groups))?;
                needs.check(rights).map(|()| Place { rights, ..place })
            }));
        }
        Ok(checked)
    }

    /// The account in which a mailbox may be made: the right to do so is that of the nearest mailbox above it.
    async fn place_above(&self, name: &str) -> Result<Place, StoreError> {
        self.place_by(name, Which::Above, Needs::all(Rights::CREATE)).await
    }

    /// The mailbox with an id that this session was given.
    pub(super) async fn place_of(&self, shown: FolderId, needs: Needs) -> Result<Place, StoreError> {
        if owner_and_id(shown).is_none() {
            return Ok(Place { folder: shown, ..self.own("")? });
        }
        let (owner, folder) = self.owner_of(shown)?;
        let rights = self.rights(&owner, Which::Id(folder)).await?;
        if !rights.contains(Rights::READ) {
            let is_deleted = reading::current(&self.mailboxes, &owner, IsDeleted(folder)).await?;
            return Err(if is_deleted { StoreError::NonExistent } else { StoreError::AccessRevoked });
        }
        needs.check(rights)?;
        Ok(Place { owner, name: String::new(), folder, rights })
    }

    /// The owner of the mailbox with an id that this session was given, and its id in that account. Checks no rights.
    pub(super) fn owner_of(&self, shown: FolderId) -> Result<(Arc<Account>, FolderId), StoreError> {
        let Some((account, folder)) = owner_and_id(shown) else { return Ok((self.user()?, shown)) };
        let owner = self.identities.by_id(account).map_err(unreadable)?.ok_or(StoreError::NonExistent)?;
        Ok((Arc::new(owner), folder))
    }

    /// The owner of a mailbox, which has one name: in the namespace of its owner.
    fn other_user(&self, mailbox: &str, address: &str) -> Result<Arc<Account>, StoreError> {
        let (user, owner) = (self.user()?, self.identities.by_address(address).map_err(unreadable)?);
        let owner = owner.filter(|owner| owner.id != user.id).ok_or(StoreError::NonExistent)?;
        let namespace = namespace(&self.mailboxes, owner.id).map_err(unreadable)?;
        if mailbox.starts_with(namespace) { Ok(Arc::new(owner)) } else { Err(StoreError::NonExistent) }
    }

    /// Whether the user may set `$muted` in this account.
    pub(super) async fn may_mute(&self, owner: &Account) -> Result<bool, StoreError> {
        Ok(owner.id == self.user()?.id
            || self.rights(owner, Which::Named(INBOX.to_owned())).await?.contains(muting::INBOX_RIGHTS))
    }

    /// Leaves `$muted` off flags for the latest request's account, unless the user may set it.
    pub(super) async fn check_muting(&self, keywords: &mut Vec<String>) -> Result<(), StoreError> {
        if keywords.iter().any(|name| muting::mutes(name)) && !self.may_mute(&*self.owner()?).await? {
            keywords.retain(|name| !muting::mutes(name));
        }
        Ok(())
    }

    /// The user's rights in a mailbox of another, behind a read barrier.
    async fn rights(&self, owner: &Account, which: Which) -> Result<Rights, StoreError> {
        let user = self.user()?;
        if !self.mailboxes.may_share(owner.id, user.id).map_err(unreadable)? {
            return Ok(Rights::NONE);
        }
        let list = self.acl_of(owner, which).await?;
        let groups = if list.names_groups() { self.mailboxes.groups_of(user.id).await? } else { BTreeSet::new() };
        self.granted(&list, owner, &groups)
    }

    /// What a list of `owner` gives the user, who is in these groups.
    fn granted(&self, list: &Acl, owner: &Account, groups: &BTreeSet<String>) -> Result<Rights, StoreError> {
        let user = self.user()?.id;
        Ok(list.rights_of(user, &self.mailboxes.groups_at(owner.id, user, groups).map_err(unreadable)?))
    }

    pub(super) async fn acl_of(&self, owner: &Account, which: Which) -> Result<Acl, StoreError> {
        reading::current(&self.mailboxes, owner, Acls(vec![which])).await?.pop().ok_or(StoreError::Internal)
    }
}
