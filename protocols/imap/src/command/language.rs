//! LANGUAGE (RFC 5255 section 3): all texts are English, which is also what `i-default` stands for.

use super::step::{Finish, News, Step};
use crate::core::Core;

pub(super) fn start(core: &mut Core, ranges: &[String]) -> Step {
    let listed = match ranges {
        [] => "en i-default",
        ranges => match ranges.iter().find_map(|range| matching(range)) {
            Some(language) => language,
            None => return Finish::no("[CANNOT]", "Unsupported language").news(News::Hold).into(),
        },
    };
    core.line(&format!("LANGUAGE ({listed})"));
    Finish::ok("LANGUAGE completed").news(News::Hold).into()
}

/// The language that fits a range: `en` for `en-CA`.
fn matching(range: &str) -> Option<&'static str> {
    let range = range.to_ascii_lowercase();
    match range.split('-').next() {
        _ if range == "i-default" => Some("i-default"),
        Some("en" | "*" | "default") => Some("en"),
        _ => None,
    }
}
