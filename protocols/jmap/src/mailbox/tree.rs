//! The mailboxes as they will be after the commands planned so far. Checks each create, update and destroy of a
//! Mailbox/set against them, and returns its commands.

use super::given::Given;
use super::{Mailbox, default_order, path};
use crate::error::{MethodError, SetError};
use crate::exchange::Created;
use crate::ids;
use crate::limits::jmap::SUBSCRIPTIONS_MOVED_MAX;
use crate::properties::Invalid;
use crate::store::{Store, require};
use model::mailbox::name::{SEPARATOR, SNOOZED, canonical, check_new, is_within};
use model::mailbox::row::SpecialUse;
use model::mailbox::sharing::Rights;
use model::mailbox::{MailboxCommand, view};
use model::{AccountId, FolderId};
use std::collections::BTreeMap;

/// The commands for one object.
pub type Commands = Result<Vec<MailboxCommand>, SetError>;

#[derive(Clone)]
pub struct Tree<'a> {
    account: AccountId,
    is_guest: bool,
    created: &'a Created,
    pub mailboxes: Vec<Mailbox>,
    /// Paths of mailboxes that do not exist yet, by creation id.
    coming: BTreeMap<String, String>,
    /// Paths that IMAP lists as `\Noselect`. A mailbox can be created there, but not renamed to them.
    placeholders: Vec<String>,
    /// The roles that this call has assigned.
    assigned: Vec<SpecialUse>,
    subscriptions_moved: usize,
    /// Mailboxes that are expected to give up this role in this call, so that another may take it.
    pub releasing: Vec<(FolderId, SpecialUse)>,
}

impl<'a> Tree<'a> {
    pub fn read(store: &dyn Store, created: &'a Created) -> Result<Self, MethodError> {
        Ok(Tree {
            account: store.account(),
            is_guest: store.guest().is_some(),
            created,
            mailboxes: super::all(store)?,
            coming: BTreeMap::new(),
            placeholders: view::names_without_folder(store.rows(), store.account())?,
            assigned: Vec::new(),
            subscriptions_moved: 0,
            releasing: Vec::new(),
        })
    }

    pub fn find(&self, id: &str) -> Result<&Mailbox, SetError> {
        let id = id.strip_prefix('#').map_or(Some(id), |name| self.created.get(name).map(String::as_str));
        let id = id.and_then(ids::parse_mailbox);
        self.mailboxes.iter().find(|mailbox| Some(mailbox.id) == id).ok_or_else(not_found)
    }

    pub fn create(&mut self, creation_id: &str, given: Given, mut invalid: Invalid) -> Commands {
        let parent = invalid.check(self.parent(given.parent_id.flatten().as_deref())).flatten();
        let name = given.name.unwrap_or_default();
        let path = path(parent.as_deref(), &name);
        invalid.check(self.check_path(&path, &name));
        let role = given.role.flatten().and_then(|role| invalid.check(self.free_role(&role)));
        invalid.finish()?;
        let is_held = role.is_some() && self.mailboxes.iter().any(|mailbox| mailbox.row.special_use == role);
        // The name implies this role, in every format.
        let is_implied = role == Some(SpecialUse::Snoozed) && path == SNOOZED;
        let (account, special_use) = (self.account, role.filter(|_| !is_held && !is_implied));
        let mut commands = vec![MailboxCommand::CreateFolder { account, name: path.clone(), special_use }];
        let sort_order = given.sort_order.filter(|order| *order != default_order(role));
        if is_held || sort_order.is_some() {
            let special_use = is_held.then_some(role);
            commands.push(MailboxCommand::ConfigureFolder { account, name: path.clone(), special_use, sort_order });
        }
        if given.is_subscribed != Some(false) && !self.is_guest {
            commands.push(MailboxCommand::Subscribe { account, name: path.clone(), on: true });
        }
        self.assigned.extend(role);
        self.coming.insert(creation_id.to_owned(), path);
        Ok(commands)
    }

