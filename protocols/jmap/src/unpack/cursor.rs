//! Reads a binary format from the front of a view.

use super::View;
use protocols_base::mime::ReadAt;
use std::io;

/// Why a container was not read to its end.
pub enum Fault {
    /// It is damaged, or exceeds a limit.
    Malformed,
    /// The body cannot be read now, which says nothing about the container.
    Io(io::Error),
}

impl From<io::Error> for Fault {
    fn from(error: io::Error) -> Fault {
        Fault::Io(error)
    }
}

pub fn unless_malformed<T>(result: Result<T, Fault>) -> io::Result<Option<T>> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(Fault::Malformed) => Ok(None),
        Err(Fault::Io(error)) => Err(error),
    }
}

pub fn require(condition: bool) -> Result<(), Fault> {
    if condition { Ok(()) } else { Err(Fault::Malformed) }
}

pub struct Cursor<'a> {
    pub rest: View,
    pub body: &'a mut dyn ReadAt,
}

impl Cursor<'_> {
    /// The next bytes, without reading them.
    pub fn take(&mut self, length: u64) -> Result<View, Fault> {
        require(length <= self.rest.length())?;
        let taken = self.rest.slice(0..length);
        self.skip(length);
        Ok(taken)
    }

    pub fn skip(&mut self, length: u64) {
        self.rest = self.rest.slice(length..u64::MAX);
    }

    pub fn array<const N: usize>(&mut self) -> Result<[u8; N], Fault> {
        self.take(N as u64)?.head(self.body, N)?.try_into().map_err(|_| Fault::Malformed)
    }

    pub fn u16_le(&mut self) -> Result<u16, Fault> {
        self.array().map(u16::from_le_bytes)
    }

    pub fn u32_le(&mut self) -> Result<u32, Fault> {
        self.array().map(u32::from_le_bytes)
    }
}
