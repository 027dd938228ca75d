//! The extension property `deliveryReport`: what a bounce says about each recipient. It comes from the delivery status
//! (RFC 3464, RFC 6533), or else from the texts that Exim and qmail write.

use crate::limits::parts::REPORT_BYTES_MAX;
use crate::unpack::own_parts;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{ReadAt, Structure, fields, part_text, read_range};
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io;

#[derive(Default, Serialize)]
struct Recipient {
    email: String,
    /// The address that the sender used, if the report names it.
    original: String,
    action: String,
    status: String,
    diagnostic: String,
}

pub fn property(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<Value> {
    let find = |subtypes: &[&str]| own_parts(structure).find(|(_, part)| subtypes.contains(&&*part.subtype));
    let status = find(&["delivery-status", "global-delivery-status"]);
    let Some(((_, part), root)) = status.or_else(|| find(&["plain"])).zip(structure.root()) else {
        return Ok(Value::Null);
    };
    let report = part_text(part, source, REPORT_BYTES_MAX)?;
    let mut recipients = match status {
        Some(_) => from_status(&report.text),
        None => from_text(&read_range(source, root.header.clone(), HEADER_SECTION_BYTES_MAX)?, &report.text),
    };
    recipients.retain(|recipient| !recipient.email.is_empty());
    if recipients.is_empty() {
        return Ok(Value::Null);
    }
    let part_id = status.map(|(index, _)| index.to_string());
    Ok(json!({ "partId": part_id, "recipients": recipients, "isTruncated": status.is_some() && report.is_cut }))
}

fn from_status(text: &str) -> Vec<Recipient> {
    let mut groups = Vec::new();
    for block in text.split("\n\n") {
        let mut group = BTreeMap::new();
        for field in fields(block.trim_start().as_bytes()) {
            let name = field.name.to_ascii_lowercase();
            // Some servers leave out the blank line between recipients.
            if group.contains_key(&name) && (name.ends_with(b"-recipient") || name == b"action") {
                groups.push(recipient(&std::mem::take(&mut group)));
            }
            group.insert(name, one_line(&String::from_utf8_lossy(field.value)));
        }
        groups.extend(Some(recipient(&group)).filter(|recipient| !recipient.email.is_empty()));
    }
    groups
}

fn recipient(group: &BTreeMap<Vec<u8>, String>) -> Recipient {
    let value = |name: &str| group.get(name.as_bytes()).map_or("", String::as_str);
    let word = |name| value(name).split([' ', '(']).next().unwrap_or_default().to_ascii_lowercase();
    // `type ";" value`
    let untyped = |name| match value(name).split_once(';') {
        Some((kind, rest)) if !kind.trim().contains(' ') => rest.trim(),
        _ => value(name),
    };
    let [last, original] = ["final-recipient", "original-recipient"].map(|name| untyped(name).trim_matches(['<', '>']));
    Recipient {
        email: if last.is_empty() { original } else { last }.to_owned(),
        original: original.to_owned(),
        action: word("action"),
        status: word("status"),
        diagnostic: untyped("diagnostic-code").to_owned(),
    }
}

/// Both programs write an address on a line of its own with the reason below it, and the original after dashes.
fn from_text(header: &[u8], text: &str) -> Vec<Recipient> {
    let mut reasons = BTreeMap::<String, String>::new();
    for field in fields(header).filter(|field| field.is("X-Failed-Recipients")) {
        let addresses = String::from_utf8_lossy(field.value);
        reasons.extend(addresses.split(',').map(|address| (address.trim().to_owned(), String::new())));
    }
    let (is_qmail, mut current) = (text.trim_start().starts_with("Hi. This is the"), None);
    for line in text.lines().map(str::trim).take_while(|line| !line.starts_with("---")) {
        let bracketed = line.strip_prefix('<').and_then(|rest| rest.strip_suffix(">:")).filter(|_| is_qmail);
        if let Some(address) = bracketed.or(reasons.contains_key(line).then_some(line)) {
            reasons.entry(address.to_owned()).or_default();
            current = Some(address);
        } else if line.is_empty() {
            current = None;
        } else if let Some(reason) = current.and_then(|address| reasons.get_mut(address)) {
            reason.extend([line, " "]);
        }
    }
    let failed = |(email, reason): (String, String)| Recipient {
        email,
        action: "failed".into(),
        diagnostic: one_line(&reason),
        ..Recipient::default()
    };
    reasons.into_iter().map(failed).collect()
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
