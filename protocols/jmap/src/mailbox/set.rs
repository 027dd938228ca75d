//! Mailbox/set (RFC 8621 section 2.5): orders the changes of a call, and reports what became of their commands.

use super::given::{Given, SETTABLE};
use super::rights::take_shares;
use super::tree::{Commands, Tree, already_exists, not_found};
use super::{Counts, all};
use crate::arguments::{check_set_size, read_for};
use crate::email::index_of;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, Outcome, Plan, Share, Step, Work};
use crate::properties::Invalid;
use crate::store::Store;
use crate::{ids, standard};
use model::limits::{ACL_ENTRIES_MAX, FOLDERS_PER_ACCOUNT_MAX, SUBSCRIPTIONS_PER_ACCOUNT_MAX};
use model::mailbox::MailboxCommand;
use model::mailbox::name::BadName;
use model::{FolderId, Reply};
use protocols_base::store::StoreError;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::cell::OnceCell;
use std::cmp::Reverse;
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    if_in_state: Option<String>,
    create: Option<BTreeMap<String, Value>>,
    update: Option<BTreeMap<String, Value>>,
    destroy: Option<Vec<String>>,
    #[serde(default)]
    on_destroy_remove_emails: bool,
}

/// Which object a command is for.
#[derive(Clone)]
enum Of {
    Create(String),
    Update(String),
    Destroy(String),
}

#[derive(Default)]
struct Planned {
    shares: Vec<(Of, Share)>,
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
    let arguments: Arguments = read_for(store, arguments)?;
    let changed: usize = arguments.create.iter().chain(&arguments.update).map(BTreeMap::len).sum();
    check_set_size(changed + arguments.destroy.as_ref().map_or(0, Vec::len))?;
    let old_state = standard::state(store, index_of(store)?.mailboxes);
    if arguments.if_in_state.as_ref().is_some_and(|state| *state != old_state) {
        return Err(MethodError::new("stateMismatch", "the mailboxes have changed"));
    }
    let Planned { shares, commands, unchanged, failed } = plan(store, &arguments, Tree::read(store, created)?);
    check_set_size(shares.len())?;
    let (shared, shares): (Vec<Of>, Vec<Share>) = shares.into_iter().unzip();
    let (of, commands): (Vec<Of>, Vec<MailboxCommand>) = commands.into_iter().unzip();
    let account_id = arguments.account_id;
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

/// Only the final state must be valid (RFC 8620 section 5.3), so a role can move or two can be swapped in one call.
/// Assumes that each mailbox gives up its role, and plans again without those that keep it.
fn plan(store: &dyn Store, arguments: &Arguments, mut start: Tree<'_>) -> Planned {
    let roles = |tree: &Tree<'_>| -> Vec<_> {
        tree.mailboxes.iter().filter_map(|mailbox| Some((mailbox.id, mailbox.row.special_use?))).collect()
    };
    let mut objects = arguments.create.iter().chain(&arguments.update).flat_map(BTreeMap::values);
    if objects.any(|object| object["role"].is_string()) {
        start.releasing = roles(&start);
    }
    loop {
        let mut tree = start.clone();
        let planned = Planned::new(store, arguments, &mut tree);
        let kept = roles(&tree);
        start.releasing.retain(|held| !kept.contains(held));
        if start.releasing == tree.releasing {
            return planned;
        }
    }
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

impl Planned {
    fn new(store: &dyn Store, arguments: &Arguments, tree: &mut Tree<'_>) -> Planned {
        let (mut planned, counts) = (Planned::default(), OnceCell::new());
        if let Some(objects) = &arguments.create {
            for name in parents_first(objects) {
                let commands = create(tree, &name, objects.get(&name).unwrap_or(&Value::Null));
                planned.note(Of::Create(name), commands);
            }
        }
        for (id, patch) in arguments.update.iter().flatten() {
            let commands = planned.update(store, tree, &counts, id, patch);
            planned.note(Of::Update(id.clone()), commands);
        }
        // Children first.
        let mut destroy: Vec<&String> = arguments.destroy.iter().flatten().collect();
        destroy.sort_by_cached_key(|id| (Reverse(tree.find(id).map_or(0, |found| found.row.name.len())), *id));
        for id in destroy {
            planned.note(Of::Destroy(id.clone()), tree.destroy(id, arguments.on_destroy_remove_emails));
        }
        // A later change of the call may have freed a name.
        for (of, error) in std::mem::take(&mut planned.failed) {
            let again = match &of {
                Of::Create(name) => given(arguments.create.as_ref(), name).map(|object| create(tree, name, object)),
                Of::Update(id) => {
                    given(arguments.update.as_ref(), id).map(|patch| planned.update(store, tree, &counts, id, patch))
                }
                Of::Destroy(_) => None,
            };
            planned.note(of, again.and_then(Result::ok).ok_or(error));
        }
        planned
    }

