//! Asks the old host's own programs. They know every kind of table and user database, and every override, so nothing
//! that they can answer is imitated here. All questions only read.

use std::collections::BTreeSet;
use std::io::{self, Seek, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

/// Why a program gave no answer.
#[derive(Debug, thiserror::Error)]
pub enum ProgramError {
    /// It is not installed, or its input could not be written.
    #[error("cannot run {0}: {1}")]
    NotRun(&'static str, io::Error),
    /// With the last line that it wrote to standard error.
    #[error("{1}")]
    Failed(&'static str, String),
    /// With the line's number.
    #[error("line {0} of postmap's output belongs to no key that it was asked for")]
    Unattributed(usize),
}

/// `postmap`, with Postfix's configuration directory unless that is the usual one. Postfix need not run.
#[derive(Clone)]
pub struct Postmap(pub Option<PathBuf>);

/// `doveadm` of a running Dovecot.
#[derive(Clone)]
pub struct Doveadm {
    configuration: Option<PathBuf>,
}

/// `EX_NOUSER` of sysexits.h.
const NO_SUCH_USER: i32 = 67;

/// A program of Postfix or Dovecot, which all take their configuration after `-c`.
pub fn command(program: &str, configuration: Option<&Path>) -> Command {
    let path = std::env::var_os("PATH").unwrap_or_default();
    // After `su` without a dash, the path lacks this directory.
    let mut places = std::env::split_paths(&path).chain(["/usr/sbin".into()]).map(|folder| folder.join(program));
    let mut command = Command::new(places.find(|place| place.is_file()).unwrap_or_else(|| program.into()));
    if let Some(path) = configuration {
        command.arg("-c").arg(path);
    }
    command.stdin(Stdio::null());
    command
}

impl Postmap {
    /// All keys and values of a table that can be listed.
    pub fn list(&self, table: &str) -> Result<Vec<(String, String)>, ProgramError> {
        entries(&self.run(&["-s", table], Stdio::null())?, |_| true)
    }

    /// Those of the keys that a table has, with their values.
    pub fn query(&self, table: &str, keys: &BTreeSet<String>) -> Result<Vec<(String, String)>, ProgramError> {
        let write = || {
            let mut input = tempfile::tempfile()?;
            input.write_all(keys.iter().map(|key| format!("{key}\n")).collect::<String>().as_bytes())?;
            input.rewind().map(|()| input)
        };
        let input = write().map_err(|error| ProgramError::NotRun("postmap", error))?;
        answers(&self.run(&["-q", "-", table], input.into())?, keys)
    }

    fn run(&self, arguments: &[&str], input: Stdio) -> Result<String, ProgramError> {
        let output = command("postmap", self.0.as_deref()).args(arguments).stdin(input).output();
        let output = output.map_err(|error| ProgramError::NotRun("postmap", error))?;

        // It also ends with 1 when no key was found.
        let is_fatal = String::from_utf8_lossy(&output.stderr).contains(": fatal: ");
        if is_fatal || !matches!(output.status.code(), Some(0 | 1)) {
            return Err(failure("postmap", &output));
        }
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }
}

impl Doveadm {
    /// `None` unless Dovecot runs and answers for users.
    pub fn connect(configuration: Option<&Path>) -> Option<Doveadm> {
        let doveadm = Doveadm { configuration: configuration.map(Path::to_owned) };
        doveadm.user("no-such-user@mailnode.invalid").is_ok().then_some(doveadm)
    }

    /// With the configuration, and no other argument yet.
    pub fn command(&self) -> Command {
        command("doveadm", self.configuration.as_deref())
    }

    /// The logins that its user databases can list. A static one lists none.
    pub fn logins(&self) -> Vec<String> {
        let listed = self.command().args(["user", "*"]).output().map(|output| output.stdout).unwrap_or_default();
        String::from_utf8_lossy(&listed).lines().map(str::to_owned).collect()
    }

    /// The fields of a login, such as `home`, `mail` and `user` for its real name. `None` if it does not exist.
    pub fn user(&self, login: &str) -> Result<Option<Vec<(String, String)>>, ProgramError> {
        let output = self.command().args(["user", "--", login]).output();
        let output = output.map_err(|error| ProgramError::NotRun("doveadm", error))?;
        match output.status.code() {
            Some(0) => Ok(Some(pairs(&String::from_utf8_lossy(&output.stdout)))),
            Some(NO_SUCH_USER) => Ok(None),
            _ => Err(failure("doveadm", &output)),
        }
    }
}

/// `postmap` answers in the order of the `keys`, and leaves out those that it does not find.
fn answers(output: &str, keys: &BTreeSet<String>) -> Result<Vec<(String, String)>, ProgramError> {
    let mut unanswered = keys.iter();
    entries(output, |key| unanswered.any(|asked| asked.eq_ignore_ascii_case(key)))
}

/// `KEY<TAB>VALUE` lines. A value from a database may have line breaks, which Postfix takes for white space.
fn entries(output: &str, mut is_key: impl FnMut(&str) -> bool) -> Result<Vec<(String, String)>, ProgramError> {
    let mut entries = Vec::<(String, String)>::new();
    for (number, line) in (1..).zip(output.lines()).filter(|(_, line)| !line.trim().is_empty()) {
        match (line.split_once('\t').filter(|(key, _)| !key.trim().is_empty()), entries.last_mut()) {
            (Some((key, value)), _) if is_key(key) => entries.push((key.to_owned(), value.trim().to_owned())),
            (None, Some((_, value))) => {
                value.extend((!value.is_empty()).then_some(' '));
                value.push_str(line.trim());
            }
            _ => return Err(ProgramError::Unattributed(number)),
        }
    }
    Ok(entries)
}

fn pairs(output: &str) -> Vec<(String, String)> {
    let pairs = output.lines().filter_map(|line| line.split_once('\t'));
    pairs.map(|(key, value)| (key.to_owned(), value.trim().to_owned())).collect()
}

fn failure(program: &'static str, output: &Output) -> ProgramError {
    let said = String::from_utf8_lossy(&output.stderr);
    let last = said.lines().rfind(|line| !line.trim().is_empty());
    ProgramError::Failed(program, last.map_or_else(|| format!("{program} failed: {}", output.status), str::to_owned))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_of_an_answer_belongs_to_a_key() {
        let keys = BTreeSet::from(["all@x", "ben@x", "team@x"].map(str::to_owned));
        let expected = [("all@x", "ada@x ben@x cy@x"), ("team@x", "di@x")].map(|(a, b)| (a.to_owned(), b.to_owned()));
        for end in ["\r\n", "\n", "\n\n\t"] {
            let output = format!("all@x\tada@x{end}ben@x{end}cy@x\nteam@x\t{end}di@x{end}\n");
            assert_eq!(answers(&output, &keys).unwrap(), expected, "{end:?}");
        }

        for output in ["ada@x\n", "all@x\tada@x\ncy@x\tdi@x\n", "team@x\tada@x\nben@x\tcy@x\n"] {
            assert!(matches!(answers(output, &keys), Err(ProgramError::Unattributed(_))), "{output:?}");
        }
    }
}
