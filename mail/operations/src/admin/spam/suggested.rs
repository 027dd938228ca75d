//! The DNS lists that `setup`, the wizard and the console suggest, and how a choice of them becomes items of the
//! settings `dnsbl` and `uribl`. Pure.
//!
//! A list is on if the settings have exactly its items. Any other entry for its zone is the operator's own, and is
//! never changed.

use mail_api::admin::{DnsListChoice, DnsListState, SettingTexts, SuggestedDnsList};
use std::ops::RangeInclusive;

/// The settings that name DNS lists for incoming mail.
pub const SETTINGS: [&str; 3] = ["dnsbl", "dnswl", "uribl"];
/// Spamhaus issues keys of 26. A shorter label would not be masked as a secret, and a longer one is no DNS label.
const KEY_CHARACTERS: RangeInclusive<usize> = 20..=63;
const SPAMHAUS_TERMS: &str = "free for small sites, but not in a paid service; public resolvers need a key";

/// One suggested list.
pub struct Suggestion {
    /// For commands.
    pub id: &'static str,
    /// For people.
    pub name: &'static str,
    /// What it lists.
    pub lists: &'static str,
    /// Its terms of use, in one line.
    pub terms: &'static str,
    setting: &'static str,
    zone: &'static str,
    /// The zone that follows a key of Spamhaus.
    keyed_zone: Option<&'static str>,
    /// Answer codes and their points, the mildest first: the last match counts.
    points: &'static [(&'static str, i32)],
}

/// The codes are those in the rules of rspamd 3.4 and SpamAssassin 4.0. No list reaches the default threshold alone.
pub static SUGGESTED: [Suggestion; 4] = [
    Suggestion {
        id: "zen",
        name: "Spamhaus ZEN",
        lists: "hosts that send spam or should send no mail",
        terms: SPAMHAUS_TERMS,
        setting: "dnsbl",
        zone: "zen.spamhaus.org",
        keyed_zone: Some("zen.dq.spamhaus.net"),
        // CSS and PBL; SBL, XBL and DROP.
        points: &[("3+10-11", 3), ("2+4-7+9", 4)],
    },
    Suggestion {
        id: "dbl",
        name: "Spamhaus DBL",
        lists: "domains of spam, phishing and malware",
        terms: SPAMHAUS_TERMS,
        setting: "uribl",
        zone: "dbl.spamhaus.org",
        keyed_zone: Some("dbl.dq.spamhaus.net"),
        // Abused honest sites, without link shorteners (103); the spammers' own domains.
        points: &[("102+104-106", 2), ("2-99", 4)],
    },
    Suggestion {
        id: "surbl",
        name: "SURBL",
        lists: "domains that spam links to",
        terms: "free below 1,000 users and 250,000 messages a day, but not in a paid service",
        setting: "uribl",
        zone: "multi.surbl.org",
        keyed_zone: None,
        // Cracked sites; phishing, malware and abuse.
        points: &[("bit128", 2), ("bit8+bit16+bit64", 3)],
    },
    Suggestion {
        id: "dnswl",
        name: "DNSWL",
        lists: "hosts that are known for good mail",
        terms: "free below 100,000 queries a day, but not in a paid service",
        setting: "dnsbl",
        zone: "list.dnswl.org",
        keyed_zone: None,
        // Medium and high trust. Lower levels include free mail services.
        points: &[("2", -1), ("3", -2)],
    },
];

/// Why a choice is refused. No variant holds the key.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum ChoiceError {
    /// The text may be a key in the wrong place, so it is not repeated.
    #[error("unknown DNS list; expected one of: {}", ids().join(", "))]
    Unknown,
    /// Both `on` and `off` name it.
    #[error("{0} cannot be switched both on and off")]
    Both(&'static str),
    /// The operator has written an entry for its zone.
    #[error("the setting {setting} has an entry of your own for {id}; change it with: mailnode settings set {setting}")]
    Own {
        /// The list.
        id: &'static str,
        /// Where the entry is.
        setting: &'static str,
    },
    /// The key has another form.
    #[error("expected a Spamhaus key of 26 letters and digits")]
    MalformedKey,
    /// There is no zone to store the key in.
    #[error("a Spamhaus key needs the list zen or dbl")]
    UnusedKey,
}

