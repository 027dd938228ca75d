//! Shows the effects of a command, which the node has found: in the question before it, in its result, and for
//! `--dry-run`.

use super::arguments::{Consent, Listing};
use super::exit::{Exit, Failure};
use super::people::address;
use super::{consent, listing};
use clap::Args;
use mail_api::admin::{AddressChange, ChangeReport, Command, EffectChange, EffectKind, Effects};
use node_server::admin::Client;

/// For a command that lists its effects.
#[derive(Clone, Copy, Debug, Args)]
pub struct DryRun {
    /// Show what would change, and change nothing
    #[arg(long)]
    pub dry_run: bool,
}

/// For one that also asks, and prints JSON.
#[derive(Debug, Args)]
pub struct ChangeOptions {
    /// Rehearsal
    #[command(flatten)]
    pub dry_run: DryRun,
    /// Confirmation
    #[command(flatten)]
    pub consent: Consent,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}

/// The dry run for a question. `None` if nobody is asked.
pub fn rehearse<C: Command>(client: &mut Client, consent: Consent, dry_run: C) -> Result<Option<C::Reply>, Failure> {
    if !consent::is_asked(consent) {
        return Ok(None);
    }
    Ok(Some(client.call(dry_run)?))
}

/// Whether more may happen than that addresses begin to work.
pub fn is_surprising(effects: &Effects) -> bool {
    !effects.effects_complete
        || effects.effects.iter().any(|item| {
            item.change == EffectChange::Ends
                || !matches!(item.kind, EffectKind::Mail | EffectKind::SendAs | EffectKind::Unread)
        })
}

/// Lines that end a question, each after a line break.
pub fn question(effects: &Effects) -> String {
    format!("\n{}", indented("What will change:", &effects.effects_summary)).trim_end().to_owned()
}

/// Whole lines. A change without effects says nothing.
pub fn text(effects: &Effects, dry_run: bool) -> String {
    if dry_run && effects.effects_summary.is_empty() && effects.effects_complete {
        return "Nothing would change in who gets, reads or sends mail.\n".to_owned();
    }
    indented(if dry_run { "What would change:" } else { "What has changed:" }, &effects.effects_summary)
}

pub fn print(report: &ChangeReport, dry_run: bool, how: Listing) -> Result<Exit, Failure> {
    if how.json {
        return listing::json(report);
    }
    listing::print(&text(&report.effects, dry_run))?;
    if !dry_run {
        return address::print_change(&report.change);
    }

    let AddressChange { updated, warnings, .. } = &report.change;
    if !updated.is_empty() {
        listing::print(&format!("would also update: {}\n", address::some_notes(updated)))?;
    }
    warnings.iter().for_each(|warning| address::warn(&warning.text));
    Ok(Exit::Done)
}

/// Empty without lines. Users have named folders and scripts, so a line break in a name is replaced.
pub fn indented<'a>(title: &str, lines: impl IntoIterator<Item = &'a String>) -> String {
    let lines = String::from_iter(lines.into_iter().map(|line| format!("  {}\n", line.replace(char::is_control, " "))));
    if lines.is_empty() { lines } else { format!("{title}\n{lines}") }
}
