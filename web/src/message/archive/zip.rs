//! Writes ZIP archives (APPNOTE 6.3) whose files are stored as they are: attachments are compressed already as a rule. Sizes and
//! checksums are known before a file begins, so that every program can read the archive.

use flate2::Crc;

/// Length and checksum of a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Measure {
    pub size: u32,
    pub checksum: u32,
}

/// Measures a file piece by piece; `None` when it is too large for the format.
#[derive(Default)]
pub struct Measuring {
    size: u64,
    checksum: Crc,
}

impl Measuring {
    pub fn push(&mut self, piece: &[u8]) {
        self.size += piece.len() as u64;
        self.checksum.update(piece);
    }

    pub fn finish(&self) -> Option<Measure> {
        Some(Measure { size: u32::try_from(self.size).ok()?, checksum: self.checksum.sum() })
    }
}

/// What the end of the archive has to say of what came before.
#[derive(Default)]
pub struct Directory {
    entries: Vec<u8>,
    count: u16,
    /// Bytes of the archive so far.
    offset: u32,
}

impl Directory {
    /// The header of the next file, whose bytes follow; `None` when the archive has no room for it.
    pub fn add(&mut self, name: &str, file: Measure) -> Option<Vec<u8>> {
        let name_length = u16::try_from(name.len()).ok()?;
        let offset = self.offset;
        let length = 30_u32.checked_add(u32::from(name_length))?.checked_add(file.size)?;
        self.offset = self.offset.checked_add(length)?;
        self.count = self.count.checked_add(1)?;
        let mut facts = Vec::with_capacity(26);
        // Version 2.0, names in UTF-8, stored.
        [20_u16, 1 << 11, 0].iter().for_each(|number| facts.extend(number.to_le_bytes()));
        // Midnight of 1980-01-01, the earliest date: mail does not say when a file was made.
        [0_u16, 0x21].iter().for_each(|number| facts.extend(number.to_le_bytes()));
        [file.checksum, file.size, file.size].iter().for_each(|number| facts.extend(number.to_le_bytes()));
        [name_length, 0].iter().for_each(|number| facts.extend(number.to_le_bytes()));
        // Made by version 2.0; no comment, first disk, no attributes.
        self.entries.extend([b"PK\x01\x02\x14\0", facts.as_slice(), &[0; 10], &offset.to_le_bytes()].concat());
        self.entries.extend(name.as_bytes());
        Some([b"PK\x03\x04", facts.as_slice(), name.as_bytes()].concat())
    }

    /// The end of the archive.
    pub fn finish(&self) -> Vec<u8> {
        let size = u32::try_from(self.entries.len()).unwrap_or(u32::MAX);
        let count = self.count.to_le_bytes();
        let end =
            [&b"PK\x05\x06\0\0\0\0"[..], &count, &count, &size.to_le_bytes(), &self.offset.to_le_bytes(), &[0; 2]];
        [self.entries.as_slice(), &end.concat()].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_archive_has_the_bytes_of_the_specification() {
        let mut measuring = Measuring::default();
        measuring.push(b"con");
        measuring.push(b"tent");
        let file = measuring.finish().unwrap();
        assert_eq!(file, Measure { size: 7, checksum: 0xfec5_30a9 });
        let mut directory = Directory::default();
        let mut archive = directory.add("ü.txt", file).unwrap();
        assert_eq!((&archive[..4], archive.len()), (&b"PK\x03\x04"[..], 36));
        archive.extend(b"content");
        let begins = archive.len();
        archive.extend(directory.finish());
        let entry = &archive[begins..];
        assert_eq!((&entry[..4], &entry[46..52]), (&b"PK\x01\x02"[..], "ü.txt".as_bytes()));
        let end = &archive[archive.len() - 22..];
        assert_eq!((&end[..4], &end[16..20]), (&b"PK\x05\x06"[..], &(begins as u32).to_le_bytes()[..]));
    }

    #[test]
    fn what_does_not_fit_is_refused() {
        let mut directory = Directory::default();
        let huge = Measure { size: u32::MAX - 1_000, checksum: 0 };
        assert!(directory.add("a", huge).is_some() && directory.add("b", huge).is_none());
    }
}
