//! The usual mode, a message on standard input; and `-bv`, which takes the same envelope and sends nothing.

use super::addresses;
use super::flags::Flags;
use super::mailq;
use super::message::Message;
use super::status::{Fault, Status};
use super::user::User;
use mail_api::admin::{RouteStepKind, command};
use node_server::limits::spool::PIECE_BYTES_MAX;
use node_server::spool::{Envelope, Spool};
use node_server::terminal::printable::printable;
use std::io::{self, BufRead, Read, Write};
use std::path::Path;

pub fn run(spool: &Spool, flags: &Flags, mut input: impl BufRead) -> Result<(), Fault> {
    let mut message = Message::new(spool, envelope(flags)?, flags.reads_recipients);
    let (mut piece, mut is_first, mut begins_line) = (Vec::new(), true, true);
    loop {
        piece.clear();
        input.by_ref().take(PIECE_BYTES_MAX as u64).read_until(b'\n', &mut piece)?;
        if piece.is_empty() || (begins_line && !flags.ignores_dot && is_lone_dot(&piece)) {
            return message.finish().map(drop);
        }
        begins_line = piece.ends_with(b"\n");
        if !(std::mem::take(&mut is_first) && begins_line && is_mbox_separator(&piece)) {
            message.push(&piece)?;
        }
    }
}

/// Prints what `route explain` says for a program of this machine.
pub fn verify(data: &Path, flags: &Flags) -> Result<(), Fault> {
    let (envelope, mut client) = (envelope(flags)?, mailq::connect(data)?);
    let mut refused = Vec::new();
    for address in envelope.recipients {
        let steps =
            client.call(command::RouteExplain { address: address.clone(), from: envelope.sender.clone() })?.steps;
        let is_about_strangers = |kind: RouteStepKind| {
            matches!(
                kind,
                RouteStepKind::StrangerAccepted | RouteStepKind::StrangerRefused | RouteStepKind::SenderRejected
            )
        };
        for step in steps.iter().filter(|step| !is_about_strangers(step.kind)) {
            writeln!(io::stdout(), "{}... {}", printable(&address), printable(&step.text))?;
        }
        if steps.iter().any(|step| step.kind == RouteStepKind::OwnClientRefused) {
            refused.push(address);
        }
    }
    if refused.is_empty() { Ok(()) } else { Err(Fault::new(Status::NoUser, format!("refused: {}", refused.join(" ")))) }
}

fn envelope(flags: &Flags) -> Result<Envelope, Fault> {
    let User { login, full_name } = User::calling(flags.full_name.as_deref());
    let sender = match &flags.sender {
        Some(given) => addresses::of_list(given)?.into_iter().next(),
        None => Some(login),
    };
    let mut recipients = Vec::new();
    for list in &flags.recipients {
        recipients.extend(addresses::of_list(list)?);
    }
    let (notify, ret, envelope_id) = (flags.notify.clone(), flags.ret.clone(), flags.envelope_id.clone());
    Ok(Envelope { sender, recipients, full_name, notify, ret, envelope_id })
}

fn is_lone_dot(line: &[u8]) -> bool {
    line.strip_prefix(b".").is_some_and(|rest| rest.iter().all(|byte| matches!(byte, b'\r' | b'\n')))
}

/// `From : x` is a header field (RFC 5322 section 4.5.2).
fn is_mbox_separator(line: &[u8]) -> bool {
    let rest = line.strip_prefix(b">").unwrap_or(line).strip_prefix(b"From ");
    rest.is_some_and(|rest| !rest.trim_ascii_start().starts_with(b":"))
}

#[cfg(test)]
pub(super) mod tests {
    use super::super::flags::Mode;
    use super::*;
    use node_server::spool::Spooled;
    use std::ffi::OsString;

    pub fn spool() -> (tempfile::TempDir, Spool) {
        let parent = tempfile::tempdir().unwrap();
        let data = parent.path().join("data");
        std::fs::create_dir(&data).unwrap();
        (parent, Spool::open_for_node(&data).unwrap())
    }

    /// The only message in the spool, and its content with escapes.
    pub fn only(spool: &Spool) -> (Spooled, String) {
        let names = spool.pending(None).unwrap();
        assert_eq!(names.len(), 1);
        let (mut spooled, mut content) = (spool.read(&names[0]).unwrap().unwrap(), Vec::new());
        spooled.content.read_to_end(&mut content).unwrap();
        (spooled, content.escape_ascii().to_string())
    }

    fn send(line: &str, input: impl BufRead) -> Result<(Spooled, String), Status> {
        let flags = Flags::parse(Mode::Submit, &Vec::from_iter(line.split(' ').map(OsString::from))).unwrap();
        let (parent, spool) = spool();
        run(&spool, &flags, input).map(|()| only(&spool)).map_err(|fault| {
            let mut left = std::fs::read_dir(parent.path().join("data.spool")).unwrap();
            assert!(left.all(|entry| entry.unwrap().file_name() == "state"));
            fault.status
        })
    }

    #[test]
    fn input_becomes_a_message_with_crlf() {
        let cases: [(&str, &[u8], &str); 8] = [
            ("a", b"Subject: s\r\nX: y\n\n\xfc\r\nlast", r"Subject: s\r\nX: y\r\n\r\n\xfc\r\nlast\r\n"),
            ("a", b"Subject: s\n\none\n..\n.\r\nlost\n", r"Subject: s\r\n\r\none\r\n..\r\n"),
            ("-i a", b"Subject: s\n\n.\nkept\n", r"Subject: s\r\n\r\n.\r\nkept\r\n"),
            ("a", b"From ann Thu Jan  1 00:00:00 2026\nX: y\n\nFrom b\n", r"X: y\r\n\r\nFrom b\r\n"),
            ("a", b"Backup failed\n10%\r20%\n", r"\r\nBackup failed\r\n10% 20%\r\n"),
            ("a", b"Subject: s\ntext\n", r"Subject: s\r\n\r\ntext\r\n"),
            ("a", b"Subject: s", r"Subject: s\r\n"),
            ("a", b"", ""),
        ];
        for (line, input, expected) in cases {
            assert_eq!(send(line, input).unwrap().1, expected);
        }
        let long = format!("\n{}.\nkept\n", "x".repeat(PIECE_BYTES_MAX));
        assert!(send("a", long.as_bytes()).unwrap().1.ends_with(r"x.\r\nkept\r\n"));
    }

    #[test]
    fn t_adds_the_headers_recipients_and_bcc_is_removed() {
        let input = &b"To: ann, bob\nBcc: cy,\n dee\nSubject: s\n\nBcc: text\n"[..];
        let (spooled, content) = send("-t -f <> -F Cron ann,eve", input).unwrap();
        assert_eq!(spooled.recipients, ["ann", "eve", "bob", "cy", "dee"]);
        assert_eq!((spooled.sender, spooled.full_name.as_deref()), (None, Some("Cron")));
        assert_eq!(content, r"To: ann, bob\r\nSubject: s\r\n\r\nBcc: text\r\n");
        assert_eq!(send("-t", &b"Subject: s\n\nTo: ann\n"[..]).unwrap_err(), Status::Usage);
    }

    #[test]
    fn endless_input_is_refused() {
        for start in [&b"\n"[..], &b"Subject: "[..]] {
            assert_eq!(send("a", io::BufReader::new(start.chain(io::repeat(b'x')))).unwrap_err(), Status::DataError);
        }
    }
}
