//! Every leniency of the protocols and of the node is listed in `docs/reference/rfc-status.md`, and nothing else is.

use std::collections::BTreeSet;
use std::path::Path;

/// Names that begin with `quirk_`.
fn quirks(text: &str) -> impl Iterator<Item = String> + '_ {
    let is_name = |character: char| character.is_ascii_alphanumeric() || character == '_';
    text.match_indices("quirk_").map(move |(at, _)| text[at..].chars().take_while(|c| is_name(*c)).collect())
}

fn quirks_below(folder: &Path, found: &mut BTreeSet<String>) {
    for entry in std::fs::read_dir(folder).expect("the folder is there") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            quirks_below(&path, found);
        } else {
            found.extend(quirks(&std::fs::read_to_string(&path).expect("a source file")));
        }
    }
}

#[test]
fn every_leniency_is_listed() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut used = BTreeSet::new();
    let crates = std::fs::read_dir(root).expect("the folder is there").map(|entry| entry.expect("an entry").path());
    let crates = crates.chain(["../node", "../node/migration", "../node/server"].map(|folder| root.join(folder)));
    for sources in crates.map(|folder| folder.join("src")).filter(|sources| sources.is_dir()) {
        quirks_below(&sources, &mut used);
    }
    let page = std::fs::read_to_string(root.join("../docs/reference/rfc-status.md")).expect("the page is there");
    let listed: BTreeSet<String> = quirks(&page).collect();
    assert_eq!(listed, used);
}
