//! Files that a delivery agent may be appending to. A message that is read half written has to be replaced when it is
//! whole, so a doubtful last one is left out. That is a problem: a run without problems has brought everything.

use super::super::report::Report;
use super::files::{Content, Kind, MailFile};
use super::reader::{Reader, changed};
use super::writers::{age, dot_lock, ends_with_empty_line, is_locked, starts_message};
use crate::source::Unfinished;
use node_server::limits::MBOX_SETTLED;
use protocols_base::mbox::Dialect;
use std::fs::File;
use std::io;
use std::path::Path;

const BUSY: &str = "the last message waits, since the file is locked or growing; the next run that finds it free \
                    brings it";
const UNCLOSED: &str = "the last message may be half written; the next run brings it, as it is if the file has not \
                        changed";

/// Ends the file before its last message if that may be incomplete. `unfinished` has what earlier runs have found,
/// and gets what this one finds.
pub fn cut(
    file: &mut MailFile,
    dialect: Option<Dialect>,
    unfinished: &mut Unfinished,
    report: &mut Report,
) -> io::Result<()> {
    let Content::Disk { path, size, .. } = &file.content else { return Ok(()) };
    if file.kind != Kind::Mbox || *size == 0 {
        return Ok(());
    }
    let was_same = unfinished.get(&file.place) == Some(size);
    let Some(reason) = doubt(&file.open()?.0, path, *size, was_same)? else { return Ok(()) };
    let (mut reader, mut last) = (Reader::open(file, dialect)?, None);
    while let Some(entry) = reader.next_entry()? {
        last = Some(entry.start);
    }
    if let (Some(last), Content::Disk { size, .. }) = (reader.overlong().or(last), &mut file.content) {
        unfinished.insert(file.place.clone(), std::mem::replace(size, last.offset));
        report.problem(format!("{}, line {}", file.place, last.line), reason);
    }
    Ok(())
}

/// Fails if the file has changed other than by appended messages, as when Dovecot inserts header fields. Its listed
/// size would then cut a message short.
pub fn check_end(file: &MailFile) -> io::Result<()> {
    let (file, range) = file.open()?;
    if file.metadata()?.len() == range.end || starts_message(&file, range.end) { Ok(()) } else { Err(changed()) }
}

/// `size` is the listed one, and `was_same` says that an earlier run has found that size too.
fn doubt(file: &File, path: &Path, size: u64, was_same: bool) -> io::Result<Option<&'static str>> {
    // Before the size: a writer that has unlocked since the listing has changed that.
    let (has_dot_lock, is_busy) = (dot_lock(path).is_some(), is_locked(file, path));
    let now = file.metadata()?;
    Ok(if now.len() != size {
        (!starts_message(file, size)).then_some(BUSY)
    } else if is_busy {
        Some(BUSY)
    } else {
        let is_closed = !has_dot_lock && ends_with_empty_line(file, size)?;
        (!is_closed && !was_same && age(&now) < MBOX_SETTLED).then_some(UNCLOSED)
    })
}

#[cfg(test)]
mod tests {
    use super::super::super::{MboxSource, Source};
    use super::*;
    use rustix::fs::{FlockOperation, flock};
    use std::fs;
    use std::time::SystemTime;

    const WHOLE: &str = "From a Thu Jan  1 00:00:00 2026\nSubject: a\n\ntext\n\n";

    /// The messages and the problems of a run.
    fn run(path: &Path, unfinished: &mut Unfinished) -> (usize, u64) {
        let (mut source, mut report) =
            (MboxSource::open(path, None, None).unwrap().live(unfinished.clone()), Report::default());
        source.folders(&mut report).unwrap();
        unfinished.clone_from(source.unfinished().unwrap());
        (source.items(0, &mut report).unwrap().len(), report.problem_count)
    }

    fn make_old(path: &Path) {
        File::open(path).unwrap().set_modified(SystemTime::now() - 2 * MBOX_SETTLED).unwrap();
    }

    #[test]
    fn an_unclosed_message_waits_until_it_is_whole_or_has_stayed_the_same() {
        let (top, mut known) = (tempfile::tempdir().unwrap(), Unfinished::new());
        let path = top.path().join("ann");
        for (text, expected) in [
            (WHOLE.replace("text\n\n", "te"), (0, 1)),
            (WHOLE.replace("text\n\n", "text\n"), (0, 1)),
            (WHOLE.to_owned(), (1, 0)),
            (WHOLE.to_owned() + &WHOLE.replace("text\n\n", "text\n"), (1, 1)),
        ] {
            fs::write(&path, text).unwrap();
            assert_eq!(run(&path, &mut known), expected);
        }
        assert_eq!([run(&path, &mut known), run(&path, &mut known)], [(2, 0); 2]);
        make_old(&path);
        let mut plain = MboxSource::open(&path, None, None).unwrap();
        assert_eq!(plain.folders(&mut Report::default()).unwrap()[0].messages, 2);
        assert_eq!(run(&path, &mut Unfinished::new()), (2, 0));
    }

    #[test]
    fn a_message_waits_whole_if_it_was_cut_after_a_from_line_of_its_body() {
        let top = tempfile::tempdir().unwrap();
        let path = top.path().join("ann");
        let outer = WHOLE.replace("Subject", "Content-Length: 999\nSubject");
        fs::write(&path, [WHOLE, &outer, WHOLE.trim_end()].concat()).unwrap();
        assert_eq!(run(&path, &mut Unfinished::new()), (1, 1));
    }

    #[test]
    fn the_last_message_of_a_locked_file_waits() {
        let (top, mut known) = (tempfile::tempdir().unwrap(), Unfinished::new());
        let (path, lock) = (top.path().join("ann"), top.path().join("ann.lock"));
        fs::write(&path, WHOLE.repeat(2)).unwrap();
        let writer = File::open(&path).unwrap();
        flock(&writer, FlockOperation::LockExclusive).unwrap();
        assert_eq!(run(&path, &mut known), (1, 1));
        flock(&writer, FlockOperation::Unlock).unwrap();
        fs::write(&lock, "").unwrap();
        assert_eq!(run(&path, &mut known), (1, 1));
        make_old(&lock);
        assert_eq!(run(&path, &mut known), (2, 0));
    }

    #[test]
    fn a_file_may_grow_during_a_run_only_by_messages() {
        let top = tempfile::tempdir().unwrap();
        let path = top.path().join("ann");
        for (later, is_read) in [(WHOLE.repeat(2), true), (WHOLE.replace("\n\ntext", "\nX-UID: 1\n\ntext"), false)] {
            fs::write(&path, WHOLE).unwrap();
            let mut source = MboxSource::open(&path, None, None).unwrap().live(Unfinished::new());
            source.folders(&mut Report::default()).unwrap();
            fs::write(&path, later).unwrap();
            assert_eq!(source.items(0, &mut Report::default()).is_ok(), is_read);
        }
    }
}
