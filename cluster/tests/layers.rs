//! The layers inside this crate: a module uses only those listed before it, so that no circle of modules comes back.

use std::fs;
use std::path::Path;

/// The modules of the crate, from the lowest layer to the highest.
const CRATE: &str = "
    limits hex runtime clock status metrics notices questions quorum files watch peer_liveness shard_cache authority
    load transport error body_transfer raft group group_figures identity routing replicas compaction
    context handle members recover rpc_handler options lifecycle";

/// The files of `transport`.
const TRANSPORT: &str = "
    protocol service error handshake_limit log_throttle peer duplicate_process congestion settings stream frame handler
    backend drivers outgoing dial peer_table quic join_handshake accept";

/// The files of `raft`.
const RAFT: &str = "
    runtime config completion types codec commit_delay compaction_trigger heartbeat_ticker log_cache log message rpc
    heartbeat_batch snapshot context state_machine lease_guard pipeline snapshot_sender network replica membership read_index compact
    append_receiver snapshot_receiver service recover";

#[test]
fn modules_use_only_the_layers_below_them() {
    check("", "crate::", CRATE);
    check("transport", "crate::transport::", TRANSPORT);
    check("raft", "crate::raft::", RAFT);
}

/// Checks every module of a folder of the sources; `prefix` is its path in `use` lines.
fn check(folder: &str, prefix: &str, layers: &str) {
    let layers: Vec<&str> = layers.split_whitespace().collect();
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(folder);
    for entry in fs::read_dir(&folder).expect("a folder of sources") {
        let path = entry.expect("a source").path();
        let module = path.file_stem().expect("a module has a name").to_string_lossy().into_owned();
        if matches!(module.as_str(), "lib" | "mod" | "testing" | "tests") {
            continue;
        }
        let layer = layers.iter().position(|known| *known == module);
        let layer = layer.unwrap_or_else(|| panic!("{prefix}{module} has no layer: add it to the list in this file"));
        for used in used(&path, prefix) {
            let below = layers.iter().take(layer + 1).any(|known| *known == used);
            assert!(below, "{prefix}{module} uses {prefix}{used}, which is in no layer below it");
        }
    }
}

/// The names that follow `prefix` in a module's product code.
fn used(path: &Path, prefix: &str) -> Vec<String> {
    if path.is_dir() {
        let entries = fs::read_dir(path).expect("a folder of sources");
        let paths = entries.map(|entry| entry.expect("a source").path());
        let product =
            paths.filter(|path| !path.file_stem().is_some_and(|name| name.to_string_lossy().ends_with("tests")));
        return product.flat_map(|path| used(&path, prefix)).collect();
    }
    let text = fs::read_to_string(path).expect("a source is text");
    names(&text, prefix)
}

fn names(text: &str, prefix: &str) -> Vec<String> {
    let product = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
    let code: Vec<&str> = product.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let code = code.join("\n");
    let is_name = |letter: char| letter.is_alphanumeric() || letter == '_';
    let mut names = Vec::new();
    for (at, _) in code.match_indices(prefix) {
        let rest = &code[at + prefix.len()..];
        match rest.strip_prefix('{') {
            // Of a path in braces the first name counts.
            Some(list) => {
                let list = list.split('}').next().unwrap_or_default().split(',');
                let firsts = list.map(|item| item.trim().split("::").next().unwrap_or_default().to_owned());
                names.extend(firsts.filter(|name| !name.is_empty()));
            }
            None => names.push(rest.split(|letter| !is_name(letter)).next().unwrap_or_default().to_owned()),
        }
    }
    names
}

#[test]
fn names_are_read_from_single_paths_and_lists_but_not_from_comments_and_tests() {
    let text = "use crate::one::Thing;\nuse crate::{\n    two::Thing, three,\n};\n// crate::comment\nlet x = crate::four::five();\n\
                #[cfg(test)]\nmod tests {\n    use crate::test_only;\n}";
    assert_eq!(names(text, "crate::"), ["one", "two", "three", "four"]);
    assert_eq!(names("use crate::raft::{codec, log};", "crate::raft::"), ["codec", "log"]);
}
