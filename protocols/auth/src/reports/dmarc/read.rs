//! Reads a report on DMARC as a stream, whichever release of the format it has (RFC 7489 appendix C, RFC 9990 appendix A). Document types
//! and entities of their own are refused, and so is everything beyond a bound.

use super::super::summary::{Kind, Summary, Tally, bounded, domain_name};
use crate::limits::reports::{NAME_BYTES_MAX, XML_BYTES_MAX, XML_DEPTH_MAX, XML_TEXT_BYTES_MAX};
use quick_xml::Reader;
use quick_xml::escape::resolve_xml_entity;
use quick_xml::events::{BytesRef, Event};
use std::io::{self, BufReader, Read};

/// What is known so far.
#[derive(Default)]
struct Report {
    organization: String,
    id: String,
    domain: String,
    begin: u64,
    end: u64,
    passed: u64,
    failed: u64,
    sources: Tally,
    record: Record,
}

/// The record that is being read.
#[derive(Default)]
struct Record {
    source: String,
    count: Option<u64>,
    is_passed: bool,
}

/// Reads a report.
///
/// # Errors
/// When it is none, or the reader fails.
pub fn read(file: impl Read) -> io::Result<Summary> {
    let wrong = |_| io::Error::from(io::ErrorKind::InvalidData);
    let mut reader = Reader::from_reader(BufReader::new(Bounded { inner: file.take(XML_BYTES_MAX), since_tag: 0 }));
    let (mut report, mut open, mut text, mut buffer) =
        (Report::default(), Vec::<String>::new(), String::new(), Vec::new());
    // Providers leave `<` and `&` in names unescaped, and put an `xs:schema` tag that never ends above the report.
    let config = reader.config_mut();
    (config.check_end_names, config.allow_unmatched_ends, config.allow_dangling_amp) = (false, true, true);
    loop {
        buffer.clear();
        match reader.read_event_into(&mut buffer).map_err(wrong)? {
            Event::Start(tag) if open.len() < XML_DEPTH_MAX => {
                open.push(bounded(tag.local_name().into_inner()).to_ascii_lowercase());
                text.clear();
            }
            Event::End(tag) => {
                let name = bounded(tag.local_name().into_inner()).to_ascii_lowercase();
                let depth = open.iter().rposition(|open| *open == name).ok_or(io::ErrorKind::InvalidData)?;
                // Its counts would be lost.
                if open.drain(depth..).skip(1).any(|unclosed| unclosed == "record" || unclosed == "count") {
                    return Err(io::ErrorKind::InvalidData.into());
                }
                report.take(open.last().map_or("", String::as_str), &name, text.trim())?;
                text.clear();
                if name == "feedback" {
                    break;
                }
            }
            Event::Text(piece) => append(&mut text, &piece),
            Event::CData(piece) => append(&mut text, &piece),
            Event::GeneralRef(name) => append(&mut text, &character(&name)?),
            Event::Empty(_) | Event::Comment(_) | Event::Decl(_) | Event::PI(_) => {}
            Event::Start(_) | Event::DocType(_) | Event::Eof => return Err(io::ErrorKind::InvalidData.into()),
        }
    }
    report.finish().ok_or_else(|| io::ErrorKind::InvalidData.into())
}

fn append(text: &mut String, piece: &str) {
    // What is looked at is shorter.
    if text.len() <= NAME_BYTES_MAX {
        text.push_str(&piece[..piece.floor_char_boundary(NAME_BYTES_MAX)]);
    }
}

/// The character that a reference stands for.
fn character(name: &BytesRef<'_>) -> io::Result<String> {
    let wrong = |_| io::Error::from(io::ErrorKind::InvalidData);
    let numbered = name.resolve_char_ref().map_err(wrong)?.map(String::from);
    let named = || resolve_xml_entity(name).map(str::to_owned);
    numbered.or_else(named).ok_or_else(|| io::ErrorKind::InvalidData.into())
}

