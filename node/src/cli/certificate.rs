//! `certificate …`

use super::arguments::{CertificateCommand as Arguments, Listing};
use super::exit::{Exit, Failure};
use super::listing::{json, print};
use super::run::unexpected;
use mail_api::admin::{AcmeStatus, CertificateCommand, CertificateItem, CertificateList, CertificateReply};
use node_server::admin::{AdminCommand, AdminReply, Client, some_of};
use node_server::terminal::table;
use std::io;

const FOLLOW: &str = "follow the orders with: mailnode certificate list";

pub fn run(client: &mut Client, arguments: Arguments) -> Result<Exit, Failure> {
    let (command, as_json) = match arguments {
        Arguments::List(how) => return list(client, how),
        Arguments::Renew { names, all, new_key, listing } => {
            (CertificateCommand::Renew { names, all, new_key }, listing.json)
        }
        Arguments::On { reset, listing, flags } => {
            let options = Box::new(flags.options().map_err(io::Error::other)?);
            (CertificateCommand::On { options, reset }, listing.json)
        }
        Arguments::Off => (CertificateCommand::Off, false),
    };
    match call(client, command)? {
        CertificateReply::Acme(status) if as_json => json(&status),
        CertificateReply::Acme(Some(status)) => print(&format!("{}{FOLLOW}\n", table(&summary(&status)))),
        CertificateReply::Acme(None) => print("ACME is off; a node that starts with --acme turns it on again\n"),
        CertificateReply::Renewing(names) if as_json => json(&names),
        CertificateReply::Renewing(names) if names.is_empty() => {
            print("nothing is due; to renew early, give names or --all\n")
        }
        CertificateReply::Renewing(names) => print(&format!("queued {}\n{FOLLOW}\n", some_of(&names))),
        CertificateReply::List(_) => Err(unexpected()),
    }
}

fn call(client: &mut Client, command: CertificateCommand) -> Result<CertificateReply, Failure> {
    match client.call(AdminCommand::Certificate(command))? {
        AdminReply::Certificate(reply) => Ok(reply),
        _ => Err(unexpected()),
    }
}

fn list(client: &mut Client, how: Listing) -> Result<Exit, Failure> {
    let mut page = |from| match call(client, CertificateCommand::List { from })? {
        CertificateReply::List(page) => Ok(*page),
        _ => Err(unexpected()),
    };
    let mut all = page(0)?;
    while let Some(from) = all.next {
        let CertificateList { certificates, next, .. } = page(from)?;
        all.certificates.extend(certificates);
        all.next = next;
    }
    if how.json { json(&all) } else { print(&text(all)) }
}

fn text(list: CertificateList) -> String {
    let off = || vec![vec!["ACME".to_owned(), "off; turn it on with: mailnode certificate on".to_owned()]];
    let mut head = list.acme.as_ref().map_or_else(off, summary);
    head.extend(list.local.map(|local| {
        let (names, end) = (local.names.join(", "), local.expires_at.unwrap_or_default());
        let text = if local.self_signed {
            format!("self-signed for {names}")
        } else {
            format!("file for {names}, expires {end}")
        };
        vec!["on this node".to_owned(), text]
    }));
    if list.certificates.is_empty() {
        return table(&head);
    }
    let row = |item: CertificateItem| {
        let [expires, order] = [item.expires_at, item.order_at].map(|at| at.unwrap_or_else(|| "-".to_owned()));
        vec![item.name, item.state.name().to_owned(), expires, order, item.reason.unwrap_or_default()]
    };
    let mut rows = vec![["NAME", "STATE", "EXPIRES", "NEXT ORDER", "REASON"].map(str::to_owned).to_vec()];
    rows.extend(list.certificates.into_iter().map(row));
    format!("{}\n{}", table(&head), table(&rows))
}

fn summary(status: &AcmeStatus) -> Vec<Vec<String>> {
    let challenges = status.challenges.iter().map(|kind| kind.name()).collect::<Vec<_>>().join(", ");
    let lines = [
        ("ACME", Some(&status.directory)),
        ("challenges", Some(&challenges)),
        ("contact", status.contact.as_ref()),
        ("account", status.account.as_ref()),
        ("terms", status.terms_of_service.as_ref()),
        ("problem", status.problem.as_ref()),
        ("next try", status.retry_at.as_ref()),
    ];
    lines.into_iter().filter_map(|(title, value)| Some(vec![title.to_owned(), value?.clone()])).collect()
}
