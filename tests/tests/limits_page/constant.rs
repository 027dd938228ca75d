//! Reads a constant from the source text, which also reaches private constants and those of the webmail.
//! Panics on any expression that it does not understand.

use std::fs;
use std::path::{Path, PathBuf};

pub struct Constant {
    /// Seconds for a duration. One that is written in milliseconds counts as a plain number of them.
    pub value: u64,
    pub is_duration: bool,
}

impl Constant {
    /// `path` is `crate::module::NAME`, with or without `limits::`, or `FILE::NAME`. `.field` may follow.
    pub fn read(root: &Path, path: &str) -> Constant {
        let (module, name) = path.rsplit_once("::").unwrap();
        let source: String = files(root, module).iter().filter_map(|file| fs::read_to_string(file).ok()).collect();
        let text = expression(&source, name).unwrap_or_else(|| panic!("{path} does not exist"));
        let argument = |call: &str| text.strip_prefix(call).and_then(|text| text.strip_suffix(')'));
        let (seconds, millis) = (argument("Duration::from_secs("), argument("Duration::from_millis("));
        let operand = |word: &str| match word.replace('_', "").parse() {
            Ok(number) => number,
            Err(_) if word.contains("::") => Constant::read(root, word).value,
            Err(_) => Constant::read(root, &format!("{module}::{word}")).value,
        };
        Constant { value: evaluate(seconds.or(millis).unwrap_or(text), &operand), is_duration: seconds.is_some() }
    }
}

/// The files that may hold a module's constants.
fn files(root: &Path, module: &str) -> Vec<PathBuf> {
    if module.contains('.') {
        return vec![root.join(module)];
    }
    let mut parts = module.split("::").filter(|part| *part != "limits");
    let folder = root.join(parts.next().unwrap());
    let within = format!("{}.rs", ["src/limits"].into_iter().chain(parts).collect::<Vec<_>>().join("/"));
    // The crates of `mail` re-export the limits of those below them, several of which may have this module.
    let below = fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().path().join(&within));
    [folder.join(&within)].into_iter().chain(below).collect()
}

fn expression<'a>(source: &'a str, name: &str) -> Option<&'a str> {
    if let Some((name, field)) = name.split_once('.') {
        let (_, rest) = expression(source, name)?.split_once(&format!(" {field}:"))?;
        return rest.split([',', '}']).next().map(str::trim);
    }
    let (_, rest) = [':', ' '].iter().find_map(|next| source.split_once(&format!("const {name}{next}")))?;
    Some(rest.split_once('=')?.1.split_once(';')?.0.trim())
}

fn evaluate(text: &str, operand: &dyn Fn(&str) -> u64) -> u64 {
    let sides =
        |operator| text.rsplit_once(operator).map(|(left, right)| [left, right].map(|side| evaluate(side, operand)));
    // From the lowest precedence to the highest.
    sides(" << ")
        .map(|[left, right]| left << right)
        .or_else(|| sides(" + ").map(|[left, right]| left + right))
        .or_else(|| sides(" - ").map(|[left, right]| left - right))
        .or_else(|| sides(" * ").map(|[left, right]| left * right))
        .or_else(|| sides(" / ").map(|[left, right]| left / right))
        .unwrap_or_else(|| operand(text))
}
