//! The properties of a command that decide who may run it and how it is audited. None has a default.

use super::RoleName::{self, DomainAdmin, HelpDesk, ReadOnly};
use std::fmt::Display;

/// Before the name of a group among the targets of an alias.
pub const GROUP_PREFIX: &str = "group:";

pub(super) const ALL: &[RoleName] = &[DomainAdmin, HelpDesk, ReadOnly];

/// What [`super::Command::describe`] says of a command with its arguments.
#[derive(Debug)]
pub struct Descriptor<'a> {
    /// As typed on the command line, for logs, errors and the audit log. Never a password, hash, script or message.
    pub text: String,
    pub rights: Rights<'a>,
    pub effect: Effect,
    pub risk: Risk<'a>,
}

/// Who may run it. If a domain administrator may and there is no subject, the reply must be confined to its domains.
#[derive(Debug)]
pub struct Rights<'a> {
    /// Besides administrators.
    pub roles: &'static [RoleName],
    /// Addresses and domains, as typed. A domain administrator needs the domain of each.
    pub subjects: Vec<&'a String>,
    pub reach: Reach,
    pub naming: Naming,
}

/// Whether it changes who has the addresses among the subjects. Archive rules find accounts by address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Naming {
    Keeps,
    /// It creates or removes an account or alias.
    Assigns,
    /// As `Assigns`, and the account of the first subject continues as the second.
    Moves,
}

/// Which accounts may be subjects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    Any,
    /// One with a role only for administrators: others could take that role over.
    Users,
    /// As `Users`, and never the caller's own, which would lock it out.
    Others,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    Reads,
    /// Reads password hashes, which is audited.
    Exports,
    /// Says what a change would do, and its subjects are checked like those of the change.
    Plans,
    /// Goes through a change without writing: like a change, but not audited.
    Rehearses,
    Changes(Place, Shape),
}

/// What a change writes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    Directory,
    /// The directory or the backup, in a task that outlasts the request.
    Backup,
    DirectoryAndShard,
    /// A shard that each attempt picks anew, after reading the directory.
    AnyShard,
    Shard,
    /// No rows, or none that depend on a current directory.
    Node,
    /// As `Node`, to get a quorum back: it does not wait for the directory to confirm the caller's role.
    Quorum,
}

/// How a change maps to log entries, which decides what a retry does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// Its first entry decides it. A retry does nothing.
    Atomic,
    /// A retry completes it if it was interrupted.
    Steps,
    /// It skips what is done, and its caller needs the reply to go on. A retry runs it again.
    Batch,
}

/// For all but `Harmless`, a browser's session must give its second factor again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Risk<'a> {
    Harmless,
    /// It destroys something, or grants access to mail or to the cluster.
    Dangerous,
    /// The caller can read this account's mail afterwards, which its owner is shown.
    Opens(&'a str),
    /// It gives up what is older than so many seconds. The command line asks first if more is kept now.
    KeepsOnly(Retained, u64),
}

/// History that is kept for a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Retained {
    Backups,
    DeletedMail,
}

impl Effect {
    pub fn changes(self) -> bool {
        matches!(self, Effect::Rehearses | Effect::Changes(..))
    }

    pub fn is_audited(self) -> bool {
        matches!(self, Effect::Exports | Effect::Changes(..))
    }

    pub fn is_in(self, place: Place) -> bool {
        matches!(self, Effect::Changes(own, _) if own == place)
    }

    /// Whether it must see every acknowledged change of the directory first. Otherwise it would refuse an account that
    /// another node has just created, or miss its alias. The other commands work while the directory has no quorum.
    pub fn needs_current_directory(self) -> bool {
        self.changes() && ![Place::Shard, Place::Node, Place::Quorum].into_iter().any(|place| self.is_in(place))
    }

    /// Whether its audit record can be in a shard without being in the directory.
    pub fn changes_shard(self) -> bool {
        [Place::DirectoryAndShard, Place::AnyShard, Place::Shard].into_iter().any(|place| self.is_in(place))
    }

    pub fn shape(self) -> Shape {
        if let Effect::Changes(_, shape) = self { shape } else { Shape::Atomic }
    }
}

pub(super) fn allow<'a>(roles: &'static [RoleName], subjects: impl IntoIterator<Item = &'a String>) -> Rights<'a> {
    Rights { roles, subjects: subjects.into_iter().collect(), reach: Reach::Any, naming: Naming::Keeps }
}

pub(super) fn on_users<'a>(roles: &'static [RoleName], subjects: impl IntoIterator<Item = &'a String>) -> Rights<'a> {
    Rights { reach: Reach::Users, ..allow(roles, subjects) }
}

pub(super) fn on_others<'a>(roles: &'static [RoleName], subjects: [&'a String; 1]) -> Rights<'a> {
    Rights { reach: Reach::Others, ..allow(roles, subjects) }
}

pub(super) fn assigning(rights: Rights<'_>) -> Rights<'_> {
    Rights { naming: Naming::Assigns, ..rights }
}

pub(super) fn moving(rights: Rights<'_>) -> Rights<'_> {
    Rights { naming: Naming::Moves, ..rights }
}

pub(super) fn admins<'a>() -> Rights<'a> {
    allow(&[], [])
}

pub(super) fn readers<'a>() -> Rights<'a> {
    allow(&[ReadOnly], [])
}

pub(super) fn dangerous_if<'a>(is_dangerous: bool) -> Risk<'a> {
    if is_dangerous { Risk::Dangerous } else { Risk::Harmless }
}

pub(super) fn flag(name: &str, is_set: bool) -> String {
    if is_set { format!(" --{name}") } else { String::new() }
}

pub(super) fn option(name: &str, value: Option<impl Display>) -> String {
    options(name, value)
}

pub(super) fn options(name: &str, values: impl IntoIterator<Item = impl Display>) -> String {
    values.into_iter().map(|value| format!(" --{name} {value}")).collect()
}

/// Each after a space.
pub(super) fn words<'a>(words: impl IntoIterator<Item = &'a String>) -> String {
    words.into_iter().map(|word| format!(" {word}")).collect()
}

pub(super) fn add_or_remove(add: bool) -> &'static str {
    if add { "add" } else { "remove" }
}
