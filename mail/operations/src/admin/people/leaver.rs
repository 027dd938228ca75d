//! `account leave`. Everything given is checked first; then each step looks at what is left to do, so the command
//! can be repeated. The login ends first, which also suspends redirects and scheduled mail.

use super::accounts::existing;
use super::leaver_calendars::{self, Collections};
use super::leaver_mail::submitted;
use super::{leaver_return, vacation};
use crate::admin::access::{api_tokens, roles};
use crate::admin::addresses::references;
use crate::admin::effects::{Holdings, Watch};
use crate::admin::errors::{blocking, interrupted};
use crate::admin::paging::fitting;
use crate::admin::rights::domain_of;
use crate::admin::routing::mentions;
use crate::admin::{Admin, sieve};
use mail_api::admin::{AdminError, Caller, ErrorKind, LeaveReport, LeaveStep, LeaveStepKind, Note, RoleName, command};
use mail_api::execute;
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_flow::scripts::targets::stays_here;
use mail_logins::auth::api_tokens::made_by;
use mail_mailbox::handover::{self, Handover};
use model::directory::access::{self, AccessCommand, AccessKind};
use model::directory::forward::{self, Forward};
use model::directory::inventory::departure;
use model::directory::links::{self, LinkKind};
use model::directory::row::key;
use model::directory::{DirectoryCommand, tenants};
use model::limits::ACL_ENTRIES_MAX;
use model::mailbox::sharing::Rights;
use model::{AccountId, Read, ReadError};
use protocols_base::address::Address;
use protocols_base::store::StoreError;
use serde_json::Value;

execute! { admin: Admin, caller: Caller;
    AccountLeave as request => watched(admin, caller, request).await,
}

/// One run of the command.
struct Leaving<'a> {
    admin: &'a Admin,
    owner: Account,
    report: LeaveReport,
}

async fn watched(admin: &Admin, caller: &Caller, request: command::AccountLeave) -> Result<LeaveReport, AdminError> {
    let watch = Watch::begin(admin, caller, &[&request.address], request.dry_run).await?;
    let successor = request.hand_to.as_ref().and_then(|name| existing(admin, name).ok()).map(|(_, row)| row.address);
    let mut report = leave(watch.acting(admin), caller, request).await?;

    // The person may control an account that still reads their folders.
    let (effects, staying) = watch.finish_with_warnings(successor.as_slice()).await;
    report.warnings.extend(staying);
    Ok(LeaveReport { effects, ..report })
}

/// What a removal does first to cancel meetings.
pub(in crate::admin) async fn with_meetings_cancelled(
    admin: &Admin,
    caller: &Caller,
    address: &str,
) -> Result<Vec<LeaveStep>, AdminError> {
    let (address, dry_run) = (address.to_owned(), admin.is_rehearsal());
    let (hand_to, take_from, reply) = (None, None, None);
    let (keep_forwarding, cancel_meetings) = (false, true);
    let request =
        command::AccountLeave { address, hand_to, take_from, reply, keep_forwarding, cancel_meetings, dry_run };
    Ok(leave(admin, caller, request).await?.steps)
}

/// A removal cancels the account's scheduled mail. It also works while the queue cannot be read.
pub(in crate::admin) async fn scheduled_mail_step(admin: &Admin, account: AccountId) -> Option<LeaveStep> {
    let mail = submitted(admin, account).await.ok()?;
    let count = mail.scheduled.len() + mail.held.len();
    let text = counted("cancel", count, "scheduled message");
    (count > 0).then_some(LeaveStep { kind: LeaveStepKind::ScheduledMail, text })
}

