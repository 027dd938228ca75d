//! `cluster salvage`: has the running node take over the mail that only another data directory has.

use super::arguments::Consent;
use super::consent;
use super::exit::{Exit, Failure};
use super::listing::print;
use super::run::unexpected;
use crate::admin::{AdminCommand, AdminReply, Client};
use std::path::Path;

const CONSEQUENCE: &str = "Messages, queued mail and accounts that only this directory has will be added to the \
    cluster, and mail programs will download their mail again. No node will start on it afterwards.";

const INEXACT: &str = "It is unknown where this directory left the cluster's history. Deleted mail may return, and \
    mail that it queued over a week ago may be left in it.\n";

pub(super) fn run(data: &Path, directory: &Path, consent: Consent) -> Result<Exit, Failure> {
    let command = AdminCommand::ClusterSalvage { directory: std::path::absolute(directory)? };
    consent::ask(consent, CONSEQUENCE)?;
    let AdminReply::Salvaged { messages, is_inexact } = Client::connect(data)?.call(command)? else {
        return Err(unexpected());
    };
    if is_inexact {
        print(INEXACT)?;
    }
    print(&format!(
        "Messages that only it had: {messages}. They are being put back; `mailnode status` counts those that wait.\n\
         Its other changes, such as flags, contacts, filters, passwords and settings, are not taken over.\n"
    ))
}
