//! Conditional updates, and clients that follow them by sync. No two updates win on one ETag, each acknowledged one is
//! in the final reads and no refused one anywhere, and a complete sync leaves no earlier one unreported.
//! O(elements reported + clients × updates).

use super::Verdict;
use crate::history::{Kind, Operation, Value};
use std::collections::{BTreeSet, HashMap, HashSet};

/// Operations: `put` with `event`, `etag` and an `element` that no other has; `sync` with `client`, giving the
/// `elements` of changed events and whether it is `complete`; `final-read` giving all `elements`.
pub fn check(operations: &[Operation<'_>]) -> Verdict {
    let mut verdict = Verdict::default();
    let (mut acknowledged, mut refused, mut winners) = (Vec::new(), HashSet::new(), HashMap::new());
    for put in operations.iter().filter(|operation| operation.invoke.f == "put") {
        let value = &put.invoke.value;
        let Some(element) = value.get("element").int() else { continue };
        match put.kind() {
            Kind::Ok => {
                acknowledged.push((put.done(), element));
                let version = format!("ETag {} of event {}", value.get("etag"), value.get("event"));
                if let Some(other) = winners.insert(version.clone(), element) {
                    verdict.violation(format!("updates {other} and {element} have both won on {version}"));
                }
            }
            Kind::Fail => refused.extend([element]),
            _ => verdict.count("unknown", 1),
        }
    }
    acknowledged.sort_unstable();
    verdict.count("acknowledged", acknowledged.len());
    verdict.count("refused", refused.len());

    let (mut lost, mut shown, mut final_reads) = (BTreeSet::new(), BTreeSet::new(), 0);
    for read in operations.iter().filter(|operation| operation.invoke.f != "put") {
        let Some(result) = read.result() else { continue };
        let seen: HashSet<i64> = result.get("elements").numbers().collect();
        shown.extend(seen.intersection(&refused).copied());
        if read.invoke.f == "final-read" {
            lost.extend(acknowledged.iter().map(|(_, element)| *element).filter(|element| !seen.contains(element)));
            final_reads += 1;
        }
    }
    lost.iter().for_each(|element| verdict.violation(format!("acknowledged update {element} is LOST")));
    shown.iter().for_each(|element| verdict.violation(format!("refused update {element} was read")));
    verdict.count("final-reads", final_reads);
    if final_reads == 0 {
        verdict.undecided = Some("no final read".to_owned());
    }
    acknowledged.retain(|(_, element)| !lost.contains(element));
    check_syncs(operations, &acknowledged, &mut verdict);
    verdict
}

/// `acknowledged` has times and elements, sorted.
fn check_syncs(operations: &[Operation<'_>], acknowledged: &[(u64, i64)], verdict: &mut Verdict) {
    // What each client was told, and how many of the updates were compared with that.
    let mut clients: HashMap<Option<i64>, (HashSet<i64>, usize)> = HashMap::new();
    for sync in operations.iter().filter(|operation| operation.invoke.f == "sync") {
        let Some(result) = sync.result() else { continue };
        let (reported, compared) = clients.entry(sync.invoke.value.get("client").int()).or_default();
        reported.extend(result.get("elements").numbers());
        if *result.get("complete") != Value::Bool(true) {
            continue;
        }
        let due = acknowledged.partition_point(|(done, _)| *done < sync.invoke.time);
        for (_, element) in acknowledged[*compared..due].iter().filter(|(_, element)| !reported.contains(element)) {
            let (node, at) = (sync.invoke.node + 1, sync.invoke.time / 1_000_000);
            verdict.violation(format!("a sync has MISSED update {element} (at {at} ms, node n{node})"));
        }
        *compared = due;
        verdict.count("syncs", 1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::made::{history, operation};
    use crate::history::{Entry, operations};

    fn put(element: i64, etag: &str, kind: Kind, at: u64) -> [Entry; 2] {
        let value = Value::map([("event", Value::Int(0)), ("element", element.into()), ("etag", etag.into())]);
        operation(1, "put", value.clone(), (kind, value), (at, at + 5))
    }

    fn report(f: &'static str, client: i64, elements: &[i64], is_complete: bool, at: u64) -> [Entry; 2] {
        let elements = Value::ints(elements.iter().copied());
        let result = Value::map([("elements", elements), ("complete", is_complete.into())]);
        operation(2, f, Value::map([("client", client.into())]), (Kind::Ok, result), (at, at + 1))
    }

    /// Update 1 is acknowledged first, and the final read has `last`.
    fn violations(mut all: Vec<[Entry; 2]>, last: &[i64]) -> Vec<String> {
        all.extend([put(1, "a", Kind::Ok, 0), report("final-read", 0, last, true, 90)]);
        let entries = history(all);
        check(&operations(&entries, "w")).violations
    }

    fn assert_one(found: &[String], word: &str) {
        assert!(found.len() == 1 && found[0].contains(word), "{found:?}");
    }

    #[test]
    fn unknown_updates_may_or_may_not_have_happened() {
        for last in [&[1][..], &[1, 2]] {
            let all = vec![put(2, "b", Kind::Info, 10), put(3, "a", Kind::Fail, 20)];
            assert_eq!(violations(all, last), [] as [&str; 0]);
        }
    }

    #[test]
    fn a_lost_update_is_found() {
        assert_one(&violations(vec![put(2, "b", Kind::Ok, 10)], &[2]), "update 1 is LOST");
    }

    #[test]
    fn two_winners_on_one_etag_are_found() {
        assert_one(&violations(vec![put(2, "a", Kind::Ok, 10)], &[1, 2]), "both won");
    }

    #[test]
    fn a_refused_update_that_was_made_is_found() {
        assert_one(&violations(vec![put(2, "b", Kind::Fail, 10)], &[1, 2]), "refused update 2");
    }

    #[test]
    fn a_sync_may_leave_out_what_is_concurrent_beyond_its_limit_or_reported_before() {
        let syncs = [(&[][..], true, 2), (&[], false, 10), (&[1], true, 20), (&[], true, 30)];
        let all = syncs.map(|(elements, is_complete, at)| report("sync", 0, elements, is_complete, at));
        assert_eq!(violations(all.into(), &[1]), [] as [&str; 0]);
    }

    #[test]
    fn a_missed_change_is_found_even_if_it_comes_later_or_to_another_client() {
        let all = [(7, &[1][..], 10), (0, &[], 20), (0, &[1], 30)];
        let all = all.map(|(client, elements, at)| report("sync", client, elements, true, at));
        assert_one(&violations(all.into(), &[1]), "MISSED update 1");
    }

    #[test]
    fn without_a_final_read_nothing_is_decided() {
        let entries = history(vec![put(1, "a", Kind::Ok, 0)]);
        assert!(!check(&operations(&entries, "w")).is_valid());
    }
}
