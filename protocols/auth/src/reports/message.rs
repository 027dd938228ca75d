//! The mail that carries a report: a line for people and the packed file (RFC 8460 section 5.3, RFC 9990 section 3.5.2).

use super::{Author, Kind};
use protocols_base::address::Address;
use protocols_base::mime::automatic::Automatic;
use protocols_base::mime::write::{base64_lines, field, parameter, with_parameters};

/// What the mail needs beside the report.
#[derive(Clone, Copy, Debug)]
pub struct Envelope<'a> {
    /// Where it goes.
    pub to: &'a Address,
    /// UTC seconds.
    pub time: i64,
    /// The part of the Message-ID before `@`, unique in this cluster.
    pub id: &'a str,
}

/// Composes the mail in 7-bit text. `file` is packed by gzip.
pub fn compose(kind: Kind, author: &Author<'_>, envelope: &Envelope<'_>, file: &[u8]) -> String {
    let Author { submitter, domain, unique, .. } = author;
    // The file is packed and encoded: this line cannot be in it.
    let boundary = format!("=_{unique}");
    let (report_id, attachment, name) = match kind {
        Kind::Tls => (format!("<{unique}@{submitter}>"), "application/tlsrpt+gzip", author.file_name("json.gz")),
        _ => (format!("<{unique}>"), "application/gzip", author.file_name("xml.gz")),
    };
    let report = Automatic {
        from: &author.contact(),
        to: Some(&envelope.to.to_string()),
        smtputf8: false,
        subject: &format!("Report Domain: {domain} Submitter: {submitter} Report-ID: {report_id}"),
        time: envelope.time,
        id: (envelope.id, submitter),
        fields: "",
        is_reply: false,
    };
    let mut mail = report.header();
    let with_boundary = |value: &str| with_parameters(value, [parameter("boundary", &boundary)]);
    match kind {
        Kind::Tls => {
            // RFC 8460 section 3: reports arrive whatever is wrong with the TLS of their addressee.
            mail += "TLS-Required: No\r\n";
            mail += &field("TLS-Report-Domain", &[domain]);
            mail += &field("TLS-Report-Submitter", &[submitter]);
            mail += &field("Content-Type", &with_boundary("multipart/report; report-type=\"tlsrpt\""));
        }
        _ => mail += &field("Content-Type", &with_boundary("multipart/mixed")),
    }
    let about = if kind == Kind::Tls { "TLS" } else { "DMARC" };
    mail += &format!("\r\n--{boundary}\r\nContent-Type: text/plain; charset=us-ascii\r\n\r\n");
    mail += &format!("This is an aggregate {about} report on {domain} from {submitter}.\r\n");
    mail += &format!("\r\n--{boundary}\r\nContent-Type: {attachment}\r\nContent-Transfer-Encoding: base64\r\n");
    mail += &field("Content-Disposition", &[format!("attachment; filename=\"{name}\"")]);
    mail += "\r\n";
    mail += &base64_lines(file);
    mail + &format!("\r\n--{boundary}--\r\n")
}

#[cfg(test)]
mod tests {
    use super::super::Period;
    use super::*;
    use protocols_base::mime::{Scanner, decode_text, fields, unfold};

    #[test]
    fn both_kinds_have_the_fields_that_their_readers_look_for() {
        let period = Period { begin: 86_400, end: 172_799 };
        let author = Author { submitter: "example.org", domain: "x.example", period, unique: "0a1b" };
        let to = Address::parse("reports@x.example").unwrap();
        let envelope = Envelope { to: &to, time: 1_000_000_000, id: "77" };
        for (kind, id, part, name) in [
            (Kind::Tls, "<0a1b@example.org>", "tlsrpt+gzip", "example.org!x.example!86400!172799!0a1b.json.gz"),
            (Kind::Dmarc, "<0a1b>", "gzip", "example.org!x.example!86400!172799!0a1b.xml.gz"),
        ] {
            let mail = compose(kind, &author, &envelope, &[7; 1_000]);
            assert!(mail.starts_with("From: postmaster@example.org\r\nTo: reports@x.example\r\n"), "{mail}");
            assert!(mail.is_ascii() && mail.lines().all(|line| line.len() <= 200), "{mail}");
            let subject = fields(mail.as_bytes()).find(|field| field.is("Subject")).unwrap();
            let expected = format!("Report Domain: x.example Submitter: example.org Report-ID: {id}");
            assert_eq!(decode_text(&unfold(subject.value)).trim(), expected);
            let mut scanner = Scanner::new();
            scanner.push(mail.as_bytes());
            let structure = scanner.finish();
            assert_eq!(structure.parts.len(), 3);
            assert_eq!((&*structure.parts[2].subtype, structure.parts[2].is_attachment()), (part, true));
            assert!(mail.contains(name), "{mail}");
            assert_eq!(mail.contains("TLS-Required: No\r\nTLS-Report-Domain: x.example\r\n"), kind == Kind::Tls);
        }
    }
}
