//! `account retention`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use clap::Args;
use mail_api::admin::command;
use mail_core::units;
use node_server::admin::Client;

const DAY_SECONDS: u64 = 24 * 3600;

pub const HELP: &str = "\
The time counts from the change, so nothing is removed at once. Flagged mail stays.
For all accounts, use the setting folder-retention.

Examples:
  mailnode account retention ann@example.org
  mailnode account retention ann@example.org Newsletters 90d
  mailnode account retention ann@example.org Trash never";

/// `account retention`
#[derive(Debug, Args)]
pub struct RetentionArguments {
    /// Account address
    address: String,
    /// Full name of the folder to change
    #[arg(requires = "time")]
    folder: Option<String>,
    /// Whole days such as 30d, `never` to keep the mail, or `default` to follow the settings
    #[arg(value_parser = parse_choice)]
    time: Option<Choice>,
    /// How it is shown
    #[command(flatten)]
    listing: Listing,
}

/// In days; `None` for the default.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Choice(Option<u32>);

fn parse_choice(text: &str) -> Result<Choice, &'static str> {
    let seconds = match text {
        "default" => return Ok(Choice(None)),
        "never" => Some(0),
        _ => units::seconds(text).filter(|seconds| seconds.is_multiple_of(DAY_SECONDS)),
    };
    let days = seconds.and_then(|seconds| u32::try_from(seconds / DAY_SECONDS).ok());
    days.map(|days| Choice(Some(days))).ok_or("expected whole days such as 30d, never or default")
}

pub fn run(client: &mut Client, arguments: RetentionArguments) -> Result<Exit, Failure> {
    let RetentionArguments { address, folder, time, listing: how } = arguments;
    let items = match folder.zip(time) {
        Some((folder, Choice(days))) => vec![client.call(command::RetentionSet { address, folder, days })?],
        None => client.call(command::RetentionList { address })?,
    };
    let text = |seconds: Option<u64>| seconds.map_or_else(|| "never".to_owned(), units::duration_text);
    listing::show(&items, how, &["FOLDER", "EXPIRES", "SET BY"], |item| {
        let source = if item.days.is_some() { "account" } else { "default" };
        vec![item.folder.clone(), text(item.seconds), source.to_owned()]
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_retention_is_whole_days_never_or_the_default() {
        let parsed = ["30d", "2w", "never", "default"].map(parse_choice);
        assert_eq!(parsed, [Some(30), Some(14), Some(0), None].map(|days| Ok(Choice(days))));
        assert!(["30", "12h", "-1d", ""].iter().all(|text| parse_choice(text).is_err()));
    }
}
