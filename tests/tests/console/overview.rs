//! Health and attention from a whole cluster down to a lost quorum.

use super::{ANN, Site, column};
use serde_json::{Value, json};

fn item<'a>(reply: &'a Value, kind: &str) -> &'a Value {
    reply["attention"].as_array().unwrap().iter().find(|item| item["kind"] == kind).unwrap_or(&Value::Null)
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_overview_follows_the_cluster_until_it_has_no_quorum() {
    let mut site = Site::start(3);
    let [a, b, c] = [0, 1, 2].map(|node| site.cluster.name(node).to_owned());
    let whole = site.wait_for(0, "overview", "it is healthy", |reply| reply["health"]["state"] == "healthy");
    assert_eq!([&whole["health"]["can_lose"], &whole["domains"], &whole["accounts"]], [1, 1, 2]);
    assert_eq!(item(&whole, "no-backup")["level"], "notice");

    site.run(&format!("node drain {c}"));
    let is_drained = |node: &Value| node["leads"] == 0 && node["disk"]["total_bytes"].as_u64() > Some(0);
    let map = site.wait_for(0, "cluster", "it is drained", |reply| is_drained(&reply["nodes"][2]));
    assert_eq!(item(&map, "draining")["subject"], c);
    assert_eq!((&map["moves"], &map["nodes"][2]["member_of"]), (&json!([]), &json!(33)));

    site.cluster.kill(2);
    let tight = site.wait_for(0, "overview", "it is degraded", |reply| reply["health"]["state"] == "degraded");
    assert_eq!((&tight["health"]["can_lose"], &tight["health"]["critical"]), (&json!(0), &json!([a, b])));
    assert_eq!(item(&tight, "node-down")["subject"], c);

    site.cluster.kill(1);
    for path in ["overview", "cluster"] {
        let lost = site.wait_for(0, path, "it has no quorum", |reply| reply["health"]["state"] == "no-quorum");
        assert_eq!(lost["health"]["unreachable"], json!([b, c]));
        assert!(column(&lost, "attention", "detail")[0].contains("mailnode cluster recover"), "{lost}");
    }
    assert_eq!(site.list(0, "accounts?q=ann", "address"), [ANN]);
    assert_eq!(site.get(0, "queue")["missing_shards"], json!([]));
    assert_eq!(site.get(0, "history")["missing"], json!([b, c]));
    site.cluster.finish();
}
