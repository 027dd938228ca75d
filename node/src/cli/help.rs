//! `mailnode -h`: the commands by task, on one screen. `--help` has every option too.

use super::Arguments;
use clap::{Command, CommandFactory};

const TASKS: [(&str, &[&str]); 6] = [
    ("Set up", &["setup", "settings", "certificate", "completions", "man-pages", "pam-helper"]),
    ("Domains and accounts", &["domain", "dns", "account", "alias", "catch-all", "group", "quota", "calendar"]),
    ("Logins and access", &["auth", "session", "app-password", "passkey", "second-factor", "api-token", "audit"]),
    (
        "Mail",
        &["queue", "route", "trace", "spam", "sieve", "reports", "import", "export", "sendmail", "mailq", "newaliases"],
    ),
    ("Monitor and recover", &["status", "doctor", "alert", "summary", "verify", "undelete", "backup", "restore"]),
    ("Cluster", &["token", "node", "shard", "cluster"]),
];

const HEAD: &str = "\
A replicated mail server in one binary. Without a command, starts a node.

Usage: mailnode [--data DIR] [--config FILE] [COMMAND]
";

const TAIL: &str = "
For a command's arguments: mailnode COMMAND --help
For a node's options, examples and exit codes: mailnode --help
";

/// The parser of these arguments. clap has one layout for `-h` and `--help`, so the short text is put in only if needed.
pub fn parser(mut arguments: impl Iterator<Item = std::ffi::OsString>) -> Command {
    let root = Arguments::command();
    if !arguments.any(|word| word == "-h") {
        return root;
    }
    let mut text = HEAD.to_owned();
    for (task, names) in TASKS {
        text += &format!("\n{task}:\n");
        for command in names.iter().filter_map(|name| root.find_subcommand(name)) {
            text += &format!("  {:15}{}\n", command.get_name(), command.get_about().cloned().unwrap_or_default());
        }
    }
    root.override_help(text + TAIL)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn help(words: &[&str]) -> String {
        parser(words.iter().map(Into::into)).try_get_matches_from(words).unwrap_err().to_string()
    }

    #[test]
    fn the_short_help_has_every_command_in_62_lines_of_80_columns() {
        let short = help(&["mailnode", "-h"]);
        let rows: usize = short.lines().map(|line| line.len().div_ceil(80).max(1)).sum();
        assert!(rows <= 62, "{rows} lines:\n{short}");
        let long = help(&["mailnode", "--help"]);
        for command in Arguments::command().get_subcommands() {
            let line = format!("\n  {} ", command.get_name());
            assert!(short.matches(&line).count() == 1 && long.contains(&line), "{line}");
        }
        assert!(long.contains("--port-offset") && long.contains("Exit codes"), "{long}");
        assert!(help(&["mailnode", "queue", "-h"]).contains("mailnode queue"));
    }
}
