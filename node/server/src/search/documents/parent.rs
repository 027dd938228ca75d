//! Streams one document to a child process and collects its text. Tells failures that the document has caused, which
//! are final, from those of the machine. Blocks.

use super::Outcome;
use super::child::READY;
use crate::limits::documents::{CHUNK_BYTES, INPUT_BYTES_MAX, STOP_CHECK_INTERVAL, TIMEOUT};
use documents::limits::TEXT_BYTES_MAX;
use protocols_base::mime::ReadAt;
use rustix::process::Signal;
use std::io::{self, ErrorKind, Read, Write};
use std::net::Shutdown;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt;
use std::process::{self, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// Signals that a process brings on itself. A failed allocation and a stack overflow end in SIGABRT.
const OWN_SIGNALS: [Signal; 5] = [Signal::XCPU, Signal::ABORT, Signal::SEGV, Signal::ILL, Signal::TRAP];
const PANIC_EXIT_CODE: i32 = 101;
/// One empty page. A child that does not survive it does not work at all.
const SAMPLE: &str = "%PDF-1.4\n1 0 obj\n<</Type/Catalog/Pages 2 0 R>>\nendobj\n\
    2 0 obj\n<</Type/Pages/Kids[3 0 R]/Count 1>>\nendobj\n3 0 obj\n<</Type/Page/Parent 2 0 R>>\nendobj\n\
    xref\n0 4\n0000000000 65535 f \n0000000009 00000 n \n0000000054 00000 n \n0000000105 00000 n \n\
    trailer\n<</Size 4/Root 1 0 R>>\nstartxref\n148\n%%EOF\n";

/// Why nothing is known about a document yet.
#[derive(Debug)]
pub enum Failure {
    /// The child has not seen it.
    NotStarted(io::Error),
    /// The child hung, or was killed by someone else.
    Interrupted,
    /// The child does not survive a harmless document either.
    Broken,
    /// The message cannot be read.
    Unreadable(io::Error),
    /// The node stops.
    Stopping,
}

/// As [`extract`], but an interruption of the last attempt is final too. A document is given up only if another child
/// then reads [`SAMPLE`].
pub fn attempt(
    command: &dyn Fn() -> Command,
    document: &mut dyn ReadAt,
    is_last: bool,
    is_stopping: &dyn Fn() -> bool,
) -> Result<(Outcome, String), Failure> {
    let text = match extract(command(), document, is_stopping) {
        Ok((Outcome::Aborted, text)) => text,
        Err(Failure::Interrupted) if is_last => String::new(),
        result => return result,
    };
    match extract(command(), &mut SAMPLE.as_bytes(), is_stopping) {
        Ok((Outcome::Aborted, _)) | Err(Failure::Interrupted) => Err(Failure::Broken),
        result => result.map(|_| (Outcome::Aborted, text)),
    }
}

/// Returns the text that was found, whatever the outcome.
fn extract(
    command: Command,
    document: &mut dyn ReadAt,
    is_stopping: &dyn Fn() -> bool,
) -> Result<(Outcome, String), Failure> {
    let (process, socket) = spawn(command).map_err(Failure::NotStarted)?;
    let mut child = Child { process, socket, deadline: Instant::now() + TIMEOUT, is_stopping };
    match child.receive(READY.len()) {
        Ok(greeting) if greeting == READY.as_bytes() => {}
        Err(Failure::Stopping) => return Err(Failure::Stopping),
        _ => return Err(Failure::NotStarted(io::Error::other("it did not report that it is ready"))),
    }
    if !child.send(document)? {
        return Ok((Outcome::TooLarge, String::new()));
    }
    let text = child.receive(TEXT_BYTES_MAX + 1)?;
    let outcome = if text.len() > TEXT_BYTES_MAX { Outcome::TooLarge } else { outcome(child.wait()?)? };
    Ok((outcome, String::from_utf8_lossy(&text).into_owned()))
}

/// Consumes `command`, whose copies of the child's socket would hide the end of the output.
fn spawn(mut command: Command) -> io::Result<(process::Child, UnixStream)> {
    let (ours, theirs) = UnixStream::pair()?;
    ours.set_read_timeout(Some(STOP_CHECK_INTERVAL))?;
    ours.set_write_timeout(Some(STOP_CHECK_INTERVAL))?;
    command.stdin(OwnedFd::from(theirs.try_clone()?)).stdout(OwnedFd::from(theirs)).stderr(Stdio::null());
    Ok((command.spawn()?, ours))
}

fn outcome(status: ExitStatus) -> Result<Outcome, Failure> {
    let has_crashed = OWN_SIGNALS.iter().any(|signal| status.signal() == Some(signal.as_raw()));
    if has_crashed || status.code() == Some(PANIC_EXIT_CODE) {
        return Ok(Outcome::Aborted);
    }
    let reported = Outcome::ALL.into_iter().find(|outcome| status.code() == Some(outcome.exit_code()));
    reported.filter(|outcome| *outcome != Outcome::Deferred).ok_or(Failure::Interrupted)
}

/// Is killed when it is dropped.
struct Child<'a> {
    process: process::Child,
    socket: UnixStream,
    deadline: Instant,
    is_stopping: &'a dyn Fn() -> bool,
}

