//! Turns `MAILNODE_LOG` into a filter. A mistake in it causes a warning, and never silences the log.

use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::LevelFilter;

/// What openraft calls errors is logged by `cluster` with the group it is about, and each group that stops as it should
/// has some. html5ever warns about the markup of mail, once for each misplaced tag in a table; rustls, h2 and
/// hickory about the habits of peers, without naming them. What fails because of those is logged with its session.
const QUIET_LIBRARIES: &str =
    "openraft=off,ractor=warn,tantivy=warn,html5ever=error,rustls=error,h2=error,hickory=error";

/// Below `info` the resolver logs each query, and those to DNS lists contain subscribers' keys (I14).
const QUIET_RESOLVER: &str = "hickory=info";

/// The filter, and a warning for the operator. Directives without an overall level are added to the default.
pub fn parse(text: &str) -> (EnvFilter, Option<String>) {
    let directives = Vec::from_iter(text.split(',').map(str::trim).filter(|directive| !directive.is_empty()));
    let is_level = |directive: &str| directive.parse::<LevelFilter>().is_ok();
    let defaults = match directives.iter().rev().find_map(|directive| directive.parse::<LevelFilter>().ok()) {
        None => &["info", QUIET_LIBRARIES][..],
        Some(level) if level > LevelFilter::INFO => &[QUIET_RESOLVER],
        Some(level) if level >= LevelFilter::WARN => &[QUIET_LIBRARIES],
        Some(_) => &[],
    };
    match EnvFilter::try_new([defaults, &directives].concat().join(",")) {
        Ok(filter) => {
            let word = directives.iter().find(|word| word.chars().all(char::is_alphabetic) && !is_level(word));
            let warning = "is not a level (error, warn, info, debug, trace), so it is taken as a module name";
            (filter, word.map(|word| format!("MAILNODE_LOG: {word} {warning}")))
        }
        Err(error) => (parse("").0, Some(format!("MAILNODE_LOG is ignored: {error}"))),
    }
}
