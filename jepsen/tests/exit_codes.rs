//! Each outcome has its exit code, and no error has one that CI repeats.

use std::fs;
use std::process::{Command, Output};

const ERROR: i32 = 2;
const INCONCLUSIVE: i32 = 75;

/// Runs it in an empty directory, with a node that exits at once.
fn jepsen(arguments: &str, history: &str) -> (i32, String) {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("history.edn"), history).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_jepsen"));
    command.args(arguments.split(' ')).current_dir(directory.path()).env("MAILNODE_BINARY", "/bin/false");
    let Output { status, stdout, stderr } = command.output().unwrap();
    (status.code().unwrap(), String::from_utf8([stdout, stderr].concat()).unwrap())
}

/// One acknowledged message, a final read that finds `found`, and a fault with this evidence.
fn history(found: &str, evidence: u32) -> String {
    let client = r#":process 1 :workload :set :node "n1""#;
    let harness = ":process :nemesis :type :info :time 9";
    format!(
        r#"{{{client} :type :invoke :f :add :value {{:mailbox 0 :element 7}} :time 1}}
           {{{client} :type :ok :f :add :value {{:mailbox 0 :element 7}} :time 2}}
           {{{client} :type :invoke :f :final-read :value {{:mailbox 0}} :time 5}}
           {{{client} :type :ok :f :final-read :value {{:elements [{found}]}} :time 6}}
           {{{harness} :f :run :value {{:faults ["kill-one"] :workloads ["set"] :length-ms 1000 :nodes 1}}}}
           {{{harness} :f :fault :value {{:kind "kill-one" :from 3 :to 4 :evidence {evidence}}}}}"#
    )
}

#[test]
fn each_verdict_has_its_own_code() {
    for (found, evidence, expected) in [("7", 1, 0), ("", 1, 1), ("7", 0, INCONCLUSIVE), ("", 0, 1)] {
        let (code, output) = jepsen("check history.edn", &history(found, evidence));
        assert_eq!(code, expected, "{output}");
    }
}

#[test]
fn a_lasting_cut_without_a_check_of_availability_is_inconclusive() {
    let (code, output) = jepsen("check history.edn", &history("7", 1).replace("kill-one", "link"));
    assert!(code == INCONCLUSIVE && output.contains("never checked"), "{code}, {output}");
}

#[test]
fn bad_input_is_an_error_with_or_without_root() {
    for (arguments, history, message) in [
        ("run --minuts 1", "", "--minuts"),
        ("run --nemesis sloth", "", "no nemesis sloth"),
        ("run --nemesis zone --zones 2", "", "only with --zones 3"),
        ("run --zones 4", "", "more --zones than --nodes"),
        ("run --witness --nodes 2", "", "--witness needs --nodes 3"),
        ("run --nemesis link --nodes 2", "", "need --nodes 3"),
        ("run --workload sett", "", "no workload sett"),
        ("check missing.edn", "", "missing.edn"),
        ("check history.edn", "{:cut", "line 1"),
        ("check history.edn", "", "no operations"),
    ] {
        let (code, output) = jepsen(arguments, history);
        assert!(code == ERROR && output.contains(message), "{arguments}: {code}, {output}");
    }
}

#[test]
#[ignore = "needs root, ip and iptables"]
fn a_cluster_that_never_forms_is_an_error() {
    let (code, output) = jepsen("run --workload set --nemesis kill-one --nodes 1", "");
    assert_eq!(code, ERROR, "{output}");
}
