//! Names without a domain and master users, on every protocol of a real node.

use super::kit::{Outcome, Protocol, assert_password, by_password, sasl};
use clients::imap::Imap;
use tests::cluster::PATIENCE;
use tests::node::Node;

const OWN: &str = "three of a kind";
const MASTER: &str = "opens every door";

fn run(node: &Node, line: &str) -> String {
    let output = node.cli_with_input(&Vec::from_iter(line.split(' ')), MASTER);
    assert!(output.status.success(), "{line}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
#[ignore = "needs curl"]
fn users_log_in_without_a_domain_and_a_master_as_them() {
    let home = tempfile::tempdir().unwrap();
    let node = Node::start(home.path()).unwrap();
    node.add_account("ann@example.org", OWN);
    assert_password(&node, "ann", OWN, Outcome::Accepted);

    run(&node, "account add boss@example.org --admin --password-stdin");
    run(&node, "settings set master-user boss@example.org");
    let by_authzid = format!("ann\0boss\0{MASTER}");
    for protocol in [Protocol::Imap, Protocol::Pop3, Protocol::ManageSieve] {
        assert_eq!(by_password(&node, protocol, "ann*boss", MASTER), Outcome::Accepted, "{protocol:?}");
        assert_eq!(sasl(&node, protocol, "PLAIN", &by_authzid), Outcome::Accepted, "{protocol:?}");
    }
    assert_eq!(run(&node, "audit").matches("master login ann@example.org").count(), 6);
    for protocol in [Protocol::Submission, Protocol::Jmap, Protocol::Webmail] {
        assert_eq!(by_password(&node, protocol, "ann*boss", MASTER), Outcome::Wrong, "{protocol:?}");
    }

    let connect = || Imap::connect_patiently(node.address("imap"), PATIENCE).unwrap();
    let (mut own, mut master) = (connect(), connect());
    own.login("ann", OWN).unwrap();
    own.ok("CREATE Diary").unwrap();
    master.ok(&format!("LOGIN \"ann*boss\" \"{MASTER}\"")).unwrap();
    master.ok("STATUS Diary (MESSAGES)").unwrap();
    run(&node, "settings unset master-user");
    let farewell = String::from_utf8(master.response().unwrap()).unwrap();
    assert!(farewell.starts_with("* BYE") && farewell.contains("master"), "{farewell}");
    own.ok("NOOP").unwrap();
}
