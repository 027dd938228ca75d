//! `settings …`

use super::arguments::Listing;
use super::exit::{Exit, Failure};
use super::listing::{json, print, print_file, show};
use super::people::address::warn;
use super::run::call;
use clap::{Args, Subcommand};
use mail_api::admin::{
    SECRET_MASK, SettingChange, SettingItem, SettingOverride, SettingSource, SettingTexts, SettingsEdit,
    SettingsOutcome, command,
};
use mail_core::settings::Kind;
use node_server::config::{login_item, read_logins, read_shared, shared_setting};
use node_server::limits::SMALL_FILE_BYTES_MAX;
use node_server::terminal::{Destructive, table};
use node_server::text_file::{self, Text};
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};

const SET_HELP: &str = "\
Names and values are those of the flags; `settings list` shows all names.
The values replace the whole of a list. Logins are read from the named file and stored.

Examples:
  mailnode settings set greylist true
  mailnode settings set dnsbl zen.spamhaus.org bl.spamcop.net
  mailnode settings set relay smtp.example.net:587
  mailnode settings set relay-login ./login.txt
  mailnode settings set alert-webhook - < url.txt";

/// `settings …`
#[derive(Debug, Subcommand)]
pub enum SettingsCommand {
    /// List the values in force on this node, their sources, and the overrides of other nodes
    List(Listing),
    /// Change a setting on all nodes, without a restart
    #[command(after_help = SET_HELP)]
    Set {
        /// Setting name
        name: String,
        /// The value, or the items of a list; "-" reads them, or a login, from standard input
        #[arg(required = true)]
        values: Vec<String>,
        /// Confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Return settings to their defaults
    #[command(add = Destructive)]
    Unset {
        /// Setting names
        #[arg(required = true)]
        names: Vec<String>,
        /// Confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Print the cluster's settings as TOML, with placeholders for secrets
    Export,
    /// Check a file and show what `settings apply` would change
    Diff {
        /// TOML file, as written by `settings export`
        file: PathBuf,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Replace all settings by those of a file, atomically; settings that it lacks are unset
    #[command(add = Destructive)]
    Apply {
        /// TOML file, as written by `settings export`
        file: PathBuf,
        /// Confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Show the latest changes, newest first
    History(Listing),
}

/// Options of the commands that change settings.
#[derive(Debug, Args)]
pub struct ChangeOptions {
    /// Confirm a change that loses mail, ends an archive rule, unsets everything, or sends a login to another relay
    #[arg(long, add = Destructive)]
    pub yes: bool,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}

pub fn run(data: &Path, command: SettingsCommand) -> Result<Exit, Failure> {
    let edit = |values, replace, ChangeOptions { yes, listing }| {
        change(data, SettingsEdit { values, replace, dry_run: false, confirmed: yes }, listing)
    };
    match command {
        SettingsCommand::List(how) => {
            show(&call(data, command::SettingsList)?, how, &["NAME", "VALUE", "SOURCE", "OVERRIDES"], row)
        }
        SettingsCommand::Export => print_file(&exported(&call(data, command::SettingsList)?)),
        SettingsCommand::History(how) => history(data, how),
        SettingsCommand::Set { name, values, options } => edit(typed(name, values)?, false, options),
        SettingsCommand::Unset { names, options } => {
            names.iter().try_for_each(|name| shared_setting(name).map(drop)).map_err(io::Error::other)?;
            edit(names.into_iter().map(|name| (name, Vec::new())).collect(), false, options)
        }
        SettingsCommand::Apply { file, options } => edit(in_file(&file)?, true, options),
        SettingsCommand::Diff { file, listing } => {
            let edit = SettingsEdit { values: in_file(&file)?, replace: true, dry_run: true, confirmed: false };
            change(data, edit, listing)
        }
    }
}

fn typed(name: String, mut items: Vec<String>) -> io::Result<SettingTexts> {
    let setting = shared_setting(&name).map_err(io::Error::other)?;
    if items == ["-"] {
        if setting.kind == Kind::Login {
            let wrong = |reason| io::Error::other(format!("standard input: {reason}"));
            return Ok([(name, vec![login_item(&whole_input()?).map_err(wrong)?])].into());
        }
        items = if setting.is_list() {
            whole_input()?
                .as_str()
                .lines()
                .map(str::trim)
                .filter(|line| !line.is_empty() && !line.starts_with('#'))
                .map(str::to_owned)
                .collect()
        } else {
            Vec::from_iter(text_file::first_line(io::stdin().lock())?.map(|line| line.trim().to_owned()))
        };
        // No items would unset the setting.
        if items.is_empty() {
            return Err(io::Error::other("standard input has no value"));
        }
    }
    if setting.is_list() {
        // Also as `settings list` prints them: `a, b`.
        let split = items.iter().flat_map(|item| item.trim_end_matches(',').split(','));
        items = split.map(|item| item.trim().to_owned()).collect();
    }
    if items.len() == 1 || setting.is_list() {
        read_logins(&name, &mut items, Path::new("")).map_err(io::Error::other)?;
    }
    Ok([(name, items)].into())
}

fn whole_input() -> io::Result<Text> {
    if io::stdin().is_terminal() {
        eprintln!("Type the lines, then press Ctrl-D.");
    }
    Text::decode(&text_file::bytes(io::stdin().lock(), SMALL_FILE_BYTES_MAX)?)
}

fn in_file(path: &Path) -> io::Result<SettingTexts> {
    let mut values = read_shared(path).map_err(io::Error::other)?;
    for (name, items) in &mut values {
        read_logins(name, items, path.parent().unwrap_or(path)).map_err(io::Error::other)?;
    }
    Ok(values)
}

fn row(item: &SettingItem) -> Vec<String> {
    let is_hidden = item.source != SettingSource::Cluster && !item.cluster.is_empty();
    let hidden = if is_hidden { format!(" (cluster: {})", cell(&item.cluster)) } else { String::new() };
    let on_node = |own: &SettingOverride| format!("{}: {} ({})", own.node, cell(&own.value), own.source);
    let overrides: Vec<String> = item.overrides.iter().map(on_node).collect();
    vec![item.name.clone(), cell(&item.value), format!("{}{hidden}", item.source), overrides.join("; ")]
}

/// One long list would widen all rows of a table. `export` and `--json` have all of it.
fn cell(items: &[String]) -> String {
    match items {
        [] => "-".to_owned(),
        [first, second, rest @ ..] if rest.len() > 1 => format!("{first}, {second}, ..."),
        _ => items.join(", "),
    }
}

fn exported(items: &[SettingItem]) -> String {
    let mut text = format!("# For `mailnode settings apply`. {SECRET_MASK} keeps the secret that the cluster has.\n");
    let literal = |item: &String| {
        let is_bare =
            item.parse::<bool>().is_ok() || item.parse::<u32>().is_ok_and(|number| number.to_string() == *item);
        if is_bare { item.clone() } else { toml::Value::from(item.as_str()).to_string() }
    };
    for SettingItem { name, cluster, is_list, .. } in items.iter().filter(|item| !item.cluster.is_empty()) {
        let value = cluster.iter().map(literal).collect::<Vec<_>>().join(",\n    ");
        text += &if *is_list { format!("{name} = [\n    {value},\n]\n") } else { format!("{name} = {value}\n") };
    }
    text
}

fn change(data: &Path, edit: SettingsEdit, how: Listing) -> Result<Exit, Failure> {
    show_outcome(&call(data, command::SettingsChange(edit))?, how)
}

pub(super) fn show_outcome(outcome: &SettingsOutcome, how: Listing) -> Result<Exit, Failure> {
    if how.json {
        return json(outcome);
    }
    let mut text: String = outcome.changes.iter().flat_map(lines).map(|line| line + "\n").collect();
    if text.is_empty() {
        text += "no changes\n";
    }
    text.extend(outcome.overrides.iter().map(override_note));
    let exit = print(&text);
    outcome.warnings.iter().for_each(|warning| warn(warning));
    exit
}

pub(super) fn override_note(SettingOverride { name, node, source, value }: &SettingOverride) -> String {
    format!("note: {name} is overridden on node {node}: {} ({source})\n", cell(value))
}

fn lines(change: &SettingChange) -> impl Iterator<Item = String> {
    let signed = change.removed.iter().map(|item| ('-', item)).chain(change.added.iter().map(|item| ('+', item)));
    signed.map(|(sign, item)| format!("{sign} {} {item}", change.name))
}

fn history(data: &Path, how: Listing) -> Result<Exit, Failure> {
    let all = call(data, command::SettingsHistory)?;
    if how.json {
        return json(&all);
    }
    let mut rows = vec![["REVISION", "TIME", "NODE", "ACTOR", "CHANGE"].map(str::to_owned).to_vec()];
    for entry in &all {
        let row = |line| {
            vec![
                entry.revision.to_string(),
                entry.time.clone(),
                entry.node.clone(),
                entry.actor.clone().unwrap_or_default(),
                line,
            ]
        };
        rows.extend(entry.changes.iter().flat_map(lines).map(row));
    }
    print(&table(&rows))
}
