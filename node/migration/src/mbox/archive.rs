//! Unpacks the mail of a zip, tar or gzip file into one temporary file, since folders are read out of order. That file
//! has no name: nothing is left after a crash, and no name from the archive reaches the file system.

use super::super::folder_list::FOLDER_LIST;
use super::super::report::Report;
use super::files::{Content, Kind, MailFile, NOT_REGULAR, TAKEOUT, decode_name, extension, read_head};
use super::layout::{NOT_MBOX, SUBSCRIPTIONS, is_other_takeout_data};
use super::zimbra::META;
use flate2::read::MultiGzDecoder;
use node_server::limits::{MBOX_UNPACK_RESERVE_BYTES, MBOX_UNPACK_STEP_BYTES};
use std::fs::File;
use std::io::{self, BufReader, Read, Seek};
use std::path::{Path, PathBuf};
use std::sync::Arc;

const PST: &str = "an Outlook PST is not read directly; convert it with `readpst -r -D -o DIRECTORY FILE` \
                   (package pst-utils), and import that directory";

#[derive(Clone, Copy, PartialEq)]
pub enum Format {
    Zip,
    Tar,
    Gzip,
    Pst,
    Unsupported(&'static str),
}

impl Format {
    /// By the first bytes of a file.
    pub fn of(head: &[u8]) -> Option<Format> {
        Some(match head {
            [b'P', b'K', 3, 4, ..] | [b'P', b'K', 5, 6, ..] => Format::Zip,
            [0x1f, 0x8b, ..] => Format::Gzip,
            // POSIX, GNU, and Zimbra, which writes no version.
            _ if matches!(head.get(257..265), Some(b"ustar\x0000" | b"ustar  \0" | b"ustar\0\0\0")) => Format::Tar,
            [b'B', b'Z', b'h', ..] => Format::Unsupported("bzip2"),
            [0xfd, b'7', b'z', b'X', b'Z', ..] => Format::Unsupported("xz"),
            [0x28, 0xb5, 0x2f, 0xfd, ..] => Format::Unsupported("zstd"),
            [b'7', b'z', 0xbc, 0xaf, ..] => Format::Unsupported("7z"),
            [b'!', b'B', b'D', b'N', ..] => Format::Pst,
            _ => return None,
        })
    }
}

struct Unpacker<'a> {
    archive: &'a Path,
    directory: PathBuf,
    spool: Arc<File>,
    files: Vec<MailFile>,
}

/// Lists all members. Of a damaged archive, those that are complete are imported.
pub fn unpack(archive: &Path, format: Format, report: &mut Report) -> io::Result<Vec<MailFile>> {
    // /tmp is often in memory, and a container may have no temporary directory at all.
    let directories = match std::env::var_os("TMPDIR") {
        Some(directory) => vec![directory.into()],
        None => vec!["/var/tmp".into(), "/tmp".into(), archive.with_file_name(".")],
    };
    let created = directories.into_iter().find_map(|it: PathBuf| Some((tempfile::tempfile_in(&it).ok()?, it)));
    let (spool, directory) = created
        .ok_or_else(|| io::Error::other("cannot create a temporary file; set TMPDIR to a writable directory"))?;
    let mut unpacker = Unpacker { archive, directory, spool: Arc::new(spool), files: Vec::new() };
    let file = BufReader::new(File::open(archive)?);
    let unpacked = match format {
        Format::Zip => unpacker.zip(file),
        Format::Tar => unpacker.tar(file),
        Format::Gzip => unpacker.gzip(file),
        Format::Pst => return Err(io::Error::other(PST)),
        Format::Unsupported(name) => return Err(io::Error::other(format!("{name} is not supported; unpack it first"))),
    };
    if let Err(error) = unpacked {
        if error.kind() == io::ErrorKind::StorageFull {
            let directory = unpacker.directory.display();
            return Err(io::Error::other(format!("no room to unpack it in {directory}; set TMPDIR to a larger disk")));
        }
        let reason = format!("the archive is damaged or incomplete: {error}");
        // A wrong checksum of gzip does not say which member is damaged.
        if error.kind() != io::ErrorKind::UnexpectedEof || unpacker.files.iter().all(|file| file.kind != Kind::Mbox) {
            return Err(io::Error::other(reason));
        }
        report.problem(archive.display().to_string(), reason);
    }
    Ok(without_wrapper(unpacker.files))
}

