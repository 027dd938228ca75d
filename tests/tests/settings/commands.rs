//! The commands on one node: refusals, sources, files, secrets and the history.

use super::{assert_has, json, listed, run};
use serde_json::json;
use std::fs;
use tempfile::TempDir;
use tests::node::Node;

/// Long enough for the key in the zone of a DNS list.
const SECRET: &str = "opensesameopensesameopen";

fn start() -> (TempDir, Node) {
    let folder = tempfile::tempdir().unwrap();
    let node = Node::start_with(&folder.path().join("data"), &["--dns", "127.0.0.1:9"]).unwrap();
    (folder, node)
}

fn write(folder: &TempDir, name: &str, text: &str) -> String {
    fs::write(folder.path().join(name), text).unwrap();
    folder.path().join(name).display().to_string()
}

fn refused(node: &Node, line: &str) -> String {
    let output = node.cli(&Vec::from_iter(line.split(' ')));
    assert!(matches!(output.status.code(), Some(1 | 2)), "{line}: {output:?}");
    String::from_utf8(output.stderr).unwrap()
}

#[test]
fn wrong_values_and_combinations_store_nothing() {
    let (folder, node) = start();
    run(&node, "settings set reject-score 9");
    run(&node, "settings set greylist true");
    let before = run(&node, "settings export");
    for (line, reason) in [
        ("set graylist true", "did you mean \"greylist\""),
        ("set hostname a.test", "belongs to one node"),
        ("set greylist perhaps", "expected true or false"),
        ("set relay a.test", "expected HOST:PORT"),
        ("set junk-score 1 2", "a single value"),
        ("set message-size 25", "from 64K to 80M"),
        ("set route a.test=127.0.0.1:9,A.test=127.0.0.1:9", "duplicate route"),
        ("set alert-to none a@example.org", "either addresses or none"),
        ("set public-hostname 192.0.2.1", "expected a host name"),
        ("set undelete-retention 1d", "--yes"),
        ("set reject-score never", "settings unset reject-score"),
        ("set spam-filter false", "require junk-score"),
    ] {
        assert_has(&refused(&node, &format!("settings {line}")), reason);
    }
    let routes: String = (0..10_000).map(|number| format!("'domain{number}.test=127.0.0.1:9',")).collect();
    for (text, reason) in [
        ("dane = true\njunk-score = 500", ":2: junk-score"),
        ("spam-filter = false\nreject-score = 5", "require junk-score"),
        ("dane = true\nalert-webhook = '(secret)'", "no such secret"),
        (&format!("dane = true\nroute = [{routes}]"), "256 KiB"),
        ("", "--yes"),
    ] {
        assert_has(&refused(&node, &format!("settings apply {}", write(&folder, "new", text))), reason);
    }
    assert_eq!((run(&node, "settings export"), &json(&node, "settings history")[0]["revision"]), (before, &json!(2)));
}

#[test]
fn secrets_are_never_shown_and_survive_export_and_apply() {
    let (folder, node) = start();
    write(&folder, "login", &format!("ann\r\n{SECRET}\r\n"));
    let text = format!(
        "relay = '127.0.0.1:9'\nrelay-login = 'login'\nroute = 'a.test=127.0.0.1:9'\n\
         route-login = '127.0.0.1:9=login'\nalert-webhook = 'http://127.0.0.1:9/{SECRET}'\n\
         dnsbl = ['{SECRET}.list.test=3', 'other.test']\njunk-score = 5\nundelete-retention = '720h'\n"
    );
    let original = write(&folder, "original", &text);
    let mut shown = run(&node, &format!("settings apply {original}"));
    let edited = write(&folder, "edited", &(run(&node, "settings export") + "dane = true\n"));
    run(&node, "settings set greylist true");
    for command in ["diff", "apply"] {
        assert_eq!(run(&node, &format!("settings {command} {edited}")), "- greylist true\n+ dane true\n");
    }
    assert_eq!(run(&node, &format!("settings diff {original}")), "- dane true\n");
    write(&folder, "login", "ann\nanother\n");
    assert_has(&run(&node, &format!("settings diff {original}")), "+ relay-login (secret)");
    for line in ["list", "list --json", "history", "history --json", "export"] {
        shown += &run(&node, &format!("settings {line}"));
    }
    shown += &refused(&node, &format!("settings set alert-webhook ftp://127.0.0.1/{SECRET}"));
    shown += &refused(&node, &format!("settings set dnsbl {SECRET}.list.test=0"));
    shown += &refused(&node, &format!("settings set relay ann:{SECRET}@127.0.0.1:9"));
    shown += &node.stop().1;
    assert!(!shown.contains(SECRET), "{shown}");
}

