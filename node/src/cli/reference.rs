//! Generates docs/reference/cli.md and docs/reference/configuration.md from the clap definitions, and tests that the
//! committed pages match. Defaults come from the help texts, so the pages do not depend on the machine.

use super::Arguments;
use clap::{Arg, ArgAction, Command, CommandFactory};
use mail_core::settings::{TABLE, find};
use node_server::config::{Config, Settings, services};
use std::path::Path;

const REGENERATE: &str = "UPDATE_REFERENCE=1 cargo test -p node --lib cli::reference";

const CLI_INTRO: &str = "\
Without a command, `mailnode` starts a node; [Configuration](configuration.md) lists its options. Most commands talk to
a running node through the admin socket in its data directory. Every command accepts `--data DIR`, `--config FILE` and
`--help`.
";

const CONFIGURATION_INTRO: &str = "\
Settings with the scope `cluster` are [set for all nodes](../guide/settings.md) with `mailnode settings set KEY VALUE`,
and take effect without a restart. Their flags, variables and keys override that value on one node.

A flag overrides the environment, which overrides the TOML file given with `--config`. All three are read at startup.
An unknown key in the file is an error; an unknown `MAILNODE_` variable logs a warning.

A setting that may be repeated takes a comma-separated list in the environment and an array in the file. A flag without
a value is `true` or `false` in both, and is on if either says `true`.

This file, and those with certificates, keys, tokens and passwords, may be UTF-8, or UTF-16 with a byte order mark,
and may have empty lines and any line ends. In another encoding, their values must be ASCII. Certificates and an
unencrypted key are PEM, in any order, and may share a file.

```toml
hostname = \"mail.example.org\"
bind = [\"192.0.2.1\", \"2001:db8::1\"]
search-index = false
```
";

const LOG_FILTER: &str = "\
## Log level

`MAILNODE_LOG` sets the log filter in the syntax of tracing's `EnvFilter`. It has no flag and no key in the file.
A filter without an overall level, such as `mail=debug`, is added to the default, which is `info`.
";

const LISTENERS_INTRO: &str = "\
## Listeners

Each service listens on the `bind` addresses, at its standard port plus `port-offset`. `lmtp` and `metrics` listen on
loopback only. The `[listeners]` table of the file overrides the addresses of individual services; the offset is not
added to them. An empty list turns a service off. `cluster` uses UDP and takes one address.

If a required or explicitly configured listener cannot be bound, the node does not start. Any other listener is skipped
with a warning in the log and in `mailnode status`.

```toml
[listeners]
lmtp = \"192.0.2.1:24\"
smtp = [\"192.0.2.1:25\", \"[2001:db8::1]:25\"]
```

| Key | Standard port | Required |
|---|---|---|
";

fn root_command() -> Command {
    let mut command = Arguments::command();
    command.build();
    command
}

fn page_header(title: &str, intro: &str) -> String {
    format!("# {title}\n\n<!-- Generated from the code. To update: {REGENERATE} -->\n\n{intro}")
}

fn table_row(cells: &[&str]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| cell.replace('|', "\\|").replace('*', "\\*")).collect();
    format!("| {} |\n", cells.join(" | "))
}

fn is_documented(argument: &Arg) -> bool {
    !argument.is_hide_set() && !matches!(argument.get_action(), ArgAction::Help | ArgAction::Version)
}

/// Returns the description and the default, which is empty if the argument has none.
fn describe(argument: &Arg) -> (String, String) {
    let help = argument.get_help().map(ToString::to_string).unwrap_or_default();
    let (mut description, default) = match help.strip_suffix(']').and_then(|help| help.rsplit_once(" [default: ")) {
        Some((description, default)) => (description.to_owned(), default.to_owned()),
        None if !argument.get_action().takes_values() => (help, String::new()),
        None => (help, argument.get_default_values().iter().map(|value| value.to_string_lossy()).collect()),
    };
    let values: Vec<String> = argument
        .get_possible_values()
        .iter()
        .map(|value| match value.get_help() {
            Some(help) => format!("`{}` ({help})", value.get_name()),
            None => format!("`{}`", value.get_name()),
        })
        .collect();
    if !values.is_empty() && argument.get_action().takes_values() {
        description += &format!(". Values: {}", values.join(", "));
    }
    (description, default)
}

fn summary(command: &Command) -> String {
    command.get_about().map(ToString::to_string).unwrap_or_default()
}

fn notes(command: &Command) -> String {
    command.get_after_help().map(|text| format!("\n```text\n{text}\n```\n")).unwrap_or_default()
}

