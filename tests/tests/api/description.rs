//! The committed OpenAPI description is the served one, and covers the command line.

use super::{Client, Server, in_repository, operations, table};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;

const FILE: &str = "docs/reference/openapi.json";

fn committed() -> Value {
    serde_json::from_slice(&fs::read(in_repository(FILE)).unwrap()).unwrap()
}

#[test]
fn the_committed_description_is_current() {
    let server = Server::start();
    let served = Client::anonymous(&server.node).call("GET /openapi.json", "");
    let description = served.ok();
    if std::env::var_os("UPDATE_REFERENCE").is_some() {
        fs::write(in_repository(FILE), &served.text).unwrap();
    }
    assert!(description == committed(), "run: UPDATE_REFERENCE=1 cargo test --workspace api::description");
    let mut ids = BTreeSet::new();
    for (route, operation) in operations(&description) {
        assert!(ids.insert(operation["operationId"].as_str()), "{route}: its id is not unique");
        if let Some(body) = operation["requestBody"]["content"]["application/json"]["schema"]["$ref"].as_str() {
            let schema = description.pointer(&body[1..]).unwrap();
            assert_eq!(schema["additionalProperties"], false, "{route} ignores unknown fields");
        }
    }
}

#[test]
fn every_command_has_a_route_or_a_reason() {
    let (description, lines) = (committed(), table("commands.txt"));
    let routes = operations(&description);
    let known: BTreeMap<_, _> = lines.iter().map(|line| line.split_once(": ").unwrap()).collect();
    for route in known.values().filter(|routes| !routes.starts_with("none; ")).flat_map(|routes| routes.split(", ")) {
        assert!(routes.contains_key(route), "commands.txt: no route {route}");
    }
    // Another test keeps this page equal to the help.
    let reference = fs::read_to_string(in_repository("docs/reference/cli.md")).unwrap();
    let headings = reference.lines().filter(|line| line.starts_with("##"));
    let commands: Vec<_> = headings.map(|line| line.trim_start_matches(['#', ' '])).collect();
    assert!(commands.contains(&"account add"));
    for command in &commands {
        let is_group = commands.iter().any(|other| other.starts_with(&format!("{command} ")));
        assert!(is_group || known.contains_key(command), "commands.txt lacks: {command}");
    }
}
