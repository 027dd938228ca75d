//! `alert list` and `alert test`.

use super::arguments::AlertCommand;
use super::exit::{Exit, Failure};
use super::listing::{json, print, show};
use super::run::unexpected;
use mail_api::admin::{self as api, AlertList, AlertReply, AlertTestItem};
use node_server::admin::{AdminCommand, AdminReply, Client, some_of};

pub fn run(client: &mut Client, command: AlertCommand) -> Result<Exit, Failure> {
    let (command, how) = match command {
        AlertCommand::List(how) => (api::AlertCommand::List, how),
        AlertCommand::Test(how) => (api::AlertCommand::Test, how),
    };
    match client.call(AdminCommand::Alert(command))? {
        AdminReply::Alert(AlertReply::List(list)) if how.json => json(&list),
        AdminReply::Alert(AlertReply::List(list)) => print(&text(&list)),
        AdminReply::Alert(AlertReply::Tested(items)) => {
            let row = |AlertTestItem { destination, error }: &AlertTestItem| {
                let success = if destination.contains('@') { "queued" } else { "accepted" };
                vec![destination.clone(), error.as_deref().unwrap_or(success).to_owned()]
            };
            show(&items, how, &["DESTINATION", "RESULT"], row)?;
            Ok(if items.iter().any(|item| item.error.is_some()) { Exit::Unavailable } else { Exit::Done })
        }
        _ => Err(unexpected()),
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
    format!("{text}\nmail to: {recipients}\nwebhook: {webhook}\n")
}
