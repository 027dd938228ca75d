//! Domains, accounts and aliases: changed on one node, and listed at once on another.

use super::{ANN, Site};

const NONE: [&str; 0] = [];

#[test]
#[ignore = "needs curl"]
fn lists_show_each_change_and_only_the_callers_domains() {
    let mut site = Site::start(2);
    let found = |path: &str| site.list(1, path, "address");
    assert_eq!(found("accounts?q=ANN"), [ANN]);
    site.run("domain add shop.test");
    let users = Vec::from_iter((0..150).map(|number| format!("user{number:03}@shop.test")));
    let rows = users.iter().rev().map(|user| format!("{user},{{CRYPT}}bQHLn4P3r3GPc,old.{user}\n"));
    site.import(format!("address,hash,aliases\n{}", String::from_iter(rows)), false);
    assert_eq!(found("accounts?domain=SHOP.test&limit=40"), users);
    assert_eq!(found("accounts?q=er14&limit=5"), users[140..]);
    assert_eq!(found("aliases?q=user007"), ["old.user007@shop.test"]);

    site.run("account name user007@shop.test Jörg");
    assert_eq!(found("accounts?q=J%C3%96R"), ["user007@shop.test"]);
    site.run("account rename user007@shop.test bond@example.org");
    assert_eq!(found("accounts?q=user007"), NONE);
    assert_eq!(found("accounts?q=j%C3%B6rg"), ["bond@example.org"]);
    assert_eq!(found("aliases?q=bond&limit=1"), ["old.user007@shop.test", "user007@shop.test"]);
    site.run("account role user008@shop.test help-desk");
    assert_eq!(found("accounts?has_role=true&domain=shop.test"), ["user008@shop.test"]);
    site.run("account remove user009@shop.test --yes");
    assert_eq!([found("accounts?q=user009"), found("aliases?q=user009")], [NONE; 2]);
    site.run("alias add team@example.org ann@example.org");
    assert_eq!(found("aliases?q=team"), ["team@example.org"]);
    assert_eq!(site.list(1, "domains?limit=1", "name"), ["example.org", "shop.test"]);
    assert_eq!(site.get(1, "domains?q=hop")["items"][0]["accounts"], 148);
    // The other node builds its index only now.
    for path in ["domains", "accounts?limit=1000", "accounts?has_role=true", "aliases?limit=1000"] {
        assert_eq!(site.get(0, path), site.get(1, path));
    }
    assert_eq!(site.get(1, "accounts?limit=0")["status"], 422);

    site.take_role("domain-admin --domain shop.test");
    assert_eq!(site.list(1, "domains", "name"), ["shop.test"]);
    for path in ["accounts?q=ann", "accounts?q=ann&cursor=a@example.org", "aliases?q=team"] {
        assert_eq!(site.list(1, path, "address"), NONE);
    }
    assert_eq!(site.get(1, "accounts")["total"], 148);
    assert_eq!(site.get(1, "accounts?domain=example.org")["status"], 403);
    site.cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_checked_dns_record_says_what_was_found() {
    let site = Site::start(1);
    site.dns.text("_dmarc.example.org", "v=DMARC2; p=none");
    let reply = site.get(0, "domains/example.org/dns?check=true");
    let record = reply["items"].as_array().unwrap().iter().find(|record| record["name"] == "_dmarc.example.org.");
    let check = &record.unwrap()["check"];
    assert_eq!([&check["result"], &check["found"][0]], ["missing", "v=DMARC2; p=none"]);
    site.cluster.finish();
}
