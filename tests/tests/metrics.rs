//! What Prometheus gets from a node: the numbers follow what happens, and the dashboard, the alerts and the documentation
//! name what is there.

use clients::imap::Imap;
use clients::smtp::Smtp;
use std::collections::BTreeSet;
use std::fs;
use std::net::TcpListener;
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};
use tests::node::Node;
use tests::programs::{Program, require};
use tests::scrape::Scrape;

const PATIENCE: Duration = Duration::from_secs(60);
const MESSAGE: &[u8] = b"From: Bob <bob@example.net>\r\nSubject: counted\r\n\r\nhello\r\n";

/// Scrapes until every sample has its value.
fn wait_for(node: &Node, expected: &[(&str, f64)]) -> Scrape {
    let end = Instant::now() + PATIENCE;
    loop {
        let scrape = Scrape::fetch(node.address("metrics")).unwrap();
        let missing = expected.iter().find(|(sample, value)| scrape.value(sample) != Some(*value));
        let Some((sample, value)) = missing else { return scrape };
        assert!(Instant::now() < end, "{sample} is {:?}, not {value}", scrape.value(sample));
        thread::park_timeout(Duration::from_millis(100));
    }
}

fn document(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs").join(name);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The names of metrics in a text: words that begin as they do.
fn names(text: &str) -> BTreeSet<&str> {
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    words.filter(|word| word.starts_with("mailnode_") || word.starts_with("process_")).collect()
}

#[test]
fn what_is_documented_queried_and_alerted_on_is_there() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let scrape = Scrape::fetch(node.address("metrics")).unwrap();
    for name in ["reference/metrics.md", "grafana.json", "alerts.yml"] {
        let text = document(name);
        assert!(names(&text).len() > 10, "{name} names metrics");
        let unknown: Vec<&str> = names(&text).into_iter().filter(|name| scrape.family_of(name).is_none()).collect();
        assert!(unknown.is_empty(), "{name} names what no node has: {unknown:?}");
    }
    let text = document("reference/metrics.md");
    let unexplained: Vec<&str> = scrape.families().difference(&names(&text)).copied().collect();
    assert!(unexplained.is_empty(), "docs/reference/metrics.md does not explain {unexplained:?}");
}

#[test]
fn the_dashboard_is_json_whose_panels_query_the_chosen_data_source() {
    let dashboard: serde_json::Value = serde_json::from_str(&document("grafana.json")).unwrap();
    let variables = dashboard["templating"]["list"].as_array().unwrap();
    assert!(variables.iter().any(|variable| variable["name"] == "datasource" && variable["type"] == "datasource"));
    assert!(dashboard.get("__inputs").is_none(), "it is imported without questions");
    let panels = dashboard["panels"].as_array().unwrap();
    let graphs: Vec<_> = panels.iter().filter(|panel| panel["type"] != "row").collect();
    assert!(graphs.len() > 10);
    for panel in graphs {
        assert_eq!(panel["datasource"]["uid"], "${datasource}", "{}", panel["title"]);
        assert!(!panel["targets"].as_array().unwrap().is_empty(), "{}", panel["title"]);
    }
    let ids: BTreeSet<u64> = panels.iter().filter_map(|panel| panel["id"].as_u64()).collect();
    assert_eq!(ids.len(), panels.len(), "each panel has an id of its own");
}

#[test]
fn every_alert_has_a_summary_and_the_next_command() {
    let text = document("alerts.yml");
    let alerts = text.split("- alert: ").skip(1);
    assert!(alerts.clone().count() >= 8);
    for alert in alerts {
        for part in ["expr: ", "severity: ", "summary: ", "command: "] {
            assert!(alert.contains(part), "{part} is missing in {alert}");
        }
    }
}

#[test]
#[ignore = "needs promtool"]
fn prometheus_takes_the_page_and_the_alerts_fire_when_they_should() {
    require(&["promtool"]);
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(&directory.path().join("data")).unwrap();
    let page = Scrape::text(node.address("metrics")).unwrap();
    let promtool = |arguments: &[&str]| Program::new("promtool", directory.path()).args(arguments);
    promtool(&["check", "metrics"]).input(page).run().ok();
    let rules = Path::new(env!("CARGO_MANIFEST_DIR")).join("alerts.yml");
    promtool(&["test", "rules", rules.to_str().unwrap()]).run().ok();
}

