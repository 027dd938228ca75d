//! Prints what hangs on an account or a domain. Other commands only add it to their result, so they ignore its failure.

use super::arguments::Listing;
use super::exit::{Exit, Failure};
use super::listing;
use super::people::address;
use mail_api::admin::{Inventory, InventoryItem, Note, command};
use node_server::admin::Client;
use node_server::terminal::table;

pub fn show_domain(client: &mut Client, name: String, how: Listing) -> Result<Exit, Failure> {
    let inventory = client.call(command::DomainShow { name })?;
    if how.json { listing::json(&inventory) } else { listing::print(&text(&inventory.items)) }
}

/// Prints its warnings. `None` if it cannot be read.
pub fn of_account(client: &mut Client, address: &str, references_only: bool) -> Option<Vec<InventoryItem>> {
    let command = command::AccountInventory { address: address.to_owned(), references_only };
    let Inventory { items, warnings } = client.call(command).ok()?;
    warnings.iter().for_each(|note| address::warn(&note.text));
    Some(items)
}

pub fn text(items: &[InventoryItem]) -> String {
    let row = |item: &InventoryItem| vec![item.kind.clone(), item.on_removal.clone(), item.text.text.clone()];
    let titles = ["KIND", "ON REMOVAL", "WHAT"].map(str::to_owned).to_vec();
    table(&Vec::from_iter([titles].into_iter().chain(items.iter().map(row))))
}

/// What names the address of an account, as a list in a sentence. Routes have warnings of their own.
pub fn references(client: &mut Client, address: &str) -> Option<String> {
    let items = of_account(client, address, true)?.into_iter().filter(|item| item.kind != "route");
    let notes: Vec<Note> = items.map(|item| item.text).collect();
    (!notes.is_empty()).then(|| address::some_notes(&notes))
}

/// For a new account.
pub fn warn_of_references(client: &mut Client, address: &str) {
    if let Some(references) = references(client, address) {
        address::warn(&format!("{address} is already named by {references}"));
    }
}

/// For a new domain.
pub fn warn_of_domain_references(client: &mut Client, name: &str) {
    for kind in ["reference", "masked-addresses"] {
        if let Some(references) = of_domain(client, name, kind) {
            address::warn(&format!("{name} is already named by {references}"));
        }
    }
}

/// What a domain has of one kind, as a list in a sentence.
fn of_domain(client: &mut Client, name: &str, kind: &str) -> Option<String> {
    let items = client.call(command::DomainShow { name: name.to_owned() }).unwrap_or_default().items;
    let notes: Vec<Note> = items.into_iter().filter(|item| item.kind == kind).map(|item| item.text).collect();
    (!notes.is_empty()).then(|| address::some_notes(&notes))
}
