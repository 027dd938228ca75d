//! Mailbox/set (RFC 8621 section 2.5): plans folders that come, change and go, one command each.

use super::rights::take_shares;
use super::{Mailbox, ROLES, SNOOZED_ROLE, all, path};
use crate::jmap::arguments::{check_account, check_set_size, present, read};
use crate::jmap::email::index_of;
use crate::jmap::error::{MethodError, SetError};
use crate::jmap::exchange::{Created, Done, Outcome, Plan, Step, Work};
use crate::jmap::ids;
use crate::jmap::standard;
use crate::jmap::store::{Store, require};
use model::limits::FOLDER_LEVEL_CHARACTERS_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::name::{SEPARATOR, SNOOZED, canonical, is_within};
use model::mailbox::sharing::Rights;
use model::{AccountId, FolderId, Reply};
use protocols_base::store::StoreError;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    #[serde(default)]
    if_in_state: Option<String>,
    #[serde(default)]
    create: Option<BTreeMap<String, Value>>,
    #[serde(default)]
    update: Option<BTreeMap<String, Value>>,
    #[serde(default)]
    destroy: Option<Vec<String>>,
    #[serde(default)]
    on_destroy_remove_emails: bool,
}

/// Properties that a client may give. Those of the server are refused when they differ from what is.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Given {
    name: Option<String>,
    #[serde(default, deserialize_with = "present")]
    parent_id: Option<Option<String>>,
    #[serde(default, deserialize_with = "present")]
    role: Option<Option<String>>,
    sort_order: Option<u32>,
    is_subscribed: Option<bool>,
}

/// Which object a command is for.
#[derive(Clone)]
enum Of {
    Create(String),
    Update(String),
    Destroy(String),
}

/// The tree as it will be when the commands so far are carried out.
struct Tree {
    account: AccountId,
    is_guest: bool,
    mailboxes: Vec<Mailbox>,
    /// Paths of mailboxes that do not exist yet, by the client's names.
    coming: BTreeMap<String, String>,
    commands: Vec<(Of, MailboxCommand)>,
    /// Updates that need no command.
    unchanged: Vec<Of>,
    failed: Vec<(Of, SetError)>,
}

pub fn set(
    store: &dyn Store,
    arguments: Map<String, Value>,
    created: &BTreeMap<String, String>,
) -> Result<Step, MethodError> {
    let arguments: Arguments = read(arguments)?;
    check_account(store, &arguments.account_id)?;
    let (create, update) = (arguments.create.unwrap_or_default(), arguments.update.unwrap_or_default());
    let destroy = arguments.destroy.unwrap_or_default();
    check_set_size(create.len() + update.len() + destroy.len())?;
    let old_state = standard::state(store, index_of(store)?.mailboxes);
    if arguments.if_in_state.is_some_and(|state| state != old_state) {
        return Err(MethodError::new("stateMismatch", "the mailboxes have changed"));
    }
    let (mailboxes, coming) = (all(store)?, BTreeMap::new());
    let mut tree = Tree {
        account: store.account(),
        is_guest: store.guest().is_some(),
        unchanged: Vec::new(),
        mailboxes,
        coming,
        commands: Vec::new(),
        failed: Vec::new(),
    };
    for name in parents_first(&create) {
        let of = Of::Create(name.clone());
        let given = create.get(&name).cloned().unwrap_or_default();
        let planned = tree.create(&name, given, created);
        tree.note(of, planned);
    }
    let (mut shared, mut shares) = (Vec::new(), Vec::new());
    for (id, mut patch) in update {
        let folder = tree.find(&id, created).and_then(|at| tree.mailboxes.get(at)).map(|mailbox| mailbox.id);
        let planned = folder.ok_or_else(not_found).and_then(|folder| {
            let changed = take_shares(store, folder, &mut patch)?;
            let commands = tree.update(&id, patch, created)?;
            shares.extend(changed);
            shared.resize(shares.len(), Of::Update(id.clone()));
            Ok(commands)
        });
        tree.note(Of::Update(id), planned);
    }
    check_set_size(shares.len())?;
    for id in destroy {
        let planned = tree.destroy(&id, created, arguments.on_destroy_remove_emails);
        tree.note(Of::Destroy(id), planned);
    }
    let (of, commands): (Vec<Of>, Vec<MailboxCommand>) = tree.commands.into_iter().unzip();
    let (account_id, failed, unchanged) = (arguments.account_id, tree.failed, tree.unchanged);
    let after_shares = move |_: &dyn Store, done: Done, _: &mut Created| {
        let earlier = unchanged.into_iter().map(|of| (of, Ok(Reply::Done)));
        let earlier: Vec<(Of, Outcome)> = earlier.chain(shared.into_iter().zip(done.changes())).collect();
        let finish = move |store: &dyn Store, outcomes: Vec<Outcome>, created: &mut Created| {
            let outcomes = earlier.into_iter().chain(of.into_iter().zip(outcomes));
            respond(store, (&account_id, &old_state), outcomes, failed, created)
        };
        Ok(Plan { commands, finish: Box::new(finish) }.into())
    };
    Ok(Step::Do(Work::Shares(shares), Box::new(after_shares)))
}

