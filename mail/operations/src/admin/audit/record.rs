//! What the audit log says of each command.

use crate::admin::{Admin, arguments};
use crate::limits::admin::AUDIT_ACTION_CHARACTERS_MAX;
use mail::ids;
use mail_api::admin::{AdminCommand, AdminError, Caller, Command, Descriptor, Risk, Shape, command};
use model::audit::{IdempotencyKey, Record};

pub fn new(
    admin: &Admin,
    caller: &Caller,
    command: &AdminCommand,
    domain: Option<String>,
) -> Result<Record, AdminError> {
    let services = &admin.services;
    let Descriptor { text, effect, risk, .. } = command.describe();
    let opened = if let Risk::Opens(address) = risk { arguments::account(admin, address)? } else { None };
    Ok(Record {
        id: ids::operation(services.clock.now()),
        actor: caller.name.clone(),
        interface: caller.interface.name().to_owned(),
        peer: caller.peer.map(|peer| peer.to_canonical().to_string()),
        node: services.cluster.status().node_name,
        action: action(text, command),
        domain,
        opened: opened.filter(|(_, row)| row.address != caller.name).map(|(account, _)| account),
        idempotency_key: idempotency_key(caller, command),
        is_unfinished: effect.shape() != Shape::Atomic,
    })
}

fn action(mut action: String, command: &AdminCommand) -> String {
    if let Some(command::AccountImport { accounts }) = Command::of(command) {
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
