//! The messages between node and helper: one line of JSON each way. The node cancels by closing its side.
//! During an upgrade the two are of different releases, so new fields need defaults.

use serde::{Deserialize, Serialize};
use std::io::{self, BufRead, BufReader, Read};
use std::net::IpAddr;
use std::ops::RangeInclusive;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Request {
    /// Other users do not exist for this request.
    pub uids: RangeInclusive<u32>,
    pub action: Action,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Action {
    Probe,
    List,
    Find { name: String },
    Authenticate { name: String, uid: Option<u32>, password: String, peer: IpAddr },
}

#[derive(Serialize, Deserialize)]
pub struct Reply {
    /// The name and result of each step that succeeded.
    pub passed: Vec<(String, String)>,
    pub result: Result<Vec<SystemUser>, Failure>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub struct SystemUser {
    pub name: String,
    pub uid: u32,
    pub full_name: String,
    pub groups: Vec<String>,
    /// Locked or expired.
    pub disabled: bool,
    pub password_stamp: String,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Failure {
    pub kind: FailureKind,
    pub step: String,
    pub cause: String,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureKind {
    Rejected,
    Disabled,
    Unavailable,
}

impl FailureKind {
    pub fn at(self, step: &str, cause: impl Into<String>) -> Failure {
        Failure { kind: self, step: step.to_owned(), cause: cause.into() }
    }
}

pub fn encode(message: &impl Serialize) -> io::Result<Vec<u8>> {
    let mut line = serde_json::to_vec(message)?;
    line.push(b'\n');
    Ok(line)
}

/// Reads the only line of a stream.
pub fn read_line(stream: impl Read, bytes_max: u64) -> io::Result<Vec<u8>> {
    let mut line = Vec::new();
    BufReader::new(stream.take(bytes_max)).read_until(b'\n', &mut line)?;
    complete(line, bytes_max)
}

/// Rejects a line that was cut off.
pub fn complete(line: Vec<u8>, bytes_max: u64) -> io::Result<Vec<u8>> {
    if line.ends_with(b"\n") {
        Ok(line)
    } else if line.len() as u64 == bytes_max {
        Err(io::Error::other(format!("the message exceeds the limit of {bytes_max} bytes")))
    } else {
        Err(io::ErrorKind::UnexpectedEof.into())
    }
}
