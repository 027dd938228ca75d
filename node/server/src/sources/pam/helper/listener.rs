//! Does the socket unit's job where there is no systemd: starts a helper for each connection.

use super::{HelperFlags, users};
use crate::limits::pam::CONNECTIONS_MAX;
use rustix::fs::Mode;
use std::os::fd::OwnedFd;
use std::os::unix::fs::{FileTypeExt, lchown};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::Path;
use std::sync::Arc;
use std::{fs, io, thread};
use tokio::sync::Semaphore;

pub fn run(flags: &HelperFlags, socket: &Path) -> io::Result<()> {
    let listener = bind(socket, &flags.owner)
        .map_err(|error| io::Error::other(format!("cannot listen on {}: {error}", socket.display())))?;
    eprintln!("listening on {} for user {}", socket.display(), flags.owner);
    let permits = Arc::new(Semaphore::new(CONNECTIONS_MAX));
    loop {
        let (stream, _) = listener.accept()?;
        if let Err(error) = serve(flags, stream.into(), &permits) {
            eprintln!("request dropped: {error}");
        }
    }
}

fn serve(flags: &HelperFlags, stream: OwnedFd, permits: &Arc<Semaphore>) -> io::Result<()> {
    let permit = Arc::clone(permits)
        .try_acquire_owned()
        .map_err(|_| io::Error::other(format!("the limit of {CONNECTIONS_MAX} connections is reached")))?;
    let mut child = flags.command().stdin(stream.try_clone()?).stdout(stream).spawn()?;
    thread::Builder::new().spawn(move || {
        let _permit = permit;
        child.wait()
    })?;
    Ok(())
}

fn bind(socket: &Path, owner: &str) -> io::Result<UnixListener> {
    let owner = users::uid_of(owner).map_err(|failure| io::Error::other(failure.cause))?;
    let is_stale = fs::symlink_metadata(socket).is_ok_and(|file| file.file_type().is_socket())
        && UnixStream::connect(socket).is_err_and(|error| error.kind() == io::ErrorKind::ConnectionRefused);
    if is_stale {
        fs::remove_file(socket)?;
    }
    rustix::process::umask(Mode::from_raw_mode(0o077));
    let listener = UnixListener::bind(socket)?;
    lchown(socket, Some(owner), None)?;
    Ok(listener)
}