fn visible_subcommands(command: &Command) -> impl Iterator<Item = &Command> {
    command.get_subcommands().filter(|command| !command.is_hide_set())
}

fn command_section(command: &Command, path: &str) -> String {
    let level = if path.contains(' ') { "###" } else { "##" };
    let mut text = format!("\n{level} {path}\n\n{}.\n", summary(command));
    if !command.has_subcommands() {
        let usage = command.clone().render_usage().to_string();
        text += &format!("\n```text\n{}\n```\n", usage.trim_start_matches("Usage: "));
    }
    let mut arguments: Vec<&Arg> =
        command.get_arguments().filter(|argument| is_documented(argument) && !argument.is_global_set()).collect();
    arguments.sort_by_key(|argument| !argument.is_positional());
    if !arguments.is_empty() {
        text += "\n| Argument | Description | Default |\n|---|---|---|\n";
    }
    for argument in arguments {
        let (description, default) = describe(argument);
        text += &table_row(&[&format!("`{argument}`"), &description, &default]);
    }
    text += &notes(command);
    for subcommand in visible_subcommands(command) {
        text += &command_section(subcommand, &format!("{path} {}", subcommand.get_name()));
    }
    text
}

fn cli_page() -> String {
    let root = root_command();
    let mut text = page_header("Command line", CLI_INTRO) + "\n| Command | Description |\n|---|---|\n";
    for command in visible_subcommands(&root) {
        text += &table_row(&[&format!("[`{0}`](#{0})", command.get_name()), &summary(command)]);
    }
    text += &notes(&root);
    for command in visible_subcommands(&root) {
        text += &command_section(command, command.get_name());
    }
    text
}

/// Asks the parser of the configuration file, which may reject the value but must know the key.
fn is_file_key(name: &str) -> bool {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), format!("{name} = true")).unwrap();
    let settings = Settings { config: Some(file.path().to_owned()), ..Settings::default() };
    !Config::data_directory(settings).is_err_and(|error| error.to_string().contains("unknown setting"))
}

fn setting_row(setting: &Arg) -> String {
    let name = setting.get_long().expect("every setting has a flag");
    let variable = setting.get_env().expect("every setting has a variable").to_string_lossy();
    let key = if is_file_key(name) { format!("`{name}`") } else { "(none)".to_owned() };
    let (description, default) = describe(setting);
    let default = match default.as_str() {
        "" if setting.get_action().takes_values() && !setting.is_require_equals_set() => "unset",
        "" => "false",
        default => default,
    };
    let scope = if find(name).is_some() { "cluster" } else { "node" };
    table_row(&[&format!("`{setting}`"), &format!("`{variable}`"), &key, scope, default, &description])
}

fn configuration_page() -> String {
    let mut text = page_header("Configuration", CONFIGURATION_INTRO);
    let root = root_command();
    let mut rest: Vec<&Arg> = root.get_arguments().filter(|argument| is_documented(argument)).collect();
    while let Some(first) = rest.first().copied() {
        let heading = first.get_help_heading().expect("every setting has a help heading");
        text += &format!("\n## {heading}\n\n");
        text += "| Flag | Environment | Key | Scope | Default | Description |\n|---|---|---|---|---|---|\n";
        text.extend(rest.extract_if(.., |setting| setting.get_help_heading() == Some(heading)).map(setting_row));
        for setting in TABLE.iter().filter(|setting| !setting.is_overridable() && setting.section == heading) {
            let (key, default) = (format!("`{}`", setting.name), setting.default.unwrap_or("unset"));
            text += &table_row(&["(none)", "(none)", &key, "cluster only", default, setting.help]);
        }
    }
    text += &format!("\n{LOG_FILTER}\n{LISTENERS_INTRO}");
    for service in services() {
        let required = if service.is_required() { "yes" } else { "no" };
        text += &table_row(&[&format!("`{service}`"), &service.standard_port().to_string(), required]);
    }
    text
}

fn check_page(name: &str, generated: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/reference").join(name);
    if std::env::var_os("UPDATE_REFERENCE").is_some() {
        std::fs::write(&path, generated).unwrap();
    }
    let committed = std::fs::read_to_string(&path).unwrap_or_default();
    let line = 1 + committed.lines().zip(generated.lines()).take_while(|(old, new)| old == new).count();
    assert!(committed == generated, "docs/reference/{name} differs from the code at line {line}; run: {REGENERATE}");
}

#[test]
fn cli_reference_matches_the_code() {
    check_page("cli.md", &cli_page());
}

#[test]
fn configuration_reference_matches_the_code() {
    check_page("configuration.md", &configuration_page());
}
