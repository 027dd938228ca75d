//! Inside each crate, modules form layers: no chain of imports leads from a module back to itself. Code under
//! `#[cfg(test)]` is exempt.

use super::{metadata, root};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fs;
use std::path::{Path, PathBuf};

/// Folders whose own modules form layers too: crate and module.
const LAYERED_FOLDERS: &[(&str, &str)] = &[
    ("cluster", "health"),
    ("cluster", "node"),
    ("cluster", "raft"),
    ("cluster", "raft/network"),
    ("cluster", "raft/replica"),
    ("cluster", "raft/service"),
    ("cluster", "repair"),
    ("cluster", "transport"),
    ("cluster", "transport/quic"),
    ("mail_flow", "delivery"),
];

/// Crates in which the parts of one protocol machine use each other. Only the modules beside it are checked.
const BESIDE_A_MACHINE: [(&str, &[&str]); 4] = [
    ("protocols_dav", &["limits"]),
    ("protocols_imap", &["limits", "managesieve", "pop3"]),
    ("protocols_jmap", &["calendars", "invitation", "jscalendar", "limits", "unpack", "vcard"]),
    ("protocols_sieve", &["limits"]),
];

/// The modules of `mail` that serve one protocol each. None may reach another, not even through a third module.
const BACKENDS: [&str; 3] = ["imap", "jmap", "pop3"];

/// The names that follow `crate::`.
type ModulePath = Vec<String>;

/// For each module, the sibling modules that it imports, each with a file that does.
type Graph = BTreeMap<String, BTreeMap<String, PathBuf>>;

/// A path that a module names, in a `use` or in its code.
struct Reference {
    from: ModulePath,
    to: ModulePath,
    /// The name under which a `use` makes it available.
    binds: Option<String>,
    file: PathBuf,
}

/// A module that is being read.
#[derive(Clone)]
struct Scope {
    module: ModulePath,
    file: PathBuf,
    /// Where the files of its child modules are.
    folder: PathBuf,
}

#[test]
fn no_module_imports_itself_through_others() {
    let mut cycles = Vec::new();
    let mut imports = 0;
    for package in metadata().packages {
        for target in package.targets.iter().filter(|target| target.is_lib() || target.is_bin()) {
            let references = read_crate(target.src_path.as_std_path());
            let folders = LAYERED_FOLDERS.iter().filter(|(name, _)| *name == target.name);
            for parent in
                folders.map(|(_, folder)| Vec::from_iter(folder.split('/').map(str::to_owned))).chain([Vec::new()])
            {
                let graph = graph(&references, &parent);
                assert!(parent.is_empty() || !graph.is_empty(), "{} has no folder {parent:?}", target.name);
                imports += graph.len();
                let found = graph
                    .keys()
                    .filter(|module| is_checked(&target.name, module))
                    .filter_map(|module| chain(&graph, module, module));
                cycles.extend(found.map(|cycle| format!("{}: {cycle}", target.name)));
            }
        }
    }
    assert!(imports > 100, "the sources were found");
    assert!(cycles.is_empty(), "move what these modules share into one below them:\n{}", cycles.join("\n"));
}

fn is_checked(name: &str, module: &str) -> bool {
    BESIDE_A_MACHINE.iter().all(|(other, modules)| *other != name || modules.contains(&module))
}

#[test]
fn the_protocol_backends_of_mail_do_not_import_each_other() {
    let graph = graph(&read_crate(&root().join("mail/access/src/lib.rs")), &[]);
    for from in BACKENDS {
        assert!(graph.contains_key(from), "mail has no module {from}");
        for to in BACKENDS {
            assert_eq!(chain(&graph, from, to), None, "move what they share into mail_mailbox");
        }
    }
}

/// Imports between the children of `parent`. A name that `parent` imports from a child counts as that child.
fn graph(references: &[Reference], parent: &[String]) -> Graph {
    let child = |path: &[String]| path.strip_prefix(parent)?.first().cloned();
    let children: BTreeSet<String> = references.iter().filter_map(|reference| child(&reference.from)).collect();
    let in_parent = references.iter().filter(|reference| reference.from == parent);
    let exported: BTreeMap<String, String> =
        in_parent.filter_map(|reference| Some((reference.binds.clone()?, child(&reference.to)?))).collect();
    let mut graph = Graph::new();
    for reference in references {
        let (Some(from), Some(name)) = (child(&reference.from), child(&reference.to)) else { continue };
        let to = children.get(&name).or_else(|| exported.get(&name));
        if let Some(to) = to.filter(|to| **to != from) {
            graph.entry(from).or_default().entry(to.clone()).or_insert_with(|| reference.file.clone());
        }
    }
    graph
}

/// A shortest chain of imports from one module to another, or back to itself.
fn chain(graph: &Graph, from: &str, to: &str) -> Option<String> {
    let mut seen = BTreeSet::new();
    let mut chains = VecDeque::from([(from, from.to_owned())]);
    while let Some((last, text)) = chains.pop_front() {
        for (next, file) in graph.get(last).into_iter().flatten() {
            let text = format!("{text} -> {next} (in {})", file.file_name().unwrap_or_default().display());
            if next == to {
                return Some(text);
            }
            if seen.insert(next) {
                chains.push_back((next, text));
            }
        }
    }
    None
}

fn read_crate(root: &Path) -> Vec<Reference> {
    let folder = root.parent().expect("a source is in a folder").to_owned();
    let mut references = Vec::new();
    Scope { module: Vec::new(), file: root.to_owned(), folder }.read_file(&mut references);
    references
}

impl Scope {
    fn read_file(&self, references: &mut Vec<Reference>) {
        let text = fs::read_to_string(&self.file).unwrap_or_else(|error| panic!("{}: {error}", self.file.display()));
        self.read(text.parse().expect("a source is Rust"), references);
    }