/// The client's names of new mailboxes, each behind the one it is to lie in.
fn parents_first(create: &BTreeMap<String, Value>) -> Vec<String> {
    let parent = |name: &String| create.get(name)?.get("parentId")?.as_str()?.strip_prefix('#').map(str::to_owned);
    let depth = |name: &String| {
        let above =
            std::iter::successors(Some(name.clone()), |name| parent(name).filter(|name| create.contains_key(name)));
        // A circle ends somewhere; its mailboxes find no parent.
        above.take(create.len() + 1).count()
    };
    let mut names: Vec<String> = create.keys().cloned().collect();
    names.sort_by_cached_key(depth);
    names
}

impl Tree {
    fn note(&mut self, of: Of, planned: Result<Vec<MailboxCommand>, SetError>) {
        match planned {
            Ok(commands) if commands.is_empty() => self.unchanged.push(of),
            Ok(commands) => self.commands.extend(commands.into_iter().map(|command| (of.clone(), command))),
            Err(error) => self.failed.push((of, error)),
        }
    }

    fn find(&self, id: &str, created: &BTreeMap<String, String>) -> Option<usize> {
        let id = id.strip_prefix('#').map_or(Some(id), |name| created.get(name).map(String::as_str))?;
        let id = ids::parse_mailbox(id)?;
        self.mailboxes.iter().position(|mailbox| mailbox.id == id)
    }

    /// The path of a parent.
    fn parent(&self, id: Option<&String>, created: &BTreeMap<String, String>) -> Result<Option<String>, SetError> {
        let Some(id) = id else { return Ok(None) };
        let coming = id.strip_prefix('#').and_then(|name| self.coming.get(name).cloned());
        let existing =
            || self.find(id, created).and_then(|at| self.mailboxes.get(at)).map(|found| found.row.name.clone());
        let path = coming.or_else(existing);
        path.map(Some).ok_or_else(|| SetError::invalid_properties(["parentId"], "no such mailbox"))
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
        let invalid = |text: &str| Err(SetError::invalid_properties(["name"], text));
        if name.contains(SEPARATOR) || canonical(path).is_none() {
            return invalid("the name is empty or contains a slash or a control character");
        }
        if name.chars().count() > FOLDER_LEVEL_CHARACTERS_MAX {
            return invalid("the name is too long");
        }
        self.check_parent(path)?;
        let is_same = |other: &str| canonical(other) == canonical(path);
        if self.mailboxes.iter().any(|mailbox| is_same(&mailbox.row.name))
            || self.coming.values().any(|other| is_same(other))
        {
            return Err(SetError::new("alreadyExists", "a mailbox with this name already exists in the parent"));
        }
        Ok(())
    }

    fn create(
        &mut self,
        client_name: &str,
        given: Value,
        created: &BTreeMap<String, String>,
    ) -> Result<Vec<MailboxCommand>, SetError> {
        let given: Given = parse(given)?;
        let name = given.name.ok_or_else(|| SetError::invalid_properties(["name"], "a mailbox name is required"))?;
        let path = path(self.parent(given.parent_id.flatten().as_ref(), created)?.as_deref(), &name);
        self.check_path(&path, &name)?;
        let role = match given.role.flatten() {
            None => None,
            Some(_) if self.is_guest => return Err(SetError::new("forbidden", "only the owner may assign roles")),
            // Its name makes it that mailbox.
            Some(role) if role == SNOOZED_ROLE && path == SNOOZED => None,
            Some(role) => {
                let known = ROLES.iter().find(|(known, ..)| *known == role);
                let is_free = !self.mailboxes.iter().any(|mailbox| mailbox.role() == Some(role.as_str()));
                let refused = || SetError::invalid_properties(["role"], "the role is unsupported or already in use");
                Some(known.filter(|_| is_free).map(|(_, kind, _)| *kind).ok_or_else(refused)?)
            }
        };
        let account = self.account;
        let mut commands = vec![MailboxCommand::CreateFolder { account, name: path.clone(), special_use: role }];
        if given.is_subscribed != Some(false) && !self.is_guest {
            commands.push(MailboxCommand::Subscribe { account, name: path.clone(), on: true });
        }
        self.coming.insert(client_name.to_owned(), path);
        Ok(commands)
    }

