//! Warns of sizes and times that are valid, but more likely a slip in the unit. Pure.

use mail_api::admin::SettingChange;
use mail_core::units;
use mail_core::units::plausible::{KEPT_MAIL_SECONDS_MIN, PERIOD_SECONDS_MIN, short_time, small_size};

/// The notes on the values that `changes` add.
pub(super) fn of_changes(changes: &[SettingChange]) -> Vec<String> {
    changes.iter().flat_map(|change| change.added.iter().filter_map(|value| note(&change.name, value))).collect()
}

fn note(setting: &str, value: &str) -> Option<String> {
    let time = |text: &str, least: u64| short_time(setting, units::seconds(text)?, least);
    match setting {
        "message-size" => small_size(setting, units::bytes(value)?),
        "queue-expiry" | "undelete-retention" => time(value, PERIOD_SECONDS_MIN),
        "junk-retention" => time(value, KEPT_MAIL_SECONDS_MIN),
        "folder-retention" => time(value.rsplit_once('=')?.1, KEPT_MAIL_SECONDS_MIN),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_core::settings::TABLE;

    #[test]
    fn slips_are_noted_and_defaults_are_not() {
        for (setting, value) in [
            ("message-size", "100K"),
            ("queue-expiry", "5m"),
            ("undelete-retention", "1m"),
            ("junk-retention", "3m"),
            ("folder-retention", "a=b=6m"),
        ] {
            assert!(note(setting, value).is_some_and(|text| text.contains(setting)), "{setting}");
        }
        assert_eq!([note("junk-retention", "0"), note("folder-retention", "\\Trash=30d")], [None, None]);
        assert!(TABLE.iter().all(|setting| setting.default.and_then(|value| note(setting.name, value)).is_none()));
    }
}
