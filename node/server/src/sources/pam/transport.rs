//! Sends one request to the helper: through its socket if that exists, otherwise to a child process.

use super::helper;
use super::wire::{self, Reply, Request};
use crate::limits::pam::REPLY_BYTES_MAX;
use mail_logins::sources::Steps;
use std::io;
use std::os::fd::OwnedFd;
use std::path::Path;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;
use tokio::task::spawn_blocking;
use zeroize::Zeroizing;

/// Dropping the future closes the stream, upon which the helper ends its processes.
pub async fn call(socket: &Path, request: &Request, steps: &Steps) -> Result<Reply, String> {
    let path = socket.display();
    let (stream, route) = match UnixStream::connect(socket).await {
        Ok(stream) => (stream, format!("connected to {path}")),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let stream = spawn().await.map_err(|error| format!("cannot start the PAM helper: {error}"))?;
            (stream, format!("started with the node's privileges, since {path} does not exist"))
        }
        Err(error) => return Err(format!("cannot connect to the PAM helper at {path}: {error}")),
    };
    steps.passed("helper", route);
    exchange(stream, request).await.map_err(|error| format!("no valid reply from the PAM helper: {error}"))
}

async fn spawn() -> io::Result<UnixStream> {
    let (ours, theirs) = std::os::unix::net::UnixStream::pair()?;
    let theirs = OwnedFd::from(theirs);
    let mut command = tokio::process::Command::from(helper::command());
    // Its messages would break the format of the node's log.
    command.stdin(theirs.try_clone()?).stdout(theirs).stderr(std::process::Stdio::null());
    // Tokio may leave a dropped child a zombie until another one exits.
    let reap = |mut child: tokio::process::Child| drop(tokio::spawn(async move { child.wait().await }));
    spawn_blocking(move || command.spawn().map(reap)).await??;
    ours.set_nonblocking(true)?;
    UnixStream::from_std(ours)
}

async fn exchange(mut stream: UnixStream, request: &Request) -> io::Result<Reply> {
    stream.write_all(&Zeroizing::new(wire::encode(request)?)).await?;
    let mut line = Vec::new();
    BufReader::new(stream.take(REPLY_BYTES_MAX)).read_until(b'\n', &mut line).await?;
    let line = wire::complete(line, REPLY_BYTES_MAX)?;
    Ok(spawn_blocking(move || serde_json::from_slice::<Reply>(&line)).await??)
}
