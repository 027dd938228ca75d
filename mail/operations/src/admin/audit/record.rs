//! What the audit log says of each command.

use crate::admin::{Admin, arguments};
use mail::ids;
use mail::limits::admin::AUDIT_ACTION_CHARACTERS_MAX;
use mail_api::admin::{
    AccessChange, AddressCommand, AdminCommand, AdminError, AuthCommand, BackupCommand, Caller, SetupCommand,
    SpamCommand,
};
use mail_api::password_link::LinkCommand;
use model::audit::{IdempotencyKey, Record};

/// How a change maps to log entries, which decides what a retry does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Shape {
    /// Its first entry decides it. A retry does nothing.
    Atomic,
    /// A retry completes it if it was interrupted.
    Steps,
    /// It skips what is done, and its caller needs the reply to go on. A retry runs it again.
    Batch,
}

impl Shape {
    pub fn of(command: &AdminCommand) -> Shape {
        use AdminCommand::*;
        match command {
            AccountImport { .. } | Undelete { .. } | Auth(AuthCommand::Sync { .. }) => Shape::Batch,
            Spam(SpamCommand::SetEntry { .. }) => Shape::Atomic,
            DomainAdd { .. }
            | AccountRemove { .. }
            | AccountRole { role: Some(_), .. }
            | Auth(AuthCommand::Unlink { .. })
            | Group { .. }
            | Access { change: AccessChange::RemovePasskey { .. }, .. }
            | Address(
                AddressCommand::Rename { .. } | AddressCommand::Name { .. } | AddressCommand::DomainAlias { .. },
            )
            | Backup(BackupCommand::RestoreAccount { .. })
            | Setup(
                SetupCommand::Host { .. }
                | SetupCommand::Domain { .. }
                | SetupCommand::FirstAddress { .. }
                | SetupCommand::Finish,
            )
            | Spam(_)
            | NodeReplace { .. }
            | ShardRebalance { .. } => Shape::Steps,
            _ => Shape::Atomic,
        }
    }
}

/// Changes, and the export of password hashes.
pub fn is_audited(command: &AdminCommand) -> bool {
    match command {
        AdminCommand::AccountExport { .. } => true,
        AdminCommand::Backup(BackupCommand::Prune { dry_run, .. }) => !dry_run,
        AdminCommand::Backup(BackupCommand::RestoreAccount { request, .. }) => !request.dry_run,
        command => command.changes(),
    }
}

/// Whether its record can be in a shard without being in the directory.
pub fn changes_shard(command: &AdminCommand) -> bool {
    use AdminCommand::*;
    matches!(
        command,
        QueueChange { .. }
            | Setup(SetupCommand::TestMessage { .. })
            | Undelete { .. }
            | Address(AddressCommand::VacationSet { .. })
            | Access { change: AccessChange::RemovePasskey { .. }, .. }
    )
}

pub fn new(
    admin: &Admin,
    caller: &Caller,
    command: &AdminCommand,
    domain: Option<String>,
) -> Result<Record, AdminError> {
    let services = &admin.services;
    let opened = opened(command).map_or(Ok(None), |address| arguments::account(admin, address))?;
    Ok(Record {
        id: ids::operation(services.clock.now()),
        actor: caller.name.clone(),
        interface: caller.interface.name().to_owned(),
        peer: caller.peer.map(|peer| peer.to_canonical().to_string()),
        node: services.cluster.status().node_name,
        action: action(command),
        domain,
        opened: opened.filter(|(_, row)| row.address != caller.name).map(|(account, _)| account),
        idempotency_key: idempotency_key(caller, command),
        is_unfinished: Shape::of(command) != Shape::Atomic,
    })
}

/// The account whose mail the caller can read afterwards.
fn opened(command: &AdminCommand) -> Option<&str> {
    use AdminCommand::*;
    match command {
        AccountAccess { address, .. }
        | Auth(AuthCommand::Link { address, .. })
        | Transfer { address }
        | AccountPassword { address, .. }
        | PasswordLink(LinkCommand::Create { address, .. })
        | Access { address, change: AccessChange::AddAppPassword { .. } }
        | Address(AddressCommand::Forward { address, forward: Some(_) }) => Some(address),
        _ => None,
    }
}

fn action(command: &AdminCommand) -> String {
    let mut action = command.to_string();
    if let AdminCommand::AccountImport { accounts } = command {
        // Administrators come first, so that the cut does not hide them.
        let (admins, users): (Vec<_>, Vec<_>) = accounts.iter().partition(|item| item.admin);
        action.extend(admins.iter().map(|item| format!(" {} --admin", item.address)));
        action.extend(users.iter().map(|item| format!(" {}", item.address)));
    }
    shortened(action)
}

/// Cuts the text of a command, which can name thousands of addresses.
pub fn shortened(action: String) -> String {
    match action.char_indices().nth(AUDIT_ACTION_CHARACTERS_MAX) {
        Some((end, _)) => format!("{}…", &action[..end]),
        None => action,
    }
}

/// One request can be several commands, so the command is part of the key. Passwords are not: the hash is a fast one.
fn idempotency_key(caller: &Caller, command: &AdminCommand) -> Option<IdempotencyKey> {
    let (key, mut command) = (caller.idempotency_key.as_ref()?, serde_json::to_value(command).ok()?);
    remove_passwords(&mut command);
    let request = serde_json::json!([caller.name, key, command]).to_string();
    blake3::hash(request.as_bytes()).as_bytes().first_chunk().copied()
}

fn remove_passwords(value: &mut serde_json::Value) {
    if let Some(fields) = value.as_object_mut() {
        for secret in ["password", "bind_password", "client_secret"] {
            fields.remove(secret);
        }
        fields.values_mut().for_each(remove_passwords);
    }
    value.as_array_mut().into_iter().flatten().for_each(remove_passwords);
}
