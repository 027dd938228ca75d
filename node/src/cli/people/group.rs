//! `group …`

use crate::cli::arguments::{Consent, Listing};
use crate::cli::effects::{self, ChangeOptions};
use crate::cli::exit::{Exit, Failure};
use crate::cli::{consent, listing};
use clap::Subcommand;
use mail_api::admin::{ChangeReport, command};
use node_server::admin::{Client, some_of};
use node_server::terminal::Destructive;

const EXAMPLE: &str = "\
Members can access mailboxes shared with the group. In IMAP ACLs, prefix the group name with $.
Example:
  mailnode group add sales ann@example.org bob@example.org";

/// `group …`
#[derive(Debug, Subcommand)]
pub enum GroupCommand {
    /// Add accounts to a group, creating it if needed
    #[command(after_help = EXAMPLE)]
    Add {
        /// Group name
        name: String,
        /// Account addresses
        #[arg(required = true)]
        members: Vec<String>,
        /// Give a new group the shares and lists that already name it
        #[arg(long, add = Destructive)]
        reuse: bool,
        /// Rehearsal, confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Remove accounts from a group; they lose its access rights immediately
    #[command(add = Destructive)]
    Remove {
        /// Group name
        name: String,
        /// Account addresses
        #[arg(required_unless_present = "all")]
        members: Vec<String>,
        /// Remove all members, which deletes the group
        #[arg(long, conflicts_with = "members", add = Destructive)]
        all: bool,
        /// Rehearsal, confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// List groups and their members
    List(Listing),
}

pub fn run(client: &mut Client, command: GroupCommand) -> Result<Exit, Failure> {
    match command {
        GroupCommand::Add { name, members, reuse, options } => {
            change(client, command::GroupDryRun { name, members, add: true, reuse }, &options)
        }
        GroupCommand::Remove { name, members, all: _, options } => {
            change(client, command::GroupDryRun { name, members, add: false, reuse: false }, &options)
        }
        GroupCommand::List(how) => listing::groups(&client.call(command::GroupList)?, how),
    }
}

fn change(client: &mut Client, rehearsal: command::GroupDryRun, options: &ChangeOptions) -> Result<Exit, Failure> {
    if options.dry_run.dry_run {
        return effects::print(&client.call(rehearsal)?, true, options.listing);
    }
    if rehearsal.members.is_empty() && consent::is_asked(options.consent) {
        ask(client, rehearsal.clone(), options.consent)?;
    }

    let command::GroupDryRun { name, members, add, reuse } = rehearsal;
    let report = client.call(command::Group { name, members, add, reuse, with_effects: true })?.unwrap_or_default();
    effects::print(&report, false, options.listing)
}

/// Asks before a group is removed.
fn ask(client: &mut Client, rehearsal: command::GroupDryRun, consent: Consent) -> Result<(), Failure> {
    let name = rehearsal.name.clone();
    let group = client.call(command::GroupList)?.into_iter().find(|group| group.name.eq_ignore_ascii_case(&name));
    let Some(group) = group else { return Ok(()) };

    let heading = format!("The group {name} will be removed.\nMembers: {}", some_of(&group.members));
    let ChangeReport { effects, .. } = effects::rehearse(client, consent, rehearsal)?.unwrap_or_default();
    consent::ask(consent, &(heading + &effects::question(&effects)))
}
