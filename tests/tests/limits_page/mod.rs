//! Generates `docs/reference/limits.md` from `limits.md.in`, in which `{crate::module::NAME}` is a constant's value.

mod constant;

use constant::Constant;
use std::path::Path;
use std::{env, fs};

const REGENERATE: &str = "UPDATE_REFERENCE=1 cargo test --workspace limits_page";
const SIZES: [(u64, &str); 5] = [(1 << 30, "GiB"), (1 << 20, "MiB"), (1_000_000, "MB"), (1 << 10, "KiB"), (1, "bytes")];
const TIMES: [(u64, &str); 4] = [(86_400, "day"), (3_600, "hour"), (60, "minute"), (1, "second")];

fn grouped(number: u64) -> String {
    if number < 1_000 { number.to_string() } else { format!("{},{:03}", grouped(number / 1_000), number % 1_000) }
}

/// In the largest unit that is exact.
fn with_unit(number: u64, units: &[(u64, &str)]) -> String {
    let (factor, unit) = units.iter().find(|(factor, _)| number.is_multiple_of(*factor)).unwrap();
    format!("{} {unit}", grouped(number / factor))
}

fn time(seconds: u64) -> String {
    let text = with_unit(seconds, &TIMES);
    if text.starts_with("1 ") { text } else { text + "s" }
}

/// The unit follows from the constant's type or name.
fn show(root: &Path, path: &str) -> String {
    let Constant { value, is_duration } = Constant::read(root, path);
    let has = |word| path.split([':', '_']).any(|part| part == word);
    if is_duration || has("SECONDS") {
        time(value)
    } else if has("MS") {
        time(value / 1_000)
    } else if has("BYTES") || has("RATE") {
        with_unit(value, &SIZES)
    } else {
        grouped(value)
    }
}

#[test]
fn the_limits_page_matches_the_constants() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let template = fs::read_to_string(root.join("tests/tests/limits_page/limits.md.in")).unwrap();
    let fill =
        |piece: &str| piece.split_once('}').map_or_else(|| piece.to_owned(), |(path, rest)| show(&root, path) + rest);
    let generated: String = template.split('{').map(fill).collect();
    let page = root.join("docs/reference/limits.md");
    if env::var_os("UPDATE_REFERENCE").is_some() {
        fs::write(&page, &generated).unwrap();
    }
    assert!(fs::read_to_string(page).unwrap() == generated, "docs/reference/limits.md is outdated; run: {REGENERATE}");
}