#[test]
fn numbers_follow_what_happens() {
    let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().to_string();
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start_with(directory.path(), &["--relay", &closed]).unwrap();
    node.add_account("ann@example.org", "correct horse");
    wait_for(
        &node,
        &[
            ("mailnode_ready", 1.0),
            ("mailnode_group_has_quorum{group=\"directory\"}", 1.0),
            ("mailnode_group_has_leader{group=\"32\"}", 1.0),
            ("mailnode_groups_led", 33.0),
            ("mailnode_replicas_failed", 0.0),
            ("mailnode_disk_full", 0.0),
            ("mailnode_messages_total{result=\"accepted\"}", 0.0),
            ("mailnode_accept_duration_seconds_count", 0.0),
            ("mailnode_queue_oldest_age_seconds", 0.0),
        ],
    );

    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    smtp.deliver("bob@example.net", &["ann@example.org"], MESSAGE).unwrap().expect(250).unwrap();
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    assert!(imap.login("ann@example.org", "wrong horse").is_err());
    imap.login("ann@example.org", "correct horse").unwrap();
    node.cli(&["alias", "add", "out@example.org", "eve@elsewhere.example"]);
    smtp.deliver("bob@example.net", &["out@example.org"], MESSAGE).unwrap().expect(250).unwrap();

    let scrape = wait_for(
        &node,
        &[
            ("mailnode_messages_total{result=\"accepted\"}", 2.0),
            ("mailnode_messages_total{result=\"refused\"}", 0.0),
            ("mailnode_accept_duration_seconds_count", 2.0),
            ("mailnode_deliveries_total{result=\"local\"}", 1.0),
            ("mailnode_deliveries_total{result=\"deferred\"}", 1.0),
            ("mailnode_queue_messages{state=\"deferred\"}", 1.0),
            ("mailnode_queue_messages{state=\"due\"}", 0.0),
            ("mailnode_sessions{service=\"smtp\"}", 1.0),
            ("mailnode_sessions{service=\"imap\"}", 1.0),
            ("mailnode_sessions_before_login{service=\"imap\"}", 0.0),
            ("mailnode_logins_total{result=\"accepted\"}", 1.0),
            ("mailnode_logins_total{result=\"failed\"}", 1.0),
        ],
    );
    for sample in [
        "mailnode_log_append_duration_seconds_count",
        "mailnode_log_sync_duration_seconds_sum",
        "mailnode_apply_duration_seconds_sum",
        "mailnode_proposal_duration_seconds_sum",
        "mailnode_log_bytes",
        "mailnode_disk_free_files",
        "mailnode_tasks",
        "process_resident_memory_bytes",
        "process_cpu_seconds_total",
        "process_open_fds",
    ] {
        assert!(scrape.value(sample).unwrap_or_default() > 0.0, "{sample}");
    }
    assert!(Scrape::fetch(node.address("http")).is_err(), "behind a proxy, everybody could read them there");
    let now = std::time::SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs_f64();
    let started = scrape.value("process_start_time_seconds").unwrap();
    assert!((now - 600.0..now).contains(&started), "{started} is not within the last minutes");
    assert!(scrape.value("mailnode_certificate_expiry_timestamp_seconds{usage=\"mail\"}").unwrap() > now);
    let year = scrape.value("mailnode_certificate_expiry_timestamp_seconds{usage=\"cluster\"}").unwrap() - now;
    assert!((360.0..366.0).contains(&(year / 86_400.0)), "the cluster's certificates hold for a year: {year}");
    jobs_are_listed(&node, started);
    assert!(node.stop().0.success());
}

fn jobs_are_listed(node: &Node, started: f64) {
    let scrape = wait_for(node, &[("mailnode_job_runs_total{name=\"setting-overrides\"}", 1.0)]);
    let of_job = |family: &str| scrape.value(&format!("mailnode_job_{family}{{name=\"setting-overrides\"}}")).unwrap();
    assert_eq!(["failures_total", "panics_total", "failing"].map(of_job), [0.0; 3]);
    assert!(of_job("last_success_timestamp_seconds") >= started.floor() - 1.0);
    let status: serde_json::Value = serde_json::from_slice(&node.cli(&["status", "--json"]).stdout).unwrap();
    let job = |name: &str| status["jobs"].as_array().unwrap().iter().find(|job| job["name"] == name).unwrap().clone();
    assert!(
        job("setting-overrides")["last_success_at"].is_string() && job("setting-overrides")["last_error"].is_null()
    );
    assert_eq!(["backup", "acme", "snooze"].map(|name| job(name)["scope"].clone()), ["node", "directory", "shards"]);
    assert_eq!(["placement", "clock", "node-health"].map(|name| job(name)["failing"].clone()), [false; 3]);
    let table = String::from_utf8(node.cli(&["status", "--jobs"]).stdout).unwrap();
    assert!(table.contains("LAST SUCCESS") && table.contains("junk-expiry"), "{table}");
}
