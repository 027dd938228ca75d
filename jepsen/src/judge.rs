//! The verdict on a run, from its history alone: what the checkers find, whether the planned faults fired and enough
//! was acknowledged, and what the harness saw of the cluster. `run` judges what it has just recorded, `check` a saved
//! file.

use crate::check::availability;
use crate::check::coverage::{self, Fault};
use crate::client::sink::Sink;
use crate::history::{Entry, Value, operations};
use crate::report::{self, Report};
use crate::workload::{self, Workload};
use anyhow::Result;
use std::collections::{BTreeMap, BTreeSet};

/// The run as it was planned: see [`Plan`].
const RUN: &str = "run";
/// One fault as it was done.
const FAULT: &str = "fault";
/// Something wrong with the cluster that no workload's checker sees.
const CLUSTER: &str = "cluster";
/// How long the cluster took to be whole after the last fault, milliseconds.
const WHOLE: &str = "whole";

/// What the verdict needs to know of the plan.
pub struct Plan {
    /// The command line that repeats the run.
    pub command: String,
    /// Under which circumstances, in words.
    pub circumstances: String,
    /// Kinds of faults.
    pub kinds: Vec<String>,
    /// Names of workloads.
    pub workloads: Vec<String>,
    /// How long clients worked.
    pub length_ms: i64,
    /// How many nodes served clients.
    pub nodes: usize,
}

/// What the harness adds to a history at its end, so that it can be judged again.
pub fn notes(plan: &Plan, faults: &[Fault], cluster: &[String], whole_ms: Option<u64>) -> Vec<(&'static str, Value)> {
    let texts = |all: &[String]| Value::List(all.iter().map(|text| text.as_str().into()).collect());
    let number = |number: u64| Value::Int(i64::try_from(number).unwrap_or(i64::MAX));
    let run = Value::map([
        ("command", plan.command.as_str().into()),
        ("circumstances", plan.circumstances.as_str().into()),
        ("faults", texts(&plan.kinds)),
        ("workloads", texts(&plan.workloads)),
        ("length-ms", plan.length_ms.into()),
        ("nodes", number(plan.nodes as u64)),
    ]);
    let fault = |fault: &Fault| {
        let (from, to) = fault.time;
        let value = Value::map([
            ("kind", fault.kind.into()),
            ("from", number(from)),
            ("to", number(to)),
            ("what", fault.what.as_str().into()),
            ("evidence", number(fault.evidence)),
        ]);
        (FAULT, value)
    };
    let wrong = cluster.iter().map(|wrong| (CLUSTER, wrong.as_str().into()));
    let whole = whole_ms.map(|whole| (WHOLE, number(whole)));
    std::iter::once((RUN, run)).chain(faults.iter().map(fault)).chain(wrong).chain(whole).collect()
}

/// Judges a history.
///
/// # Errors
/// When it names an unknown workload, or none.
pub fn judge(entries: &[Entry]) -> Result<Report> {
    let noted = |name: &'static str| {
        entries.iter().filter(move |entry| entry.workload == "nemesis" && entry.f == name).map(|entry| &entry.value)
    };
    let plan = noted(RUN).next().map(plan_of);
    let names = plan.as_ref().map_or_else(|| workloads_in(entries), |plan| plan.workloads.clone());
    anyhow::ensure!(!names.is_empty(), "the history has no operations");
    let minutes = plan.as_ref().map_or(0.0, |plan| plan.length_ms as f64 / 60_000.0);
    let workloads: Vec<Box<dyn Workload>> =
        names.iter().map(|name| workload::by_name(name, minutes, &Sink::default())).collect::<Result<_>>()?;
    let mut verdicts: BTreeMap<_, _> = workloads
        .iter()
        .map(|workload| (workload.name(), workload.check(&operations(entries, workload.name()))))
        .collect();
    let faults: Vec<Fault> = noted(FAULT).map(fault_of).collect();
    let writes = workloads.iter().map(|workload| (workload.name(), workload.writes())).collect();
    let nodes = plan.as_ref().map_or(0, |plan| plan.nodes);
    let rejected = plan.as_ref().map_or_else(Vec::new, |plan| {
        let kinds: Vec<&str> = plan.kinds.iter().map(String::as_str).collect();
        coverage::check(&kinds, &faults, &verdicts, minutes)
    });
    if plan.iter().flat_map(|plan| &plan.kinds).any(|kind| crate::nemesis::is_lasting_cut(kind)) {
        verdicts.insert(availability::NAME, availability::check(&operations(entries, availability::NAME)));
    }
    let unknown = || "a history of an earlier release: whether its faults fired is not known".to_owned();
    let (command, circumstances) =
        plan.map_or_else(|| (String::new(), unknown()), |plan| (plan.command, plan.circumstances));
    Ok(Report {
        command,
        circumstances,
        verdicts,
        cluster: noted(CLUSTER).map(text_of).collect(),
        rejected,
        recovery: report::times(entries, &faults, &writes, nodes),
        faults,
        whole_ms: noted(WHOLE).next().map(number_of),
    })
}