/// In a dry run `admin` is that of the rehearsal.
async fn leave(admin: &Admin, caller: &Caller, request: command::AccountLeave) -> Result<LeaveReport, AdminError> {
    let command::AccountLeave { address, hand_to, take_from, reply, keep_forwarding, cancel_meetings, dry_run } =
        request;
    let (id, row) = existing(admin, &address)?;
    let owner = Account { id, shard: row.shard, address: row.address };
    let mut leaving = Leaving { admin, owner, report: LeaveReport { dry_run, ..LeaveReport::default() } };
    let hand_to = hand_to.map(|name| leaving.successor(caller, &name)).transpose()?;
    let take_from = take_from.map(|name| leaving.colleague(caller, &name)).transpose()?.map(|(account, _)| account);
    if hand_to.is_some() && hand_to == take_from {
        return Err(AdminError::refused("the mailbox cannot be handed to and taken from the same account"));
    }
    let reply = reply.map(|text| vacation::endless(admin, &text).map(|changes| (text, changes))).transpose()?;

    leaving.end_login(row.enabled).await?;
    if !keep_forwarding {
        leaving.end_forwarding(caller).await?;
    }
    leaving.revoke_tokens(caller).await?;
    leaving.end_credentials().await?;
    leaving.end_calendar_links().await?;
    leaving.deactivate_script().await?;
    if let Some(colleague) = &take_from {
        leaving.share(colleague, Rights::NONE).await?;
        leaving.take_collections(colleague).await?;
        leaver_return::forget_hand_over(admin, &leaving.owner, colleague).await?;
    }
    if let Some(colleague) = &hand_to {
        leaver_return::record_hand_over(admin, &leaving.owner, colleague).await?;
        // Without the right to share it further.
        leaving.share(colleague, !Rights::ADMINISTER).await?;
        leaving.hand_over_calendars(colleague).await?;
    }
    let has_reply = reply.is_some();
    leaving.set_reply(reply).await?;
    leaving.settle_meetings(cancel_meetings).await?;
    leaving.name_what_stays(has_reply).await?;
    Ok(leaving.report)
}