    pub fn update(&mut self, mailbox: &Mailbox, given: Given, mut invalid: Invalid) -> Commands {
        let (account, old) = (self.account, &mailbox.row.name);
        let new = self.new_path(mailbox, &given, &mut invalid);
        let role = given.role.filter(|role| role.as_deref() != mailbox.role());
        let special_use = role.and_then(|role| invalid.check(self.new_role(mailbox, &new, role.as_deref())));
        let sort_order = given.sort_order.unwrap_or(mailbox.sort_order());
        if sort_order != mailbox.sort_order() {
            // The order is the same for all users, like the name.
            invalid.check(require(mailbox.rights, Rights::DELETE, "reorder"));
        }
        let subscription = given.is_subscribed.filter(|on| *on != mailbox.is_subscribed);
        if self.is_guest && subscription.is_some() {
            invalid.add("isSubscribed", "a shared mailbox is always subscribed");
        }
        invalid.finish()?;
        let mut commands = Vec::new();
        if special_use.is_some() || sort_order != mailbox.sort_order() {
            // A default order is stored with a new role, which would change it.
            let sort_order = Some(sort_order).filter(|order| mailbox.row.settings.sort_order != Some(*order));
            commands.push(MailboxCommand::ConfigureFolder { account, name: old.clone(), special_use, sort_order });
        }
        commands.extend(subscription.map(|on| MailboxCommand::Subscribe { account, name: old.clone(), on }));
        self.assigned.extend(special_use.flatten());
        if let Some(changed) = self.mailboxes.iter_mut().find(|other| other.id == mailbox.id) {
            changed.row.special_use = special_use.unwrap_or(mailbox.row.special_use);
            changed.is_subscribed = subscription.unwrap_or(mailbox.is_subscribed);
        }
        if new != *old {
            commands.extend(self.rename(old, &new));
        }
        Ok(commands)
    }

    pub fn destroy(&mut self, id: &str, remove_emails: bool) -> Commands {
        let mailbox = self.find(id)?;
        require(mailbox.rights, Rights::DELETE, "delete")?;
        if mailbox.is_inbox() {
            return Err(SetError::new("forbidden", "the inbox cannot be deleted"));
        }
        let name = mailbox.row.name.clone();
        if self.paths().any(|other| *other != name && is_within(other, &name)) {
            return Err(SetError::new("mailboxHasChild", "the mailbox has child mailboxes"));
        }
        if mailbox.row.messages > mailbox.row.deleted && !remove_emails {
            return Err(SetError::new("mailboxHasEmail", "the mailbox is not empty"));
        }
        self.mailboxes.retain(|other| other.row.name != name);
        Ok(vec![MailboxCommand::DeleteFolder { account: self.account, name }])
    }

    /// Subscriptions are stored by name, so they move too.
    fn rename(&mut self, old: &str, new: &str) -> Vec<MailboxCommand> {
        let account = self.account;
        let mut commands = vec![MailboxCommand::RenameFolder { account, from: old.into(), to: new.into() }];
        for mailbox in &mut self.mailboxes {
            let Some(to) = moved(&mailbox.row.name, old, new) else { continue };
            let from = std::mem::replace(&mut mailbox.row.name, to.clone());
            if mailbox.is_subscribed && !self.is_guest {
                self.subscriptions_moved += 1;
                commands.extend([(from, false), (to, true)].map(|(name, on)| MailboxCommand::Subscribe {
                    account,
                    name,
                    on,
                }));
            }
        }
        for path in self.coming.values_mut().chain(&mut self.placeholders) {
            if let Some(to) = moved(path, old, new) {
                *path = to;
            }
        }
        commands
    }

    fn paths(&self) -> impl Iterator<Item = &String> {
        self.mailboxes.iter().map(|mailbox| &mailbox.row.name).chain(self.coming.values())
    }

    /// The path of a parent.
    fn parent(&self, id: Option<&str>) -> Result<Option<String>, SetError> {
        let Some(id) = id else { return Ok(None) };
        let coming = id.strip_prefix('#').and_then(|name| self.coming.get(name));
        let path = coming.or_else(|| self.find(id).ok().map(|found| &found.row.name));
        path.cloned().map(Some).ok_or_else(|| SetError::invalid_properties(["parentId"], "no such mailbox"))
    }

    /// The path of a mailbox after an update.
    fn new_path(&self, mailbox: &Mailbox, given: &Given, invalid: &mut Invalid) -> String {
        let (old, name) = (&mailbox.row.name, given.name.as_ref().unwrap_or(&mailbox.name));
        let parent = given.parent_id.as_ref().and_then(|parent| invalid.check(self.parent(parent.as_deref())));
        let parent =
            parent.unwrap_or_else(|| old.strip_suffix(&mailbox.name)?.strip_suffix(SEPARATOR).map(str::to_owned));
        let new = path(parent.as_deref(), name);
        if new == *old || mailbox.is_inbox() && new == mailbox.name {
            return old.clone();
        }
        if invalid.check(require(mailbox.rights, Rights::DELETE, "rename")).is_some() {
            invalid.check(self.check_move(mailbox, parent.as_deref(), &new));
            invalid.check(self.check_path(&new, name));
        }
        new
    }

