//! The new holder of a name inherits nothing, unless a flag asks for that.

use clients::imap::Imap;
use tests::cluster::PASSWORD;
use tests::node::Node;

#[track_caller]
fn exits(node: &Node, code: i32, line: &str) -> String {
    let output = node.cli(&Vec::from_iter(line.split(' ')));
    assert_eq!(output.status.code(), Some(code), "{line}: {output:?}");
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[track_caller]
fn says(node: &Node, code: i32, line: &str, parts: &[&str]) {
    let said = exits(node, code, line);
    assert!(parts.iter().all(|part| said.contains(part)), "{line}: {said}");
}

#[test]
fn a_group_an_address_and_a_domain_pass_nothing_on() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    for name in ["ann", "x", "y"] {
        node.add_account(&format!("{name}@example.org"), PASSWORD);
    }

    reuse_a_group(&node);
    reuse_an_address(&node, &directory.path().join("main.sieve"));
    reuse_a_domain(&node);
}

fn reuse_a_group(node: &Node) {
    exits(node, 0, "group add board x@example.org");
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login("ann@example.org", PASSWORD).unwrap();
    imap.ok("SETACL Archive $board lr").unwrap();
    exits(node, 0, "calendar share ann@example.org Calendar group:board --rights read");
    exits(node, 0, "alias add board@example.org group:board");
    exits(node, 0, "group remove board x@example.org");

    assert_eq!(exits(node, 0, "group add other y@example.org"), "");
    let named = ["\"Archive\" of ann@", "\"Calendar\" of ann@", "board@example.org", "--reuse"];
    says(node, 1, "group add board y@example.org", &named);
    assert!(!exits(node, 0, "group list").contains("board"));
    says(node, 0, "group add board y@example.org --reuse", &["y@example.org can now read", "\"Archive\""]);

    exits(node, 0, "group remove board --all");
    imap.ok("DELETEACL Archive $board").unwrap();
    exits(node, 0, "calendar unshare ann@example.org Calendar group:board");
    exits(node, 0, "alias remove board@example.org --yes");
    assert_eq!(exits(node, 0, "group add board y@example.org"), "");
}

fn reuse_an_address(node: &Node, script: &std::path::Path) {
    std::fs::write(script, "require \"copy\"; redirect :copy \"X+news@example.org\";").unwrap();
    exits(node, 0, &format!("import sieve ann@example.org {}", script.display()));
    exits(node, 0, "account remove x@example.org --yes");

    for command in ["account add x@example.org --generate", "account rename y@example.org x@example.org"] {
        says(node, 1, command, &["sieve deactivate ann@example.org"]);
    }
    exits(node, 0, "sieve deactivate ann@example.org");

    exits(node, 0, "route add archive:*=x@example.org");
    says(node, 1, "account add x@example.org --generate", &["route remove archive:*=x@example.org"]);
    exits(node, 0, "route remove archive:*=x@example.org");
    exits(node, 0, "account add x@example.org --generate");
}

fn reuse_a_domain(node: &Node) {
    exits(node, 0, "domain add shop.example");
    for rule in ["archive:shop.example=y@example.org", "from:shop.example=127.0.0.1:9"] {
        exits(node, 0, &format!("route add {rule}"));
        says(node, 1, "domain remove shop.example --yes", &[&format!("route remove {rule}")]);
        if rule.starts_with("archive") {
            says(node, 1, "account remove y@example.org --yes", &[&format!("route remove {rule}")]);
        }
        exits(node, 0, &format!("route remove {rule}"));
    }
    exits(node, 0, "domain remove shop.example --yes");
}
