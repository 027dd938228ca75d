//! Writes a folder as Dovecot keeps it in a Maildir: also its UIDs and keywords. Intact messages of an earlier export stay.

use super::FolderWriter;
use super::surplus::{messages_in, names_in};
use model::Flags;
use model::mailbox::maildir::flag_letters;
use model::mailbox::name::INBOX;
use node_server::admin::{FolderItem, Labels, MessageItem};
use std::collections::{HashMap, HashSet};
use std::fmt::Write as _;
use std::fs::{self, File, FileTimes};
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// Keywords that can be in the names of files: one small letter for each.
const KEYWORDS_MAX: usize = 26;

/// Follows the [`identity`] in the name of each file.
const NAME_MARK: &str = ".mailnode,";

/// The date, UID and hash of a message, as all releases have named its file.
fn identity(item: &MessageItem) -> String {
    format!("{}.U{}H{}", item.internal_date.max(0), item.uid, item.hash.get(..16).unwrap_or(""))
}

/// See the module.
pub struct Writer {
    path: PathBuf,
    /// Names in `cur` by the part that does not change.
    there: HashMap<String, String>,
    /// The names that the messages of the folder have now.
    current: HashSet<String>,
    keywords: Vec<String>,
    /// Keywords that had no letter left.
    left_out: usize,
    uids: String,
    /// The name of the message that is asked for or written.
    name: String,
    open: Option<(BufWriter<File>, i64)>,
}

impl Writer {
    /// A folder in this directory.
    pub fn open(path: PathBuf, folder: &FolderItem) -> io::Result<Writer> {
        for part in ["cur", "new", "tmp"] {
            fs::create_dir_all(path.join(part))?;
        }
        // Courier and Dovecot know a folder by it.
        if folder.name != INBOX {
            File::create(path.join("maildirfolder"))?;
        }
        let mut there = HashMap::new();
        for entry in fs::read_dir(path.join("cur"))? {
            if let Ok(name) = entry?.file_name().into_string() {
                there.insert(name.split(':').next().unwrap_or_default().to_owned(), name);
            }
        }
        let keywords = fs::read_to_string(path.join("dovecot-keywords")).unwrap_or_default();
        let keywords = keywords.lines().filter_map(|line| Some(line.split_once(' ')?.1.to_owned())).collect();
        let uids = format!("3 V{} N{}\n", folder.uidvalidity, folder.uidnext);
        let current = HashSet::new();
        Ok(Writer { path, there, current, keywords, left_out: 0, uids, name: String::new(), open: None })
    }

    /// The name of a message: its fixed part, and all of it.
    fn name(&mut self, item: &MessageItem, labels: &Labels) -> (String, String) {
        let size = item.size;
        // The UIDVALIDITY is in the list; a folder that is another one by now has other dates or sizes.
        let unique = format!("{}{NAME_MARK}S={size},W={size}", identity(item));
        let mut letters = flag_letters(Flags(labels.flags.into()));
        for keyword in &labels.keywords {
            let at = self.keywords.iter().position(|known| known == keyword).unwrap_or_else(|| {
                self.keywords.push(keyword.clone());
                self.keywords.len() - 1
            });
            match u8::try_from(at).ok().filter(|_| at < KEYWORDS_MAX) {
                Some(at) => letters.push(char::from(b'a' + at)),
                None => self.left_out += 1,
            }
        }
        let name = format!("{unique}:2,{letters}");
        (unique, name)
    }
}

impl FolderWriter for Writer {
    fn has(&mut self, item: &MessageItem, labels: &Labels) -> io::Result<bool> {
        let (unique, name) = self.name(item, labels);
        let _ = writeln!(self.uids, "{} :{unique}", item.uid);
        self.current.insert(name.clone());
        self.name = name;
        let Some(old) = self.there.get(&unique) else { return Ok(false) };
        if *old != self.name {
            fs::rename(self.path.join("cur").join(old), self.path.join("cur").join(&self.name))?;
        }
        Ok(is_intact(&self.path.join("cur").join(&self.name), item).unwrap_or(false))
    }

    fn begin(&mut self, item: &MessageItem, _: &Labels) -> io::Result<()> {
        let file = File::create(self.path.join("tmp").join(&self.name))?;
        self.open = Some((BufWriter::with_capacity(64 * 1024, file), item.internal_date));
        Ok(())
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.open.as_mut().map_or(Ok(()), |(file, _)| file.write_all(bytes))
    }

    fn end(&mut self) -> io::Result<()> {
        let Some((file, date)) = self.open.take() else { return Ok(()) };
        let file = file.into_inner().map_err(io::IntoInnerError::into_error)?;
        // Dovecot's INTERNALDATE.
        let date = SystemTime::UNIX_EPOCH + Duration::from_secs(u64::try_from(date).unwrap_or_default());
        file.set_times(FileTimes::new().set_modified(date))?;
        fs::rename(self.path.join("tmp").join(&self.name), self.path.join("cur").join(&self.name))
    }

    fn surplus(&self) -> Vec<String> {
        messages_in(&self.path).filter(|name| !self.current.contains(name)).collect()
    }

    fn finish(self: Box<Self>) -> io::Result<()> {
        let mut names = String::new();
        for (at, name) in self.keywords.iter().take(KEYWORDS_MAX).enumerate() {
            let _ = writeln!(names, "{at} {name}");
        }
        fs::write(self.path.join("dovecot-keywords"), names)?;
        // A server that has mail here keeps its UIDs, and gives the added files new ones.
        let list = self.path.join("dovecot-uidlist");
        if !(list.exists() && has_foreign_mail(&self.path)) {
            fs::write(list, self.uids)?;
        }
        match self.left_out {
            0 => Ok(()),
            count => {
                let keywords = mail_core::units::count(count, "keyword was", "keywords were");
                Err(io::Error::other(format!("{keywords} skipped: Maildir supports 26 per folder")))
            }
        }
    }
}

