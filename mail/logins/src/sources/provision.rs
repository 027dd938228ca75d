//! Links single accounts: at a user's login, or on an operator's request.

use super::former::{self, End};
use super::sync::users::{Users, check_id};
use super::sync::{SyncOptions, link_kind, plan, report, unavailable};
use super::{Listing, SourceError, Sources, Steps, User};
use mail_api::admin::{AdminError, ErrorKind, Source, SourceOptions};
use mail_core::replication::audit::AuditScope;
use model::directory::links::{self, LinkKind, Standing};
use model::directory::row::AccountRow;
use model::directory::sync::{Batch, Linked, UserChange};
use model::directory::{DirectoryCommand, domain_of};
use model::limits::SYNC_CHANGES_PER_ENTRY_MAX;
use model::{AccountId, Reply};

impl Sources {
    /// The account of a user whom the source has authenticated, adopted or created if the source allows that. It follows
    /// the address and password of a PAM or LDAP user. The caller checks that it is enabled.
    ///
    /// # Errors
    /// `Rejected` if the user cannot have an account, `Unavailable` without a quorum or a source that must be asked.
    pub async fn provision(&self, source: &Source, user: &User) -> Result<(AccountId, AccountRow), SourceError> {
        if !source.has_passwords() {
            Box::pin(self.add_from_password_source(source, user)).await?;
        }
        self.account_of(source, user).await
    }

    /// Lets PAM or LDAP create the account of a provider's new user. It would not disable one that the provider made.
    async fn add_from_password_source(&self, provider: &Source, user: &User) -> Result<(), SourceError> {
        let users = only(provider, user);
        let Some(User { address, .. }) = users.by_id.get(&user.id) else { return Ok(()) };
        let Some(source) = self.password_source(domain_of(address)).map_err(temporary)? else { return Ok(()) };
        if self.linked(provider, &user.id).map_err(temporary)?.is_some()
            || self.directory.account(address).map_err(temporary)?.is_some()
        {
            return Ok(());
        }
        let (client, steps) = (self.client(&source)?, Steps::default());
        if let Some(found) = client.find(address, &steps).await? {
            self.account_of(&source, &found).await?;
        }
        Ok(())
    }

    /// Why a login through this source creates no account with this address.
    pub fn creation_obstacle(source: &Source, address: &str) -> Option<String> {
        let SourceOptions::Oidc(options) = &source.options else { return None };
        let local = address.rsplit_once('@').map_or(address, |(local, _)| local);
        if !options.create_accounts {
            return Some(format!("{} creates none", source.name));
        }
        // These get mail without an account, so a provider can verify them, and an account would divert that mail.
        (local.contains('+') || matches!(local, "postmaster" | "abuse"))
            .then(|| "a login creates none for postmaster, abuse or an address with +".to_owned())
    }

    async fn account_of(&self, source: &Source, user: &User) -> Result<(AccountId, AccountRow), SourceError> {
        if user.disabled {
            return Err(SourceError::Disabled("the source has disabled the user".to_owned()));
        }
        match self.find_or_add(source, user).await {
            Ok(Linked { account, row, .. }) if source.domains.iter().any(|name| name == domain_of(&row.address)) => {
                Ok((account, row))
            }
            Ok(Linked { row, .. }) => {
                Err(SourceError::Rejected(format!("{}: not in the source's domains", row.address)))
            }
            Err(error) if error.kind == ErrorKind::Refused => Err(SourceError::Rejected(report::line(&error.text))),
            Err(error) => Err(temporary(error)),
        }
    }

    async fn find_or_add(&self, source: &Source, user: &User) -> Result<Linked, AdminError> {
        let mut users = only(source, user);
        let address = users.by_id.get(&user.id).map(|user| user.address.clone());
        let is_current = |Linked { row, .. }: &Linked| match &address {
            Some(address) if source.has_passwords() => {
                *address == row.address && plan::new_stamp(source, user, row).is_none()
            }
            _ => true,
        };
        if let Some(linked) = self.linked(source, &user.id)?.filter(is_current) {
            return Ok(linked);
        }
        let context = self.begin_run(source).await?;
        if let Some(linked) = self.linked(source, &user.id)?.filter(is_current) {
            return Ok(linked);
        }
        let mut record = None;
        if let Some(address) = &address {
            if !source.has_passwords() {
                Box::pin(self.confirm_holder(source, &user.id, address)).await?;
            }
            record = self.login_record(source, &user.id, address).map_err(unavailable)?.map(AuditScope::new);
            // Dropped aliases and groups are no reason for a refusal.
            users.warnings.clear();
            if let Some(obstacle) = Self::creation_obstacle(source, address)
                && self.directory.account(address).map_err(unavailable)?.is_none()
            {
                return Err(AdminError::refused(format!("{address}: no such account, and {obstacle}")));
            }
        }
        let converge = Box::pin(self.converge(context, users, plan::login, SyncOptions::default()));
        let mut plan = match &record {
            Some(scope) => scope.run(converge).await?,
            None => converge.await?,
        };
        if !plan.steps.is_empty() {
            tracing::info!(source = source.name, account = address, "account provisioned at login");
        }
        self.linked(source, &user.id)?.ok_or_else(|| match plan.warnings.pop_first() {
            Some((_, reason)) if !plan.is_outdated => AdminError::refused(reason),
            _ => changed_meanwhile(),
        })
    }

