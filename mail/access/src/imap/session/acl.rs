//! Reads and changes access control lists for their administrators (RFC 4314 section 3). Owners have all rights, which
//! nobody can change.

use super::{Answer, MailboxSession, unreadable};
use crate::imap::reads::{Inheritance, Which};
use mail_mailbox::sharing::{EVERYBODY, GROUP, Other};
use model::directory::{groups, tenants};
use model::mailbox::name;
use model::mailbox::sharing::{Grant, Grantee};
use model::{FolderId, GroupId, Read};
use protocols_base::store::StoreError;
use protocols_imap::store::{AclAction, Reply, Rights, StoreMode};

impl MailboxSession {
    pub(super) async fn acl(&mut self, mailbox: &str, action: AclAction, own: Rights) -> Answer {
        let folder = self.folder(mailbox).await?;
        match action {
            AclAction::Mine => Ok(Reply::Rights(own)),
            AclAction::Get => self.entries(folder).await.map(Reply::Acl),
            AclAction::Required(identifier) => {
                let (other, is_negative) = self.named(&identifier, folder).await?;
                let is_owner = other.is_none() && !is_negative;
                Ok(Reply::Rights(if is_owner { Rights::ALL } else { Rights::NONE }))
            }
            AclAction::Set { identifier, mode, rights } => {
                let (other, is_negative) = self.named(&identifier, folder).await?;
                let Some(other) = other else {
                    // RFC 4314 section 3.7: rights that LISTRIGHTS names as always granted.
                    let keeps_all = changed(Rights::ALL, mode, rights) == Rights::ALL && !is_negative;
                    return if keeps_all { Ok(Reply::Done) } else { Err(StoreError::Cannot) };
                };
                if let Other::Group(name) = &other
                    && mode != StoreMode::Remove
                    && rights != Rights::NONE
                {
                    self.check_members(name).await?;
                }
                let edit = |mut grant: Grant| {
                    let part = if is_negative { &mut grant.denied } else { &mut grant.allowed };
                    *part = changed(*part, mode, rights);
                    grant
                };
                let (owner, actor) = (self.owner()?, self.user()?.id);
                self.mailboxes.change_grant(&owner, actor, folder, &other, edit).await?;
                Ok(Reply::Done)
            }
        }
    }

    /// Identifiers with their rights. Accounts that were removed are left out.
    async fn entries(&self, folder: FolderId) -> Result<Vec<(String, Rights)>, StoreError> {
        let owner = self.owner()?;
        let list = self.acl_of(&owner, Which::Id(folder)).await?;
        let mut entries = vec![(owner.address.clone(), Rights::ALL)];
        for (grantee, Grant { allowed, denied }) in list.shown().0 {
            let identifier = match grantee {
                Grantee::Anyone => EVERYBODY[0].to_owned(),
                Grantee::Group(name) => format!("{}{name}", GROUP[0]),
                Grantee::Account(id) => match self.identities.by_id(id).map_err(unreadable)? {
                    Some(account) => account.address,
                    None => continue,
                },
            };
            let both = [(identifier.clone(), allowed), (format!("-{identifier}"), denied)];
            entries.extend(both.into_iter().filter(|(_, rights)| *rights != Rights::NONE));
        }
        Ok(entries)
    }

    /// The grantee that an identifier names, `None` for the owner, and whether it denies rights. An account of another
    /// tenant is unknown, unless the folder's list still has an entry for it.
    async fn named(&self, identifier: &str, folder: FolderId) -> Result<(Option<Other>, bool), StoreError> {
        let (name, is_negative) = identifier.strip_prefix('-').map_or((identifier, false), |name| (name, true));
        if EVERYBODY.iter().any(|everybody| name.eq_ignore_ascii_case(everybody)) {
            return Ok((Some(Other::Anyone), is_negative));
        }
        if let Some(group) = GROUP.iter().find_map(|start| name.strip_prefix(start)) {
            return Ok((Some(Other::Group(groups::name(group).ok_or(StoreError::Cannot)?)), is_negative));
        }
        let account = self.identities.by_address(name).map_err(unreadable)?.ok_or(StoreError::Cannot)?;
        let owner = self.owner()?;
        if !self.mailboxes.may_share(owner.id, account.id).map_err(unreadable)? {
            let list = self.acl_of(&owner, Which::Id(folder)).await?;
            if !list.0.contains_key(&Grantee::Account(account.id)) {
                return Err(StoreError::Cannot);
            }
        }
        let is_owner = account.id == owner.id;
        Ok(((!is_owner).then_some(Other::Account(account)), is_negative))
    }

    /// Refuses to give rights to a group without members in the owner's tenant: its name may be a wrong one.
    async fn check_members(&self, group: &str) -> Result<(), StoreError> {
        let (owner, group) = (self.owner()?.id, group.to_owned());
        let look = move |from: &dyn Read| tenants::has_group(from, owner, &group);
        if self.mailboxes.read(GroupId::DIRECTORY, look).await? { Ok(()) } else { Err(StoreError::Cannot) }
    }

    /// RFC 4314 section 4: a new mailbox, with its missing parents, inherits the list of the mailbox above. To be
    /// called before it is made; gives that mailbox and the names that do not exist yet.
    pub(super) async fn inheritance(&self, new: &str) -> Result<Option<(FolderId, Vec<String>)>, StoreError> {
        if !new.contains(name::SEPARATOR) {
            return Ok(None);
        }
        self.read(Inheritance(new.to_owned())).await
    }

    /// Gives new mailboxes the list that they inherit.
    pub(super) async fn inherit(&self, inheritance: Option<(FolderId, Vec<String>)>) -> Result<(), StoreError> {
        let Some((parent, names)) = inheritance else { return Ok(()) };
        for name in &names {
            let folder = self.folder(name).await?;
            self.mailboxes.inherit_acl(&*self.owner()?, parent, folder).await?;
        }
        Ok(())
    }
}

fn changed(before: Rights, mode: StoreMode, rights: Rights) -> Rights {
    match mode {
        StoreMode::Replace => rights,
        StoreMode::Add => before | rights,
        StoreMode::Remove => before & !rights,
    }
}
