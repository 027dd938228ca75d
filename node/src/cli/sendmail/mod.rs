//! `sendmail`, `mailq` and `newaliases`, as names of the binary and as its commands. They follow Postfix's
//! sendmail(1) in flags and exit codes, so they bypass the usual parser. They start no runtime and no log.

mod addresses;
mod commas;
mod data_directory;
mod flags;
mod mailq;
mod message;
mod newaliases;
mod smtp;
mod status;
mod submit;
mod user;

use clap::Subcommand;
use flags::{Flags, Mode};
use node_server::config::Settings;
use node_server::spool::Spool;
use node_server::terminal::printable::printable;
use status::{Fault, Status};
use std::ffi::OsString;
use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;

const SENDMAIL_HELP: &str = "\
The binary also answers to the name sendmail. Any user may run it, also while the node is stopped.

Flags:
  -t               add the recipients of To, Cc and Bcc
  -i, -oi          a line with a single dot does not end the message
  -f, -r ADDRESS   envelope sender [default: the user's name]
  -F NAME          full name, for a message without From
  -N, -R, -V TEXT  NOTIFY, RET and ENVID of delivery status notifications
  -bs              speak SMTP on standard input and output
  -bv              explain where mail to the recipients would go
  -bp, -bi         as mailq, as newaliases
  -q               retry the queue now
Exit codes are those of sysexits.h.

Example:
  echo 'Subject: test' | mailnode sendmail root";

/// The three commands, for the help. [`run_if_called`] runs them.
#[derive(Debug, Subcommand)]
pub enum SendmailCommand {
    /// Send a message from standard input, as Postfix's sendmail
    #[command(after_help = SENDMAIL_HELP)]
    Sendmail {
        /// Flags and recipients
        #[arg(value_name = "ARGUMENT", allow_hyphen_values = true)]
        words: Vec<OsString>,
    },
    /// List the queue and the sendmail spool in Postfix's layout
    Mailq,
    /// Apply /etc/aliases to the default domain
    #[command(after_help = "For another file:\n  mailnode newaliases -oA FILE")]
    Newaliases,
}

/// Runs the command if the program's name or its command is one of the three.
pub fn run_if_called(arguments: &[OsString]) -> Option<ExitCode> {
    let (name, mode, settings, words) = recognise(arguments)?;
    let is_link = linked_command(Path::new(arguments.first()?)).is_some();
    let status = match run(mode, settings, is_link, &words) {
        Ok(()) => 0,
        Err(Fault { status, text }) => {
            say(name, &text);
            status as u8
        }
    };
    Some(ExitCode::from(status))
}

/// The usual parser gets these commands only behind options that they do not take.
pub(super) fn misplaced() -> super::Exit {
    super::exit::tell(&"only --data and --config can come before this command", super::Exit::Usage)
}

fn command(word: &str) -> Option<(&'static str, Mode)> {
    match word {
        "sendmail" => Some(("sendmail", Mode::Submit)),
        "mailq" => Some(("mailq", Mode::ListQueue)),
        "newaliases" => Some(("newaliases", Mode::NewAliases)),
        _ => None,
    }
}

/// bsd-mailx runs the program as send-mail, and alternatives have names such as sendmail.mailnode.
fn linked_command(program: &Path) -> Option<(&'static str, Mode)> {
    command(&program.file_stem()?.to_string_lossy().replace("send-mail", "sendmail"))
}

fn recognise(arguments: &[OsString]) -> Option<(&'static str, Mode, Settings, Vec<OsString>)> {
    let (program, rest) = arguments.split_first()?;
    if let Some((name, mode)) = linked_command(Path::new(program)) {
        // No --data here: web applications pass on what their visitors typed.
        return Some((name, mode, Settings::default(), rest.to_vec()));
    }
    let (mut settings, mut words, mut rest) = (Settings::default(), Vec::new(), rest.iter());
    while let Some(word) = rest.next() {
        let text = word.to_string_lossy();
        let (option, value) = text.split_once('=').map_or((&*text, None), |(option, value)| (option, Some(value)));
        match option {
            "--data" => settings.data = Some(value.map(Into::into).or_else(|| rest.next().map(Into::into))?),
            "--config" => settings.config = Some(value.map(Into::into).or_else(|| rest.next().map(Into::into))?),
            "--help" => return None,
            "--" => words.extend(std::iter::once(word).chain(rest.by_ref()).cloned()),
            _ => words.push(word.clone()),
        }
    }
    let (first, words) = words.split_first()?;
    let (name, mode) = command(first.to_str()?)?;
    // With a value, -h is the hop count.
    (!matches!(words, [only] if only == "-h")).then(|| (name, mode, settings, words.to_vec()))
}

fn run(mode: Mode, settings: Settings, is_link: bool, words: &[OsString]) -> Result<(), Fault> {
    let flags = Flags::parse(mode, words).map_err(|text| Fault::new(Status::Usage, text))?;
    flags.ignored.iter().for_each(|text| warn("sendmail", text));
    let data = data_directory::find(settings, is_link)?;
    match &flags.mode {
        Mode::Submit => submit::run(&Spool::of(&data), &flags, io::stdin().lock()),
        Mode::Smtp => smtp::run(&Spool::of(&data), &flags, io::stdin().lock(), io::stdout().lock()),
        Mode::Verify => submit::verify(&data, &flags),
        Mode::ListQueue => mailq::list(&data),
        Mode::Flush(which) => mailq::flush(&data, which),
        Mode::NewAliases => newaliases::run(&data, flags.aliases.as_deref()),
        Mode::Nothing => Ok(()),
    }
}

fn warn(name: &str, text: &str) {
    say(name, &format!("warning: {text}"));
}

fn say(name: &str, text: &str) {
    // A caller that has closed standard error still gets the exit code.
    let _ = writeln!(io::stderr(), "{name}: {}", printable(text));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recognised(line: &str) -> Option<String> {
        let (name, _, settings, words) = recognise(&Vec::from_iter(line.split(' ').map(OsString::from)))?;
        Some(format!("{name} {:?} {words:?}", settings.data))
    }

    #[test]
    fn names_and_commands_are_recognised() {
        for (line, expected) in [
            ("/usr/sbin/sendmail -t", r#"sendmail None ["-t"]"#),
            ("send-mail --data=/d", r#"sendmail None ["--data=/d"]"#),
            ("mailq.mailnode", "mailq None []"),
            ("mailnode --data /d newaliases", r#"newaliases Some("/d") []"#),
            ("mailnode sendmail --data=/d -- --data", r#"sendmail Some("/d") ["--", "--data"]"#),
        ] {
            assert_eq!(recognised(line).as_deref(), Some(expected));
        }
        for line in ["mailnode", "mailnode trace sendmail", "mailnode sendmail --help", "mailnode mailq -h"] {
            assert_eq!(recognised(line), None, "{line}");
        }
    }
}
