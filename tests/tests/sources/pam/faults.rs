//! Broken modules and missing files are temporary failures that leave no process behind.

use super::machine::{Machine, PASSWORD};
use super::{ADD, ANN, REJECTED, UNAVAILABLE, assert_fails, run, sync};
use crate::sources::kit::{Outcome, Protocol, assert_password, by_password};
use clients::imap::Imap;
use std::fs;
use std::process::Command;
use tests::cluster::{PATIENCE, wait_until};

/// Compiles the module, and returns its line in a service's file.
fn faulty_module(machine: &Machine) -> String {
    tests::programs::require(&["cc"]);
    let (source, module) = (machine.path("faulty.c"), machine.path("faulty.so"));
    fs::write(&source, include_str!("faulty.c")).unwrap();
    assert!(Command::new("cc").args(["-shared", "-fPIC", "-o", &module, &source]).status().unwrap().success());
    format!("auth requisite {module}")
}

#[test]
#[ignore = "needs pam_wrapper, nss_wrapper, cc and curl"]
fn a_broken_stack_is_never_a_wrong_password() {
    let machine = Machine::new();
    let faulty = faulty_module(&machine);
    machine.write("libpam.so.0", "");
    let node = machine.node();
    let assert_unavailable = |step, cause| {
        assert_fails(&node, ANN, PASSWORD, (UNAVAILABLE, step, cause));
        assert_eq!(by_password(&node, Protocol::Imap, ANN, PASSWORD), Outcome::Temporary, "{cause}");
    };
    run(&node, &format!("{ADD} --no-probe"));
    assert_unavailable("libpam", "libpam.so.0");
    fs::remove_file(machine.path("libpam.so.0")).unwrap();
    sync(&node);
    fs::rename(machine.path("pam.d/mailnode"), machine.path("pam.d/other")).unwrap();
    assert_unavailable("service", "pam.d/mailnode");
    for (line, step, cause) in [
        (format!("{faulty} crash").as_str(), "helper", "SIGSEGV"),
        (format!("{faulty} exit").as_str(), "helper", "crashed"),
        ("auth required pam_absent.so", "password", "Module is unknown"),
        ("auth requisite pam_debug.so auth=authinfo_unavail", "password", "cannot retrieve"),
        ("account requisite pam_debug.so acct=system_err", "account check", "System error"),
    ] {
        machine.set_first_module(line);
        assert_unavailable(step, cause);
    }
    machine.set_first_module(&format!("{faulty} print"));
    assert_password(&node, ANN, PASSWORD, Outcome::Accepted);
    assert_fails(&node, ANN, "wrong", (REJECTED, "password", "Authentication failure"));
    assert!(!node.log().contains("chatter"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_hanging_module_ends_with_the_request_or_the_node() {
    let machine = Machine::new();
    machine.set_first_module(&format!("{} hang {}", faulty_module(&machine), machine.path("pids")));
    let pids = || fs::read_to_string(machine.path("pids")).unwrap_or_default();
    let state = |pid: &str| fs::read_to_string(format!("/proc/{pid}/stat"));
    let mut node = machine.node();
    run(&node, &format!("{ADD} --timeout 2s --no-probe"));
    sync(&node);
    assert_fails(&node, ANN, PASSWORD, (UNAVAILABLE, "helper", "hangs"));
    assert_password(&node, ANN, PASSWORD, Outcome::Temporary);
    wait_until("the processes are reaped", PATIENCE, || pids().split_whitespace().all(|pid| state(pid).is_err()));

    run(&node, "auth set pam --timeout 30s");
    machine.write("pids", "");
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.start(&format!("LOGIN {ANN} \"{PASSWORD}\"")).unwrap();
    wait_until("the module hangs", PATIENCE, || pids().lines().count() == 2);
    node.kill();
    // In a container, nothing may reap the orphaned supervisor.
    let is_running = |pid: &str| state(pid).is_ok_and(|stat| !stat.contains(") Z "));
    wait_until("the processes end", PATIENCE, || !pids().split_whitespace().any(is_running));
}