/// What the settings have for the zone of a suggested list.
enum Use<'a> {
    Off,
    On { key: Option<&'a str> },
    Own { setting: &'static str },
}

impl Suggestion {
    /// Whether a key of Spamhaus applies to it.
    pub fn takes_key(&self) -> bool {
        self.keyed_zone.is_some()
    }

    /// The list as replies show it. The items in `settings` may be masked.
    pub(super) fn shown(&self, settings: &SettingTexts) -> SuggestedDnsList {
        SuggestedDnsList {
            id: self.id.to_owned(),
            name: self.name.to_owned(),
            lists: self.lists.to_owned(),
            terms: self.terms.to_owned(),
            points: self.points.iter().map(|(_, points)| *points).collect(),
            takes_key: self.takes_key(),
            state: match self.use_in(settings) {
                Use::Off => DnsListState::Off,
                Use::On { .. } => DnsListState::On,
                Use::Own { .. } => DnsListState::Own,
            },
        }
    }

    fn items(&self, key: Option<&str>) -> Vec<String> {
        let zone = key.zip(self.keyed_zone).map_or(self.zone.to_owned(), |(key, zone)| format!("{key}.{zone}"));
        self.points.iter().map(|(codes, points)| format!("{zone}:{codes}={points}")).collect()
    }

    fn key_in<'a>(&self, item: &'a str) -> Option<&'a str> {
        let (key, zone) = zone_of(item).split_once('.')?;
        zone.eq_ignore_ascii_case(self.keyed_zone?).then_some(key)
    }

    fn is_named_by(&self, item: &str) -> bool {
        zone_of(item).eq_ignore_ascii_case(self.zone) || self.key_in(item).is_some()
    }

    fn use_in<'a>(&self, settings: &'a SettingTexts) -> Use<'a> {
        let mut found = Use::Off;
        for setting in SETTINGS {
            let named = Vec::from_iter(items(settings, setting).iter().filter(|item| self.is_named_by(item)));
            let Some(first) = named.first() else { continue };

            let key = self.key_in(first);
            if setting != self.setting || !self.items(key).iter().eq(named) {
                return Use::Own { setting };
            }
            found = Use::On { key };
        }
        found
    }
}

/// The ids of all suggested lists.
pub fn ids() -> Vec<&'static str> {
    SUGGESTED.iter().map(|list| list.id).collect()
}

/// The key of the suggested lists that are on; masked if the items are.
pub(super) fn key(settings: &SettingTexts) -> Option<&str> {
    SUGGESTED.iter().find_map(|list| match list.use_in(settings) {
        Use::On { key } => key,
        Use::Off | Use::Own { .. } => None,
    })
}

/// The items that belong to no suggested list that is on, as `SETTING ITEM`.
pub(super) fn own_entries(settings: &SettingTexts) -> Vec<String> {
    let on = Vec::from_iter(SUGGESTED.iter().filter(|list| matches!(list.use_in(settings), Use::On { .. })));
    let mut entries = Vec::new();
    for setting in SETTINGS {
        let own = items(settings, setting).iter().filter(|item| !on.iter().any(|list| list.is_named_by(item)));
        entries.extend(own.map(|item| format!("{setting} {item}")));
    }
    entries
}

/// The new values of the settings that a choice changes.
///
/// # Errors
/// When a part of the choice would have no effect, or would change an entry of the operator.
pub fn chosen(old: &SettingTexts, choice: &DnsListChoice) -> Result<SettingTexts, ChoiceError> {
    if choice.on.iter().chain(&choice.off).any(|id| !ids().contains(&id.as_str())) {
        return Err(ChoiceError::Unknown);
    }
    let given_key = choice.spamhaus_key.as_deref().map(checked_key).transpose()?;
    let mut is_key_unused = given_key.flatten().is_some();

    let mut new = old.clone();
    for list in &SUGGESTED {
        let [is_on, is_off] = [&choice.on, &choice.off].map(|ids| ids.iter().any(|id| id == list.id));
        let stays = match list.use_in(old) {
            _ if is_on && is_off => return Err(ChoiceError::Both(list.id)),
            Use::Own { setting } if is_on || is_off => return Err(ChoiceError::Own { id: list.id, setting }),
            Use::Own { .. } => continue,
            Use::On { .. } => !is_off,
            Use::Off => is_on,
        };
        let wanted = if stays { list.items(given_key.unwrap_or(key(old))) } else { Vec::new() };
        is_key_unused &= !(stays && list.takes_key());

        let items = new.entry(list.setting.to_owned()).or_default();
        let place = items.iter().position(|item| list.is_named_by(item)).unwrap_or(items.len());
        items.retain(|item| !list.is_named_by(item));
        items.splice(place..place, wanted);
    }
    if is_key_unused {
        return Err(ChoiceError::UnusedKey);
    }

    new.retain(|setting, value| value != items(old, setting));
    Ok(new)
}

