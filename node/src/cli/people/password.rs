//! Asking for a password: from standard input for scripts, from the terminal, without showing it, for people.

use node_server::text_file;
use rustix::termios::{LocalModes, OptionalActions, Termios, tcgetattr, tcsetattr};
use std::io::{self, BufRead, IsTerminal, Write};

/// The error when the second entry differs from the first.
#[derive(Debug, thiserror::Error)]
#[error("passwords do not match")]
pub struct Mismatch;

/// The first line of standard input that is not blank.
pub fn from_standard_input() -> io::Result<String> {
    let line = text_file::first_line(io::stdin().lock());
    let line = line.map_err(|error| io::Error::new(error.kind(), format!("standard input: {error}")))?;
    line.ok_or_else(|| io::Error::new(io::ErrorKind::InvalidInput, "no password on standard input"))
}

/// Asks twice on the terminal; `None` when nothing was typed or there is no terminal: the node then makes one.
pub fn from_terminal(address: &str) -> io::Result<Option<String>> {
    if !io::stdin().is_terminal() {
        return Ok(None);
    }
    let first = ask(&format!("Password for {address} (leave empty to generate one): "))?;
    if first.is_empty() {
        return Ok(None);
    }
    if ask("Again: ")? != first {
        return Err(io::Error::new(io::ErrorKind::InvalidInput, Mismatch));
    }
    Ok(Some(first))
}

/// Asks once on the terminal, for a password that exists; without one it is the first line of standard input.
pub fn existing(question: &str) -> io::Result<String> {
    if io::stdin().is_terminal() { ask(question) } else { from_standard_input() }
}

fn ask(question: &str) -> io::Result<String> {
    eprint!("{question}");
    io::stderr().flush()?;
    let hidden = Hidden::start()?;
    let line = read_line();
    drop(hidden);
    eprintln!();
    line
}

fn read_line() -> io::Result<String> {
    let mut line = String::new();
    io::stdin().lock().read_line(&mut line)?;
    Ok(line.trim_end_matches(['\r', '\n']).to_owned())
}

/// Keeps the terminal from showing what is typed, until dropped.
struct Hidden(Termios);

impl Hidden {
    fn start() -> io::Result<Hidden> {
        let before = tcgetattr(io::stdin())?;
        let mut quiet = before.clone();
        quiet.local_modes.remove(LocalModes::ECHO);
        tcsetattr(io::stdin(), OptionalActions::Flush, &quiet)?;
        Ok(Hidden(before))
    }
}

impl Drop for Hidden {
    fn drop(&mut self) {
        // Nothing better is left to do when the terminal is gone.
        let _ = tcsetattr(io::stdin(), OptionalActions::Now, &self.0);
    }
}
