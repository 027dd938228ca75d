//! Listings: aligned columns for people, JSON for scripts.

use super::arguments::Listing;
use super::exit::{Exit, Failure};
use clap::builder::{PossibleValuesParser, TypedValueParser};
use indicatif::HumanBytes;
use mail_api::admin::AccountOrder;
use mail_core::hold_reason::HoldReason;
use node_server::admin::{
    AccessItem, AccountItem, AliasItem, DomainItem, GroupItem, QueueItem, QuotaItem, ReceivedReports, ReportItem,
    SendingLimitItem, SieveFailureItem, TraceReport,
};
use node_server::terminal::printable::{printable, printable_json};
use node_server::terminal::table;
use serde::Serialize;
use std::collections::HashMap;
use std::fmt::Write as _;
use std::io::{self, IsTerminal, Write as _};

/// Local domains.
pub fn domains(items: &[DomainItem], how: Listing) -> Result<Exit, Failure> {
    let row = |item: &DomainItem| {
        vec![
            item.name.clone(),
            item.accounts.to_string(),
            item.catch_all.clone().unwrap_or_default(),
            item.alias_of.clone().unwrap_or_default(),
            item.tenant.clone().unwrap_or_default(),
        ]
    };
    for (name, faults) in items.iter().filter(|_| !how.json).filter_map(|at| Some((&at.name, at.dns_faults.as_ref()?)))
    {
        super::people::address::warn(&format!("{faults}; see: mailnode dns {name} --check"));
    }
    show(items, how, &["DOMAIN", "ACCOUNTS", "CATCH-ALL", "ALIAS OF", "TENANT"], row)
}

/// Accounts.
pub fn accounts(items: &[AccountItem], how: Listing) -> Result<Exit, Failure> {
    let row = |item: &AccountItem| {
        let role = item.role.as_ref().map(ToString::to_string);
        let role = Vec::from_iter(role.into_iter().chain(item.shared.then(|| "shared".to_owned()))).join(" ");
        let login = item.sources.iter().map(String::as_str).chain((!item.enabled).then_some("disabled"));
        let login = Vec::from_iter(login).join(" ");
        let (size, last_login) = (size(item), item.last_login.clone().unwrap_or_else(|| "-".to_owned()));
        vec![item.address.clone(), item.shard.to_string(), item.created.clone(), role, login, size, last_login]
    };
    show(items, how, &["ADDRESS", "SHARD", "CREATED", "ROLE", "LOGIN", "SIZE", "LAST LOGIN"], row)
}

/// What an account stores; `?` while its shard cannot be read.
pub fn size(item: &AccountItem) -> String {
    item.used_bytes.map_or_else(|| "?".to_owned(), |bytes| HumanBytes(bytes).to_string())
}

/// A size in a listing: with a unit on a terminal, and the exact number of bytes for a program.
pub fn bytes(bytes: u64) -> String {
    if io::stdout().is_terminal() { HumanBytes(bytes).to_string() } else { bytes.to_string() }
}

/// Parses `--sort` of `account list`.
pub fn account_order() -> impl TypedValueParser<Value = AccountOrder> {
    PossibleValuesParser::new(["address", "size", "last-login"])
        .try_map(|name| serde_json::from_value::<AccountOrder>(name.into()))
}

/// Groups of accounts.
pub fn groups(items: &[GroupItem], how: Listing) -> Result<Exit, Failure> {
    show(items, how, &["GROUP", "MEMBERS"], |item| vec![item.name.clone(), item.members.join(" ")])
}

/// Quotas, with what accounts store.
pub fn quotas(items: &[QuotaItem], how: Listing) -> Result<Exit, Failure> {
    let (unlimited, number) = (|| "unlimited".to_owned(), |number: u64| number.to_string());
    let row = |item: &QuotaItem| {
        vec![
            item.of.clone(),
            item.used_bytes.map(bytes).unwrap_or_default(),
            item.bytes.map_or_else(unlimited, bytes),
            item.used_messages.map(number).unwrap_or_default(),
            item.messages.map_or_else(unlimited, number),
        ]
    };
    show(items, how, &["SCOPE", "BYTES USED", "BYTE LIMIT", "MESSAGES", "MESSAGE LIMIT"], row)
}

/// Limits on mail to destinations.
pub fn sending_limits(items: &[SendingLimitItem], how: Listing) -> Result<Exit, Failure> {
    let word = |limit: Option<u32>| limit.map_or_else(|| "default".to_owned(), |limit| limit.to_string());
    let bound = |limit| if limit == Some(0) { "unlimited".to_owned() } else { word(limit) };
    let row = |item: &SendingLimitItem| vec![item.of.clone(), bound(item.connections), bound(item.per_minute)];
    show(items, how, &["DESTINATION", "CONNECTIONS", "PER MINUTE"], row)
}