impl Unpacker<'_> {
    fn zip(&mut self, file: BufReader<File>) -> io::Result<()> {
        let mut zip = zip::ZipArchive::new(file)?;
        for index in 0..zip.len() {
            let member = zip.by_index_raw(index)?;
            // Windows tools write backslashes.
            let path = member.name()?.replace('\\', "/");
            let is_link = member.is_symlink();
            drop(member);
            let added = match zip.by_index(index) {
                _ if path.ends_with('/') => continue,
                _ if is_link => Err(io::Error::other(NOT_REGULAR)),
                Ok(member) => self.add(path.as_bytes(), member, None),
                Err(error) => Err(error.into()),
            };
            match added {
                Err(error) if error.kind() == io::ErrorKind::StorageFull => return Err(error),
                Err(error) => self.files.push(self.unread(path.as_bytes(), &error.to_string())),
                Ok(()) => {}
            }
        }
        Ok(())
    }

    fn gzip(&mut self, file: impl Read) -> io::Result<()> {
        let mut rest = MultiGzDecoder::new(file);
        let head = read_head(&mut rest)?;
        let whole = head.as_slice().chain(rest);
        if Format::of(&head) == Some(Format::Tar) { self.tar(whole) } else { self.add(b"", whole, None) }
    }

    fn tar(&mut self, file: impl Read) -> io::Result<()> {
        let (mut tar, mut long_name) = (tar::Archive::new(file), None);
        for member in tar.entries()? {
            let member = member?;
            let (kind, size) = (member.header().entry_type(), member.size());
            // The library applies a long name only if its header has a version.
            if kind.is_gnu_longname() {
                long_name = read_head(member)?.split(|byte| *byte == 0).next().map(<[u8]>::to_vec);
                continue;
            }
            let path = long_name.take().unwrap_or_else(|| member.path_bytes().into_owned());
            if kind.is_file() || kind.is_gnu_sparse() {
                self.add(&path, member, Some(size))?;
            } else if !kind.is_dir() && !kind.is_pax_global_extensions() {
                self.files.push(self.unread(&path, NOT_REGULAR));
            }
        }
        // The checksum of gzip is at the very end.
        io::copy(&mut tar.into_inner(), &mut io::sink()).map(drop)
    }

    fn unread(&self, path: &[u8], reason: &str) -> MailFile {
        let names = path.split(|byte| *byte == b'/').filter(|name| !matches!(*name, b"" | b"."));
        let names: Vec<String> = names.map(decode_name).collect();
        let place = names.iter().fold(self.archive.display().to_string(), |place, name| place + "/" + name);
        MailFile { place, names, kind: Kind::Other, content: Content::Unread(reason.to_owned()), state: None }
    }

    fn add(&mut self, path: &[u8], mut member: impl Read, size: Option<u64>) -> io::Result<()> {
        let (mut file, head) = (self.unread(path, NOT_MBOX), read_head(&mut member)?);
        file.kind = Kind::of(file.name(), &head);
        // A damaged folder of Thunderbird can only be recognised by its name.
        let may_be_mail = file.is_mail() || file.kind == Kind::Empty || extension(file.name()).is_empty();
        let describes_mail = [SUBSCRIPTIONS, FOLDER_LIST].contains(&file.name()) || file.name().ends_with(META);
        if (may_be_mail || describes_mail) && !is_other_takeout_data(&file.names) {
            let (mut whole, mut spool) = (head.as_slice().chain(member), &*self.spool);
            let start = spool.stream_position()?;
            while io::copy(&mut whole.by_ref().take(MBOX_UNPACK_STEP_BYTES), &mut spool)? > 0 {
                let disk = rustix::fs::fstatvfs(spool)?;
                if disk.f_bavail.saturating_mul(disk.f_frsize) < MBOX_UNPACK_RESERVE_BYTES.min(spool.stream_position()?)
                {
                    return Err(io::ErrorKind::StorageFull.into());
                }
            }
            let end = spool.stream_position()?;
            if size.is_some_and(|size| size != end - start) {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            file.content = Content::Unpacked(self.spool.clone(), start..end);
        }
        self.files.push(file);
        Ok(())
    }
}

/// An archive of one directory is read like that directory.
fn without_wrapper(mut files: Vec<MailFile>) -> Vec<MailFile> {
    // Extended attributes of macOS.
    files.retain(|file| !file.name().starts_with("._"));
    let Some(top) = files.first().and_then(|file| file.names.first()).cloned() else { return files };
    let is_below = |file: &MailFile| file.names.len() > 1 && file.names.first() == Some(&top);
    if top != TAKEOUT && !["mbox", "sbd"].contains(&extension(&top).as_str()) && files.iter().all(is_below) {
        files.iter_mut().for_each(|file| drop(file.names.remove(0)));
    }
    files
}
