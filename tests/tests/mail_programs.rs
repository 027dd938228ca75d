//! What mail programs find by themselves. `mail_programs.py` reads the documents with Python's XML and plist parsers.

use tests::cluster::PASSWORD;
use tests::node::Node;
use tests::programs::{Program, require};

fn assert_announces(node: &Node, host: &str) {
    let [https, imaps, submissions] =
        ["https", "imaps", "submissions"].map(|name| node.address(name).port().to_string());
    let zone = String::from_utf8(node.cli(&["dns", "example.org"]).stdout).unwrap();
    let records = [
        ("_imaps._tcp", format!("0 1 {imaps} {host}.")),
        ("_submissions._tcp", format!("0 1 {submissions} {host}.")),
        ("_autodiscover._tcp", format!("0 1 {https} {host}.")),
        ("_caldavs._tcp", format!("0 1 {https} {host}.")),
        ("_caldavs._tcp", "TXT \"path=/dav/\"".to_owned()),
        ("_carddavs._tcp", format!("0 1 {https} {host}.")),
        ("_carddavs._tcp", "TXT \"path=/dav/\"".to_owned()),
        ("autoconfig", format!("{host}.")),
        ("autodiscover", format!("{host}.")),
    ];
    for (label, value) in records {
        let name = format!("{label}.example.org.");
        assert!(zone.lines().any(|line| line.starts_with(&name) && line.ends_with(&value)), "{label}: {zone}");
    }
    let link = node.cli(&["account", "password-link", "ann@example.org"]).stdout;
    assert!(link.starts_with(format!("https://{host}:{https}/#").as_bytes()));
    let home = tempfile::tempdir().unwrap();
    let python = Program::new("python3", home.path()).input(include_str!("mail_programs.py"));
    python.args(["-", host, &https, &imaps, &submissions]).run().ok();
}

#[test]
#[ignore = "needs python3"]
fn records_and_documents_name_the_servers_and_reveal_no_account() {
    require(&["python3"]);
    let (data, dns) = (tempfile::tempdir().unwrap(), tests::name_server::NameServer::start());
    let node = Node::start_with(data.path(), &["--dns", &dns.address.to_string(), "--relay", "127.0.0.1:9"]).unwrap();
    node.add_account("ann@example.org", PASSWORD);
    assert_announces(&node, "mail.example.org");
    let checked = String::from_utf8(node.cli(&["dns", "example.org", "--check"]).stdout).unwrap();
    let of_dav = Vec::from_iter(checked.lines().filter(|line| line.contains("davs._tcp")));
    assert!(of_dav.len() == 4 && of_dav.iter().all(|line| line.starts_with("optional")), "{checked}");
    assert!(node.cli(&["settings", "set", "public-hostname", "post.example.org"]).status.success());
    assert_announces(&node, "post.example.org");
}
