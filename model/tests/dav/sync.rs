//! What a collection reports since a position, and what reading it costs.

use super::{EVENT, of, page};
use crate::common::counting::Counting;
use crate::common::resources::{removal, resource};
use crate::common::{ANN, Group};
use model::Reply;
use model::limits::{REMOVALS_PER_KIND_MAX, RESOURCES_PER_ENTRY_MAX};
use model::mailbox::MailboxCommand;
use model::mailbox::dav::ResourceAction::{Put, Replace};
use model::mailbox::dav::{self, MemberChange, Resource, Span, SyncPosition};
use model::mailbox::salvage::Salvaged;

const DAY: i64 = 24 * 3600;

fn position(shard: &Group, collection: &str) -> SyncPosition {
    page(shard, collection, None, usize::MAX).unwrap().position
}

/// `+name` or `-name` for each change.
fn news(shard: &Group, collection: &str, since: &SyncPosition) -> Option<String> {
    let text = |change: &MemberChange| match change {
        MemberChange::Present(member) => format!("+{}", member.name),
        MemberChange::Removed(name) => format!("-{name}"),
    };
    page(shard, collection, Some(since), usize::MAX).map(|page| Vec::from_iter(page.changes.iter().map(text)).join(" "))
}

#[test]
fn sync_reports_moves_in_both_collections_and_each_name_once() {
    let mut shard = Group::shard();
    let (empty, other) = (position(&shard, "a"), position(&shard, "b"));
    for (id, n) in [("x", 1), ("y", 2), ("z", 3)] {
        shard.put_event(id, resource("a", id, n));
    }
    let since = position(&shard, "a");
    shard.put_event("x", resource("b", "x", 1));
    shard.put_event("y", resource("a", "renamed", 2));
    shard.change_resource(EVENT, "z", removal());
    shard.put_event("another", resource("a", "z", 4));
    assert_eq!(news(&shard, "a", &since).unwrap(), "-x +renamed -y +z");
    assert_eq!(news(&shard, "a", &empty).unwrap(), "-x +renamed -y +z", "RFC 6578 section 3.5.2");
    assert_eq!(news(&shard, "b", &other).unwrap(), "+x");
    assert_eq!(page(&shard, "a", None, 9).unwrap().changes.len(), 2, "a first sync has no removals");
    let now = position(&shard, "a");
    shard.put_event("x", resource("b", "x", 5));
    assert_eq!((news(&shard, "a", &now).unwrap().as_str(), &position(&shard, "a")), ("", &now));
    assert_eq!(news(&shard, "a", &SyncPosition { modseq: now.modseq + 1, ..now }), None);
}

#[test]
fn forgotten_removals_end_only_the_positions_that_need_them() {
    let mut shard = Group::shard();
    shard.put_event("quiet", resource("quiet", "q", 1));
    shard.put_event("gone", resource("gone", "g", 1));
    let (quiet, gone) = (position(&shard, "quiet"), position(&shard, "gone"));
    shard.change_resource(EVENT, "gone", Replace);
    let rename_all = |shard: &mut Group, round: usize| {
        let rename = |n: usize| Put(resource("busy", &format!("{n}.{round}"), n as u8));
        let all = (0..RESOURCES_PER_ENTRY_MAX).map(|n| shard.planned(EVENT, &n.to_string(), rename(n))).collect();
        assert_eq!(shard.transact(of(all)).reply, Reply::Done);
    };
    rename_all(&mut shard, 0);
    let old = position(&shard, "busy");
    rename_all(&mut shard, 1);
    let recent = position(&shard, "busy");
    let rounds = REMOVALS_PER_KIND_MAX as usize / RESOURCES_PER_ENTRY_MAX;
    (2..2 + rounds).for_each(|round| rename_all(&mut shard, round));

    assert_eq!([news(&shard, "busy", &old), news(&shard, "gone", &gone)], [None, None]);
    let missed = page(&shard, "busy", Some(&recent), usize::MAX).unwrap().changes.len();
    assert_eq!(missed, REMOVALS_PER_KIND_MAX as usize + RESOURCES_PER_ENTRY_MAX);
    assert_eq!(dav::collections(&shard.rows, ANN, EVENT).unwrap().len(), 2, "an empty collection leaves no row");
    let empty = position(&shard, "gone");
    shard.put_event("gone", resource("gone", "again", 1));
    shard.put_event("quiet", resource("quiet", "q", 2));
    assert_eq!(news(&shard, "gone", &gone), None);
    assert_eq!([news(&shard, "gone", &empty).unwrap(), news(&shard, "quiet", &quiet).unwrap()], ["+again", "+q"]);

    let first = page(&shard, "busy", None, 200).unwrap();
    let rest = page(&shard, "busy", Some(&first.position), 200).unwrap();
    assert_eq!((first.has_more, rest.changes.len(), rest.has_more), (true, RESOURCES_PER_ENTRY_MAX - 200, false));
}