impl Report {
    /// An element ends.
    fn take(&mut self, parent: &str, name: &str, text: &str) -> io::Result<()> {
        match (parent, name) {
            ("report_metadata", "org_name") => self.organization = bounded(text),
            ("report_metadata", "report_id") => self.id = bounded(text),
            ("date_range", "begin") => self.begin = text.parse().unwrap_or_default(),
            ("date_range", "end") => self.end = text.parse().unwrap_or_default(),
            ("policy_published", "domain") => self.domain = domain_name(text),
            ("identifiers", "header_from") if self.domain.is_empty() => self.domain = domain_name(text),
            ("row", "source_ip") => self.record.source = bounded(text),
            ("row", "count") if !text.is_empty() => {
                self.record.count = Some(text.parse().map_err(|_| io::ErrorKind::InvalidData)?)
            }
            ("policy_evaluated", "dkim" | "spf") => self.record.is_passed |= text.eq_ignore_ascii_case("pass"),
            (_, "record") => {
                let Record { source, count, is_passed } = std::mem::take(&mut self.record);
                // A source without a count has sent at least one message.
                let count = count.unwrap_or(u64::from(!source.is_empty()));
                let (passed, failed) = if is_passed { (count, 0) } else { (0, count) };
                self.passed = self.passed.saturating_add(passed);
                self.failed = self.failed.saturating_add(failed);
                if count > 0 {
                    self.sources.add(&source, passed, failed);
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn finish(self) -> Option<Summary> {
        let Report { organization, id, domain, begin, end, passed, failed, sources, record: _ } = self;
        let sources = sources.into_sources();
        let is_whole = !domain.is_empty() || !sources.is_empty();
        is_whole.then_some(Summary { kind: Kind::Dmarc, organization, id, domain, begin, end, passed, failed, sources })
    }
}

/// Fails when no tag begins for too long: the parser holds what is between two tags in memory.
struct Bounded<R> {
    inner: R,
    since_tag: usize,
}

impl<R: Read> Read for Bounded<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        let read = buffer.get(..count).unwrap_or_default();
        self.since_tag = match memchr::memrchr(b'<', read) {
            Some(last) => count - last,
            None => self.since_tag + count,
        };
        if self.since_tag > XML_TEXT_BYTES_MAX { Err(io::ErrorKind::InvalidData.into()) } else { Ok(count) }
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::Source;
    use super::*;

    /// As the format of RFC 7489 has it, with an extension and a reference.
    const OLD: &str = r#"<?xml version="1.0" encoding="UTF-8" ?>
        <feedback xmlns:x="urn:x"><report_metadata><org_name>A &amp; &#66;</org_name><report_id>17</report_id>
        <date_range><begin>1</begin><end>2</end></date_range></report_metadata>
        <policy_published><domain>X.example</domain><p>none</p></policy_published>
        <record><row><source_ip>192.0.2.1</source_ip><count>2</count>
        <policy_evaluated><disposition>none</disposition><dkim>fail</dkim><spf>pass</spf></policy_evaluated></row>
        <auth_results><dkim><result>pass</result></dkim></auth_results><x:more><x:count>9</x:count></x:more></record>
        <record><row><source_ip>192.0.2.2</source_ip><count>5</count>
        <policy_evaluated><dkim>fail</dkim><spf>fail</spf></policy_evaluated></row></record></feedback>"#;

    #[test]
    fn reports_of_the_older_format_are_read() {
        let summary = read(OLD.as_bytes()).unwrap();
        assert_eq!((summary.organization.as_str(), summary.domain.as_str()), ("A & B", "x.example"));
        assert_eq!((summary.passed, summary.failed, summary.begin, summary.end), (2, 5, 1, 2));
        let source = |address: &str, passed, failed| Source { address: address.into(), passed, failed };
        assert_eq!(summary.sources, [source("192.0.2.2", 0, 5), source("192.0.2.1", 2, 0)]);
    }

    #[test]
    fn hostile_files_are_refused() {
        let with_type =
            OLD.replacen("<feedback", "<!DOCTYPE x [<!ENTITY a \"aaaa\"><!ENTITY b \"&a;&a;\">]><feedback", 1);
        let entity = OLD.replace("&amp;", "&b;");
        let deep = OLD.replacen("<record>", &"<record>".repeat(100_000), 1);
        let long = OLD.replacen("17", &"1".repeat(2 * XML_TEXT_BYTES_MAX), 1);
        let attributes = OLD.replacen("<record>", &format!("<record {}>", "a='b' ".repeat(XML_TEXT_BYTES_MAX)), 1);
        let cut = &OLD[..OLD.len() - 20];
        for wrong in
            ["", "{}", "<html></html>", &with_type, &entity, &deep, &long, &attributes, cut, "<feedback></feedback>"]
        {
            assert!(read(wrong.as_bytes()).is_err(), "{}", &wrong[..wrong.len().min(200)]);
        }
        let endless = io::repeat(b' ').take(u64::MAX);
        assert!(read(OLD.split_at(300).0.as_bytes().chain(endless)).is_err());
    }
}
