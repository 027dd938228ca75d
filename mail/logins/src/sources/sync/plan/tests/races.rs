//! Commands that were checked before a run withheld an address, and are applied after it.

use super::{Site, at, user};
use crate::sources::sync::withheld;
use model::directory::DirectoryCommand::{self, AddAccount, ImportAccounts, RenameAccount, SetSetting, SwapSettings};
use model::directory::import::NewAccount;
use model::directory::recovery::FORMAT_COUNTER;
use model::directory::registry;
use model::directory::row::{Credentials, key};
use model::directory::settings::Swap;
use model::directory::sync::UserChange;
use model::directory::withheld::Holder;
use model::{GroupId, Imported, Refusal, Reply, Txn};
use std::collections::BTreeMap;

fn site() -> Site {
    let mut site = Site::with(&[user("A", "ann")]);
    site.rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FLOOR).to_be_bytes());
    let value = Some(serde_json::to_string(&site.source).unwrap().into());
    site.run(SetSetting { name: registry::AUTH_SOURCE.of("hr"), value });
    site
}

fn withholding(site: &Site, local: &str) -> DirectoryCommand {
    let addresses = BTreeMap::from([(at(local), Holder::of(&site.rows, &at(local)).unwrap())]);
    let swaps = withheld::swaps(&site.rows, &site.source, &addresses).unwrap();
    withheld::entries(&site.rows, &swaps).unwrap().remove(0)
}

#[test]
fn apply_refuses_a_withheld_address_to_an_import_and_a_rename() {
    let (mut site, credentials) = (site(), Credentials::foreign("{PLAIN}x".into()));
    site.add_local("bob", false);
    assert_eq!(site.run(withholding(&site, "cat")), Reply::Done);
    for (address, aliases) in [(at("cat"), Vec::new()), (at("dan"), vec![at("cat")])] {
        let credentials = credentials.clone();
        let new = NewAccount { address, name: String::new(), shard: GroupId(1), credentials, admin: false, aliases };
        let reply = site.run(ImportAccounts { accounts: vec![new] });
        assert_eq!(reply, Reply::Imported(vec![Imported::Refused(Refusal::Exists)]));
    }
    assert_eq!(site.run(RenameAccount { old: at("bob"), new: at("cat") }), Reply::Refused(Refusal::Stale));
    assert!(withheld::is_withheld(&site.rows, &at("cat")).unwrap());
    site.run(AddAccount { address: at("cat"), shard: GroupId(1), credentials, admin: false });
    assert_eq!(site.receivers("cat"), "local");
}

#[test]
fn apply_refuses_a_link_to_the_former_holder_of_a_withheld_address() {
    for is_moved_aside in [false, true] {
        let mut site = site();
        let account = site.of("A").account;
        if is_moved_aside {
            let new = at(&format!("ann.former-{}", account.0));
            assert_eq!(site.run(RenameAccount { old: at("ann"), new }), Reply::Done);
        }
        let link = site.begin().batch(vec![("N".into(), UserChange::Adopt { account, is_explicit: true })]);
        assert_eq!(site.run(withholding(&site, "ann")), Reply::Done);
        assert_eq!(site.run(DirectoryCommand::Sync(link)), Reply::Refused(Refusal::Stale));
    }
}

#[test]
fn withholding_and_a_concurrent_change_of_the_sources_exclude_each_other() {
    for is_change_first in [false, true] {
        let mut site = site();
        let change = SwapSettings { swaps: vec![Swap::new(registry::AUTH_REVISION, None, Some("1".into()))] };
        let mut commands = [withholding(&site, "ann"), change];
        commands.rotate_left(usize::from(is_change_first));
        assert_eq!(commands.map(|command| site.run(command)), [Reply::Done, Reply::Refused(Refusal::Stale)]);
    }
}