    /// Links an account to the user with this id, in place of its link of the same kind, even if it has a role. If its
    /// user had vanished, the operator vouches that this is the same person.
    ///
    /// # Errors
    /// When the user has another account, or the directory is unavailable.
    pub async fn link(&self, source: &Source, account: AccountId, id: &str) -> Result<(), AdminError> {
        check_id(id).map_err(AdminError::refused)?;
        let context = self.begin_run(source).await?;
        let earlier = self.directory.with_rows(|rows| links::of(rows, account, context.kind)).map_err(unavailable)?;
        // The next run or login records the new stamp.
        let revival = [UserChange::SetPasswordStamp(String::new()), UserChange::SetStanding(Standing::Active)];
        let has_vanished = source.has_passwords() && earlier.is_some_and(|link| link.standing == Standing::Vanished);
        let mut changes = Vec::from_iter(revival.into_iter().filter(|_| has_vanished).map(|it| (id.to_owned(), it)));

        match self.linked(source, id)? {
            Some(linked) if linked.account == account && has_vanished => self.change_link(context.batch(changes)).await,
            Some(linked) if linked.account == account => Ok(()),
            Some(Linked { row, .. }) => Err(AdminError::exists(format!("the user is linked to {}", row.address))
                .remedy("see: mailnode auth unlink")),
            None => {
                let former = self.directory.with_rows(|rows| links::of(rows, account, LinkKind::OpenId));
                // Only unlinking ends the sessions of the former subject.
                if former.map_err(unavailable)?.is_some() && !source.has_passwords() {
                    self.unlink(account, LinkKind::OpenId).await?;
                } else {
                    self.prepare_unlinking(account, context.kind).await?;
                }
                changes.insert(0, (id.to_owned(), UserChange::Adopt { account, is_explicit: true }));
                self.change_link(context.batch(changes)).await
            }
        }
    }

    /// Removes a link, also to a source that was removed. No source adopts the account afterwards.
    ///
    /// # Errors
    /// When there is no such link, or the directory is unavailable.
    pub async fn unlink(&self, account: AccountId, kind: LinkKind) -> Result<(), AdminError> {
        let run = self.new_run().await?;
        let link = self.directory.with_rows(|rows| links::of(rows, account, kind)).map_err(unavailable)?;
        let link = link.ok_or_else(|| AdminError::not_found("the account is not linked"))?;
        self.prepare_unlinking(account, kind).await?;
        self.change_link(Batch { source: link.source, kind, run, changes: vec![(link.id, UserChange::Unlink)] }).await
    }

    /// Keeps a leaver whose link is about to end from getting another account.
    async fn prepare_unlinking(&self, account: AccountId, kind: LinkKind) -> Result<(), AdminError> {
        let record = self.directory.with_rows(|rows| former::record(rows, account, kind, End::Unlinking));
        let Some(record) = record.map_err(unavailable)? else { return Ok(()) };
        if self.propose(record).await? == Reply::Done { Ok(()) } else { Err(changed_meanwhile()) }
    }

    /// Ends memberships that a source has added, each given as a user's id and a group.
    ///
    /// # Errors
    /// When an account is changed meanwhile, or the directory is unavailable.
    pub async fn leave_groups(&self, source: &str, memberships: &[(String, String)]) -> Result<(), AdminError> {
        for part in memberships.chunks(SYNC_CHANGES_PER_ENTRY_MAX) {
            let changes = part.iter().map(|(id, group)| (id.clone(), UserChange::LeaveGroup(group.clone()))).collect();
            let run = self.new_run().await?;
            self.change_link(Batch { source: source.to_owned(), kind: LinkKind::Password, run, changes }).await?;
        }
        Ok(())
    }

    async fn change_link(&self, batch: Batch) -> Result<(), AdminError> {
        if self.propose(DirectoryCommand::Sync(batch)).await? == Reply::Done {
            Ok(())
        } else {
            Err(changed_meanwhile())
        }
    }

    fn linked(&self, source: &Source, id: &str) -> Result<Option<Linked>, AdminError> {
        self.directory.with_rows(|rows| Linked::by_id(rows, link_kind(source), &source.name, id)).map_err(unavailable)
    }
}

fn only(source: &Source, user: &User) -> Users {
    Users::new(Listing { users: vec![user.clone()], warnings: Vec::new() }, source)
}

fn temporary(error: impl std::fmt::Display) -> SourceError {
    SourceError::Unavailable(error.to_string())
}

fn changed_meanwhile() -> AdminError {
    unavailable("the account was changed meanwhile; try again")
}