    fn read(&self, stream: TokenStream, references: &mut Vec<Reference>) {
        let tokens: Vec<TokenTree> = stream.into_iter().collect();
        let mut rest = tokens.as_slice();
        while let Some((first, after)) = rest.split_first() {
            let length = match (first, after) {
                (TokenTree::Punct(sign), [TokenTree::Group(attribute), ..])
                    if sign.as_char() == '#' && attribute.stream().to_string().replace(' ', "") == "cfg(test)" =>
                {
                    let is_block =
                        |token: &_| matches!(token, TokenTree::Group(group) if group.delimiter() == Delimiter::Brace);
                    let is_end = |token: &_| is_sign(token, ';') || is_sign(token, ',') || is_block(token);
                    rest.iter().position(is_end).map_or(rest.len(), |end| end + 1)
                }
                (TokenTree::Ident(word), [TokenTree::Ident(name), body, ..]) if word == "mod" => {
                    self.read_child(&name.to_string(), body, references);
                    3
                }
                (TokenTree::Ident(word), _) if word == "use" => {
                    let tree = after.split(|token| is_sign(token, ';')).next().unwrap_or_default();
                    self.read_use(tree, self.module.clone(), references);
                    1 + tree.len()
                }
                (TokenTree::Ident(word), [next, ..]) if (word == "crate" || word == "super") && is_sign(next, ':') => {
                    let is_path = |token: &&TokenTree| matches!(token, TokenTree::Ident(_)) || is_sign(token, ':');
                    let path: Vec<&TokenTree> = rest.iter().take_while(is_path).collect();
                    let to = path.iter().fold(self.module.clone(), |to, token| follow(to, token));
                    references.push(Reference { from: self.module.clone(), to, binds: None, file: self.file.clone() });
                    path.len()
                }
                (TokenTree::Group(group), _) => {
                    self.read(group.stream(), references);
                    1
                }
                _ => 1,
            };
            rest = &rest[length..];
        }
    }

    /// `body` is the block of an inline module, or the semicolon of one in a file.
    fn read_child(&self, name: &str, body: &TokenTree, references: &mut Vec<Reference>) {
        let mut child = Scope { folder: self.folder.join(name), ..self.clone() };
        child.module.push(name.to_owned());
        if let TokenTree::Group(block) = body {
            return child.read(block.stream(), references);
        }
        let alone = child.folder.with_extension("rs");
        child.file = if alone.exists() { alone } else { child.folder.join("mod.rs") };
        child.read_file(references);
    }

    /// A path into another crate is taken for one into a child module, and so leads to no sibling.
    fn read_use(&self, tree: &[TokenTree], mut to: ModulePath, references: &mut Vec<Reference>) {
        let mut alias = None;
        for token in tree {
            match token {
                TokenTree::Group(list) => {
                    let list: Vec<TokenTree> = list.stream().into_iter().collect();
                    for branch in list.split(|token| is_sign(token, ',')).filter(|branch| !branch.is_empty()) {
                        self.read_use(branch, to.clone(), references);
                    }
                    return;
                }
                TokenTree::Ident(word) if word == "as" => {
                    alias = tree.last().map(TokenTree::to_string);
                    break;
                }
                token => to = follow(to, token),
            }
        }
        let binds = alias.or_else(|| to.last().cloned());
        references.push(Reference { from: self.module.clone(), to, binds, file: self.file.clone() });
    }
}

/// Where one more token of a path leads.
fn follow(mut path: ModulePath, token: &TokenTree) -> ModulePath {
    match token {
        TokenTree::Ident(word) if word == "crate" => path.clear(),
        TokenTree::Ident(word) if word == "super" => drop(path.pop()),
        TokenTree::Ident(word) if word != "self" => path.push(word.to_string()),
        _ => {}
    }
    path
}

fn is_sign(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}

/// The chain from `a` back to `a` in a crate with this text.
fn cycle_in(text: &str) -> Option<String> {
    let mut references = Vec::new();
    let root = Scope { module: Vec::new(), file: "lib.rs".into(), folder: PathBuf::new() };
    root.read(text.parse().expect("the text is Rust"), &mut references);
    chain(&graph(&references, &[]), "a", "a").map(|chain| chain.replace(" (in lib.rs)", ""))
}

#[test]
fn a_cycle_is_found_however_its_imports_are_written() {
    for back in [
        "use crate::a::A;",
        "use crate::{c::{C, D}, a};",
        "use super::a::{self, A as B};",
        "use crate::Exported;",
        "fn f() { g(crate::a::h()); }",
        "mod inner { type T = super::super::a::A; }",
        "#[cfg(test)] fn f() {} use crate::a::*;",
    ] {
        let text = format!("pub use a::A as Exported; mod a {{ use crate::b::B; }} mod b {{ {back} }}");
        assert_eq!(cycle_in(&text).as_deref(), Some("a -> b -> a"), "{back}");
    }
    let long = "mod a { use crate::b; } mod b { use crate::c; } mod c { use crate::a; }";
    assert_eq!(cycle_in(long).as_deref(), Some("a -> b -> c -> a"));
}

#[test]
fn comments_strings_tests_and_other_crates_make_no_cycle() {
    for back in [
        "/// See [`crate::a`].\nconst TEXT: &str = \"crate::a\"; // use crate::a;\n",
        "#[cfg(test)] mod tests { use crate::a::A; }",
        "#[cfg(test)] use crate::a::A;",
        "use other::a::A; pub(crate) mod a { pub(super) fn f() {} } use a::f;",
    ] {
        assert_eq!(cycle_in(&format!("mod a {{ use crate::b::B; }} mod b {{ use std::io; {back} }}")), None, "{back}");
    }
}
