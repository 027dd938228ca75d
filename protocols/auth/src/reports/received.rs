//! Finds the report in a mail of another host, unpacks it and reads it: gzip, zip or plain, XML or JSON, whatever the types of its parts
//! say. The mail may be hostile: each step is bounded.

use super::summary::{Kind, Summary, Unreadable, bounded, domain_name};
use super::utf8::Utf8;
use super::{dmarc, tls};
use crate::authentication::{Outcome, Results};
use crate::dkim::Word;
use crate::limits::reports::{ATTACHMENTS_MAX, PACKED_BYTES_MAX, XML_BYTES_MAX};
use flate2::read::{DeflateDecoder, MultiGzDecoder};
use protocols_base::mime::{
    Decoder, Part, RangeReader, ReadAt, Structure, TransferEncoding, addresses, decode_text, fields, read_header,
    unfold,
};
use std::io::{self, BufRead as _, BufReader, Read};

/// Media subtypes that reports are sent with.
const SUBTYPES: [&str; 7] = ["gzip", "x-gzip", "zip", "x-zip-compressed", "xml", "tlsrpt+gzip", "tlsrpt+json"];

/// The domain that answers for a mail with a report. `None` when none does: such reports must be ignored (RFC 8460 section 3, RFC 9990
/// section 3.5.2).
pub fn reporter(results: &Results) -> Option<&str> {
    match results.dmarc.outcome {
        Outcome::Pass => Some(&results.dmarc.domain),
        // The author's domain has no policy: a signature will do.
        Outcome::None => {
            let mut passed = results.dkim.iter().filter(|signature| signature.verdict.word == Word::Pass);
            passed.find_map(|signature| signature.by.as_ref()).map(|(domain, ..)| domain.as_str())
        }
        _ => None,
    }
}

/// The reports in a mail: at least one, and at most one for each attachment.
///
/// # Errors
/// The reader's. What is wrong with the mail is in the result.
pub fn read_mail(mail: &mut dyn ReadAt, structure: &Structure) -> io::Result<Result<Vec<Summary>, Unreadable>> {
    let (mut found, mut reason) = (Vec::new(), Unreadable::Nothing);
    for part in structure.parts.iter().filter(|part| may_be_report(part)).take(ATTACHMENTS_MAX) {
        reason = Unreadable::Wrong;
        if part.body.end - part.body.start > 2 * PACKED_BYTES_MAX {
            continue;
        }
        let packed = content(mail, part)?;
        if let Ok(mut summary) = read_packed(&packed) {
            if summary.domain.is_empty() {
                summary.domain = announced_domain(&header(mail, structure)?).unwrap_or_default();
            }
            if !found.contains(&summary) {
                found.push(summary);
            }
        }
    }
    Ok(if found.is_empty() { Err(reason) } else { Ok(found) })
}

/// What is listed for a mail in which [`read_mail`] found no report; `None` for ordinary mail.
///
/// # Errors
/// The reader's.
pub fn unreadable(
    mail: &mut dyn ReadAt,
    structure: &Structure,
    reason: Unreadable,
    id: String,
) -> io::Result<Option<Summary>> {
    let header = header(mail, structure)?;
    let domain = announced_domain(&header);
    let is_report = domain.is_some() || structure.parts.iter().any(|part| SUBTYPES.contains(&&*part.subtype));
    let from = fields(&header).find(|field| field.is("From"));
    let author = from.and_then(|field| addresses(field.value).first()?.address());
    Ok(is_report.then(|| Summary {
        kind: Kind::Unreadable(reason),
        organization: bounded(&author.unwrap_or_default()),
        id,
        domain: domain.unwrap_or_default(),
        begin: 0,
        end: 0,
        passed: 0,
        failed: 0,
        sources: Vec::new(),
    }))
}

fn header(mail: &mut dyn ReadAt, structure: &Structure) -> io::Result<Vec<u8>> {
    structure.parts.first().map_or(Ok(Vec::new()), |top| read_header(structure, top, mail))
}

