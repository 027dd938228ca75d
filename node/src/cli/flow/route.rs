//! `route …`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use crate::cli::people::address::warn;
use crate::cli::settings::{override_note, show_outcome};
use clap::Subcommand;
use mail_api::admin::{RouteItem, RouteKind, RouteStep, RouteTable, command};
use mail_core::directory::routing::{Endpoint, Hop, Rule};
use mail_core::units::count;
use node_server::admin::Client;
use node_server::terminal::{Destructive, table};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

const ADD_HELP: &str = "\
Rules:
  PATTERN=HOP                   next hop of recipients; for a local domain, of its unknown addresses
  PATTERN=reject                refuse these recipients, even if their domain has a catch-all
  mx:HOSTS=HOP                  next hop of all domains with such an MX host: a name or *.NAME
  tls:PATTERN=encrypted         mail for these recipients waits unless the next hop has TLS
  tls:PATTERN=verified          the same, with a valid certificate for the next hop's name
  tls:PATTERN=optional          an exception to a wider tls: rule
  relay:PATTERN=HOP             accept these recipients from anybody: a relay domain or backup MX
  from:PATTERN=HOP              next hop of mail from these senders
  from:PATTERN=reject           refuse these senders, unless they are logged in or trusted
  from:PATTERN=accept           an exception to a wider reject
  from:PATTERN=hide-client      leave the submitting client out of the Received header
  archive:PATTERN=ADDRESS       copy mail from or to PATTERN
  archive-from:PATTERN=ADDRESS  copy only mail from PATTERN
  archive-to:PATTERN=ADDRESS    copy only mail to PATTERN

PATTERN is an address, a domain or *.DOMAIN; after from: and tls: and in archive rules also *.
HOP is HOST:PORT, lmtp:HOST:PORT, lmtp:unix:/PATH, mx, or for recipients discard.

Examples:
  mailnode route add example.org=old.example.org:25
  mailnode route add relay:lists.example.org=lmtp:127.0.0.1:8024
  mailnode route add 'mx:*.protection.outlook.com=smtp.example.net:587'
  mailnode route add 'archive:*=archive@example.org'";

