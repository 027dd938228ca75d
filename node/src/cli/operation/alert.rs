//! `alert …`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print, show};
use crate::cli::run::done;
use clap::Subcommand;
use mail_api::admin::{AlertList, AlertTestItem, command};
use node_server::admin::{Client, some_of};

/// `alert …`
#[derive(Debug, Subcommand)]
pub enum AlertCommand {
    /// List the open alerts, and where alerts are sent
    List(Listing),
    /// Send a test alert by mail and webhook
    Test(Listing),
    /// Send alerts again after a restore, which pauses them
    Resume,
}

pub fn run(client: &mut Client, command: AlertCommand) -> Result<Exit, Failure> {
    match command {
        AlertCommand::List(how) if how.json => json(&client.call(command::AlertList)?),
        AlertCommand::List(_) => print(&text(&client.call(command::AlertList)?)),
        AlertCommand::Resume => done(client, command::AlertResume),
        AlertCommand::Test(how) => {
            let items = client.call(command::AlertTest)?;
            let row = |AlertTestItem { destination, error }: &AlertTestItem| {
                let success = if destination.contains('@') { "queued" } else { "accepted" };
                vec![destination.clone(), error.as_deref().unwrap_or(success).to_owned()]
            };
            show(&items, how, &["DESTINATION", "RESULT"], row)?;
            Ok(if items.iter().any(|item| item.error.is_some()) { Exit::Unavailable } else { Exit::Done })
        }
    }
}

/// For a step that shows a restored cluster to be no trial. That step stands if this fails.
pub fn resume_if_paused(client: &mut Client) {
    if client.call(command::AlertList).is_ok_and(|list| list.paused == Some(true))
        && let Err(error) = client.call(command::AlertResume)
    {
        crate::cli::people::address::warn(&format!("alerts stay paused: {error}; run: mailnode alert resume"));
    }
}

fn text(list: &AlertList) -> String {
    let mut text = if list.alerts.is_empty() { "no open alerts\n" } else { "" }.to_owned();
    for alert in &list.alerts {
        text += &format!("{} ({}) since {}\n  {}\n", alert.kind, alert.subject, alert.since, alert.detail);
    }
    let recipients = if list.recipients.is_empty() { "nobody".to_owned() } else { some_of(&list.recipients) };
    let webhook = match (list.webhook, list.webhook_pending) {
        (false, _) => "none".to_owned(),
        (true, 0) => "set".to_owned(),
        (true, pending) => format!("{pending} not delivered yet; to see why: mailnode alert test"),
    };
    if list.paused == Some(true) {
        text += "\nnothing is sent since the restore; unless this is a trial, run: mailnode alert resume\n";
    }
    format!("{text}\nmail to: {recipients}\nwebhook: {webhook}\n")
}
