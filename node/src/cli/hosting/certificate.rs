//! `certificate …`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use clap::Subcommand;
use mail_api::admin::{AcmeStatus, CertificateItem, CertificateList, command};
use node_server::admin::{Client, some_of};
use node_server::config::AcmeFlags;
use node_server::terminal::{Destructive, table};
use std::io;

/// `certificate …`
#[derive(Debug, Subcommand)]
pub enum CertificateCommand {
    /// List certificates, and why a name has none yet
    List(Listing),
    /// Retry missing and due certificates now, or renew others ahead of time
    #[command(after_help = "The cluster orders in the background. Each order counts against the CA's rate limits.")]
    Renew {
        /// Renew these even if they are not due
        #[arg(value_name = "NAME", group = "forced")]
        names: Vec<String>,
        /// Renew all even if they are not due
        #[arg(long, group = "forced")]
        all: bool,
        /// Replace their private keys too
        #[arg(long, requires = "forced")]
        new_key: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Turn ACME on for the cluster, or change its options; accepts the CA's terms of service
    On {
        /// Use the defaults for options that are not given, instead of their stored values
        #[arg(long, add = Destructive)]
        reset: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
        /// What is changed
        #[command(flatten)]
        flags: Box<AcmeFlags>,
    },
    /// Stop ordering and renewing; the certificates stay in use
    #[command(add = Destructive)]
    Off,
}

const FOLLOW: &str = "follow the orders with: mailnode certificate list";

pub fn run(client: &mut Client, arguments: CertificateCommand) -> Result<Exit, Failure> {
    match arguments {
        CertificateCommand::List(how) => list(client, how),
        CertificateCommand::Renew { names, all, new_key, listing } => {
            match client.call(command::CertificateRenew { names, all, new_key })? {
                names if listing.json => json(&names),
                names if names.is_empty() => print("nothing is due; to renew early, give names or --all\n"),
                names => print(&format!("queued {}\n{FOLLOW}\n", some_of(&names))),
            }
        }
        CertificateCommand::On { reset, listing, flags } => {
            let options = Box::new(flags.options().map_err(io::Error::other)?);
            let status = client.call(command::CertificateOn { options, reset })?;
            if listing.json { json(&status) } else { print(&format!("{}{FOLLOW}\n", table(&summary(&status)))) }
        }
        CertificateCommand::Off => {
            client.call(command::CertificateOff)?;
            print("ACME is off; a node that starts with --acme turns it on again\n")
        }
    }
}

fn list(client: &mut Client, how: Listing) -> Result<Exit, Failure> {
    let mut page = |from| client.call(command::CertificateList { from });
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