/// RFC 8460 section 5.3 and RFC 9990 section 3.5.2.
fn announced_domain(header: &[u8]) -> Option<String> {
    let text = |name| Some(decode_text(&unfold(fields(header).find(|field| field.is(name))?.value)).to_lowercase());
    let in_subject = || Some(text("Subject")?.split_once("report domain:")?.1.to_owned());
    let named = text("TLS-Report-Domain").or_else(in_subject)?;
    named.split_whitespace().next().map(|word| domain_name(word.trim_end_matches([';', ','])))
}

fn may_be_report(part: &Part) -> bool {
    let is_read_by_people = part.is_text() && matches!(&*part.subtype, "plain" | "html") && !part.is_attachment();
    part.children.is_empty() && !is_read_by_people
}

fn content(mail: &mut dyn ReadAt, part: &Part) -> io::Result<Vec<u8>> {
    let encoding = part.transfer_encoding();
    let encoding = if encoding == TransferEncoding::Unknown { TransferEncoding::Identity } else { encoding };
    let mut decoder = Decoder::new(encoding).map_err(io::Error::other)?;
    let (mut reader, mut content) = (RangeReader::new(mail, part.body.clone()), Vec::new());
    while let Some(chunk) = reader.next_chunk()? {
        decoder.push(chunk, &mut content);
    }
    decoder.finish(&mut content);
    Ok(content)
}

/// The report in an attachment.
///
/// # Errors
/// When there is none.
pub fn read_packed(packed: &[u8]) -> io::Result<Summary> {
    if packed.len() as u64 > PACKED_BYTES_MAX {
        return Err(io::ErrorKind::FileTooLarge.into());
    }
    match packed {
        [0x1f, 0x8b, ..] => read_file(MultiGzDecoder::new(packed)),
        [b'P', b'K', 3, 4, ..] => match zipped(packed).ok_or(io::ErrorKind::InvalidData)? {
            (Method::Stored, file) => read_file(file),
            (Method::Deflated, file) => read_file(DeflateDecoder::new(file)),
        },
        _ => read_file(packed),
    }
}

/// The first octet says what it is.
fn read_file(file: impl Read) -> io::Result<Summary> {
    let mut file = BufReader::new(Utf8::new(file.take(XML_BYTES_MAX))?);
    let first = file.fill_buf()?.iter().find(|octet| !octet.is_ascii_whitespace()).copied();
    if first == Some(b'{') { tls::read(file) } else { dmarc::read(file) }
}

enum Method {
    Stored,
    Deflated,
}

/// The first file of a zip archive, by the directory at its end: the head of the file itself may lack its size (APPNOTE.TXT section 4.3).
fn zipped(archive: &[u8]) -> Option<(Method, &[u8])> {
    const DIRECTORY_END: [u8; 4] = [b'P', b'K', 5, 6];
    const ENTRY: [u8; 4] = [b'P', b'K', 1, 2];
    let number = |at: usize, octets: usize| {
        let octets = archive.get(at..at.checked_add(octets)?)?;
        Some(octets.iter().rev().fold(0, |number, octet| number << 8 | usize::from(*octet)))
    };
    // A comment of up to 64 KiB may stand behind it.
    let tail = archive.len().saturating_sub(64 * 1024 + 22);
    let end = tail + memchr::memmem::rfind(archive.get(tail..)?, &DIRECTORY_END)?;
    let entry = number(end + 16, 4)?;
    if !archive.get(entry..)?.starts_with(&ENTRY) {
        return None;
    }
    let method = match number(entry + 10, 2)? {
        0 => Method::Stored,
        8 => Method::Deflated,
        _ => return None,
    };
    let (size, head) = (number(entry + 20, 4)?, number(entry + 42, 4)?);
    let begin = head + 30 + number(head + 26, 2)? + number(head + 28, 2)?;
    Some((method, archive.get(begin..begin.checked_add(size)?)?))
}

#[cfg(test)]
mod tests {
    use super::super::gzip;
    use super::*;
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use flate2::Compression;
    use flate2::write::DeflateEncoder;
    use protocols_base::mime::Scanner;
    use std::io::Write as _;

    const REPORT: &str = "<feedback><policy_published><domain>x.example</domain></policy_published><record><row>\
                          <source_ip>192.0.2.1</source_ip><count>2</count></row></record></feedback>";

