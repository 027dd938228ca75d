//! What the removal of a domain, alias or app password takes away, in words for the question before it. Only a terminal
//! gets these look-ups. One that fails makes the question shorter, and leaves the error to the command itself.

use super::effects::question;
use mail_api::admin::{Inventory, InventoryItem, command};
use mail_core::directory::login_name;
use node_server::admin::{Client, some_of};

/// The values of [`InventoryItem::on_removal`], each with its heading.
const FATES: [(&str, &str); 5] = [
    ("blocks", "The removal will be refused because of"),
    ("ends", "Lost for good"),
    ("leaves", "Removed with it"),
    ("retained", "Kept for the undelete period"),
    ("stays", "Not removed"),
];

pub fn domain(client: &mut Client, name: &str) -> String {
    let inventory = client.call(command::DomainShow { name: name.to_owned() });
    let plan = client.call(command::DomainRemoveDryRun { name: name.to_owned() });
    let (fates, effects) = (by_fate(&inventory.unwrap_or_default()), question(&plan.unwrap_or_default().effects));
    format!("{name} will be removed, and its mail will be rejected.{fates}{effects}")
}

pub fn alias(client: &mut Client, address: &str) -> String {
    let (all, name) = (client.list(command::AliasList, |item| item.address.clone()), login_name(address));
    let found = all.unwrap_or_default().into_iter().find(|item| item.address == name);
    let details = found.map(|item| line("Targets", &item.targets) + &line("Who may write to it", &item.senders));
    format!("The alias {address} will be removed.{}", details.unwrap_or_default())
}

/// Of one app password, or of all.
pub fn app_passwords(client: &mut Client, address: &str, id: Option<u64>) -> String {
    let all = client.call(command::AccessList { address: address.to_owned() }).unwrap_or_default();
    let meant = all.into_iter().filter(|item| item.kind == "app-password" && id.is_none_or(|id| id == item.id));
    let names = Vec::from_iter(meant.map(|item| item.name));
    format!("Mail programs of {address} will be logged out, and need new app passwords.{}", line("Removed", &names))
}

fn by_fate(inventory: &Inventory) -> String {
    let lines = FATES.iter().map(|(fate, heading)| {
        let items = inventory.items.iter().filter(|item| item.on_removal == *fate).collect::<Vec<_>>();
        // By kind, so that a hundred sessions do not hide the one list.
        let kinds = items.chunk_by(|one, other| one.kind == other.kind).map(of_one_kind).collect::<String>();
        if kinds.is_empty() { kinds } else { format!("\n{heading}:{kinds}") }
    });
    lines.collect()
}

fn of_one_kind(items: &[&InventoryItem]) -> String {
    format!("\n  {}", some_of(&Vec::from_iter(items.iter().map(|item| item.text.text.clone()))))
}

fn line(heading: &str, names: &[String]) -> String {
    if names.is_empty() { String::new() } else { format!("\n{heading}: {}", some_of(names)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_api::admin::Note;

    #[test]
    fn an_inventory_is_grouped_by_what_becomes_of_it() {
        let item = |(kind, text, fate): (&str, &str, &str)| InventoryItem {
            kind: kind.to_owned(),
            text: Note::new(text, &[]),
            on_removal: fate.to_owned(),
        };
        let items = [("route", "a route", "stays"), ("quota", "its quota", "ends"), ("role", "a role", "ends")];
        let inventory = Inventory { items: items.map(item).to_vec(), warnings: Vec::new() };
        assert_eq!(by_fate(&inventory), "\nLost for good:\n  its quota\n  a role\nNot removed:\n  a route");
        assert_eq!(by_fate(&Inventory::default()), "");
    }
}
