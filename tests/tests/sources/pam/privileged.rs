//! The helper behind its socket: what it refuses to do for a node, and pam_unix with a private `/etc`.

use super::machine::{HASH, Machine, PASSWORD};
use super::{ADD, ANN, BOB, CAT, REJECTED, UNAVAILABLE, assert_fails, run, sync};
use crate::sources::kit::{Outcome, Protocol, assert_password, by_password};
use serde_json::{Value, json};
use std::fs::{self, Permissions};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::os::unix::net::UnixStream;
use std::process::Command;

/// The lines of Debian's `common-auth` and `common-account`.
const DEBIAN_STACK: &str = "\
auth [success=1 default=ignore] pam_unix.so nullok
auth requisite pam_deny.so
auth required pam_permit.so
account [success=1 new_authtok_reqd=done default=ignore] pam_unix.so
account requisite pam_deny.so
account required pam_permit.so
";

#[test]
#[ignore = "needs pam_wrapper and nss_wrapper"]
fn the_helper_keeps_its_own_policy() {
    let machine = Machine::new();
    // Any password passes, so each refusal is the helper's.
    machine
        .write("pam.d/mailnode", "auth required pam_succeed_if.so rhost = 127.0.0.7\naccount required pam_permit.so\n");
    let _helper = machine.listen();
    assert_eq!(fs::metadata(machine.path("socket")).unwrap().mode() & 0o077, 0);
    let ask = |start: u32, action: Value| {
        let mut stream = UnixStream::connect(machine.path("socket")).unwrap();
        let request = json!({ "uids": { "start": start, "end": u32::MAX }, "action": action });
        stream.write_all(format!("{request}\n").as_bytes()).unwrap();
        BufReader::new(stream).lines().next().unwrap().unwrap()
    };
    let login = |name: &str, password: &str| json!({ "authenticate": { "name": name, "password": password, "peer": "127.0.0.7" } });
    assert!(ask(1000, login("ann", "any")).contains("\"Ok\""));
    for name in ["root", "daemon", "nobody", "0", "1000", "", "*", "a*", "ann(", "an\\n", "ann\0", "ann\n", "--help"] {
        assert!(ask(1000, login(name, "any")).contains("rejected"), "{name:?}");
    }
    for password in ["", "any\0more"] {
        assert!(ask(1000, login("ann", password)).contains("rejected"), "{password:?}");
    }
    assert!(ask(0, login("root", "any")).contains("no uid below 1000"));
    assert!(ask(1000, login("ann", &"a".repeat(65_536))).contains("limit of 65536 bytes"));
    let mut with_service = login("ann", "any");
    with_service["authenticate"]["service"] = "su".into();
    assert!(ask(1000, with_service).contains("invalid request"));
    let listing = ask(1000, "list".into());
    assert!(listing.contains("ann") && !listing.contains("root") && !listing.contains('$'), "{listing}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn pam_unix_works_with_privileges_and_is_unavailable_without() {
    let machine = Machine::new();
    let with_capabilities = |capabilities: &str| {
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", r#"mount --bind "$0" /etc && exec "$@""#, &machine.path("")]);
        command.args(["setpriv", "--no-new-privs", "--inh-caps=-all", &format!("--bounding-set={capabilities}")]);
        command.arg(tests::node::binary());
        command
    };
    let tried = with_capabilities("-all").arg("--version").output().expect("needs unshare");
    assert!(tried.status.success(), "needs root to mount a file system: {tried:?}");
    machine.write("nsswitch.conf", "passwd: files\ngroup: files\nshadow: files\n");
    machine.write("pam.d/common", DEBIAN_STACK);
    machine.write("pam.d/mailnode", "@include common\n");
    machine.replace(&format!("bob:{HASH}"), "bob:");
    machine.replace(&format!("cat:{HASH}:19000"), &format!("cat:{HASH}:0"));
    fs::set_permissions(machine.path("shadow"), Permissions::from_mode(0o000)).unwrap();

    // As in docs/mailnode-pam@.service.
    let helper = machine.listen_with(with_capabilities("-all,+dac_read_search,+audit_write"));
    let node = machine.node();
    run(&node, ADD);
    assert_eq!(sync(&node)["created"], 3);
    assert_password(&node, ANN, PASSWORD, Outcome::Accepted);
    assert_fails(&node, ANN, "wrong", (REJECTED, "password", "Authentication failure"));
    assert_fails(&node, BOB, "any", (REJECTED, "password", "Authentication failure"));
    assert_fails(&node, CAT, PASSWORD, (REJECTED, "account check", "new one required"));

    drop(helper);
    let _helper = machine.listen_with(with_capabilities("-all"));
    assert_fails(&node, ANN, PASSWORD, (UNAVAILABLE, "shadow", "mailnode-pam.socket"));
    assert_eq!(by_password(&node, Protocol::Imap, CAT, PASSWORD), Outcome::Temporary);
}
