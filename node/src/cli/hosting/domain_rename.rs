//! `domain rename`

use crate::cli::arguments::{Consent, Listing};
use crate::cli::effects::{self, DryRun};
use crate::cli::exit::{Exit, Failure};
use crate::cli::people::address;
use crate::cli::{consent, listing};
use clap::Args;
use mail_api::admin::{DomainRenamed, command};
use mail_core::units::count;
use mail_operations::doctor::zone;
use node_server::admin::Client;

const HELP: &str = "\
The old name becomes an alias of the new one. User names are the new addresses from now on, so they must be
changed in mail programs. If the command is interrupted, run it again.

Example:
  mailnode domain alias example.com example.org
  mailnode dns example.com    # publish these records first
  mailnode domain rename example.org example.com --dry-run
  mailnode domain rename example.org example.com";

#[derive(Debug, Args)]
#[command(after_help = HELP)]
pub struct RenameArguments {
    /// A local domain
    old: String,
    /// Its new name, which is added if it is not local yet
    new: String,
    /// Rehearsal
    #[command(flatten)]
    dry_run: DryRun,
    /// Confirmation
    #[command(flatten)]
    consent: Consent,
    /// Output format
    #[command(flatten)]
    listing: Listing,
}

pub fn run(client: &mut Client, arguments: RenameArguments) -> Result<Exit, Failure> {
    let RenameArguments { old, new, dry_run: DryRun { dry_run }, consent, listing: how } = arguments;
    let rename = |dry_run| command::DomainRename { old: old.clone(), new: new.clone(), dry_run };
    if !dry_run && consent::is_asked(consent) {
        let plan = client.call(rename(true))?;
        plan.warnings.iter().for_each(|warning| address::warn(warning));
        consent::ask(consent, text(&plan, true).trim_end())?;
    }

    let renamed = client.call(rename(dry_run))?;
    if how.json {
        return listing::json(&renamed);
    }
    renamed.warnings.iter().for_each(|warning| address::warn(warning));
    listing::print(&text(&renamed, dry_run))
}

fn text(renamed: &DomainRenamed, is_planned: bool) -> String {
    let DomainRenamed { old, new, accounts, aliases, others, dns, .. } = renamed;
    let (moved, becomes, log_in) =
        if is_planned { ("Would move", "would become", "would log in") } else { ("Moved", "is", "log in") };
    let counts = [count(*accounts, "account", "accounts"), count(*aliases, "alias", "aliases")];
    let mut text = format!("{moved} to {new}: {}\n", [&counts[..], others].concat().join(", "));
    text += &format!("{old} {becomes} an alias of {new}, and users {log_in} with their new addresses.\n");
    text += &effects::text(&renamed.effects, is_planned);

    if !dns.is_empty() {
        text += &format!("\n; Publish these records, and keep those of {old}. Then run: mailnode dns {new} --check\n");
        text += &zone(dns);
    }
    text
}
