//! The cluster's settings as flags and variables, made from their table, and the files with logins that they name.

use super::secrets::{self, login_item};
use super::suggest::did_you_mean;
use super::{ConfigError, file, parse};
use clap::parser::ValueSource;
use clap::{Arg, ArgAction, ArgMatches, Command};
use mail_api::admin::{SECRET_MASK, SettingSource, SettingTexts};
use mail_core::settings::{Definition, Kind, Overrides, TABLE, Values, find};
use std::path::Path;
use std::sync::LazyLock;

/// The settings that a node can override, with their variables.
static FLAGS: LazyLock<Vec<(&Definition, String)>> = LazyLock::new(|| {
    let variable = |name: &str| format!("MAILNODE_{}", name.to_uppercase().replace('-', "_"));
    TABLE.iter().filter(|setting| setting.is_overridable()).map(|setting| (setting, variable(setting.name))).collect()
});

/// Overrides as they are given: logins are still the names of files.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SharedFlags(pub Overrides);

impl SharedFlags {
    /// These, and those of `base` for the other settings.
    pub(super) fn over(self, mut base: SharedFlags) -> SharedFlags {
        for (name, (source, items)) in self.0.0 {
            // As in earlier releases, a variable does not turn off a switch: an upgrade must not drop DANE, say.
            let yields =
                find(name).is_some_and(is_off_by_default) && source == SettingSource::Environment && items == ["false"];
            if !(yields && base.0.0.contains_key(name)) {
                base.0.0.insert(name, (source, items));
            }
        }
        base
    }

    /// Reads the logins. The overrides must be valid alone, because the cluster's values can change.
    pub(super) fn settle(self) -> Result<Overrides, ConfigError> {
        let SharedFlags(mut overrides) = self;
        for (name, (_, items)) in &mut overrides.0 {
            read_logins(name, items, Path::new(""))?;
        }
        Values::checked(&overrides.over(&SettingTexts::new())).map_err(ConfigError::Contradiction)?;
        Ok(overrides)
    }
}

impl clap::Args for SharedFlags {
    fn augment_args(command: Command) -> Command {
        command.args(FLAGS.iter().map(|(setting, variable)| flag(setting).env(variable.as_str()).hide_env(true)))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl clap::FromArgMatches for SharedFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let given = names().filter_map(|name| {
            let is_variable = matches.value_source(name)? == ValueSource::EnvVariable;
            let source = if is_variable { SettingSource::Environment } else { SettingSource::Flag };
            Some((name, (source, matches.get_many::<String>(name)?.cloned().collect())))
        });
        Ok(SharedFlags(Overrides(given.collect())))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(matches)?.over(self.clone());
        Ok(())
    }
}

fn is_off_by_default(setting: &Definition) -> bool {
    setting.kind == Kind::Switch && setting.default != Some("true")
}

fn flag(setting: &'static Definition) -> Arg {
    let default = setting.default.filter(|_| !is_off_by_default(setting));
    let help = setting.help.to_owned() + &default.map(|value| format!(" [default: {value}]")).unwrap_or_default();
    let flag = Arg::new(setting.name).long(setting.name).value_name(setting.value_name);
    // The errors of clap repeat the value, so those that may be secret are checked later.
    let is_public = matches!(setting.kind, Kind::Switch | Kind::Single | Kind::Duration | Kind::List);
    let parser = move |text: &str| if is_public { setting.check_item(text) } else { Ok(()) }.map(|()| text.to_owned());
    let flag = flag.help(help).help_heading(setting.section).value_parser(parser);
    match setting.kind {
        Kind::Switch => flag.num_args(0..=1).require_equals(true).default_missing_value("true"),
        _ if setting.is_list() => flag.action(ArgAction::Append).value_delimiter(','),
        _ => flag,
    }
}

/// The settings that a node can override.
pub(super) fn names() -> impl Iterator<Item = &'static str> {
    FLAGS.iter().map(|(setting, _)| setting.name)
}

/// The cluster's setting of this name.
///
/// # Errors
/// Says that it is a setting of one node, or suggests a name.
pub fn shared_setting(name: &str) -> Result<&'static Definition, String> {
    find(name).ok_or_else(|| {
        if file::keys().contains(&name) {
            return format!("{name} belongs to one node; set it in that node's flags or configuration file");
        }
        let names: Vec<&str> = TABLE.iter().map(|setting| setting.name).collect();
        format!("unknown setting \"{name}\"{}", did_you_mean(name, &names))
    })
}

/// Replaces the names of files, relative to `folder`, by the logins in them. Other settings stay as they are.
///
/// # Errors
/// Names the file, never its content.
pub fn read_logins(name: &str, items: &mut [String], folder: &Path) -> Result<(), ConfigError> {
    let lines = |file: &Path| secrets::read(folder.join(file), login_item);
    let kind = find(name).map(|setting| setting.kind);
    for item in items.iter_mut().filter(|item| !item.ends_with(SECRET_MASK)) {
        if kind == Some(Kind::Login) {
            *item = lines(Path::new(item))?;
        } else if kind == Some(Kind::HostLogins) {
            let wrong = |reason| ConfigError::Contradiction(format!("{name}: {reason}"));
            let (host, file) = parse::host_login(item).map_err(wrong)?;
            *item = format!("{host}={}", lines(&file)?);
        }
    }
    Ok(())
}
