//! `domain dkim` and `dns`.

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::time::parse_validity;
use clap::Subcommand;
use mail_api::admin::command;
use mail_operations::doctor::{is_open, result, zone};
use node_server::admin::{Client, DkimKeyItem, DnsRecordItem};
use node_server::terminal::table;

/// `domain dkim …`
#[derive(Debug, Subcommand)]
pub enum DkimCommand {
    /// List a domain's DKIM keys and their DNS records
    List {
        /// Local domain
        domain: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Generate new keys; the old keys keep signing while the new DNS records propagate
    #[command(
        after_help = "The new keys sign two days after their records appear in the DNS. Keep the old records until `dkim list` says they can\nbe removed.\nExample:\n  mailnode domain dkim rotate example.org"
    )]
    Rotate {
        /// Local domain
        domain: String,
        /// Start signing after this time, such as 30m or 2d, even if the new records are not published
        #[arg(long, value_name = "TIME", value_parser = parse_validity)]
        after: Option<u64>,
        /// How they are shown
        #[command(flatten)]
        listing: Listing,
    },
}

pub fn dkim(client: &mut Client, command: DkimCommand) -> Result<Exit, Failure> {
    let (keys, how) = match command {
        DkimCommand::List { domain, listing } => (client.call(command::DkimList { domain })?, listing),
        DkimCommand::Rotate { domain, after, listing } => {
            crate::cli::time::warn_if_short("--after", after, mail_core::units::plausible::DELAY_SECONDS_MIN);
            (client.call(command::DkimRotate { domain, overlap_seconds: after })?, listing)
        }
    };
    let row = |key: &DkimKeyItem| {
        vec![key.selector.clone(), key.kind.clone(), key.state.clone(), key.until.clone().unwrap_or_default()]
    };
    listing::show(&keys, how, &["SELECTOR", "KIND", "STATE", "UNTIL"], row)?;
    if how.json {
        return Ok(Exit::Done);
    }
    let records: Vec<DnsRecordItem> = keys.into_iter().map(|key| key.record).collect();
    listing::print(&format!("\n{}", zone(&records)))
}

pub fn dns(client: &mut Client, domain: String, check: bool, how: Listing) -> Result<Exit, Failure> {
    let records = client.call(command::DnsRecords { domain, check })?;
    match (how.json, check) {
        (true, _) => listing::json(&records)?,
        (false, false) => listing::print(&zone(&records))?,
        (false, true) => listing::print(&compared(&records))?,
    };
    Ok(if records.iter().any(is_open) { Exit::Refused } else { Exit::Done })
}

/// The result for each record, then those that are to be published.
fn compared(records: &[DnsRecordItem]) -> String {
    let titles = ["RESULT", "TYPE", "NAME", "REMARK"].map(str::to_owned).to_vec();
    let row = |record: &DnsRecordItem| {
        let remark = record.check.as_ref().map(|check| check.remark.clone()).unwrap_or_default();
        vec![result(record).to_owned(), record.kind.clone(), record.name.clone(), remark]
    };
    let mut text = table(&std::iter::once(titles).chain(records.iter().map(row)).collect::<Vec<_>>());
    let open = records.iter().filter(|record| is_open(record));
    let open: Vec<DnsRecordItem> = open.cloned().collect();
    if !open.is_empty() {
        text.push_str(&format!("\n; Records to publish\n{}", zone(&open)));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use node_server::admin::DnsCheckItem;

    fn record(kind: &str, comment: &str, result: &str) -> DnsRecordItem {
        DnsRecordItem {
            name: "example.org.".into(),
            kind: kind.into(),
            value: "mx.example.org.".into(),
            comment: comment.into(),
            check: Some(DnsCheckItem {
                result: result.into(),
                remark: format!("{kind} is {result}"),
                found: Vec::new(),
            }),
        }
    }

    #[test]
    fn records_are_lines_below_their_comments() {
        let text = zone(&[record("MX", "mail", ""), record("PTR", "of others", ""), record("MX", "", "")]);
        let line = "example.org. IN MX mx.example.org.\n";
        assert_eq!(text, format!("; mail\n{line}; of others\n; {}{line}", line.replace("MX", "PTR")));
    }

    #[test]
    fn what_is_missing_or_wrong_is_printed_again() {
        let text = compared(&[record("MX", "", "ok"), record("TXT", "", "wrong")]);
        let expected = "RESULT  TYPE  NAME          REMARK\n\
                        ok      MX    example.org.  MX is ok\n\
                        wrong   TXT   example.org.  TXT is wrong\n\n\
                        ; Records to publish\nexample.org. IN TXT mx.example.org.\n";
        assert_eq!(text, expected);
    }
}