/// `None` for the empty text, which removes the key.
fn checked_key(text: &str) -> Result<Option<&str>, ChoiceError> {
    match text.trim() {
        "" => Ok(None),
        key if KEY_CHARACTERS.contains(&key.len()) && key.bytes().all(|byte| byte.is_ascii_alphanumeric()) => {
            Ok(Some(key))
        }
        _ => Err(ChoiceError::MalformedKey),
    }
}

fn items<'a>(settings: &'a SettingTexts, name: &str) -> &'a [String] {
    settings.get(name).map_or(&[], Vec::as_slice)
}

fn zone_of(item: &str) -> &str {
    item.split([':', '=']).next().unwrap_or(item).trim_end_matches('.')
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_core::settings::Values;
    use mail_junk::spam::judge::JUNK_SCORE_DEFAULT;

    const KEY: &str = "abcdefghijklmnopqrstuvwxyz";

    fn words(text: &str) -> Vec<String> {
        text.split_whitespace().map(str::to_owned).collect()
    }

    fn choose(settings: &mut SettingTexts, on: &str, off: &str, key: Option<&str>) -> Result<(), ChoiceError> {
        let choice = DnsListChoice { on: words(on), off: words(off), spamhaus_key: key.map(str::to_owned) };
        chosen(settings, &choice).map(|changed| settings.extend(changed))
    }

    #[test]
    fn no_suggested_list_rejects_or_junks_alone() {
        let mut settings = SettingTexts::from([("spam-filter".to_owned(), words("true"))]);
        choose(&mut settings, &ids().join(" "), "", Some(KEY)).unwrap();

        let values = Values::checked(&settings).unwrap();
        assert_eq!((values.dnsbl.len(), values.uribl.len()), (4, 4));
        for item in values.dnsbl.iter().chain(&values.uribl) {
            assert!(item.points.is_some_and(|points| points.unsigned_abs() < JUNK_SCORE_DEFAULT), "{item:?}");
        }
    }

    #[test]
    fn own_entries_survive() {
        let own = [("dnsbl", "ZEN.spamhaus.org. other.test=2"), ("dnswl", "list.dnswl.org"), ("uribl", "links.test")];
        let before = SettingTexts::from(own.map(|(name, items)| (name.to_owned(), words(items))));
        let mut settings = before.clone();
        assert_eq!(choose(&mut settings, "zen", "", None), Err(ChoiceError::Own { id: "zen", setting: "dnsbl" }));
        assert_eq!(choose(&mut settings, "", "dnswl", None), Err(ChoiceError::Own { id: "dnswl", setting: "dnswl" }));

        choose(&mut settings, "dbl surbl", "", Some(KEY)).unwrap();
        assert_eq!((settings["uribl"].len(), own_entries(&settings)), (5, own_entries(&before)));
        choose(&mut settings, "", "dbl surbl", None).unwrap();
        assert_eq!(settings, before);
    }

    #[test]
    fn the_key_stays_until_it_is_removed() {
        let mut settings = SettingTexts::new();
        choose(&mut settings, "zen", "", Some(&format!(" {KEY}\n"))).unwrap();
        choose(&mut settings, "dbl surbl", "zen", None).unwrap();
        assert_eq!(settings["uribl"][1], format!("{KEY}.dbl.dq.spamhaus.net:2-99=4"));
        assert_eq!(chosen(&settings, &DnsListChoice::default()), Ok(SettingTexts::new()));

        choose(&mut settings, "", "", Some("")).unwrap();
        assert_eq!((key(&settings), settings["uribl"][1].as_str()), (None, "dbl.spamhaus.org:2-99=4"));
    }

    #[test]
    fn a_choice_that_would_be_lost_is_refused() {
        for (on, off, key, error) in [
            ("zne", "", None, ChoiceError::Unknown),
            ("zen", "zen", None, ChoiceError::Both("zen")),
            ("surbl", "", Some(KEY), ChoiceError::UnusedKey),
            ("zen", "", Some("tooshort"), ChoiceError::MalformedKey),
            ("zen", "", Some("abcdefghijklmnopqrstuvwxyz.zen"), ChoiceError::MalformedKey),
        ] {
            assert_eq!(choose(&mut SettingTexts::new(), on, off, key), Err(error));
        }
    }
}