    fn update(
        &mut self,
        store: &dyn Store,
        tree: &mut Tree<'_>,
        counts: &OnceCell<Result<Counts, MethodError>>,
        id: &str,
        patch: &Value,
    ) -> Commands {
        let mailbox = tree.find(id)?.clone();
        let mut patch =
            patch.as_object().cloned().ok_or_else(|| SetError::new("invalidPatch", "a patch must be an object"))?;
        let shares = take_shares(store, mailbox.id, &mut patch);
        let mut invalid = Invalid::of_update(&mut patch, &SETTABLE, |_| {
            Ok(mailbox.show(counts.get_or_init(|| Counts::new(store)).as_ref().map_err(MethodError::clone)?))
        })?;
        let shares = invalid.check(shares).unwrap_or_default();
        let commands = tree.update(&mailbox, Given::read(patch, &mut invalid)?, invalid)?;
        self.shares.extend(shares.into_iter().map(|share| (Of::Update(id.to_owned()), share)));
        Ok(commands)
    }

    fn note(&mut self, of: Of, planned: Commands) {
        match planned {
            Ok(commands) if commands.is_empty() => self.unchanged.push(of),
            Ok(commands) => self.commands.extend(commands.into_iter().map(|command| (of.clone(), command))),
            Err(error) => self.failed.push((of, error)),
        }
    }
}

fn given<'a>(objects: Option<&'a BTreeMap<String, Value>>, id: &str) -> Option<&'a Value> {
    objects?.get(id)
}

fn create(tree: &mut Tree<'_>, creation_id: &str, object: &Value) -> Commands {
    let mut object = object.as_object().cloned().unwrap_or_default();
    let mut invalid = Invalid::of_create(&mut object, &SETTABLE);
    tree.create(creation_id, Given::read(object, &mut invalid)?, invalid)
}

fn refused(error: StoreError) -> Result<SetError, MethodError> {
    Ok(match error {
        StoreError::AlreadyExists => already_exists(),
        StoreError::NonExistent => not_found(),
        StoreError::Limit => {
            let text = format!(
                "an account can have {SUBSCRIPTIONS_PER_ACCOUNT_MAX} subscriptions, and a mailbox {ACL_ENTRIES_MAX} \
                 entries in shareWith"
            );
            SetError::new("overQuota", text)
        }
        StoreError::NameTooLong => SetError::invalid_properties(["name"], BadName::TooLong.to_string()),
        StoreError::DiskFull => SetError::new("overQuota", "the server's disk is full"),
        StoreError::Unavailable | StoreError::NoQuorum | StoreError::Unknown | StoreError::Internal => {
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
            // The mailbox is there, and the response shows the properties that it got.
            (Of::Create(name), Err(_)) if created.contains_key(&name) || not_created.contains_key(&name) => {}
            (Of::Create(name), Err(StoreError::Limit)) => {
                let text = format!("an account can have {FOLDERS_PER_ACCOUNT_MAX} mailboxes at most");
                not_created.insert(name, SetError::new("overQuota", text).to_json());
            }
            (Of::Create(name), Err(error)) => drop(not_created.insert(name, refused(error)?.to_json())),
            (Of::Update(id), Err(error)) => {
                updated.remove(&id);
                not_updated.entry(id).or_insert(refused(error)?.to_json());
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
    let [created, updated, not_created, not_updated, not_destroyed] = lists.map(standard::or_null);
    Ok(json!({
        "accountId": account_id,
        "oldState": old_state,
        "newState": standard::state(store, index_of(store)?.mailboxes),
        "created": created,
        "updated": updated,
        "destroyed": if destroyed.is_empty() { Value::Null } else { json!(destroyed) },
        "notCreated": not_created,
        "notUpdated": not_updated,
        "notDestroyed": not_destroyed,
    }))
}

/// Of new mailboxes the client hears what the server has set.
fn show_created(
    store: &dyn Store,
    created: &mut Map<String, Value>,
    names: &mut BTreeMap<String, String>,
) -> Result<(), MethodError> {
    if created.is_empty() {
        return Ok(());
    }
    let mailboxes = all(store)?;
    let counts = Counts::new(store)?;
    for (name, folder) in created.iter_mut() {
        let id = FolderId(folder.as_u64().unwrap_or_default());
        names.insert(name.clone(), ids::mailbox(id));
        let shown = mailboxes.iter().find(|mailbox| mailbox.id == id).map(|mailbox| mailbox.show(&counts));
        *folder = shown.unwrap_or_else(|| json!({ "id": ids::mailbox(id) }));
    }
    Ok(())
}
