//! One connection to one filter: writes steps as the filter has asked for them, and understands its answers.

use super::answer::{Answer, Broken, Change, Said, parse};
use super::packet::{Packets, write};
use crate::limits::milter::{BODY_CHUNK_BYTES_MAX, CHANGES_MAX, ENVELOPE_CHANGES_MAX};
use std::net::SocketAddr;

/// The version that is spoken; filters may answer with an earlier one.
const VERSION: u32 = 6;
/// Offered: every change of header, body and envelope, and quarantine (`SMFIF_ADDHDRS` to `SMFIF_ADDRCPT_PAR`).
const ACTIONS: u32 = 0xff;
/// Offered: every step may be left out or go without an answer, and steps of a kind may be skipped (`SMFIP_*`).
const PROTOCOL: u32 = 0x1f_ffff & !(REJECTED_RECIPIENTS | LEADING_SPACE | UNKNOWN_COMMANDS);
const REJECTED_RECIPIENTS: u32 = 0x800;
const LEADING_SPACE: u32 = 0x10_0000;
const UNKNOWN_COMMANDS: u32 = 0x2_0000;
/// `SMFIP_NODATA`, and the version that introduced this step.
const NO_DATA: u32 = 0x200;
const DATA_VERSION: u32 = 4;

/// What a filter is asked about, in this order. `Mail` begins anew for every message.
#[derive(Clone, Copy, Debug)]
pub enum Step<'a> {
    /// A client has connected.
    Connect {
        /// Its address.
        peer: SocketAddr,
        /// Its confirmed reverse name; without one the filter gets `[address]`.
        name: Option<&'a str>,
    },
    /// What it calls itself.
    Helo(&'a str),
    /// The reverse path without angle brackets; empty for the null sender.
    Mail(&'a str),
    /// One recipient without angle brackets.
    Recipient(&'a str),
    /// The message is about to come.
    Data,
    /// A header field: its name, and its value with lines that end in LF.
    Field(&'a [u8], &'a [u8]),
    /// The header section is complete.
    HeaderEnd,
    /// The next bytes of the body, at most [`BODY_CHUNK_BYTES_MAX`].
    Body(&'a [u8]),
    /// The message is complete: its changes and the decision on it are awaited.
    End,
}

impl Step<'_> {
    /// Its letter, and the bits with which a filter leaves it out and answers nothing to it (`SMFIP_NO*`, `SMFIP_NR_*`).
    fn terms(&self) -> (u8, u32, u32) {
        match self {
            Step::Connect { .. } => (b'C', 0x01, 0x1000),
            Step::Helo(_) => (b'H', 0x02, 0x2000),
            Step::Mail(_) => (b'M', 0x04, 0x4000),
            Step::Recipient(_) => (b'R', 0x08, 0x8000),
            Step::Data => (b'T', NO_DATA, 0x1_0000),
            Step::Field(..) => (b'L', 0x20, 0x80),
            Step::HeaderEnd => (b'N', 0x40, 0x4_0000),
            Step::Body(_) => (b'B', 0x10, 0x8_0000),
            Step::End => (b'E', 0, 0),
        }
    }
}

/// A connection to a filter.
#[derive(Debug)]
pub struct Filter {
    packets: Packets,
    /// What the filter has chosen of [`PROTOCOL`]; `None` until it has.
    chosen: Option<u32>,
    changes: Vec<Change>,
}

impl Filter {
    /// Begins; `output` gets what is to be sent first. [`Self::is_ready`] says when steps may follow.
    pub fn new(output: &mut Vec<u8>) -> Filter {
        let [version, actions, protocol] = [VERSION, ACTIONS, PROTOCOL].map(u32::to_be_bytes);
        write(output, b'O', &[&version, &actions, &protocol]);
        Filter { packets: Packets::default(), chosen: None, changes: Vec::new() }
    }

    /// Takes what the filter has sent.
    pub fn handle_input(&mut self, bytes: &[u8]) {
        self.packets.push(bytes);
    }

    /// Whether the filter has said what it wants to hear.
    ///
    /// # Errors
    /// When it said something else.
    pub fn is_ready(&mut self) -> Result<bool, Broken> {
        if self.chosen.is_none()
            && let Some((letter, data)) = self.packets.next()?
        {
            let number = |at: usize| data.get(at..)?.first_chunk().map(|number| u32::from_be_bytes(*number));
            let (Some(version), Some(_), Some(protocol), b'O') = (number(0), number(4), number(8), letter) else {
                return Err(Broken("no response to option negotiation"));
            };
            if !(2..=VERSION).contains(&version) {
                return Err(Broken("unsupported protocol version"));
            }
            self.chosen = Some((protocol & PROTOCOL) | if version < DATA_VERSION { NO_DATA } else { 0 });
        }
        Ok(self.chosen.is_some())
    }

    /// Appends a step, unless the filter leaves it out, and its macros, which a filter may read at a later step. Returns
    /// whether it answers.
    pub fn send(&self, step: &Step<'_>, macros: &[(&str, String)], output: &mut Vec<u8>) -> bool {
        let (letter, leaves_out, is_silent) = step.terms();
        let chosen = self.chosen.unwrap_or_default();
        let is_left_out = chosen & leaves_out != 0;
        // libmilter keeps no macros of these steps.
        let is_content = matches!(step, Step::Field(..) | Step::Body(_));
        if !(macros.is_empty() || is_left_out && is_content) {
            let mut data = vec![letter];
            for text in macros.iter().flat_map(|(name, value)| [*name, value.as_str()]) {
                data.extend(text.bytes().filter(|byte| *byte != 0));
                data.push(0);
            }
            write(output, b'D', &[&data]);
        }
        if is_left_out {
            return false;
        }
        match step {
            Step::Connect { peer, name } => {
                let family: &[u8] = if peer.is_ipv6() { b"6" } else { b"4" };
                let address = peer.ip().to_string();
                let name = name.map_or_else(|| format!("[{address}]"), str::to_owned);
                let parts = [name.as_bytes(), b"\0", family, &peer.port().to_be_bytes(), address.as_bytes(), b"\0"];
                write(output, letter, &parts);
            }
            Step::Helo(name) => write(output, letter, &[name.as_bytes(), b"\0"]),
            Step::Mail(path) | Step::Recipient(path) => write(output, letter, &[b"<", path.as_bytes(), b">\0"]),
            Step::Field(name, value) => write(output, letter, &[name, b"\0", value, b"\0"]),
            Step::Body(bytes) => {
                debug_assert!(bytes.len() <= BODY_CHUNK_BYTES_MAX);
                write(output, letter, &[bytes]);
            }
            Step::Data | Step::HeaderEnd | Step::End => write(output, letter, &[]),
        }
        chosen & is_silent == 0
    }

    /// Forgets the message under way.
    pub fn abort(&mut self, output: &mut Vec<u8>) {
        self.changes.clear();
        write(output, b'A', &[]);
    }

    /// Nothing more will come.
    pub fn quit(output: &mut Vec<u8>) {
        write(output, b'Q', &[]);
    }

    /// The answer to the latest step, once it is there.
    ///
    /// # Errors
    /// When the filter breaks the protocol.
    pub fn answer(&mut self) -> Result<Option<Answer>, Broken> {
        while let Some((letter, data)) = self.packets.next()? {
            match parse(letter, &data)? {
                Said::Answer(answer) => return Ok(Some(answer)),
                Said::Change(change) if !self.has_room_for(&change) => return Err(Broken("too many modifications")),
                Said::Change(change) => self.changes.push(change),
            }
        }
        Ok(None)
    }

    fn has_room_for(&self, change: &Change) -> bool {
        let is_envelope = |change: &Change| matches!(change, Change::Envelope(_));
        let alike = self.changes.iter().filter(|other| is_envelope(other) == is_envelope(change)).count();
        alike < if is_envelope(change) { ENVELOPE_CHANGES_MAX } else { CHANGES_MAX }
    }

    /// What it asks to change, once the message has ended.
    pub fn take_changes(&mut self) -> Vec<Change> {
        std::mem::take(&mut self.changes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offer(protocol: u32) -> Vec<u8> {
        let mut wire = Vec::new();
        write(&mut wire, b'O', &[&6_u32.to_be_bytes(), &0x3f_u32.to_be_bytes(), &protocol.to_be_bytes()]);
        wire
    }

    fn ready(protocol: u32) -> Filter {
        let mut filter = Filter::new(&mut Vec::new());
        assert!(!filter.is_ready().unwrap());
        filter.handle_input(&offer(protocol));
        assert!(filter.is_ready().unwrap());
        filter
    }

    #[test]
    fn steps_are_written_as_libmilter_reads_them() {
        let (filter, mut wire) = (ready(0), Vec::new());
        let connect = Step::Connect { peer: "192.0.2.1:9".parse().unwrap(), name: None };
        assert!(filter.send(&connect, &[("j", "mx.test".into())], &mut wire));
        assert_eq!(wire, b"\0\0\0\x0cDCj\0mx.test\0\0\0\0\x1aC[192.0.2.1]\x004\0\x09192.0.2.1\0");
        wire.clear();
        assert!(filter.send(&Step::Mail("ann@x"), &[], &mut wire));
        assert!(filter.send(&Step::Field(b"Subject", b"a\n b"), &[], &mut wire));
        assert_eq!(wire, b"\0\0\0\x09M<ann@x>\0\0\0\0\x0eLSubject\0a\n b\0");
    }

    #[test]
    fn a_filter_chooses_what_it_hears_and_answers() {
        let (filter, mut wire) = (ready(0x02 | 0x80), Vec::new());
        assert!(!filter.send(&Step::Helo("x"), &[("i", "1".into())], &mut wire), "left out");
        assert_eq!(std::mem::take(&mut wire), b"\0\0\0\x06DHi\x001\0", "its macros are sent");
        assert!(!filter.send(&Step::Field(b"A", b""), &[], &mut wire), "without an answer");
        assert!(!wire.is_empty());
    }

    #[test]
    fn a_filter_of_version_2_gets_no_data_step() {
        let (mut filter, mut wire) = (Filter::new(&mut Vec::new()), Vec::new());
        filter.handle_input(b"\0\0\0\x0dO\0\0\0\x02\0\0\0\0\0\0\0\0");
        assert!(filter.is_ready().unwrap());
        assert!(!filter.send(&Step::Data, &[], &mut wire) && wire.is_empty());
    }

    #[test]
    fn changes_come_before_the_decision() {
        let mut filter = ready(0);
        let mut wire = Vec::new();
        write(&mut wire, b'i', &[&[0; 4], b"X-Spam\0Yes\0"]);
        write(&mut wire, b'p', &[]);
        write(&mut wire, b'q', &[b"bad\0"]);
        write(&mut wire, b'm', &[&[0, 0, 0, 1], b"Subject\0\0"]);
        write(&mut wire, b'b', &[b"another body"]);
        write(&mut wire, b'c', &[]);
        filter.handle_input(&wire);
        assert_eq!(filter.answer(), Ok(Some(Answer::Progress)));
        assert_eq!(filter.answer(), Ok(Some(Answer::Body(b"another body".to_vec()))));
        assert_eq!(filter.answer(), Ok(Some(Answer::Continue)));
        assert_eq!(filter.answer(), Ok(None));
        let field = Change::AddField { name: "X-Spam".into(), value: "Yes".into() };
        let deleted = Change::ChangeField { place: 1, name: "Subject".into(), value: String::new() };
        assert_eq!(filter.take_changes(), [field, Change::Quarantine("bad".into()), deleted]);
    }

    #[test]
    fn garbage_breaks_the_connection_and_takes_no_memory() {
        let mut filter = ready(0);
        filter.handle_input(b"HTTP/1.1 400 Bad Request\r\n");
        assert!(filter.answer().is_err());
        let mut filter = ready(0);
        let mut wire = Vec::new();
        (0..=CHANGES_MAX).for_each(|_| write(&mut wire, b'h', &[b"A\0b\0"]));
        filter.handle_input(&wire);
        assert!(filter.answer().is_err());
        let mut filter = Filter::new(&mut Vec::new());
        filter.handle_input(b"\0\0\0\x01c");
        assert!(filter.is_ready().is_err());
    }
}
