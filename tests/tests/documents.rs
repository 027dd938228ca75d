//! What the documents name is there: files, functions and tests in the repository, and a row for every RFC that the code
//! cites. A rename that forgets a document fails here.

use std::collections::{BTreeSet, HashSet};
use std::fs;
use std::path::{Path, PathBuf};

/// Documents of a date: they may name what has changed since.
const DATED: [&str; 2] = ["CHANGELOG.md", "docs/decisions"];

/// Folders that hold no sources or documents of ours.
const PASSED_OVER: [&str; 4] = ["target", ".git", "corpus", "node_modules"];

/// Endings of files that are named with or without their folders.
const SOURCES: [&str; 4] = [".rs", ".sh", ".py", ".md"];

/// The crates whose code follows RFCs; what tests and tools cite needs no row.
const PRODUCT: [&str; 7] = ["model", "protocols", "storage", "cluster", "mail", "web", "node"];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace is above").to_owned()
}

/// Every file below the workspace, as a path from there with `/` between names.
fn files() -> Vec<String> {
    let (root, mut found) = (root(), Vec::new());
    let mut waiting = vec![root.clone()];
    while let Some(folder) = waiting.pop() {
        for entry in fs::read_dir(&folder).expect("a folder can be read") {
            let path = entry.expect("an entry can be read").path();
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            if PASSED_OVER.contains(&name.as_str()) {
                continue;
            }
            if path.is_dir() {
                waiting.push(path);
            } else {
                let path = path.strip_prefix(&root).expect("below the workspace");
                found.push(path.to_string_lossy().into_owned());
            }
        }
    }
    assert!(found.len() > 500, "the files were found");
    found.sort();
    found
}

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// The documents that must be true today, with their text.
fn documents(files: &[String]) -> Vec<(&str, String)> {
    let current = |path: &&String| path.ends_with(".md") && !DATED.iter().any(|dated| path.starts_with(dated));
    files.iter().filter(current).map(|path| (path.as_str(), read(path))).collect()
}

/// What stands in backticks on one line, outside of blocks of code.
fn quoted(text: &str) -> Vec<&str> {
    let mut is_block = false;
    let mut found = Vec::new();
    for line in text.lines() {
        if line.trim_start().starts_with("```") {
            is_block = !is_block;
        } else if !is_block {
            found.extend(line.split('`').skip(1).step_by(2));
        }
    }
    found
}

/// Targets of links to files: `[text](target#part)`.
fn linked(text: &str) -> Vec<&str> {
    let targets = text.split("](").skip(1).filter_map(|rest| rest.split([')', '#', ' ']).next());
    targets.filter(|target| !target.is_empty() && !target.contains("://")).collect()
}

/// Whether a word in backticks names a file or folder of the sources. Placeholders and patterns do not.
fn is_path(word: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "/._-".contains(c);
    let is_source = SOURCES.iter().any(|ending| word.len() > ending.len() && word.ends_with(ending));
    let is_below =
        ["src/", "tests/"].iter().any(|folder| word.starts_with(folder) || word.contains(&format!("/{folder}")));
    word.chars().all(is_plain) && (is_source || is_below)
}

/// Whether there is such a file or folder, named from the workspace or from anywhere below it.
fn is_there(files: &[String], word: &str) -> bool {
    let word = word.trim_end_matches('/');
    let (file, folder) = (format!("/{word}"), format!("/{word}/"));
    files.iter().map(|path| format!("/{path}")).any(|path| path.ends_with(&file) || path.contains(&folder))
}

/// `Type::function`, `module::CONSTANT` and names of four words or more, as tests have them.
fn is_identifier(word: &str) -> bool {
    let is_name = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == ':';
    word.chars().all(is_name) && (word.contains("::") || word.matches('_').count() > 2)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

#[test]
fn every_file_that_a_document_names_is_there() {
    let files = files();
    let mut missing = Vec::new();
    for (document, text) in documents(&files) {
        let folder = root().join(document).parent().expect("a document is in a folder").to_owned();
        let linked = linked(&text).into_iter().filter(|target| !folder.join(target).exists());
        let named = quoted(&text).into_iter().filter(|word| is_path(word) && !is_there(&files, word));
        missing.extend(linked.chain(named).map(|name| format!("{document}: {name}")));
    }
    assert!(missing.is_empty(), "documents name files that do not exist:\n{}", missing.join("\n"));
}

#[test]
fn every_function_and_test_that_a_document_names_is_there() {
    let files = files();
    let sources: Vec<String> = files.iter().filter(|path| path.ends_with(".rs")).map(|path| read(path)).collect();
    let known: HashSet<&str> = sources.iter().flat_map(|text| words(text)).collect();
    let mut missing = Vec::new();
    for (document, text) in documents(&files) {
        let named = quoted(&text).into_iter().filter(|word| is_identifier(word));
        let unknown = named.filter(|word| !words(word).all(|part| known.contains(part)));
        missing.extend(unknown.map(|name| format!("{document}: {name}")));
    }
    assert!(missing.is_empty(), "documents name what the sources do not have:\n{}", missing.join("\n"));
}

#[test]
fn every_rfc_that_the_code_cites_has_its_row() {
    let is_product = |path: &&String| {
        let (folder, rest) = path.split_once('/').unwrap_or_default();
        PRODUCT.contains(&folder) && rest.contains("src/") && path.ends_with(".rs")
    };
    let numbers = |text: &str| -> BTreeSet<u32> {
        let digits = |rest: &str| rest.chars().take_while(char::is_ascii_digit).collect::<String>();
        text.split("RFC ").skip(1).filter_map(|rest| digits(rest).parse().ok()).collect()
    };
    let cited: BTreeSet<u32> = files().iter().filter(is_product).flat_map(|path| numbers(&read(path))).collect();
    assert!(cited.len() > 50, "the citations were found");
    // A row begins with the number.
    let status = read("docs/reference/rfc-status.md");
    let listed: BTreeSet<u32> =
        status.lines().filter_map(|line| line.strip_prefix("| ")?.split(' ').next()?.parse().ok()).collect();
    let missing: Vec<_> = cited.difference(&listed).collect();
    assert!(missing.is_empty(), "docs/reference/rfc-status.md has no row for RFCs that the code cites: {missing:?}");
}

#[test]
fn names_are_told_from_other_words() {
    let text = "`a/b.rs` and `x::y`\n```sh\n`not this`\n```\n[c](d.md#e) [f](https://g.example/h)";
    assert_eq!(quoted(text), ["a/b.rs", "x::y"]);
    assert_eq!(linked(text), ["d.md"]);
    assert!(is_path("raft/log.rs") && is_path("cluster/src/raft/") && !is_path("bodies/<hash>") && !is_path("*.rs"));
    assert!(
        is_identifier("Cluster::propose") && is_identifier("a_test_of_this") && !is_identifier("default_pass_scheme")
    );
    let files = ["cluster/src/raft/log.rs".to_owned()];
    assert!(
        is_there(&files, "raft/log.rs") && is_there(&files, "cluster/src/raft/") && !is_there(&files, "aft/log.rs")
    );
}
