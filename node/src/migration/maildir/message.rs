//! The bytes of one message in a Maildir. Dovecot may have compressed them, which shows in the first ones.

use super::beneath::Beneath;
use super::{Listed, part};
use flate2::read::MultiGzDecoder;
use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Chain, Cursor, Read};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

/// Beginnings of files that are no mail.
const UNKNOWN: [(&[u8], &str); 6] = [
    (b"\x28\xb5\x2f\xfd", "zstd"),
    (b"BZh", "bzip2"),
    (b"\xfd7zXZ", "xz"),
    (b"Dovecot-LZ4", "lz4"),
    (b"\x04\x22\x4d\x18", "lz4"),
    (b"CRYPTED", "mail_crypt"),
];

type Whole = Chain<Cursor<Vec<u8>>, File>;

/// See the module.
pub enum Body {
    /// As it is.
    Plain(Whole),
    /// Compressed by gzip.
    Compressed(Box<MultiGzDecoder<Whole>>),
}

/// Opens a message of a folder. A file that was renamed since it was listed, because its flags changed, is found again.
pub fn open(top: &Beneath, folder: &Path, listed: &Listed) -> io::Result<Body> {
    let file = match top.file(&folder.join(part(listed.is_new)).join(&listed.name)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => find_renamed(top, folder, listed)?.ok_or(error)?,
        file => file?,
    };
    body(file)
}

fn find_renamed(top: &Beneath, folder: &Path, listed: &Listed) -> io::Result<Option<File>> {
    let unique = |name: &OsString| name.as_bytes().split(|byte| *byte == b':').next().map(<[u8]>::to_vec);
    let directory = top.directory(&folder.join("cur"))?;
    let wanted = unique(&listed.name);
    let renamed = Beneath::names(&directory)?.into_iter().find(|name| unique(name) == wanted);
    renamed.map(|name| top.file(&folder.join("cur").join(name))).transpose()
}

fn body(mut file: File) -> io::Result<Body> {
    let mut first = Vec::new();
    file.by_ref().take(16).read_to_end(&mut first)?;
    if let Some((_, name)) = UNKNOWN.iter().find(|(magic, _)| first.starts_with(magic)) {
        return Err(io::Error::other(format!(
            "compressed or encrypted with {name}; import this mailbox over IMAP instead"
        )));
    }
    let is_compressed = first.starts_with(b"\x1f\x8b");
    let whole = Cursor::new(first).chain(file);
    Ok(if is_compressed { Body::Compressed(Box::new(MultiGzDecoder::new(whole))) } else { Body::Plain(whole) })
}

impl Read for Body {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        match self {
            Body::Plain(file) => file.read(into),
            Body::Compressed(file) => file.read(into),
        }
    }
}