fn workloads_in(entries: &[Entry]) -> Vec<String> {
    let names: BTreeSet<&str> = entries.iter().map(|entry| entry.workload).filter(|name| *name != "nemesis").collect();
    names.into_iter().map(str::to_owned).collect()
}

fn text_of(value: &Value) -> String {
    if let Value::Text(text) = value { text.clone() } else { value.to_string() }
}

fn number_of(value: &Value) -> u64 {
    value.int().and_then(|number| u64::try_from(number).ok()).unwrap_or_default()
}

fn plan_of(value: &Value) -> Plan {
    let texts = |name| value.get(name).list().iter().map(text_of).collect();
    Plan {
        command: text_of(value.get("command")),
        circumstances: text_of(value.get("circumstances")),
        kinds: texts("faults"),
        workloads: texts("workloads"),
        length_ms: value.get("length-ms").int().unwrap_or_default(),
        nodes: usize::try_from(number_of(value.get("nodes"))).unwrap_or_default(),
    }
}

fn fault_of(value: &Value) -> Fault {
    let kind = text_of(value.get("kind"));
    let known = crate::nemesis::KINDS.iter().map(|(known, _)| *known).find(|known| *known == kind);
    Fault {
        kind: known.unwrap_or("unknown"),
        time: (number_of(value.get("from")), number_of(value.get("to"))),
        what: text_of(value.get("what")),
        evidence: number_of(value.get("evidence")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::made::{history, operation};
    use crate::history::{Kind, read, write};
    use crate::report::Ended;

    /// A run of the workload `set`: twenty messages, and a last read that shows `shown` of them.
    fn recorded(shown: i64, evidence: u64, cluster: &[String]) -> Vec<Entry> {
        let mailbox = ("mailbox", Value::Int(0));
        let add = |n: i64| {
            let element = Value::map([mailbox.clone(), ("element", n.into())]);
            operation(1, "add", element.clone(), (Kind::Ok, element), (n as u64 * 10, n as u64 * 10 + 5))
        };
        let seen = Value::map([("elements", Value::ints(0..shown))]);
        let last = operation(1, "final-read", Value::map([mailbox.clone()]), (Kind::Ok, seen), (900, 950));
        let mut entries = history((0..20).map(add).chain([last]).collect());
        entries.iter_mut().for_each(|entry| entry.workload = "set");
        let plan = Plan {
            command: "jepsen run".into(),
            circumstances: "one node".into(),
            kinds: vec!["kill-one".into()],
            workloads: vec!["set".into()],
            length_ms: 6_000,
            nodes: 1,
        };
        let fault = Fault { kind: "kill-one", time: (100, 200), what: "n1".into(), evidence };
        for (f, value) in notes(&plan, &[fault], cluster, Some(7)) {
            entries.push(Entry {
                process: 0,
                kind: Kind::Info,
                workload: "nemesis",
                f,
                value,
                time: 1_000,
                node: 0,
                error: None,
            });
        }
        entries
    }

    /// The end as `run` would give it, and as `check` gives it for the saved file.
    fn both(entries: &[Entry]) -> [Ended; 2] {
        let mut bytes = Vec::new();
        write(entries, &mut bytes).unwrap();
        let saved = read(&String::from_utf8(bytes).unwrap()).unwrap();
        [judge(entries).unwrap(), judge(&saved).unwrap()].map(|report| report.ended())
    }

    #[test]
    fn a_saved_history_is_judged_as_the_run_was() {
        assert_eq!(both(&recorded(20, 1, &[])), [Ended::Valid; 2]);
        assert_eq!(both(&recorded(19, 1, &[])), [Ended::Violated; 2], "a lost message");
        assert_eq!(both(&recorded(20, 1, &["n1 ended by itself".into()])), [Ended::Violated; 2]);
        assert_eq!(both(&recorded(20, 0, &[])), [Ended::Inconclusive; 2], "the fault did not fire");
        let report = judge(&recorded(20, 1, &[])).unwrap();
        assert_eq!((report.whole_ms, report.faults.len()), (Some(7), 1));
    }
}