/// Failures of Sieve scripts.
pub fn sieve_failures(items: &[SieveFailureItem], how: Listing) -> Result<Exit, Failure> {
    let row = |item: &SieveFailureItem| {
        let line = item.line.to_string();
        vec![item.failed.clone(), item.script.clone(), line, item.error.clone(), item.message.clone()]
    };
    show(items, how, &["TIME", "SCRIPT", "LINE", "ERROR", "MESSAGE"], row)
}

/// Sessions or app passwords.
pub fn accesses(items: &[AccessItem], how: Listing) -> Result<Exit, Failure> {
    let row = |item: &AccessItem| {
        let protocols = if item.protocols.is_empty() { "all".to_owned() } else { item.protocols.join(" ") };
        let used = item.used.clone().unwrap_or_else(|| "never".to_owned());
        vec![item.id.to_string(), item.created.clone(), used, protocols, item.name.clone()]
    };
    show(items, how, &["ID", "CREATED", "USED", "PROTOCOLS", "NAME"], row)
}

/// Aliases.
pub fn aliases(items: &[AliasItem], how: Listing) -> Result<Exit, Failure> {
    let row = |item: &AliasItem| {
        let senders = (item.senders != ["anyone"]).then(|| format!("  (senders: {})", item.senders.join(" ")));
        vec![item.address.clone(), item.targets.join(" ") + &senders.unwrap_or_default()]
    };
    show(items, how, &["ALIAS", "TARGETS"], row)
}

/// Queued messages.
pub fn queue(items: &[QueueItem], how: Listing) -> Result<Exit, Failure> {
    let row = |item: &QueueItem| {
        let open: Vec<_> = item.recipients.iter().filter(|recipient| recipient.state == "pending").collect();
        let first = open.first().map_or("", |recipient| recipient.address.as_str());
        let more = if open.len() > 1 { format!(" and {} more", open.len() - 1) } else { String::new() };
        let sender = if item.sender.is_empty() { "<>" } else { &item.sender };
        let reason = match HoldReason::of_item(item) {
            Some(HoldReason::Quarantine(_)) => ": quarantined",
            Some(HoldReason::WithheldSpam(_)) => ": spam, not forwarded",
            Some(HoldReason::Account) => ": account is held",
            Some(HoldReason::Leaver) => ": account was disabled or removed",
            Some(HoldReason::Salvaged) => ": salvaged, may have been sent or removed",
            None => "",
        };
        let next = next_attempt(item, "now").to_owned() + reason;
        let tries = item.attempts.to_string();
        vec![item.id.clone(), sender.to_owned(), format!("{first}{more}"), bytes(item.size), tries, next]
    };
    show(items, how, &["ID", "FROM", "TO", "BYTES", "TRIES", "NEXT"], row)
}

/// What happened to messages, a line for each event.
pub fn trace(report: &TraceReport, how: Listing) -> Result<Exit, Failure> {
    for missing in &report.missing {
        eprintln!("no response from {}", printable(missing));
    }
    if how.json {
        return json(report);
    }
    let mut text = String::new();
    let mut id = "";
    // Each message's events stay together; ids begin with the time.
    let mut events = Vec::from_iter(&report.events);
    // The parts of a queued message differ in the last digit, and follow in the order of their first events.
    let firsts: HashMap<_, _> = events.iter().enumerate().rev().map(|(place, &item)| (&item.id, place)).collect();
    events.sort_by_key(|item| (item.id.get(..31), firsts.get(&item.id)));
    for item in events {
        if item.id != id {
            id = &item.id;
            let _ = writeln!(text, "{}", printable(id));
        }
        let line = format!("{}  {}  {}", item.at, item.node, item.text);
        let _ = writeln!(text, "  {}", printable(line.trim_end()));
    }
    print_raw(if text.is_empty() { "no matching events found\n" } else { &text })
}

/// Reports of other hosts, and below each what came from where.
pub fn reports(reports: &ReceivedReports, how: Listing) -> Result<Exit, Failure> {
    for missing in &reports.missing {
        eprintln!("no response from {}", printable(missing));
    }
    if how.json {
        return json(reports);
    }
    let titles = ["KIND", "FROM", "DOMAIN", "BEGIN", "PASSED", "FAILED"].map(str::to_owned).to_vec();
    let rows = reports.reports.iter().flat_map(report_rows);
    let mut text = table(&std::iter::once(titles).chain(rows).collect::<Vec<_>>());
    for mail_api::admin::UnreadableReport { received, from, message, error, .. } in &reports.unreadable {
        text += &format!("unreadable: message {message} from {} at {received}: {error}\n", printable(from));
    }
    print(&text)
}

