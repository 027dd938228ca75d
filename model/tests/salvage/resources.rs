//! Events and cards that only the loser has.

use super::{fork, lost, put_back};
use crate::common::resources::{create, removal, resource, update, with_file};
use crate::common::{ANN, Group, body};
use model::mailbox::dav::{self, Resource};
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectAction::Destroy;
use model::mailbox::retained::{Cause, Item};
use model::mailbox::{MailboxCommand, row};
use model::salvage::Lost;

/// The event with the UID `n`, in the version `version`.
fn edited(name: &str, n: u8, version: u8) -> Resource {
    Resource { body: body(version), ..resource("a", name, n) }
}

/// The cause and the body of each retained resource.
fn retained(shard: &Group) -> Vec<(Cause, u8)> {
    let all = shard.retained(ANN).into_iter().filter_map(|(_, retained)| match retained.item {
        Item::Resource { resource, .. } => Some((retained.cause, resource.body.hash.0[0])),
        _ => None,
    });
    all.collect()
}

fn found(loser: &Group, winner: &Group, fork: Option<u64>) -> usize {
    let is_resource =
        |lost: &&Lost| matches!(lost, Lost::Mailbox(_, item) | Lost::Reaped(_, item) if item.is_resource());
    lost(loser, winner, fork).iter().filter(is_resource).count()
}

#[test]
fn new_events_and_cards_return_once_with_their_files() {
    for is_fork_known in [true, false] {
        let mut loser = Group::shard();
        loser.change_object(Kind::DAV_SHARING, "a", create("bob"));
        let (mut winner, fork) = fork(&loser);
        let fork = fork.filter(|_| is_fork_known);
        loser.change_object(Kind::CALENDAR, "b", create(r#"{"name":"Work"}"#));
        loser.put_event("1", with_file(resource("b", "n", 1), 1));
        loser.put_event("2", resource("a", "n", 2));
        loser.put_card("1", "with vCard", resource("a", "n", 3));
        loser.change_object(Kind::CONTACT_CARD, "2", create("alone"));
        let commands = Vec::from_iter(lost(&loser, &winner, fork).into_iter().filter_map(|lost| match lost {
            Lost::Mailbox(_, item) => Some(MailboxCommand::Salvage { account: ANN, item: item.into() }),
            _ => None,
        }));
        assert_eq!(Vec::from_iter(commands.iter().flat_map(MailboxCommand::bodies).map(|it| it.hash)), [body(1).hash]);
        assert!(commands.iter().all(|command| command.new_messages().is_empty()));
        let touched: usize = commands.iter().chain(&commands).map(|it| winner.run(it.clone()).touched.len()).sum();
        assert_eq!((touched, winner.retained(ANN).len()), (1, 0));
        let listings = [(Kind::EVENT, "b"), (Kind::EVENT, "a"), (Kind::VCARD, "a")];
        assert_eq!(listings.map(|(kind, collection)| winner.listing(kind, collection)), ["n=1", "n=2", "n=3"]);
        assert_eq!(["1", "2"].map(|id| winner.card(id).unwrap()), ["with vCard", "alone"]);
        assert_eq!(dav::collection(&winner.rows, ANN, Kind::EVENT, "b").unwrap().restored_name.unwrap(), "Work");
    }
}

#[test]
fn an_edit_returns_unless_the_winner_has_edited_too_and_no_version_is_lost() {
    let mut loser = Group::shard();
    loser.put_event("x", resource("a", "x", 1));
    loser.put_event("y", resource("a", "y", 2));
    loser.put_card("1", "old", resource("a", "c", 3));
    let (mut winner, fork) = fork(&loser);
    loser.put_event("x", edited("x", 1, 11));
    loser.put_event("y", edited("y", 2, 12));
    loser.put_card("1", "new", edited("c", 3, 13));
    winner.put_event("y", edited("y", 2, 22));
    put_back(&loser, &mut winner, fork);
    assert_eq!([winner.listing(Kind::EVENT, "a"), winner.listing(Kind::VCARD, "a")], ["x=11 y=22", "c=13"]);
    assert_eq!(winner.card("1").unwrap(), "new");
    assert_eq!(retained(&winner), [(Cause::Superseded, 1), (Cause::Expunged, 12), (Cause::Superseded, 3)]);
}

#[test]
fn what_the_winner_has_changed_or_deleted_stays_so() {
    let mut loser = Group::shard();
    for (id, n) in [("1", 1), ("2", 2)] {
        loser.put_event(id, resource("a", id, n));
        loser.put_card(id, "old", resource("a", id, n));
    }
    loser.change_object(Kind::CONTACT_CARD, "3", create("alone"));
    let (mut winner, fork) = fork(&loser);
    winner.put_event("1", edited("1", 1, 11));
    winner.change_resource(Kind::EVENT, "2", removal());
    winner.change_object(Kind::CONTACT_CARD, "1", update("new"));
    winner.change_object(Kind::CONTACT_CARD, "2", Destroy);
    winner.change_object(Kind::CONTACT_CARD, "3", Destroy);
    winner.run(MailboxCommand::ExpireRetained { before: u64::MAX, is_urgent: true });
    assert_eq!(found(&loser, &winner, None), 0);
    loser.change_object(Kind::SETTINGS, "1", create("unrelated"));
    assert_eq!(found(&loser, &winner, fork), 0);
}

#[test]
fn nothing_enters_a_collection_that_may_have_new_readers() {
    for is_shared_after_the_comparison in [false, true] {
        let mut loser = Group::shard();
        loser.put_event("old", resource("a", "old", 1));
        let (mut winner, fork) = fork(&loser);
        loser.put_event("old", edited("old", 1, 11));
        loser.put_event("new", resource("a", "new", 2));
        loser.put_card("1", "card", resource("a", "n", 3));
        loser.change_object(Kind::CONTACT_CARD, "2", create("alone"));
        let early = lost(&loser, &winner, fork);
        winner.change_object(Kind::DAV_SHARING, "a", create("bob"));
        for found in if is_shared_after_the_comparison { early } else { lost(&loser, &winner, fork) } {
            super::put_back_one(&mut winner, &found);
        }
        assert_eq!([winner.listing(Kind::EVENT, "a"), winner.listing(Kind::VCARD, "a")], ["old=1", ""]);
        let collection = winner.stored(Kind::EVENT, "new").unwrap().resource.collection;
        let state = dav::collection(&winner.rows, ANN, Kind::EVENT, &collection).unwrap();
        assert_eq!(state.restored_name.unwrap(), "Salvaged");
        assert_eq!((winner.card("1"), winner.card("2"), winner.retained(ANN).len()), (None, None, 3));
    }
}

#[test]
fn what_the_loser_has_deleted_stays_deleted_unless_its_account_went_too() {
    let mut loser = Group::shard();
    loser.put_event("old", resource("a", "old", 1));
    let (mut winner, fork) = fork(&loser);
    loser.put_event("deleted", with_file(resource("a", "deleted", 2), 2));
    loser.change_resource(Kind::EVENT, "deleted", removal());
    loser.put_event("new", resource("a", "new", 3));
    loser.run(MailboxCommand::RemoveAccount { account: ANN });
    while row::account(&loser.rows, ANN).unwrap().is_some() {
        loser.run(MailboxCommand::Reap { account: ANN });
    }
    put_back(&loser, &mut winner, fork);
    assert_eq!(winner.listing(Kind::EVENT, "a"), "new=3 old=1");
    assert_eq!(retained(&winner), [(Cause::Expunged, 2)]);
}