    fn update(
        &mut self,
        id: &str,
        patch: Value,
        created: &BTreeMap<String, String>,
    ) -> Result<Vec<MailboxCommand>, SetError> {
        let at = self.find(id, created).ok_or_else(not_found)?;
        let given: Given = parse(patch)?;
        let Some(mailbox) = self.mailboxes.get(at) else { return Err(not_found()) };
        let (old, is_inbox) = (mailbox.row.name.clone(), mailbox.is_inbox());
        let fixed = [
            ("role", given.role.is_some_and(|role| role.as_deref() != mailbox.role())),
            ("isSubscribed", self.is_guest && given.is_subscribed == Some(false)),
            ("sortOrder", given.sort_order.is_some_and(|order| order != mailbox.sort_order())),
        ];
        let changed: Vec<&str> =
            fixed.into_iter().filter(|(_, is_changed)| *is_changed).map(|(name, _)| name).collect();
        if !changed.is_empty() {
            return Err(SetError::invalid_properties(changed, "this property cannot be changed"));
        }
        let name = given.name.unwrap_or_else(|| mailbox.name.clone());
        let parent = match &given.parent_id {
            Some(parent) => self.parent(parent.as_ref(), created)?,
            None => old.strip_suffix(&mailbox.name).and_then(|rest| rest.strip_suffix(SEPARATOR)).map(str::to_owned),
        };
        let (account, subscribed) = (self.account, mailbox.is_subscribed);
        let new = if is_inbox && name == mailbox.name && parent.is_none() {
            old.clone()
        } else {
            path(parent.as_deref(), &name)
        };
        let mut commands = Vec::new();
        if new != old {
            require(mailbox.rights, Rights::DELETE, "rename")?;
            if is_inbox {
                return Err(SetError::new("forbidden", "the inbox cannot be renamed or moved"));
            }
            if parent.is_some_and(|parent| is_within(&parent, &old)) {
                return Err(SetError::invalid_properties(["parentId"], "a mailbox cannot be moved into itself"));
            }
            if canonical(&new) != canonical(&old) {
                self.check_path(&new, &name)?;
            }
            commands.push(MailboxCommand::RenameFolder { account, from: old.clone(), to: new.clone() });
            for mailbox in self.mailboxes.iter_mut().filter(|mailbox| is_within(&mailbox.row.name, &old)) {
                mailbox.row.name = format!("{new}{}", mailbox.row.name.get(old.len()..).unwrap_or_default());
            }
        }
        if let Some(on) = given.is_subscribed.filter(|on| !self.is_guest && (*on != subscribed || new != old)) {
            commands.push(MailboxCommand::Subscribe { account, name: new, on });
        }
        Ok(commands)
    }

    fn destroy(
        &mut self,
        id: &str,
        created: &BTreeMap<String, String>,
        remove_emails: bool,
    ) -> Result<Vec<MailboxCommand>, SetError> {
        let at = self.find(id, created).ok_or_else(not_found)?;
        let Some(mailbox) = self.mailboxes.get(at) else { return Err(not_found()) };
        require(mailbox.rights, Rights::DELETE, "delete")?;
        if mailbox.is_inbox() {
            return Err(SetError::new("forbidden", "the inbox cannot be deleted"));
        }
        let name = mailbox.row.name.clone();
        let is_below = |other: &&str| **other != name && is_within(other, &name);
        let others = self.mailboxes.iter().map(|other| other.row.name.as_str());
        if others.chain(self.coming.values().map(String::as_str)).any(|other| is_below(&other)) {
            return Err(SetError::new("mailboxHasChild", "the mailbox has child mailboxes"));
        }
        if mailbox.row.messages > mailbox.row.deleted && !remove_emails {
            return Err(SetError::new("mailboxHasEmail", "the mailbox is not empty"));
        }
        self.mailboxes.remove(at);
        Ok(vec![MailboxCommand::DeleteFolder { account: self.account, name }])
    }
}

