//! The bytes of one message in a Maildir. Dovecot may have compressed or encrypted them, which shows in the first ones.

use super::beneath::Beneath;
use super::file_name::FileName;
use super::lz4;
use bzip2::bufread::MultiBzDecoder;
use flate2::bufread::MultiGzDecoder;
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

/// Beginnings of files that cannot be read here.
const UNSUPPORTED: [(&[u8], &str); 3] = [
    (b"CRYPTED\x03\x07", "encrypted by Dovecot's mail_crypt; use `mailnode import imap`, so that Dovecot decrypts it"),
    (b"\xfd7zXZ", "compressed with xz; decompress it, or use `mailnode import imap`"),
    (b"\x04\x22\x4d\x18", "compressed with the lz4 command; decompress it first"),
];

/// Opens a message of a folder. A file that was renamed since it was listed, because its flags changed, is found again.
pub fn open(top: &Beneath, folder: &Path, part: &str, name: &OsStr) -> io::Result<Box<dyn Read>> {
    let file = match top.file(&folder.join(part).join(name)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => find_renamed(top, folder, name)?.ok_or(error)?,
        file => file?,
    };
    decompress(file)
}

fn find_renamed(top: &Beneath, folder: &Path, name: &OsStr) -> io::Result<Option<File>> {
    let names = Beneath::names(&top.directory(&folder.join("cur"))?)?;
    let wanted = FileName::parse(name.as_bytes()).unique;
    let renamed = names.into_iter().find(|name| FileName::parse(name.as_bytes()).unique == wanted);
    renamed.map(|name| top.file(&folder.join("cur").join(name))).transpose()
}

/// The content of a file. The error is `Unsupported` when the file is encrypted, or compressed in another way.
pub fn decompress(file: File) -> io::Result<Box<dyn Read>> {
    let mut file = BufReader::new(file);
    let first = file.fill_buf()?;
    if let Some((_, reason)) = UNSUPPORTED.iter().find(|(magic, _)| first.starts_with(magic)) {
        return Err(io::Error::new(io::ErrorKind::Unsupported, *reason));
    }
    Ok(match first {
        [0x1f, 0x8b, ..] => Box::new(Decoder("gzip", MultiGzDecoder::new(file))),
        [b'B', b'Z', b'h', b'1'..=b'9', ..] => Box::new(Decoder("bzip2", MultiBzDecoder::new(file))),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => Box::new(Decoder("zstd", zstd::Decoder::with_buffer(file)?)),
        _ if first.starts_with(lz4::MAGIC) => {
            Box::new(Decoder("lz4", lz4::Decoder::new(file).map_err(|error| damaged("lz4", &error))?))
        }
        _ => Box::new(file),
    })
}

/// Names the compression in errors.
struct Decoder<R>(&'static str, R);

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        self.1.read(into).map_err(|error| damaged(self.0, &error))
    }
}

fn damaged(compression: &str, error: &io::Error) -> io::Error {
    let reason =
        if error.kind() == io::ErrorKind::UnexpectedEof { "the file is truncated" } else { &error.to_string() };
    io::Error::new(error.kind(), format!("cannot decompress {compression}: {reason}"))
}
