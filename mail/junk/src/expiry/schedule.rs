//! Since when a folder's rule applies. A rule can begin by a choice, a setting, a rename or a role, so the shard's leader
//! records when it first saw it. No message expires before the rule has been in force for its whole retention.

use crate::spam::digest::announced::Notice;
use cluster::clock::Leap;
use model::limits::OBJECTS_PER_ENTRY_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view::FolderView;
use model::mailbox::{MailboxCommand, recovery_floor};
use model::{AccountId, ModSeq, Read, ReadError, Uid, UnixMillis, codec};
use protocols_base::retention::{self, Defaults, Source};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The settings and the time by which expiry decides.
#[derive(Clone, Default)]
pub struct Moment {
    pub defaults: Defaults,
    /// Trusted (I19).
    pub now: UnixMillis,
    pub leap: Leap,
    /// Since when `junk-retention` applies.
    pub junk_since: Option<UnixMillis>,
    pub notice: Notice,
    /// The accounts that get an archive's copies.
    pub archives: BTreeSet<AccountId>,
}

/// What decides which messages a rule removes. The time starts again when any of it changes.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
struct Terms {
    seconds: u64,
    first: Uid,
    role: Option<SpecialUse>,
    /// Changes when the shard is restored from a backup, whose mail must not expire before anyone has seen it.
    recovery: ModSeq,
    /// That of the owner's latest choice, so that one which was taken back between two searches counts too.
    chosen: Option<ModSeq>,
}

/// The value of a [`Kind::RETENTION_START`], under the folder's id.
#[derive(Serialize, Deserialize)]
struct Start {
    terms: Terms,
    since: UnixMillis,
}

/// A folder in which mail may have expired.
pub struct Due {
    pub folder: FolderView,
    /// The rule does not cover lower UIDs.
    pub first: Uid,
    /// What entered the folder before this time has expired.
    pub before: UnixMillis,
}

/// The work in one account.
#[derive(Default)]
pub struct Schedule {
    /// They record the rules that began and an archive's choice, and forget ended rules and the choices for deleted
    /// folders.
    pub records: Vec<MailboxCommand>,
    pub due: Vec<Due>,
}

impl Moment {
    /// The time before which mail has expired; `None` until a rule has been in force for `seconds`.
    fn horizon(&self, seconds: u64, since: UnixMillis) -> Option<UnixMillis> {
        let before = self.leap.horizon(self.now.checked_sub(seconds.checked_mul(1000)?)?);
        (seconds > 0 && since <= before).then_some(before)
    }

    /// That of `junk-retention`.
    pub fn junk_horizon(&self) -> Option<UnixMillis> {
        self.horizon(self.defaults.junk_seconds?, self.junk_since?)
    }
}

impl Schedule {
    pub fn read(from: &dyn Read, account: AccountId, moment: &Moment) -> Result<Schedule, ReadError> {
        let mut choices = retention::by_folder(from, account, Kind::RETENTION)?;
        let mut starts = retention::by_folder(from, account, Kind::RETENTION_START)?;
        let defaults = &moment.defaults;
        let is_archive = moment.archives.contains(&account);
        let has_rules = !choices.is_empty() || !starts.is_empty() || !defaults.folders.is_empty();
        if !has_rules && !is_archive && moment.junk_horizon().is_none() {
            return Ok(Schedule::default());
        }
        let (recovery, mut begun, mut due) = (recovery_floor(from)?, Vec::new(), Vec::new());
        let mut changed_choices = Vec::new();
        for folder in retention::folders(from, account)? {
            let choice = choices.remove(&folder.id);
            let Some(rule) = defaults.rule(&folder.row, choice.as_ref().and_then(retention::decode)) else { continue };
            // The defaults are meant for people: an archive keeps its mail, also what the filter has misjudged. As a
            // choice, this is shown and can be changed.
            if is_archive && folder.row.special_use != Some(SpecialUse::Trash) && rule.source != Source::Owner {
                let keep = retention::change(from, account, folder.id, Some(0))?;
                changed_choices.extend(keep);
                continue;
            }
            let chosen = choice.map(|row| row.changed);
            let is_by_role = matches!(rule.source, Source::Role | Source::Junk);
            let first = if is_by_role { folder.row.settings.role_from } else { 0 };
            let terms = Terms { seconds: rule.seconds, first, role: folder.row.special_use, recovery, chosen };
            let stored = starts.remove(&folder.id);
            let start = stored.as_ref().and_then(|row| codec::decode::<Start>(&row.value).ok());
            // A start in the future was recorded by a wrong clock.
            let before = match start.filter(|start| start.terms == terms && start.since <= moment.now) {
                Some(start) => moment.horizon(rule.seconds, start.since),
                // `junk-retention` has one start for all accounts, unless this folder had another rule before.
                None if rule.source == Source::Junk && stored.is_none() && chosen.is_none() => moment.junk_horizon(),
                None => {
                    let value = codec::encode(&Start { terms, since: moment.now }).into();
                    let action = match stored {
                        Some(_) => ObjectAction::Update { value, unchanged_since: None },
                        None => ObjectAction::Create(value),
                    };
                    begun.push(ObjectChange { id: retention::object_id(folder.id), action });
                    None
                }
            };
            let before = before.filter(|_| rule.source != Source::Junk || moment.junk_horizon().is_some());
            due.extend(before.map(|before| Due { folder, first, before }));
        }
        let destroy = |folder| ObjectChange { id: retention::object_id(folder), action: ObjectAction::Destroy };
        let changed_starts: Vec<_> = starts.into_keys().map(destroy).chain(begun).collect();
        for folder in choices.into_keys() {
            // The choice for a deleted folder is retained when that folder is reaped.
            if row::folder(from, account, folder)?.is_none() {
                changed_choices.push(destroy(folder));
            }
        }
        let mut records = Vec::new();
        for (kind, all) in [(Kind::RETENTION_START, changed_starts), (Kind::RETENTION, changed_choices)] {
            for changes in all.chunks(OBJECTS_PER_ENTRY_MAX) {
                let changes = ObjectChanges { kind, if_in_state: None, changes: changes.to_vec() };
                records.push(MailboxCommand::Objects { account, changes });
            }
        }
        Ok(Schedule { records, due })
    }
}
