//! A load balancer sends clients only to nodes whose `/readyz` answers 200. Asks a node as a balancer would.

use super::Access;
use super::outcome::{Outcome, of_broken};
use crate::limits::CLIENT_SILENCE;
use std::io::{self, Read, Write};
use std::os::unix::net::UnixStream;

/// `Ok` if the node is ready. Any other response, or none, is `Fail` with the status line and the body.
pub fn ready(access: &Access, node: usize) -> Outcome<()> {
    let response = match request(access, node) {
        Ok(response) => response,
        Err(error) => return of_broken(&error).harmless(),
    };
    let status = response.lines().next().unwrap_or("closed");
    let body = response.split_once("\r\n\r\n").unwrap_or_default().1.trim();
    if status.starts_with("HTTP/1.1 200") { Outcome::Ok(()) } else { Outcome::Fail(format!("{status} {body}")) }
}

fn request(access: &Access, node: usize) -> io::Result<String> {
    let mut stream = UnixStream::connect(access.doors.door(node, "http"))?;
    stream.set_read_timeout(Some(CLIENT_SILENCE))?;
    stream.write_all(b"GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    Ok(response)
}
