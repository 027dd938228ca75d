//! A broken link must be no worse than a dead server. Once the cluster has had time to adapt to a cut, some node is
//! ready, every ready node serves every account, and leadership does not flap. Judges what [`crate::probe`] recorded.

use super::Verdict;
use crate::history::{Kind, Operation, Value};
use std::collections::BTreeMap;

/// The probe's name among the workloads of a history and a report.
pub const NAME: &str = "available";
/// `/readyz` of one node. Like the other operations, it names its `cut`.
pub const READY: &str = "ready";
/// A delivery to an `account` through a ready node, and a login there that finds the message.
pub const SERVE: &str = "serve";
/// One sample of `[group term]` for all groups.
pub const TERMS: &str = "terms";

/// A group flaps if its term is higher than before in this many samples. One election is no flapping: a busy machine
/// causes some, and so does a late transfer of leadership. A split vote raises the term twice, but at one time.
const FLAPPING_RISES: usize = 2;

/// Judges the probes of all cuts. Undecided if there was none, or if one could not have seen flapping.
pub fn check(operations: &[Operation<'_>]) -> Verdict {
    let mut cuts: BTreeMap<&str, Vec<&Operation<'_>>> = BTreeMap::new();
    for operation in operations {
        cuts.entry(text(operation, "cut")).or_default().push(operation);
    }

    let mut verdict = Verdict::default();
    verdict.count("cuts", cuts.len());
    if cuts.is_empty() {
        verdict.undecided = Some("availability was never checked during a cut".to_owned());
    }
    for (cut, operations) in cuts {
        let of = |f: &str| operations.iter().copied().filter(|operation| operation.invoke.f == f).collect::<Vec<_>>();
        check_readiness(cut, &of(READY), &mut verdict);
        check_terms(cut, &of(TERMS), &mut verdict);
        check_service(cut, &of(SERVE), &mut verdict);
    }
    verdict
}

fn check_readiness(cut: &str, asked: &[&Operation<'_>], verdict: &mut Verdict) {
    let unready: Vec<_> = asked.iter().filter(|operation| operation.kind() != Kind::Ok).collect();
    verdict.count("ready", asked.len() - unready.len());
    verdict.count("not-ready", unready.len());
    if unready.len() == asked.len() {
        let replies: Vec<_> = unready.iter().map(|it| format!("n{}: {}", it.invoke.node + 1, reply(it))).collect();
        verdict.violation(format!("{cut}: no node is ready: {}", replies.join("; ")));
    }
}

/// One violation for each node and reply, so that the first cut does not fill the report.
fn check_service(cut: &str, tried: &[&Operation<'_>], verdict: &mut Verdict) {
    let mut failed: BTreeMap<(usize, &str), Vec<&str>> = BTreeMap::new();
    for operation in tried {
        if operation.kind() == Kind::Ok {
            verdict.count("served", 1);
        } else {
            verdict.count("not-served", 1);
            failed.entry((operation.invoke.node, reply(operation))).or_default().push(text(operation, "account"));
        }
    }
    for ((node, reply), accounts) in failed {
        verdict.violation(format!("{cut}: n{} is ready but fails {}: {reply}", node + 1, accounts.join(", ")));
    }
}

fn check_terms(cut: &str, sampled: &[&Operation<'_>], verdict: &mut Verdict) {
    let samples: Vec<&Value> = sampled.iter().filter_map(|operation| operation.result()).collect();
    if samples.len() <= FLAPPING_RISES {
        verdict.undecided = Some(format!("{cut}: only {} samples of the terms", samples.len()));
    }

    // Each group's first term and every new maximum. A sample is lower if the node with the highest did not answer.
    let mut rising: BTreeMap<i64, Vec<i64>> = BTreeMap::new();
    for pair in samples.iter().flat_map(|sample| sample.list()) {
        let [Value::Int(group), Value::Int(term)] = pair.list() else { continue };
        let terms = rising.entry(*group).or_default();
        if terms.last() < Some(term) {
            terms.push(*term);
        }
    }
    verdict.count("term-rises", rising.values().map(|terms| terms.len() - 1).sum());

    rising.retain(|_, terms| terms.len() > FLAPPING_RISES);
    if !rising.is_empty() {
        verdict.violation(format!("{cut}: leadership flaps; terms by group: {rising:?}"));
    }
}

fn text<'a>(operation: &Operation<'a>, name: &str) -> &'a str {
    if let Value::Text(text) = operation.invoke.value.get(name) { text } else { "" }
}

fn reply<'a>(operation: &Operation<'a>) -> &'a str {
    operation.end.and_then(|end| end.error.as_deref()).unwrap_or("no reply")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::made::operation;
    use crate::history::{Entry, operations};

    const OK: Result<Value, &str> = Ok(Value::Nil);
    const STEADY: [i64; 3] = [4, 4, 4];

    fn done(cut: &str, f: &'static str, node: usize, outcome: Result<Value, &str>) -> [Entry; 2] {
        let asked = Value::map([("cut", cut.into()), ("account", "ann".into())]);
        let error = outcome.as_ref().err().map(|error| (*error).to_owned());
        let end = outcome.map_or((Kind::Info, Value::Nil), |result| (Kind::Ok, result));
        let [invoke, end] = operation(1, f, asked, end, (0, 0));
        [Entry { node, ..invoke }, Entry { node, error, ..end }]
    }

    /// n1 is not ready. n2 answers `/readyz`, and then its client, as given. Group 7 has these terms.
    fn probe(cut: &str, ready: Result<Value, &str>, served: Result<Value, &str>, terms: &[i64]) -> Vec<Entry> {
        let serve = ready.is_ok().then(|| done(cut, SERVE, 1, served));
        let sample = |term: &i64| Value::List(vec![Value::ints([0, 9]), Value::ints([7, *term])]);
        let samples = terms.iter().map(|term| done(cut, TERMS, 0, Ok(sample(term))));
        let asked = [done(cut, READY, 0, Err("503")), done(cut, READY, 1, ready)];
        asked.into_iter().chain(serve).chain(samples).flatten().collect()
    }

    fn judged(entries: &[Entry]) -> Verdict {
        check(&operations(entries, "w"))
    }

    #[test]
    fn one_ready_node_that_serves_is_enough() {
        let verdict = judged(&probe("a", OK, OK, &STEADY));
        assert!(verdict.is_valid(), "{verdict:?}");
    }

    #[test]
    fn a_refusal_by_a_ready_node_is_reported_with_cut_node_account_and_reply() {
        let verdict = judged(&probe("a", OK, Err("SMTP: 451"), &STEADY));
        assert_eq!(verdict.violations, ["a: n2 is ready but fails ann: SMTP: 451"]);
    }

    #[test]
    fn every_cut_needs_a_ready_node() {
        let entries = [probe("a", OK, OK, &STEADY), probe("b", Err("closed"), OK, &STEADY)].concat();
        assert_eq!(judged(&entries).violations, ["b: no node is ready: n1: 503; n2: closed"]);
    }

    #[test]
    fn terms_may_rise_once_in_each_cut() {
        let violations = |terms: &[i64]| judged(&probe("a", OK, OK, terms)).violations;
        assert_eq!(violations(&[4, 5, 5, 6]), ["a: leadership flaps; terms by group: {7: [4, 5, 6]}"]);
        assert!(violations(&[4, 6, 6, 6]).is_empty(), "one election with a split vote");
        assert!(violations(&[5, 4, 5, 4, 5]).is_empty(), "a node did not always answer");
        assert!(judged(&[probe("a", OK, OK, &[4, 5, 5]), probe("b", OK, OK, &[6, 7, 7])].concat()).is_valid());
    }

    #[test]
    fn without_a_probe_or_enough_terms_nothing_is_decided() {
        for entries in [Vec::new(), probe("a", OK, OK, &[4, 4])] {
            let verdict = judged(&entries);
            assert!(verdict.undecided.is_some() && verdict.violations.is_empty(), "{verdict:?}");
        }
    }
}
