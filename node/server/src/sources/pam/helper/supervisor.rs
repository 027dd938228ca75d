//! Serves one request on standard input and output through a worker process, and then ends all that the worker started.

use super::HelperFlags;
use crate::limits::pam::{REPLY_BYTES_MAX, REQUEST_BYTES_MAX, REQUEST_TIMEOUT};
use crate::sources::pam::wire::{self, FailureKind::Unavailable, Reply};
use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_process, set_child_subreaper, wait, waitpid};
use std::io::{self, ErrorKind, Read, Write};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::sync::mpsc;
use std::{fs, thread};

pub fn run(flags: &HelperFlags) -> io::Result<()> {
    // Killing a process group would not do: pam_exec starts its program in a new session.
    set_child_subreaper(Some(getpid()))?;
    let reply = supervise(flags);
    kill_descendants()?;
    let reply = reply.or_else(|error| {
        wire::encode(&Reply { passed: Vec::new(), result: Err(Unavailable.at("helper", error.to_string())) })
    })?;
    match io::stdout().write_all(&reply) {
        // The node has cancelled.
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        result => result,
    }
}

fn supervise(flags: &HelperFlags) -> io::Result<Vec<u8>> {
    let (replies, theirs) = UnixStream::pair()?;
    let requests = replies.try_clone()?;
    // Not our standard error either: inetd makes that the node's socket too.
    let null = std::process::Stdio::null;
    let mut worker =
        flags.command().arg("--worker").stdin(OwnedFd::from(theirs)).stdout(null()).stderr(null()).spawn()?;
    let (finish, finished) = mpsc::channel();
    let cancel = finish.clone();
    thread::Builder::new().spawn(move || finish.send(wire::read_line(replies, REPLY_BYTES_MAX)))?;
    thread::Builder::new().spawn(move || {
        let cause = forward_request(requests).map_or_else(|error| error.to_string(), |()| "cancelled".to_owned());
        cancel.send(Err(io::Error::other(format!("request: {cause}"))))
    })?;
    match finished.recv_timeout(REQUEST_TIMEOUT) {
        Ok(Err(error)) if error.kind() == ErrorKind::UnexpectedEof => {
            worker.kill()?;
            Err(io::Error::other(format!("a PAM module crashed ({})", worker.wait()?)))
        }
        Ok(reply) => reply,
        Err(_) => Err(io::Error::other(format!("no answer within {} s", REQUEST_TIMEOUT.as_secs()))),
    }
}

/// Returns when the node closes its side.
fn forward_request(mut worker: UnixStream) -> io::Result<()> {
    worker.write_all(&wire::read_line(io::stdin(), REQUEST_BYTES_MAX)?)?;
    io::stdin().lock().bytes().next().transpose().map(drop)
}

/// The children of a killed child become ours, so each round ends one generation.
fn kill_descendants() -> io::Result<()> {
    while wait(WaitOptions::NOHANG).is_ok() {
        let pids = fs::read_dir("/proc")?.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok());
        let mut has_ended_any = false;
        for pid in pids.filter_map(Pid::from_raw) {
            has_ended_any |= match waitpid(Some(pid), WaitOptions::NOHANG) {
                Ok(None) => {
                    kill_process(pid, Signal::KILL).and_then(|()| waitpid(Some(pid), WaitOptions::empty())).is_ok()
                }
                Ok(Some(_)) => true,
                // Not our child.
                Err(_) => false,
            };
        }
        if !has_ended_any {
            break;
        }
    }
    Ok(())
}
