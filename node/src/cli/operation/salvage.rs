//! `cluster salvage`: takes over the mail that only another data directory has. `cluster set-aside`: what has not
//! returned.

use crate::cli::arguments::{Consent, Listing};
use crate::cli::consent;
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::{print, show};
use crate::cli::run::call;
use mail_api::admin::{Salvaged, command};
use node_server::admin::some_of;
use std::path::Path;

const CONSEQUENCE: &str = "Messages, queued mail and accounts that only this directory has will be added to the \
    cluster, and mail programs will download their mail again. No node will start on it afterwards.";

const INEXACT: &str = "It is unknown where this directory left the cluster's history. Deleted mail may return, and \
    mail that it queued over a week ago may be left in it.\n";

pub(in crate::cli) fn run(data: &Path, directory: &Path, consent: Consent) -> Result<Exit, Failure> {
    let command = command::ClusterSalvage { directory: std::path::absolute(directory)? };
    consent::require(consent, CONSEQUENCE)?;
    let Salvaged { messages, is_inexact } = call(data, command)?;
    if is_inexact {
        print(INEXACT)?;
    }
    let outlook = if messages == 0 { "" } else { " They are being put back; see: mailnode cluster set-aside" };
    print(&format!(
        "Messages that only it had: {messages}.{outlook}\n\
         Its events and contacts are being put back; for those that both sides have changed, see: mailnode audit\n\
         Any message that was sound only there is repaired; check with: mailnode verify\n\
         Its other changes, such as flags, filters, passwords and settings, are not taken over.\n"
    ))?;
    let damaged: usize =
        call(data, command::SetAside { assign: None })?.iter().map(|item| item.damaged_files.len()).sum();
    let warning = format!("damaged messages: {damaged}; another data directory of that side may have sound copies");
    Ok(if damaged == 0 { Exit::Done } else { tell(&warning, Exit::Refused) })
}

/// `assign` is an owner, and the account that gets its mail.
pub(in crate::cli) fn set_aside(data: &Path, assign: Option<(String, String)>, how: Listing) -> Result<Exit, Failure> {
    show(&call(data, command::SetAside { assign })?, how, &["OWNER", "MESSAGES", "DAMAGED"], |item| {
        vec![item.owner.clone(), item.messages.to_string(), some_of(&item.damaged_files)]
    })
}