    fn check_move(&self, mailbox: &Mailbox, parent: Option<&str>, new: &str) -> Result<(), SetError> {
        let old = &mailbox.row.name;
        if mailbox.is_inbox() {
            return Err(SetError::new("forbidden", "the inbox cannot be renamed or moved"));
        }
        if parent.is_some_and(|parent| is_within(parent, old)) {
            return Err(SetError::invalid_properties(["parentId"], "a mailbox cannot be moved into itself"));
        }
        self.check_parent(new)?;
        if self.subscriptions_moved >= SUBSCRIPTIONS_MOVED_MAX {
            let text =
                format!("a call stops renaming once it has moved {SUBSCRIPTIONS_MOVED_MAX} subscribed mailboxes");
            return Err(SetError::new("rateLimit", text));
        }
        if self.placeholders.iter().any(|path| path == new) {
            return Err(already_exists());
        }
        // A child whose name breaks the rule already does not prevent the move.
        let mut children = self.paths().filter_map(|path| moved(path, old, new).filter(|_| check_new(path).is_ok()));
        children.try_for_each(|path| check_name(&path))
    }

    /// RFC 4314 section 4: a guest needs the right `k` in the parent. A parent that is being created inherits it.
    fn check_parent(&self, path: &str) -> Result<(), SetError> {
        let parent = path.rsplit_once(SEPARATOR).map_or("", |(parent, _)| parent);
        if !self.is_guest || self.coming.values().any(|coming| coming == parent) {
            return Ok(());
        }
        let parent = self.mailboxes.iter().find(|mailbox| mailbox.row.name == parent);
        require(parent.map_or(Rights::NONE, |parent| parent.rights), Rights::CREATE, "add to the parent of")
    }

    fn check_path(&self, path: &str, name: &str) -> Result<(), SetError> {
        if name.is_empty() || name.contains(SEPARATOR) {
            return Err(SetError::invalid_properties(["name"], "a name without a slash is required"));
        }
        check_name(path)?;
        self.check_parent(path)?;
        let path = canonical(path).unwrap_or_default();
        match self.mailboxes.iter().find(|mailbox| mailbox.row.name == path) {
            Some(other) => Err(already_exists().with("existingId", ids::mailbox(other.id).into())),
            None if self.coming.values().any(|other| *other == path) => Err(already_exists()),
            None => Ok(()),
        }
    }

    /// The role of a mailbox that gives up its present one, and will have this path.
    fn new_role(&self, mailbox: &Mailbox, path: &str, role: Option<&str>) -> Result<Option<SpecialUse>, SetError> {
        self.check_owner()?;
        if mailbox.is_inbox() {
            return Err(invalid_role("the inbox keeps its role"));
        }
        if role.is_none() && path == SNOOZED && mailbox.row.special_use == Some(SpecialUse::Snoozed) {
            return Err(invalid_role("the name Snoozed implies the role: rename the mailbox too"));
        }
        role.map(|role| self.free_role(role)).transpose()
    }

    fn free_role(&self, name: &str) -> Result<SpecialUse, SetError> {
        self.check_owner()?;
        let keeps =
            |other: &Mailbox| other.role() == Some(name) && self.releasing.iter().all(|(id, _)| *id != other.id);
        if self.mailboxes.iter().any(keeps) || self.assigned.iter().any(|role| role.role() == name) {
            return Err(invalid_role("another mailbox has this role"));
        }
        SpecialUse::named(name).filter(|role| role.role() == name).ok_or_else(|| invalid_role("unknown role"))
    }

    fn check_owner(&self) -> Result<(), SetError> {
        if self.is_guest { Err(SetError::new("forbidden", "only the owner may assign roles")) } else { Ok(()) }
    }
}

/// What becomes of `path` when `old` is renamed to `new`; `None` if it is not within `old`.
fn moved(path: &str, old: &str, new: &str) -> Option<String> {
    is_within(path, old).then(|| path.replacen(old, new, 1))
}

fn check_name(path: &str) -> Result<(), SetError> {
    check_new(path).map_err(|reason| SetError::invalid_properties(["name"], reason.to_string()))
}

fn invalid_role(text: &str) -> SetError {
    SetError::invalid_properties(["role"], text)
}

pub fn already_exists() -> SetError {
    SetError::new("alreadyExists", "a mailbox with this name already exists in the parent")
}

pub fn not_found() -> SetError {
    SetError::new("notFound", "no such mailbox")
}
