//! The record of one account in the data directory: a line of JSON, then 33 bytes for each message.

use super::{Brought, Entry};
use crate::source::Stop;
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::state_file;
use std::io;
use std::path::Path;

impl Brought {
    /// That of the account with this id; empty before its first import.
    pub fn read(data: &Path, account: u64) -> Result<Brought, Stop> {
        let name = format!("postfix-import.{account}.mail");
        let mut brought = Brought { place: (data.to_owned(), name.clone()), ..Brought::default() };
        let read = state_file::read(data, &name, IMPORT_FILE_BYTES_MAX);
        let read = read.and_then(|bytes| bytes.map_or(Ok(()), |bytes| brought.decode(&bytes)));
        read.map_err(|error| brought.failed(&error))?;
        Ok(brought)
    }

    fn decode(&mut self, bytes: &[u8]) -> io::Result<()> {
        let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
        self.head = serde_json::from_slice(parts.next().unwrap_or_default())?;
        let mut rest = parts.next().unwrap_or_default();
        while !rest.is_empty() {
            self.entries.push(entry(&mut rest).ok_or_else(|| io::Error::other("the file is truncated"))?);
        }
        Ok(())
    }

    pub(super) fn save(&mut self) -> Result<(), Stop> {
        if self.is_changed {
            self.write().map_err(|error| self.failed(&error))?;
            self.is_changed = false;
        }
        Ok(())
    }

    fn write(&self) -> io::Result<()> {
        let mut bytes = serde_json::to_vec(&self.head)?;
        bytes.push(b'\n');
        for entry in &self.entries {
            bytes.extend_from_slice(&entry.hash);
            bytes.extend_from_slice(&entry.name);
            bytes.extend_from_slice(&entry.folder.to_le_bytes());
            bytes.extend_from_slice(&entry.marks);
        }
        state_file::replace_durably(&self.place.0, &self.place.1, &bytes)
    }

    fn failed(&self, error: &io::Error) -> Stop {
        Stop::Source(format!("{}: {error}", self.place.0.join(&self.place.1).display()))
    }
}

fn entry(rest: &mut &[u8]) -> Option<Entry> {
    Some(Entry { hash: next(rest)?, name: next(rest)?, folder: u32::from_le_bytes(next(rest)?), marks: next(rest)? })
}

fn next<const N: usize>(rest: &mut &[u8]) -> Option<[u8; N]> {
    let bytes = *rest;
    let (first, others) = bytes.split_first_chunk::<N>()?;
    *rest = others;
    Some(*first)
}