/// Whether the file has exactly the bytes of the message.
fn is_intact(path: &Path, item: &MessageItem) -> io::Result<bool> {
    let found = path.metadata()?;
    if !found.is_file() || found.len() != item.size {
        return Ok(false);
    }
    let mut hasher = blake3::Hasher::new();
    io::copy(&mut File::open(path)?, &mut hasher)?;
    Ok(hasher.finalize().to_hex().as_str() == item.hash)
}

/// Whether a folder has a message that no export has written.
fn has_foreign_mail(folder: &Path) -> bool {
    messages_in(folder).any(|name| !name.contains(NAME_MARK))
}

/// The file that lists the folders with subscriptions. That of a server with mail here is only extended.
pub fn write_subscriptions<'a>(root: &Path, stems: impl Iterator<Item = &'a str>) -> io::Result<()> {
    let path = root.join("subscriptions");
    let is_foreign =
        path.exists() && (has_foreign_mail(root) || names_in(root).any(|name| has_foreign_mail(&root.join(name))));
    if !is_foreign {
        return fs::write(path, stems.flat_map(|stem| [stem, "\n"]).collect::<String>());
    }
    let theirs = String::from_utf8_lossy(&fs::read(&path)?).into_owned();
    // Dovecot's second version of the file divides levels by tabs.
    let separator = if theirs.starts_with("V\t2\n") { "\t" } else { "." };
    let known: HashSet<&str> = theirs.lines().collect();
    let mut added = String::from(if theirs.is_empty() || theirs.ends_with('\n') { "" } else { "\n" });
    for line in stems.map(|stem| stem.replace('.', separator)).filter(|line| !known.contains(line.as_str())) {
        let _ = writeln!(added, "{line}");
    }
    File::options().append(true).open(path)?.write_all(added.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_with_mail_in_the_directory_keeps_its_uids_and_subscriptions() {
        let folder = FolderItem {
            id: 1,
            name: INBOX.to_owned(),
            special_use: None,
            subscribed: true,
            uidvalidity: 7,
            uidnext: 9,
            messages: 0,
            bytes: 0,
        };
        for (message, expected) in [
            ("cur/by-dovecot", ["3 V1 N2\n", "V\t2\n\nOld\nSent\nWork\tPlans\n"]),
            ("cur/own.mailnode,S=1:2,", ["3 V7 N9\n", "Sent\nWork.Plans\n"]),
        ] {
            let directory = tempfile::tempdir().unwrap();
            let root = directory.path();
            fs::create_dir(root.join("cur")).unwrap();
            fs::write(root.join(message), "x").unwrap();
            fs::write(root.join("dovecot-uidlist"), "3 V1 N2\n").unwrap();
            fs::write(root.join("subscriptions"), "V\t2\n\nOld\nSent\n").unwrap();
            write_subscriptions(root, ["Sent", "Work.Plans"].into_iter()).unwrap();
            Box::new(Writer::open(root.to_owned(), &folder).unwrap()).finish().unwrap();
            let found = ["dovecot-uidlist", "subscriptions"].map(|name| fs::read_to_string(root.join(name)).unwrap());
            assert_eq!(found, expected);
        }
    }

    #[test]
    fn an_export_can_be_repeated() {
        let directory = tempfile::tempdir().unwrap();
        let (name, special_use) = ("Entwürfe/v1.0".to_owned(), None);
        let folder = FolderItem {
            id: 1,
            name,
            special_use,
            subscribed: true,
            uidvalidity: 7,
            uidnext: 9,
            messages: 1,
            bytes: 4,
        };
        let hash = blake3::hash(b"mail").to_hex().to_string();
        let item = MessageItem { uid: 5, hash, size: 4, internal_date: 1_000, flags: 0 };
        let run = |labels: &Labels| {
            let path = directory.path().join(".Entw&APw-rfe.v1_0");
            let mut writer = Writer::open(path.clone(), &folder).unwrap();
            let has = writer.has(&item, labels).unwrap();
            if !has {
                writer.begin(&item, labels).unwrap();
                writer.write(b"mail").unwrap();
                writer.end().unwrap();
            }
            Box::new(writer).finish().unwrap();
            let files: Vec<_> = fs::read_dir(path.join("cur")).unwrap().map(|entry| entry.unwrap().path()).collect();
            let uids = fs::read_to_string(path.join("dovecot-uidlist")).unwrap();
            assert!(uids.starts_with("3 V7 N9\n5 :1000.U5H"), "{uids}");
            assert_eq!((files.len(), fs::read_to_string(&files[0]).unwrap().as_str()), (1, "mail"));
            let modified = files[0].metadata().unwrap().modified().unwrap();
            assert_eq!(modified.duration_since(SystemTime::UNIX_EPOCH).unwrap().as_secs(), 1_000);
            (has, files[0].to_string_lossy().rsplit_once(":2,").unwrap().1.to_owned())
        };
        assert_eq!(run(&Labels { flags: 1, keywords: vec!["Work".to_owned()] }), (false, "Sa".to_owned()));
        assert_eq!(run(&Labels { flags: 5, keywords: vec!["Home".to_owned()] }), (true, "FSb".to_owned()));
        for damaged in ["ma", "m\0il"] {
            let mut files = fs::read_dir(directory.path().join(".Entw&APw-rfe.v1_0/cur")).unwrap();
            fs::write(files.next().unwrap().unwrap().path(), damaged).unwrap();
            assert_eq!(run(&Labels::default()), (false, String::new()));
        }
    }
}