    fn deflated(file: &[u8]) -> Vec<u8> {
        let mut encoder = DeflateEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(file).unwrap();
        encoder.finish().unwrap()
    }

    /// An archive whose head lacks the sizes, as programs write it that do not know them yet.
    fn zip(method: u8, file: &[u8]) -> Vec<u8> {
        let size = (file.len() as u32).to_le_bytes();
        let head = [&b"PK\x03\x04\x14\0\x08\0"[..], &[method, 0], &[0; 16], &[5, 0, 0, 0], b"a.xml"].concat();
        let place = ((head.len() + file.len()) as u32).to_le_bytes();
        let entry =
            [&b"PK\x01\x02\x14\0\x14\0\x08\0"[..], &[method, 0], &[0; 8], &size, &[0; 4], &[5, 0], &[0; 16], b"a.xml"];
        let end = [&b"PK\x05\x06\0\0\0\0\x01\0\x01\0"[..], &[51, 0, 0, 0], &place, &[0, 0]];
        [head, file.to_vec(), entry.concat(), end.concat()].concat()
    }

    fn read(mail: &str) -> Result<Vec<Summary>, Unreadable> {
        let mut scanner = Scanner::new();
        scanner.push(mail.as_bytes());
        read_mail(&mut mail.as_bytes(), &scanner.finish()).unwrap()
    }

    #[test]
    fn each_attached_report_is_read_once() {
        let part = |domain| format!("--b\r\nContent-Type: text/xml\r\n\r\n{}\r\n", REPORT.replace("x.example", domain));
        let parts = ["a", "b", "a"].map(part).concat();
        let found = read(&format!("Content-Type: multipart/mixed; boundary=b\r\n\r\n{parts}--b--\r\n")).unwrap();
        assert_eq!(found.into_iter().map(|summary| summary.domain).collect::<Vec<_>>(), ["a", "b"]);
    }

    #[test]
    fn reports_are_found_however_they_are_packed() {
        let packed = [
            REPORT.as_bytes().to_vec(),
            gzip(REPORT.as_bytes()),
            zip(8, &deflated(REPORT.as_bytes())),
            zip(0, REPORT.as_bytes()),
        ];
        for (place, packed) in packed.iter().enumerate() {
            let attached = STANDARD.encode(packed);
            let alone = format!("Content-Type: application/zip\r\nContent-Transfer-Encoding: base64\r\n\r\n{attached}");
            let among = format!(
                "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nhello\r\n--b\r\nContent-Type: image/png\r\n\r\nx\r\n--b\r\n{alone}\r\n--b--\r\n"
            );
            for mail in [&alone, &among] {
                let summary = read(mail).unwrap_or_else(|error| panic!("{place}: {error}")).remove(0);
                assert_eq!((summary.kind, summary.domain.as_str(), summary.failed), (Kind::Dmarc, "x.example", 2));
            }
        }
        assert_eq!(read("Subject: x\r\n\r\nhello"), Err(Unreadable::Nothing));
        assert_eq!(read("Content-Type: application/zip\r\n\r\nPK\x03\x04"), Err(Unreadable::Wrong));
    }

    #[test]
    fn bombs_cost_no_memory() {
        let (head, tail) = REPORT.split_at(10);
        let padded = |bytes: u64| {
            let element = format!("<a>{}</a>", " ".repeat(4096));
            let padding = element.as_bytes().repeat(bytes as usize / element.len() + 1);
            let mut encoder = flate2::write::GzEncoder::new(Vec::new(), Compression::fast());
            [head.as_bytes(), &padding, tail.as_bytes()].iter().for_each(|part| encoder.write_all(part).unwrap());
            encoder.finish().unwrap()
        };
        assert!(read_packed(&padded(1 << 20)).is_ok());
        let bomb = padded(XML_BYTES_MAX);
        assert!((bomb.len() as u64) < PACKED_BYTES_MAX && read_packed(&bomb).is_err());
        let spaces = gzip(&vec![b' '; 1 << 20]);
        assert!(read_packed(&spaces).is_err());
        let mut archive = zip(8, &deflated(REPORT.as_bytes()));
        for at in 0..archive.len() {
            archive[at] ^= 0xff;
            let _ = read_packed(&archive);
            archive[at] ^= 0xff;
        }
    }
}