impl Child<'_> {
    /// Whether the document is within the limit. If the child ends meanwhile, its exit status says why.
    fn send(&self, document: &mut dyn ReadAt) -> Result<bool, Failure> {
        let (mut chunk, mut offset) = (vec![0; CHUNK_BYTES], 0);
        loop {
            let length = document.read_at(offset, &mut chunk).map_err(Failure::Unreadable)?;
            if offset + length as u64 > INPUT_BYTES_MAX {
                return Ok(false);
            }
            let sent = if length == 0 { 0 } else { self.transfer(|mut socket| socket.write(&chunk[..length]))? };
            if sent == 0 {
                let _ = self.socket.shutdown(Shutdown::Write);
                return Ok(true);
            }
            offset += sent as u64;
        }
    }

    /// Reads until the child closes its output, but at most `bytes_max`.
    fn receive(&self, bytes_max: usize) -> Result<Vec<u8>, Failure> {
        let (mut chunk, mut received) = (vec![0; CHUNK_BYTES], Vec::new());
        while received.len() < bytes_max {
            let wanted = CHUNK_BYTES.min(bytes_max - received.len());
            match self.transfer(|mut socket| socket.read(&mut chunk[..wanted]))? {
                0 => break,
                length => received.extend_from_slice(&chunk[..length]),
            }
        }
        Ok(received)
    }

    /// The bytes that were read or written; none if the child has closed the socket.
    fn transfer(&self, mut attempt: impl FnMut(&UnixStream) -> io::Result<usize>) -> Result<usize, Failure> {
        loop {
            self.check()?;
            match attempt(&self.socket).map_err(|error| error.kind()) {
                Ok(length) => return Ok(length),
                Err(ErrorKind::BrokenPipe | ErrorKind::ConnectionReset) => return Ok(0),
                Err(ErrorKind::WouldBlock | ErrorKind::TimedOut | ErrorKind::Interrupted) => {}
                Err(_) => return Err(Failure::Interrupted),
            }
        }
    }

    /// The socket closes a moment before the process has ended.
    fn wait(&mut self) -> Result<ExitStatus, Failure> {
        loop {
            if let Some(status) = self.process.try_wait().map_err(|_| Failure::Interrupted)? {
                return Ok(status);
            }
            self.check()?;
            std::thread::park_timeout(Duration::from_millis(1));
        }
    }

    fn check(&self) -> Result<(), Failure> {
        if (self.is_stopping)() {
            return Err(Failure::Stopping);
        }
        if Instant::now() < self.deadline { Ok(()) } else { Err(Failure::Interrupted) }
    }
}

impl Drop for Child<'_> {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    fn shell(script: &str) -> Command {
        let mut command = Command::new("sh");
        command.arg("-c").arg(format!("ulimit -c 0; {script}"));
        command
    }

    fn run(script: &str, mut document: &[u8]) -> Result<(Outcome, String), Failure> {
        extract(shell(script), &mut document, &|| false)
    }

    #[test]
    fn a_crash_is_final_and_keeps_the_text_before_it() {
        let done = format!("exit {}", Outcome::Extracted.exit_code());
        for (end, expected) in [
            (done.as_str(), Outcome::Extracted),
            ("kill -XCPU $$", Outcome::Aborted),
            ("kill -ABRT $$", Outcome::Aborted),
            ("exit 101", Outcome::Aborted),
        ] {
            assert_eq!(run(&format!("echo ready; cat; {end}"), b"text").unwrap(), (expected, "text".to_owned()));
        }
        assert_eq!(run("echo ready; kill -SEGV $$", &vec![0; 64 * CHUNK_BYTES]).unwrap().0, Outcome::Aborted);
    }

    #[test]
    fn failures_of_the_machine_are_not_blamed_on_the_document() {
        let missing = extract(Command::new("/nonexistent"), &mut b"text".as_slice(), &|| false);
        assert!(matches!(missing, Err(Failure::NotStarted(_))));
        assert!(matches!(run("kill -ABRT $$", b"text"), Err(Failure::NotStarted(_))));
        for end in ["kill -KILL $$", "kill -TERM $$"] {
            assert!(matches!(run(&format!("echo ready; cat; {end}"), b"text"), Err(Failure::Interrupted)));
        }
    }

    #[test]
    fn a_document_is_given_up_only_if_the_child_survives_another() {
        let last = |script: &str| attempt(&|| shell(script), &mut b"hostile".as_slice(), true, &|| false);
        let done = Outcome::Extracted.exit_code();
        for signal in ["KILL", "ABRT", "SYS"] {
            assert!(matches!(last(&format!("echo ready; kill -{signal} $$")), Err(Failure::Broken)), "{signal}");
            let choosy = format!("echo ready; grep -q hostile && kill -{signal} $$; exit {done}");
            assert_eq!(last(&choosy).unwrap().0, Outcome::Aborted);
        }
    }

    #[test]
    fn endless_output_is_cut() {
        let (outcome, text) = run("echo ready; exec yes", b"").unwrap();
        assert_eq!((outcome, text.len()), (Outcome::TooLarge, TEXT_BYTES_MAX + 1));
    }

    #[test]
    fn a_silent_child_does_not_keep_the_node_from_stopping() {
        let checks = Cell::new(0);
        let is_stopping = || checks.replace(checks.get() + 1) > 2;
        let result = extract(shell("echo ready; exec sleep 600"), &mut b"".as_slice(), &is_stopping);
        assert!(matches!(result, Err(Failure::Stopping)));
    }
}
