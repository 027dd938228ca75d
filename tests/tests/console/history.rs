//! The charts' figures: summed over nodes, kept across a restart, and safe to lose.

use super::{ANN, PRIVATE, PUBLIC, Site, send};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::fs;

fn wait_for_totals(site: &Site, span: &str, expected: [u64; 4]) -> Value {
    let total = |column: &Value| column.as_array().into_iter().flatten().filter_map(Value::as_u64).sum::<u64>();
    site.wait_for(1, &format!("history?span={span}"), &format!("the totals are {expected:?}"), |reply| {
        reply["missing"] == json!([])
            && ["received", "sent", "refused", "junk"].map(|name| total(&reply[name])) == expected
    })
}

#[test]
#[ignore = "long: .ci/full processes"]
fn history_is_merged_and_survives_a_restart_but_not_damage() {
    let mut site = Site::start(2);
    site.run("settings set junk-score 1");
    send(&mut site.smtp(0, PUBLIC), "joe@sender.test", ANN, 1);
    let mut smtp = site.smtp(1, PRIVATE);
    send(&mut smtp, "joe@sender.test", ANN, 1);
    smtp.command("MAIL FROM:<joe@sender.test>").unwrap();
    assert_eq!(smtp.command("RCPT TO:<nobody@example.org>").unwrap().code, 550);
    for (span, steps) in [("hour", 60), ("day", 96), ("month", 120)] {
        let history = wait_for_totals(&site, span, [2, 0, 1, 1]);
        for name in ["times", "queued", "latency_ms", "disk_percent"] {
            let values = history[name].as_array().unwrap();
            assert!(values.len() == steps && values.iter().any(Value::is_number), "{name}: {history}");
        }
        assert_eq!(history["received"][0], Value::Null);
    }

    site.cluster.node(0).signal(Signal::TERM);
    site.cluster.ended(0);
    site.cluster.restart(0);
    wait_for_totals(&site, "hour", [2, 0, 1, 1]);

    site.cluster.kill(0);
    let file = site.cluster.data(0).join("history");
    let mut bytes = fs::read(&file).unwrap();
    *bytes.iter_mut().rfind(|byte| byte.is_ascii_digit()).unwrap() ^= 1;
    fs::write(&file, bytes).unwrap();
    site.cluster.restart(0);
    site.run("alias add out@example.org far@remote.test");
    send(&mut site.smtp(0, PRIVATE), "joe@sender.test", "out@example.org", 1);
    wait_for_totals(&site, "hour", [2, 1, 1, 0]);
    site.cluster.finish();
}