fn report_rows(report: &ReportItem) -> Vec<Vec<String>> {
    let from = if report.from.is_empty() { &report.organization } else { &report.from };
    let row = |kind: &str, from: &str, domain: &str, begin: &str, passed: u64, failed: u64| {
        let texts = [kind, from, domain, begin].map(str::to_owned);
        texts.into_iter().chain([passed.to_string(), failed.to_string()]).collect::<Vec<_>>()
    };
    let head = row(&report.kind, from, &report.domain, &report.begin, report.passed, report.failed);
    let sources = report.sources.iter().map(|source| {
        let address = if source.address.is_empty() { "others" } else { &source.address };
        row("", &format!("  {address}"), "", "", source.passed, source.failed)
    });
    std::iter::once(head).chain(sources).collect()
}

fn next_attempt<'a>(item: &'a QueueItem, trying: &'a str) -> &'a str {
    match item {
        _ if item.trying => trying,
        _ if item.held => "on hold",
        _ => &item.next_attempt,
    }
}

/// One queued message with everything known about it.
pub fn queued_message(items: &[QueueItem], how: Listing) -> Result<Exit, Failure> {
    if how.json {
        return json(&items.first());
    }
    print(&message_shown(items))
}

fn message_shown(items: &[QueueItem]) -> String {
    let mut text = String::new();
    for item in items {
        let sender = if item.sender.is_empty() { "<>" } else { &item.sender };
        let _ =
            writeln!(text, "id        {}\nfrom      {}\nbytes     {}", item.id, printable(sender), bytes(item.size));
        let expires = if item.never_expires { "never" } else { &item.expires };
        let _ = writeln!(text, "accepted  {}\nexpires   {expires}", item.accepted);
        let next = next_attempt(item, "delivery in progress");
        let _ = writeln!(text, "next      {next}\ntries     {}", item.attempts);
        for recipient in &item.recipients {
            // What the remote server said may be anything.
            let said = printable(&recipient.said);
            let by = recipient.relay.as_ref().map(|relay| format!(" via {relay}")).unwrap_or_default();
            let _ = writeln!(text, "to        {}{by} ({}) {said}", printable(&recipient.address), recipient.state);
        }
    }
    text
}

/// Columns under titles, or JSON.
pub fn show<T: Serialize>(
    items: &[T],
    how: Listing,
    titles: &[&str],
    row: impl Fn(&T) -> Vec<String>,
) -> Result<Exit, Failure> {
    if how.json {
        return json(&items);
    }
    let titles = titles.iter().map(|title| (*title).to_owned()).collect();
    let rows: Vec<Vec<String>> = std::iter::once(titles).chain(items.iter().map(row)).collect();
    print(&table(&rows))
}

/// Pretty JSON.
pub fn json(value: &impl Serialize) -> Result<Exit, Failure> {
    let text = serde_json::to_string_pretty(value).map_err(io::Error::from)?;
    print_raw(&(printable_json(&text).into_owned() + "\n"))
}

/// Prints lines to standard output, made printable: they repeat what others said.
pub fn print(text: &str) -> Result<Exit, Failure> {
    let lines: Vec<_> = text.split('\n').map(printable).collect();
    print_raw(&lines.join("\n"))
}

/// Prints a file that somebody wrote: made printable on a terminal, and byte for byte into a pipe or a file.
pub fn print_file(text: &str) -> Result<Exit, Failure> {
    if !io::stdout().is_terminal() {
        return print_raw(text);
    }
    print(&text.lines().map(|line| line.replace('\t', "    ") + "\n").collect::<String>())
}

/// Prints as it is.
pub fn print_raw(text: &str) -> Result<Exit, Failure> {
    io::stdout().write_all(text.as_bytes())?;
    Ok(Exit::Done)
}

#[cfg(test)]
mod tests {
    use super::*;
    use node_server::admin::RecipientItem;

    #[test]
    fn columns_are_aligned_and_lines_end_clean() {
        let rows = [vec!["A".into(), "LONG".into()], vec!["wide".into(), "x".into()], vec!["é".into(), String::new()]];
        assert_eq!(table(&rows), "A     LONG\nwide  x\né\n");
    }

    #[test]
    fn what_a_remote_server_said_is_shown_without_control_characters() {
        let said = "450 x \u{1b}[31m\u{7}\r\nto        forged";
        let (address, relay) = ("a@b\u{9b}2J".into(), Some("mx.test:25".into()));
        let recipient = RecipientItem { address, state: "pending".into(), said: said.into(), relay };
        let sender = "\u{1b}]0;x\u{7}".into();
        let item = QueueItem { sender, recipients: vec![recipient], ..QueueItem::default() };
        let shown = message_shown(&[item]);
        assert!(shown.contains("via mx.test:25 (pending) 450 x \\u{1b}[31m\\u{7}\\r\\nto"), "{shown}");
        assert!(shown.contains("from      \\u{1b}]0;x"), "{shown}");
        let lines = table(&[vec!["\u{1b}[2J".into(), "b".into()]]);
        assert_eq!(lines, "\\u{1b}[2J  b\n");
        assert!(!(shown + &lines).chars().any(|character| character.is_control() && character != '\n'));
    }
}