#[test]
fn each_value_names_its_source() {
    let folder = tempfile::tempdir().unwrap();
    let file = write(&folder, "node.toml", "greylist = true\njunk-score = 4\nrelay = '127.0.0.1:1'");
    // The harness sets the relay in the environment.
    let node = Node::start_with(&folder.path().join("data"), &["--config", &file, "--greylist=false"]).unwrap();
    assert!(!run(&node, "status").contains("settings differ"));
    run(&node, "settings set dane true");
    assert_has(&run(&node, "settings set junk-score 6"), "overridden on node mail: 4 (file)");
    assert_has(&run(&node, "status"), "settings differ on node mail: junk-score (file);");
    for (name, value, source) in [
        ("greylist", "false", "flag"),
        ("relay", "127.0.0.1:9", "environment"),
        ("junk-score", "4", "file"),
        ("dane", "true", "cluster"),
        ("spam-filter", "true", "default"),
        ("undelete-retention", "14d", "default"),
    ] {
        let item = listed(&node, name);
        assert_eq!((&item["value"], &item["source"]), (&json!([value]), &json!(source)), "{name}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn older_commands_share_the_rows_and_the_bounded_history() {
    let (_folder, node) = start();
    assert_eq!(json(&node, "undelete --retention")["retention_seconds"], 14 * 86_400);
    for days in 15..120 {
        run(&node, &format!("settings set undelete-retention {days}d"));
    }
    assert_eq!(json(&node, "undelete --retention")["retention_seconds"], 119 * 86_400);
    run(&node, "account from-check log");
    assert_eq!(listed(&node, "from-check")["value"], json!(["log"]));
    run(&node, "undelete --retention 200d");
    let history = json(&node, "settings history");
    assert_eq!((history.as_array().unwrap().len(), &history[0]["revision"]), (100, &json!(107)));
    assert_eq!(
        history[0]["changes"],
        json!([{ "name": "undelete-retention", "removed": ["119d"], "added": ["200d"] }])
    );
}

#[test]
fn an_archive_rule_ends_only_by_name_or_when_confirmed() {
    let (folder, node) = start();
    let rules = ["archive:example.org=vault@example.net", "archive-to:*=vault@example.net"];
    run(&node, &format!("route add {}", rules.join(" ")));
    let apply = format!("settings apply {}", write(&folder, "new", "greylist = false"));
    for line in [&apply, "settings unset route", &format!("settings set route {}", rules[1])] {
        assert_has(&refused(&node, line), &format!("{}; confirm with --yes", rules[0]));
    }
    assert_has(&refused(&node, "route add example.net=discard"), "archive vault@example.net would reach nobody");
    assert_eq!(listed(&node, "route")["value"], json!(rules));

    run(&node, &format!("settings apply {}", write(&folder, "same", &run(&node, "settings export"))));
    run(&node, "route remove archive-to:*");
    run(&node, &format!("{apply} --yes"));
    assert_eq!(listed(&node, "route")["value"], json!([]));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_stored_login_goes_to_another_relay_only_when_confirmed() {
    let (folder, node) = start();
    run(&node, "settings set relay 127.0.0.1:1");
    run(&node, &format!("settings set relay-login {}", write(&folder, "login", "ann\nsesame\n")));
    // The same host, as Postfix writes it.
    run(&node, "settings set relay [127.0.0.1]:9");
    let apply = |login| {
        format!("settings apply {}", write(&folder, "new", &format!("relay = '127.0.0.2:9'\nrelay-login = '{login}'")))
    };
    for line in ["settings set relay 127.0.0.2:9", &apply("(secret)")] {
        assert_has(&refused(&node, line), "would be sent to 127.0.0.2");
    }
    run(&node, &apply("login"));
    run(&node, "settings set relay 127.0.0.3:9 --yes");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn lists_and_logins_are_read_whole_from_standard_input() {
    let (folder, node) = start();
    let piped = |name, input| node.cli_with_input(&["settings", "set", name, "-"], input).status.success();
    assert!(piped("dnsbl", "a.test\r\n\r\n# ours\r\nb.test, c.test\r\na.test\r\n"));
    assert!(!piped("dnsbl", "\n"));
    assert_eq!(listed(&node, "dnsbl")["value"], json!(["a.test", "b.test", "c.test"]));
    run(&node, "settings set relay 127.0.0.1:9");
    assert!(piped("relay-login", "ann\nsesame\n"));
    let login = write(&folder, "login", "ann\nsesame\n");
    assert_eq!(run(&node, &format!("settings set relay-login {login}")), "no changes\n");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_variable_does_not_turn_off_a_switch_of_the_file() {
    let folder = tempfile::tempdir().unwrap();
    let file = write(&folder, "node.toml", "dane = true\ntls-reports = true");
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1", "--hostname", "mail.example.org", "--config", &file];
    let off = ["MAILNODE_DANE", "MAILNODE_GREYLIST", "MAILNODE_TLS_REPORTS"].map(|name| (name, "false"));
    let mut node = Node::spawn_in(&folder.path().join("data"), &flags, &off).unwrap();
    node.ready().unwrap();
    run(&node, "settings set greylist true");
    for (name, value) in [("dane", "true"), ("greylist", "false"), ("tls-reports", "false")] {
        assert_eq!(listed(&node, name)["value"], json!([value]), "{name}");
    }
}