fn parse(given: Value) -> Result<Given, SetError> {
    serde_json::from_value(given).map_err(|error| SetError::new("invalidProperties", error.to_string()))
}

fn not_found() -> SetError {
    SetError::new("notFound", "no such mailbox")
}

fn refused(error: StoreError) -> Result<SetError, MethodError> {
    Ok(match error {
        StoreError::AlreadyExists => SetError::new("alreadyExists", "a mailbox with this name already exists"),
        StoreError::NonExistent => not_found(),
        StoreError::Limit => SetError::new("overQuota", "the account has reached its limit of mailboxes or of shares"),
        StoreError::NameTooLong => SetError::invalid_properties(["name"], "the full path is too long"),
        StoreError::DiskFull => SetError::new("overQuota", "the server's disk is full"),
        StoreError::Unavailable | StoreError::NoQuorum | StoreError::Internal => {
            let text = "the outcome is unknown: check the mailboxes before retrying";
            return Err(MethodError::new("serverPartialFail", text));
        }
        _ => SetError::new("forbidden", "operation not possible on this mailbox"),
    })
}

/// What became of each object: the first failure of its commands counts.
fn respond(
    store: &dyn Store,
    (account_id, old_state): (&str, &str),
    outcomes: impl Iterator<Item = (Of, Outcome)>,
    failed: Vec<(Of, SetError)>,
    names: &mut BTreeMap<String, String>,
) -> Result<Value, MethodError> {
    let mut lists: [Map<String, Value>; 5] = Default::default();
    let [created, updated, not_created, not_updated, not_destroyed] = &mut lists;
    let mut destroyed = Vec::new();
    for (of, outcome) in outcomes {
        match (of, outcome) {
            (Of::Create(name), Ok(Reply::Folder { folder, .. })) => drop(created.insert(name, json!(folder.0))),
            (Of::Create(_), Ok(_)) => {}
            (Of::Update(id), Ok(_)) if not_updated.contains_key(&id) => {}
            (Of::Update(id), Ok(_)) => drop(updated.entry(id).or_insert(Value::Null)),
            (Of::Destroy(id), Ok(_)) => destroyed.push(id),
            // The mailbox is there, though not as subscribed as it was wanted.
            (Of::Create(name), Err(_)) if created.contains_key(&name) => {}
            (Of::Create(name), Err(error)) => drop(not_created.insert(name, refused(error)?.to_json())),
            (Of::Update(id), Err(error)) => {
                updated.remove(&id);
                not_updated.insert(id, refused(error)?.to_json());
            }
            (Of::Destroy(id), Err(error)) => drop(not_destroyed.insert(id, refused(error)?.to_json())),
        }
    }
    for (of, error) in failed {
        let (list, name) = match of {
            Of::Create(name) => (&mut *not_created, name),
            Of::Update(id) => (&mut *not_updated, id),
            Of::Destroy(id) => (&mut *not_destroyed, id),
        };
        list.insert(name, error.to_json());
    }
    show_created(store, created, names)?;
    let some = |list: &Map<String, Value>| if list.is_empty() { Value::Null } else { Value::Object(list.clone()) };
    Ok(json!({
        "accountId": account_id,
        "oldState": old_state,
        "newState": standard::state(store, index_of(store)?.mailboxes),
        "created": some(created),
        "updated": some(updated),
        "destroyed": if destroyed.is_empty() { Value::Null } else { json!(destroyed) },
        "notCreated": some(not_created),
        "notUpdated": some(not_updated),
        "notDestroyed": some(not_destroyed),
    }))
}

/// Of new mailboxes the client hears what the server has set.
fn show_created(
    store: &dyn Store,
    created: &mut Map<String, Value>,
    names: &mut BTreeMap<String, String>,
) -> Result<(), MethodError> {
    let mailboxes = all(store)?;
    let counts = super::Counts::new(store)?;
    for (name, folder) in created.iter_mut() {
        let id = FolderId(folder.as_u64().unwrap_or_default());
        names.insert(name.clone(), ids::mailbox(id));
        let shown = mailboxes.iter().find(|mailbox| mailbox.id == id).map(|mailbox| mailbox.show(&counts));
        *folder = shown.unwrap_or_else(|| json!({ "id": ids::mailbox(id) }));
    }
    Ok(())
}
