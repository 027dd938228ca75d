//! Folder names of other servers. The importer renames folders by these rules, and Sieve resolves names by them, so
//! that a script that moved with the mail still finds its folders.

use model::limits::{FOLDER_LEVEL_CHARACTERS_MAX, FOLDER_NAME_BYTES_MAX};
use model::mailbox::name::{INBOX, SEPARATOR, is_forbidden, is_within, of_other_user};
use model::mailbox::row::SpecialUse;
use model::mailbox::view;
use model::{AccountId, Read, ReadError};
use protocols_imap::mailbox_name;

/// The hierarchy separator of Maildir++, Courier and Cyrus.
const DOT: char = '.';
/// What an account gets with its first message, for which global scripts run before the folders exist.
const INITIAL: [(&str, SpecialUse); 5] = [
    ("Archive", SpecialUse::Archive),
    ("Drafts", SpecialUse::Drafts),
    ("Junk", SpecialUse::Junk),
    ("Sent", SpecialUse::Sent),
    ("Trash", SpecialUse::Trash),
];

/// The folders of an account, to resolve names that do not exist as written.
pub struct Folders(Vec<(String, Option<SpecialUse>)>);

impl Folders {
    pub fn read(rows: &dyn Read, account: AccountId) -> Result<Folders, ReadError> {
        let all = view::folders(rows, account)?;
        if all.is_empty() {
            return Ok(Folders(INITIAL.map(|(name, special)| (name.to_owned(), Some(special))).into()));
        }
        Ok(Folders(all.into_iter().map(|folder| (folder.row.name, folder.row.special_use)).collect()))
    }

    /// The existing folder that an import makes of `name`.
    pub fn find(&self, name: &str) -> Option<String> {
        let mut readings = [SEPARATOR, DOT].into_iter().flat_map(|separator| self.readings(name, separator));
        readings.find(|reading| self.0.iter().any(|(folder, _)| folder == reading))
    }

    /// The name for a new folder: below its imported parent if there is one. Otherwise a dot is part of the name, as
    /// in `example.com`, unless the name begins with `INBOX.`. A name in the namespace of another account is returned
    /// unchanged, for the caller to refuse.
    pub fn new_name(&self, name: &str) -> String {
        if of_other_user(name).is_some() {
            return name.to_owned();
        }
        let separator = if name.contains(SEPARATOR) { SEPARATOR } else { DOT };
        if let Some(reading) = self.readings(name, separator).into_iter().find(|reading| self.has_parent(reading)) {
            return reading;
        }
        let is_dotted = separator == DOT && name.split(DOT).next().is_some_and(is_inbox);
        plain_name(&levels(name, if is_dotted { DOT } else { SEPARATOR }), is_dotted)
    }

    /// Whether a folder above `name` exists, other than the inbox.
    fn has_parent(&self, name: &str) -> bool {
        self.0.iter().any(|(folder, _)| folder != INBOX && is_within(name, folder))
    }

    /// What an import may have made of `name`, the least changed first.
    fn readings(&self, name: &str, separator: char) -> Vec<String> {
        let levels = levels(name, separator);
        let lifted = plain_name(&levels, levels.first().is_some_and(|first| is_inbox(first)));
        let (top, rest) = lifted.split_at(lifted.find(SEPARATOR).unwrap_or(lifted.len()));
        let top = top.to_lowercase();
        let is_meant = |special| usual_names(special).contains(&top.as_str());
        let special = self.0.iter().find(|(_, special)| special.is_some_and(is_meant));
        let special = special.map(|(folder, _)| format!("{folder}{rest}"));
        let readings: Vec<String> = [plain_name(&levels, false), lifted].into_iter().chain(special).collect();
        readings.iter().cloned().chain(readings.iter().filter_map(|reading| former_name(reading))).collect()
    }
}

fn is_inbox(level: &str) -> bool {
    level.eq_ignore_ascii_case(INBOX)
}

fn levels(name: &str, separator: char) -> Vec<String> {
    name.split(separator).map(|level| decode_level(level.as_bytes())).collect()
}

/// Names by which mail programs know a folder of a special use, the likeliest first. In lower case.
pub fn usual_names(special: SpecialUse) -> &'static [&'static str] {
    match special {
        SpecialUse::Sent => {
            &["sent", "sent messages", "sent items", "gesendet", "gesendete objekte", "gesendete elemente"]
        }
        SpecialUse::Drafts => &["drafts", "draft", "entwürfe"],
        SpecialUse::Trash => &[
            "trash",
            "deleted messages",
            "deleted items",
            "bin",
            "papierkorb",
            "gelöschte objekte",
            "gelöschte elemente",
        ],
        SpecialUse::Junk => &["junk", "spam", "junk email", "junk e-mail", "junk-e-mail", "bulk mail"],
        SpecialUse::Archive => &["archive", "archives", "archiv"],
        _ => &[],
    }
}

/// One level of a folder's name, as a file or a server without UTF-8 writes it: modified UTF-7
/// (RFC 3501 section 5.1.3) or UTF-8.
pub fn decode_level(wire: &[u8]) -> String {
    let decoded = mailbox_name::decode(wire, false).or_else(|| mailbox_name::decode(wire, true));
    decoded.unwrap_or_else(|| String::from_utf8_lossy(wire).into_owned())
}

/// A name that a folder can have here. Levels that cannot be are changed, so that their mail is not lost.
/// `below_inbox` drops the first of several levels.
pub fn plain_name(levels: &[String], below_inbox: bool) -> String {
    let levels = if below_inbox && levels.len() > 1 { levels.get(1..).unwrap_or_default() } else { levels };
    let mut name = levels.iter().map(|level| plain_level(level)).collect::<Vec<_>>().join("/");
    if name.is_empty() {
        return "_".to_owned();
    }
    if of_other_user(&name).is_some() {
        name = name.replacen(SEPARATOR, "_/", 1);
    }
    while name.len() > FOLDER_NAME_BYTES_MAX {
        name.pop();
    }
    // The cut may have left a last level that is empty, `.` or `..`.
    let name = ["/", "/.", "/.."].into_iter().find_map(|end| name.strip_suffix(end)).unwrap_or(&name);
    mailbox_name::decode(name.as_bytes(), true).unwrap_or_else(|| name.to_owned())
}

/// What releases before 0.11 made of a [`plain_name`], if that differs. Their folders must still be found.
pub fn former_name(name: &str) -> Option<String> {
    let reserved = Some(name.replacen("_/", "/", 1)).filter(|name| of_other_user(name).is_some());
    Some(reserved.as_deref().unwrap_or(name).replace(['%', '*'], "_")).filter(|former| former != name)
}

fn plain_level(level: &str) -> String {
    let is_unfit = |character: char| character == SEPARATOR || is_forbidden(character);
    let fit = |character| if is_unfit(character) { '_' } else { character };
    let level: String = level.chars().map(fit).take(FOLDER_LEVEL_CHARACTERS_MAX).collect();
    if matches!(level.as_str(), "" | "." | "..") { "_".to_owned() } else { level }
}
