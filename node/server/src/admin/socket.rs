//! The path of the admin socket. A Unix socket's name has 107 bytes; a longer data directory is reached through
//! its open descriptor instead.

use super::SOCKET_NAME;
use rustix::net::{AddressFamily, SocketAddrUnix, SocketFlags, SocketType, socket_with};
use std::fs::{File, Permissions};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use tokio::net::UnixListener;

/// The longest path that fits `sun_path` (unix(7)).
const PATH_BYTES_MAX: usize = 107;

/// Binds the socket in `data`, for its owner alone. One that a killed node left is replaced: the caller holds the
/// data directory's lock, so nobody serves it.
///
/// # Errors
/// As the system says.
pub fn bind(data: &Path) -> io::Result<UnixListener> {
    let full = data.join(SOCKET_NAME);
    match std::fs::remove_file(&full) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let (_held, path) = short_path(data)?;
    let listener = UnixListener::bind(path)?;
    std::fs::set_permissions(&full, Permissions::from_mode(0o600))?;
    Ok(listener)
}

/// Connects to the socket in `data`. Never waits.
///
/// # Errors
/// As the system says; `NotFound` and `ConnectionRefused` mean that no node runs there, `WouldBlock` that it takes no
/// connections: those that wait for a process that is stopped fill the queue.
pub fn connect(data: &Path) -> io::Result<UnixStream> {
    let (_held, path) = short_path(data)?;
    let flags = SocketFlags::CLOEXEC | SocketFlags::NONBLOCK;
    let socket = socket_with(AddressFamily::UNIX, SocketType::STREAM, flags, None)?;
    rustix::net::connect(&socket, &SocketAddrUnix::new(path.as_path())?)?;
    let stream = UnixStream::from(socket);
    stream.set_nonblocking(false)?;
    Ok(stream)
}

/// A path that fits, and what must stay open while it is used.
fn short_path(data: &Path) -> io::Result<(Option<File>, PathBuf)> {
    let full = data.join(SOCKET_NAME);
    if full.as_os_str().len() <= PATH_BYTES_MAX {
        return Ok((None, full));
    }
    let directory = File::open(data)?;
    let path = PathBuf::from(format!("/proc/self/fd/{}/{SOCKET_NAME}", directory.as_raw_fd()));
    Ok((Some(directory), path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_queue_is_an_error_and_not_a_wait() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join(SOCKET_NAME);
        let listener = socket_with(AddressFamily::UNIX, SocketType::STREAM, SocketFlags::CLOEXEC, None).unwrap();
        rustix::net::bind(&listener, &SocketAddrUnix::new(path.as_path()).unwrap()).unwrap();
        rustix::net::listen(&listener, 1).unwrap();
        let held: Vec<_> = std::iter::from_fn(|| connect(directory.path()).ok()).take(100).collect();
        assert!((1..100).contains(&held.len()), "{}", held.len());
        assert_eq!(connect(directory.path()).unwrap_err().kind(), io::ErrorKind::WouldBlock);
    }
}