/// `route …`
#[derive(Debug, Subcommand)]
pub enum RouteCommand {
    /// List the rules, the relay, and the overrides of nodes
    List(Listing),
    /// Add rules on all nodes, without a restart
    #[command(after_help = ADD_HELP)]
    Add {
        /// Rules, each as MATCH=ACTION
        #[arg(required = true, value_name = "RULE")]
        rules: Vec<String>,
        /// Replace the rules that conflict with these
        #[arg(long, add = Destructive)]
        replace: bool,
        /// Confirm a rule that discards or refuses queued mail or an archive's copies
        #[arg(long, add = Destructive)]
        yes: bool,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove rules, and the logins that only they used
    #[command(after_help = "Example:\n  mailnode route remove relay:lists.example.org")]
    #[command(add = Destructive)]
    Remove {
        /// A rule, or the part before its "=" for all rules that have it
        #[arg(required = true, value_name = "RULE")]
        rules: Vec<String>,
        /// Confirm that queued mail or an archive's copies are then discarded or refused
        #[arg(long, add = Destructive)]
        yes: bool,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Explain where mail to an address would go, and why
    #[command(after_help = "Nothing is sent. Sieve scripts, quotas and spam checks are not considered.\n\
        Example:\n  mailnode route explain sales@example.org --from ann@example.org")]
    Explain {
        /// The recipient
        address: String,
        /// The envelope sender [default: the null sender]
        #[arg(long, value_name = "SENDER")]
        from: Option<String>,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
}

pub fn run(client: &mut Client, command: RouteCommand) -> Result<Exit, Failure> {
    match command {
        RouteCommand::List(how) => {
            let routes = client.call(command::RouteList)?;
            if how.json { json(&routes) } else { list(&routes) }
        }
        RouteCommand::Add { rules, replace, yes, listing } => {
            let outcome = client.call(command::RouteAdd { rules: rules.clone(), replace, confirmed: yes })?;
            let exit = show_outcome(&outcome, listing);
            warn_of_loops(client, &rules);
            exit
        }
        RouteCommand::Remove { rules, yes, listing } => {
            show_outcome(&client.call(command::RouteRemove { rules, confirmed: yes })?, listing)
        }
        RouteCommand::Explain { address, from, listing } => {
            let explanation = client.call(command::RouteExplain { address, from })?;
            if listing.json {
                json(&explanation)
            } else {
                print(&explanation.steps.iter().map(line).collect::<String>())
            }
        }
    }
}

/// Knows only loopback addresses: a host name may lead anywhere.
fn warn_of_loops(client: &mut Client, rules: &[String]) {
    let hops = Vec::from_iter(rules.iter().filter_map(|rule| loopback_hop(&rule.parse().ok()?)));
    if hops.is_empty() {
        return;
    }
    let listeners = client.call(command::Status).map(|status| status.listeners).unwrap_or_default();
    let own = listeners.iter().filter(|it| it.name == "smtp").filter_map(|it| it.address.parse::<SocketAddr>().ok());
    for hop in hops {
        if own.clone().any(|own| own == hop || (own.ip().is_unspecified() && own.port() == hop.port())) {
            warn(&format!("{hop} is this node's own SMTP port, so mail that is routed there loops or bounces"));
        }
    }
}

fn loopback_hop(rule: &Rule) -> Option<SocketAddr> {
    let Hop::Host(relay) = rule.hop()? else { return None };
    let Endpoint::Tcp(to) = &relay.address else { return None };
    let ip: IpAddr = if to.host == "localhost" { Ipv4Addr::LOCALHOST.into() } else { to.host.parse().ok()? };
    ip.is_loopback().then_some(SocketAddr::new(ip, to.port))
}

fn list(routes: &RouteTable) -> Result<Exit, Failure> {
    let mut rows = vec![["RULE", "KIND", "SOURCE"].map(str::to_owned).to_vec()];
    rows.extend(routes.rules.iter().map(row));
    let mut text = table(&rows);
    text += &match &routes.relay {
        Some(relay) => format!("Other remote mail goes to the relay {relay}.\n"),
        None => "Other remote mail goes to the MX hosts of its domain.\n".to_owned(),
    };
    text.extend(routes.overrides.iter().map(override_note));
    let exit = print(&text);
    if routes.omitted > 0 {
        warn(&format!(
            "{} not shown; see: mailnode settings export",
            count(routes.omitted, "more rule is", "more rules are")
        ));
    }
    exit
}

fn row(item: &RouteItem) -> Vec<String> {
    let kind = match item.kind {
        RouteKind::Recipient if item.target == Some(Hop::Reject.to_string()) => "rejected recipient",
        RouteKind::Recipient => "next hop",
        RouteKind::Exchange => "next hop by MX",
        RouteKind::Tls => "TLS policy",
        RouteKind::SplitDomain => "split delivery",
        RouteKind::Relay => "relayed for anybody",
        RouteKind::Sender => "next hop by sender",
        RouteKind::Reject => "rejected sender",
        RouteKind::Accept => "accepted sender",
        RouteKind::HideClient => "hidden client",
        RouteKind::Archive => "archive copy",
        RouteKind::ArchiveFrom => "archive copy by sender",
        RouteKind::ArchiveTo => "archive copy by recipient",
    };
    let overridden = if item.in_force { "" } else { " (overridden on this node)" };
    vec![item.rule.clone(), kind.to_owned(), format!("{}{overridden}", item.source)]
}

fn line(step: &RouteStep) -> String {
    match &step.rule {
        Some(rule) => format!("{}\n  rule: {rule}\n", step.text),
        None => format!("{}\n", step.text),
    }
}