impl Leaving<'_> {
    /// Another account in the caller's domains, and whether it is enabled.
    fn colleague(&self, caller: &Caller, name: &str) -> Result<(Account, bool), AdminError> {
        let is_own =
            |name: &str| caller.domains().is_none_or(|own| domain_of(name).is_some_and(|domain| own.contains(&domain)));
        let forbidden = || AdminError::forbidden(format!("{name}: not in one of your domains"));
        if !is_own(name) {
            return Err(forbidden());
        }
        let (id, row) = existing(self.admin, name)?;
        if !is_own(&row.address) {
            return Err(forbidden());
        }
        if id == self.owner.id {
            return Err(AdminError::refused("this is the account that leaves").about(name));
        }
        Ok((Account { id, shard: row.shard, address: row.address }, row.enabled))
    }

    /// A colleague who can open what is shared.
    fn successor(&self, caller: &Caller, name: &str) -> Result<Account, AdminError> {
        let (colleague, is_enabled) = self.colleague(caller, name)?;
        if !is_enabled {
            return Err(AdminError::refused("the account is disabled").about(name));
        }
        let may_share = |rows: &dyn Read| tenants::may_share(rows, &self.owner.address, &colleague.address);
        if !self.admin.with_rows(may_share)? {
            return Err(AdminError::refused("folders cannot be shared with another tenant").about(name));
        }
        Ok(colleague)
    }

    /// Reports a step. Returns whether to carry it out. One that only changes the directory can also be rehearsed.
    fn step(&mut self, kind: LeaveStepKind, text: String) -> bool {
        self.report.steps.push(LeaveStep { kind, text });
        !self.report.dry_run
    }

    /// What a dry run does in place of a step in the account's shard.
    fn rehearse(&self, edit: impl FnOnce(&mut Holdings)) {
        if let Some(rehearsal) = self.admin.rehearsal() {
            rehearsal.edit(self.owner.id, edit);
        }
    }

    fn warn(&mut self, text: String) {
        self.report.warnings.push(Note::new(text, &[]));
    }

    async fn end_login(&mut self, is_enabled: bool) -> Result<(), AdminError> {
        let (admin, account) = (self.admin, self.owner.id);
        if is_enabled {
            self.step(LeaveStepKind::Login, "disable the account".to_owned());
        }
        // Also if its login source has disabled it, which could otherwise enable it again.
        let address = self.owner.address.clone();
        admin.change_directory(DirectoryCommand::SetEnabled { address, enabled: false }).await?;

        let Some(role) = admin.read_directory(move |rows| roles::of(rows, account)).await? else { return Ok(()) };
        self.step(LeaveStepKind::Role, format!("remove the role {role}"));
        admin.change_directory(DirectoryCommand::SetRole { account, role: None }).await?;
        self.report.warnings.extend(roles::last_admin_warning(admin, role.name == RoleName::Admin).await?);
        Ok(())
    }

    async fn revoke_tokens(&mut self, caller: &Caller) -> Result<(), AdminError> {
        let (admin, account, now) = (self.admin, self.owner.id, self.admin.services.clock.now());
        let names = admin.read_directory(move |rows| made_by(rows, account, now)).await?;
        if caller.role.name != RoleName::Admin {
            if !names.is_empty() {
                self.warn("the account has created API tokens, which only an administrator can revoke".to_owned());
            }
            return Ok(());
        }
        for name in names {
            self.step(LeaveStepKind::ApiToken, format!("revoke the API token {name}"));
            unless_gone(api_tokens::revoke(admin, &name).await)?;
        }
        Ok(())
    }

    /// None of them works while the account is disabled, but all would if it were enabled again.
    async fn end_credentials(&mut self) -> Result<(), AdminError> {
        let (admin, account) = (self.admin, self.owner.id);
        if !self.report.dry_run {
            let value = Some(admin.services.clock.now().to_string().into());
            admin.set_setting(departure::last_leave(account), value).await?;
        }
        let accesses = admin.read_directory(move |rows| access::accesses(rows, account)).await?;
        let (sessions, passwords): (Vec<_>, Vec<_>) =
            accesses.into_iter().partition(|(_, row)| row.kind == AccessKind::Session);
        if !sessions.is_empty() && self.step(LeaveStepKind::Sessions, counted("end", sessions.len(), "session")) {
            let command = AccessCommand::RemoveSessions;
            admin.change_directory(DirectoryCommand::Access { account, command }).await?;
        }
        let text = counted("remove", passwords.len(), "app password");
        if !passwords.is_empty() && self.step(LeaveStepKind::AppPasswords, text) {
            for (id, _) in passwords {
                let command = DirectoryCommand::Access { account, command: AccessCommand::Remove(id) };
                unless_gone(admin.change_directory(command).await.map(drop))?;
            }
        }
        // Unlinking a disabled account also bars its subject.
        if let Some(link) = admin.read_directory(move |rows| links::of(rows, account, LinkKind::OpenId)).await?
            && self.step(LeaveStepKind::Login, format!("end single sign-on through {}", link.source))
        {
            unless_gone(admin.services.sources.unlink(account, LinkKind::OpenId).await)?;
        }
        let link = admin.read_directory(move |rows| rows.get(&key::password_link(account))).await?;
        if link.is_some() && self.step(LeaveStepKind::PasswordLink, "revoke the password link".to_owned()) {
            admin.change_directory(DirectoryCommand::SetPasswordLink { account, link: None }).await?;
        }
        let passkeys = admin.services.passkeys.list(&self.owner).await.map_err(interrupted)?;
        if !passkeys.is_empty() && self.step(LeaveStepKind::Passkeys, counted("remove", passkeys.len(), "passkey")) {
            for (id, _) in passkeys {
                admin.services.passkeys.remove(&self.owner, id, None).await.map_err(interrupted)?;
            }
        }
        Ok(())
    }

    /// The person knows them, and they would work again if the account were enabled.
    async fn end_calendar_links(&mut self) -> Result<(), AdminError> {
        let ids = Collections::read(self.admin, &self.owner).await?.published();
        if !ids.is_empty() && self.step(LeaveStepKind::CalendarLinks, counted("revoke", ids.len(), "calendar link")) {
            for id in ids {
                leaver_calendars::unpublish(self.admin, &self.owner, id).await?;
            }
        }
        Ok(())
    }

    /// Colleagues stay targets. If there are none, the mail stays in the mailbox.
    async fn end_forwarding(&mut self, caller: &Caller) -> Result<(), AdminError> {
        let (admin, account) = (self.admin, self.owner.id);
        let Some(Forward { targets, keeps_copy }) = admin.with_rows(|rows| forward::of(rows, account))? else {
            return Ok(());
        };
        let directory = admin.services.directory.clone();
        let (inside, outside) = blocking(move || split_targets(&directory, account, targets)).await?;
        if outside.is_empty() {
            return Ok(());
        }

        // A target may be of another customer's domain.
        let named = if caller.domains().is_none() { outside.join(", ") } else { "outside addresses".to_owned() };
        self.step(LeaveStepKind::Forwarding, format!("stop forwarding to {named}"));
        self.name_other_ways(outside).await?;
        let forward = (!inside.is_empty()).then_some(Forward { targets: inside, keeps_copy });
        admin.change_directory(DirectoryCommand::SetForward { account, forward }).await.map(drop)
    }

    /// Lists and archive rules that send to a target of the forwarding. They stay, since it may be a ticket system.
    async fn name_other_ways(&mut self, targets: Vec<String>) -> Result<(), AdminError> {
        let (admin, account) = (self.admin, self.owner.id);
        for target in &targets {
            let rules = mentions::references(admin, std::slice::from_ref(target))?.into_iter();
            let sentence = |rule: Note| Note { text: format!("{target} is still named by {}", rule.text), ..rule };
            self.report.warnings.extend(rules.map(sentence));
        }

        let lists = admin.read_directory(move |rows| references::to_outside(rows, account, &targets)).await?;
        self.report.warnings.extend(fitting(lists));
        Ok(())
    }

    /// Whatever its targets: it could also discard or reject mail, or answer in place of the reply.
    async fn deactivate_script(&mut self) -> Result<(), AdminError> {
        let scripts = sieve::scripts(self.admin, &self.owner).await?;
        let Some(active) = scripts.iter().find(|script| script.active) else { return Ok(()) };
        let mut targets: Vec<String> = Vec::new();
        for script in scripts.iter().filter(|script| script.in_use) {
            targets.extend(script.outside_targets.iter().chain(&script.local_targets).cloned());
            targets.extend(script.computed_targets.then(|| "addresses that it computes".to_owned()));
        }
        let sends = if targets.is_empty() { String::new() } else { format!(", which sends to {}", targets.join(", ")) };
        if self.step(LeaveStepKind::Script, format!("deactivate the Sieve script {:?}{sends}", active.name)) {
            sieve::deactivate(self.admin, &self.owner).await?;
        }
        self.rehearse(|holdings| holdings.redirects.clear());
        Ok(())
    }

    async fn share(&mut self, colleague: &Account, rights: Rights) -> Result<(), AdminError> {
        let shared = self.admin.services.mailboxes.share_all(&self.owner, colleague, rights, self.report.dry_run).await;
        let Handover { changed: folders, hidden, unprepared } = shared.map_err(|error| match error {
            StoreError::Limit => AdminError::refused(format!(
                "access has ended, but the mailbox is not handed over: a folder is already shared with \
                 {ACL_ENTRIES_MAX} users and groups, which is the limit"
            )),
            other => interrupted(other),
        })?;
        self.rehearse(|all| all.folders.iter_mut().for_each(|(_, acl)| handover::grant(acl, colleague.id, rights)));

        let (kind, verb, word) = match rights {
            Rights::NONE => (LeaveStepKind::TakeBack, "take", "from"),
            _ => (LeaveStepKind::HandOver, "share", "with"),
        };
        if folders > 0 {
            self.step(kind, format!("{} {word} {}", counted(verb, folders, "folder"), colleague.address));
        }
        if unprepared > 0 {
            let name = &colleague.address;
            self.warn(format!(
                "folders that a limit leaves unsubscribed or without read marks for {name}: {unprepared}"
            ));
        }
        if hidden > 0 {
            self.warn(format!(
                "folders that stay closed to {}, because they are denied to one of that account's groups: {hidden}; \
                 hand the mailbox to somebody else, or see: mailnode group list",
                colleague.address
            ));
        }
        Ok(())
    }

    async fn take_collections(&mut self, colleague: &Account) -> Result<(), AdminError> {
        let granted =
            Collections::read(self.admin, &self.owner).await?.granted(colleague.id, protocols_dav::Rights::FreeBusy);
        let text = format!("take calendars and address books from {}: {}", colleague.address, granted.len());
        self.share_collections((LeaveStepKind::TakeBack, text), colleague, granted, None).await
    }

    /// With the right to write, so that the colleague can move or cancel the person's meetings.
    async fn hand_over_calendars(&mut self, colleague: &Account) -> Result<(), AdminError> {
        let calendars = Collections::read(self.admin, &self.owner).await?.to_hand_over(colleague.id);
        let text = format!("{} with {}", counted("share", calendars.len(), "calendar"), colleague.address);
        self.share_collections(
            (LeaveStepKind::HandOver, text),
            colleague,
            calendars,
            Some(protocols_dav::Rights::Write),
        )
        .await
    }

    async fn share_collections(
        &mut self,
        (kind, text): (LeaveStepKind, String),
        colleague: &Account,
        collections: Vec<(protocols_dav::Service, String)>,
        rights: Option<protocols_dav::Rights>,
    ) -> Result<(), AdminError> {
        self.rehearse(|holdings| holdings.share(&collections, colleague.id, rights));
        if !collections.is_empty() && self.step(kind, text) {
            for collection in collections {
                leaver_calendars::share(self.admin, (&self.owner, colleague), collection, rights).await?;
            }
        }
        Ok(())
    }

    async fn settle_meetings(&mut self, cancels: bool) -> Result<(), AdminError> {
        let ids = leaver_calendars::meetings(self.admin, &self.owner).await?;
        let count = ids.len();
        if count > 0 && !cancels {
            self.warn(format!("future meetings that the account organises: {count}; --cancel-meetings cancels them"));
        } else if count > 0 && self.step(LeaveStepKind::Meetings, counted("cancel", count, "future meeting")) {
            leaver_calendars::cancel(self.admin, &self.owner, ids).await?;
        }
        if cancels && !self.report.dry_run {
            leaver_calendars::await_cancellations(self.admin, &self.owner).await?;
        }
        Ok(())
    }

    async fn set_reply(&mut self, reply: Option<(String, Value)>) -> Result<(), AdminError> {
        let Some((text, changes)) = reply else { return Ok(()) };
        leaver_return::record_reply(self.admin, &self.owner).await?;
        self.rehearse(|holdings| holdings.has_reply = true);

        let old = vacation::show(self.admin, &self.owner.address).await?;
        let is_plain = old.from.is_none() && old.until.is_none() && old.subject.is_none();
        let is_set = old.enabled && is_plain && old.text == Some(text);
        if !is_set && self.step(LeaveStepKind::Reply, "set the automatic reply".to_owned()) {
            vacation::store(self.admin, &self.owner.address, &changes).await?;
        }
        Ok(())
    }

    async fn name_what_stays(&mut self, has_reply: bool) -> Result<(), AdminError> {
        let (admin, account) = (self.admin, self.owner.id);
        let forward = admin.read_directory(move |rows| forward::of(rows, account)).await?;
        if has_reply && forward.is_some_and(|forward| !forward.keeps_copy) {
            self.warn("the reply is not sent for forwarded mail; set the forwarding without --no-copy".to_owned());
        }
        let mail = submitted(admin, account).await?;
        for (messages, text) in [
            (mail.scheduled.len(), "scheduled messages that will be held when they are due"),
            (mail.held.len(), "scheduled messages on hold"),
            (mail.queued.len(), "sent messages that are still in the queue"),
        ] {
            if messages > 0 {
                self.warn(format!("{text}: {messages}; see: mailnode queue list"));
            }
        }
        Ok(())
    }
}

/// Those that stay within the owner's tenant, and the others. A colleague counts, wherever their own mail goes.
fn split_targets(
    directory: &Directory,
    owner: AccountId,
    targets: Vec<String>,
) -> Result<(Vec<String>, Vec<String>), ReadError> {
    let (mut inside, mut outside) = (Vec::new(), Vec::new());
    for target in targets {
        let stays = match directory.account(&target)?.filter(|(id, _)| *id != owner) {
            Some((id, _)) => directory.with_rows(|rows| tenants::accounts_may_share(rows, owner, id))?,
            None => Address::parse(&target).map_or(Ok(false), |address| stays_here(directory, owner, &address))?,
        };
        if stays { inside.push(target) } else { outside.push(target) }
    }
    Ok((inside, outside))
}

/// Another run may have removed it meanwhile.
fn unless_gone(outcome: Result<(), AdminError>) -> Result<(), AdminError> {
    outcome.or_else(|error| if error.kind == ErrorKind::NotFound { Ok(()) } else { Err(error) })
}

fn counted(verb: &str, count: usize, noun: &str) -> String {
    format!("{verb} {count} {noun}{}", if count == 1 { "" } else { "s" })
}