#[test]
fn a_recovery_and_a_salvage_end_all_earlier_positions() {
    let salvage = MailboxCommand::Salvage { account: ANN, item: Salvaged::Counters { uidvalidity: 0 }.into() };
    for command in [MailboxCommand::Resync { is_first: true }, salvage] {
        let mut shard = Group::shard();
        shard.put_event("1", resource("a", "x", 1));
        shard.put_event("2", resource("a", "y", 2));
        // These rows lack the whole collection "b".
        let mut lost = shard.clone();
        lost.put_event("3", resource("b", "z", 3));
        let (whole, partial) = (position(&shard, "a"), page(&shard, "a", None, 1).unwrap().position);
        let history = dav::history(&shard.rows, ANN).unwrap();
        shard.run(command);
        assert_ne!(dav::history(&shard.rows, ANN).unwrap(), history);
        assert_eq!([news(&shard, "a", &whole), news(&shard, "a", &partial)], [None, None]);
        shard.put_event("4", resource("b", "w", 4));
        assert_eq!(news(&shard, "b", &position(&lost, "b")), None);

        let first = page(&shard, "a", None, 1).unwrap();
        assert_eq!(news(&shard, "a", &first.position).unwrap(), "+y");
        let since = position(&shard, "a");
        assert_eq!(since.modseq, dav::collection(&shard.rows, ANN, EVENT, "a").unwrap().state);
        shard.change_resource(EVENT, "1", removal());
        assert_eq!(news(&shard, "a", &since).unwrap(), "-x");
    }
}

#[test]
fn a_month_and_an_empty_sync_cost_the_same_with_ten_times_the_years() {
    let cost = |days: i64| {
        let mut shard = Group::shard();
        let event = |day: i64| {
            let span = Some(Span { start: -day * DAY, end: (if day % 7 == 0 { 30 } else { 2 } - day) * DAY });
            Put(Resource { uid: None, span, ..resource("a", &day.to_string(), 1) })
        };
        for days in Vec::from_iter(0..days).chunks(RESOURCES_PER_ENTRY_MAX) {
            let all = days.iter().map(|day| shard.planned(EVENT, &day.to_string(), event(*day))).collect();
            shard.transact(of(all));
        }
        let (since, rows) = (position(&shard, "a"), Counting::new(&shard.rows));
        let found = dav::overlapping(&rows, ANN, EVENT, "a", Span { start: -90 * DAY, end: -60 * DAY }).unwrap();
        assert_eq!(dav::changes(&rows, ANN, EVENT, "a", Some(&since), 9).unwrap().unwrap().changes, []);
        (found.len(), rows.total())
    };
    let (found, rows) = cost(500);
    assert!(found > 30 && rows < 2 * found, "{found} events, {rows} rows");
    assert_eq!(cost(5_000), (found, rows));
}
