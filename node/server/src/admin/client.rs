//! The CLI's side of the admin socket: blocking, one command after another, each with a time limit.

use super::frame;
use super::protocol::{Request, Response, VERSION};
use super::socket;
use super::{AdminCommand, AdminError, AdminReply, Page};
use crate::config::SERVICE_DATA;
use crate::limits::{
    ADMIN_IDLE_TIMEOUT, CLI_CHANGE_PATIENCE, CLI_LOOK_PATIENCE, CLI_SALVAGE_PATIENCE, CLI_START_INTERVAL,
    CLI_START_PATIENCE,
};
use mail_api::admin::{Command, Descriptor, Effect, Shape, command};
use std::io::{self, Write};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// A connection to a running node.
pub struct Client {
    stream: UnixStream,
    data: PathBuf,
    /// When the connection was last known to be open; `None` after a command that got no reply.
    open_at: Option<Instant>,
    look_patience: Duration,
    change_patience: Duration,
}

/// Why there is no reply.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// Nobody serves the socket.
    #[error("no node is running with data directory {data} (start it with: {start})", data = .0.display(), start = start_command(.0))]
    NotRunning(PathBuf),
    /// The socket exists, but this user may not use it.
    #[error("the node with data directory {data} belongs to another user", data = .0.display())]
    Forbidden(PathBuf),
    /// The node is there and does not answer in time.
    #[error("no response to `{asked}` within {seconds} s: {cause}")]
    Silent {
        /// The command.
        asked: String,
        /// How long was waited.
        seconds: u64,
        /// What is known of the process, and what to do.
        cause: String,
    },
    /// The node went away or says something strange.
    #[error("the node is not responding: {0}")]
    Broken(#[from] io::Error),
    /// The node says no.
    #[error(transparent)]
    Node(#[from] AdminError),
}

impl ClientError {
    /// The node's reply does not fit the request.
    pub fn unexpected() -> ClientError {
        ClientError::Broken(io::Error::other("unexpected reply from the node"))
    }

    /// Whether the node has answered that asking again will not help.
    pub fn is_refusal(&self) -> bool {
        matches!(self, ClientError::Node(error) if error.is_refusal())
    }
}

impl Client {
    /// Connects to the node of a data directory. One that was started a moment ago is waited for.
    ///
    /// # Errors
    /// When none runs there.
    pub fn connect(data: &Path) -> Result<Client, ClientError> {
        Client::connect_within(data, if data.is_dir() { CLI_START_PATIENCE } else { Duration::ZERO })
    }

    /// As [`Self::connect`], for a command that also works without a node.
    ///
    /// # Errors
    /// When none runs there.
    pub fn connect_now(data: &Path) -> Result<Client, ClientError> {
        Client::connect_within(data, Duration::ZERO)
    }

    fn connect_within(data: &Path, patience: Duration) -> Result<Client, ClientError> {
        match once_started(patience, || socket::connect(data)) {
            Ok(stream) => Ok(Client {
                stream,
                data: data.to_owned(),
                open_at: Some(Instant::now()),
                look_patience: CLI_LOOK_PATIENCE,
                change_patience: CLI_CHANGE_PATIENCE,
            }),
            Err(error) => Err(match error.kind() {
                _ if is_absent(&error) => ClientError::NotRunning(data.to_owned()),
                io::ErrorKind::PermissionDenied => ClientError::Forbidden(data.to_owned()),
                io::ErrorKind::WouldBlock => {
                    let cause = "the command queue is full; the process is stopped or hung, restart it".to_owned();
                    ClientError::Silent { asked: "the connection".to_owned(), seconds: 0, cause }
                }
                _ => ClientError::Broken(error),
            }),
        }
    }

    /// The same connection with another patience for every command.
    #[cfg(test)]
    pub fn with_patience(self, patience: Duration) -> Client {
        Client { look_patience: patience, change_patience: patience, ..self }
    }

    /// One command.
    ///
    /// # Errors
    /// When the node refuses it or does not answer in time.
    pub fn call<C: Command>(&mut self, command: C) -> Result<C::Reply, ClientError> {
        Ok(C::decode(self.send(command.into())?).ok_or_else(|| io::Error::other("unexpected reply from the node"))?)
    }

    fn send(&mut self, command: AdminCommand) -> Result<AdminReply, ClientError> {
        let Descriptor { text: asked, effect, .. } = command.describe();
        let reads_all_mail = command::ClusterSalvage::of(&command).is_some()
            || command::SetAside::of(&command).is_some()
            || command::LostMailList::of(&command).is_some()
            || command::LostMailRemove::of(&command).is_some();
        let patience = if reads_all_mail {
            CLI_SALVAGE_PATIENCE
        } else if effect.changes() || command::AuthTest::of(&command).is_some() {
            self.change_patience
        } else {
            self.look_patience
        };
        // The node closes a connection that is idle while a person thinks about a question.
        if self.open_at.take().is_none_or(|at| at.elapsed() > ADMIN_IDLE_TIMEOUT / 2) {
            self.stream = Client::connect_now(&self.data)?.stream;
        }
        self.stream.set_write_timeout(Some(patience))?;
        self.stream.set_read_timeout(Some(patience))?;
        let request = frame::encode(&Request { version: VERSION, command })?;
        let answered =
            self.stream.write_all(&request).and_then(|()| frame::read_blocking::<Response>(&mut self.stream));
        match answered {
            Ok(response) => {
                self.open_at = Some(Instant::now());
                Ok(response.result?)
            }
            Err(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut) => {
                Err(ClientError::Silent { asked, seconds: patience.as_secs(), cause: self.why_silent() })
            }
            Err(error) if matches!(error.kind(), io::ErrorKind::UnexpectedEof | io::ErrorKind::ConnectionReset) => {
                Err(ClientError::Broken(io::Error::new(error.kind(), why_closed(&asked, effect))))
            }
            Err(error) => Err(ClientError::Broken(error)),
        }
    }

    /// The connection beneath, for what follows [`command::Transfer`].
    pub(super) fn into_stream(self) -> UnixStream {
        self.stream
    }

    /// What /proc says of the process that serves the socket (proc(5)).
    fn why_silent(&self) -> String {
        let Ok(peer) = rustix::net::sockopt::socket_peercred(&self.stream) else {
            return "the node appears to be hung".to_owned();
        };
        let pid = peer.pid.as_raw_nonzero();
        let status = std::fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
        let state = status.lines().find_map(|line| line.strip_prefix("State:")).map(str::trim_start);
        if state.is_some_and(|state| state.starts_with(['T', 't'])) {
            format!("process {pid} is stopped; resume it with: kill -CONT {pid}")
        } else {
            format!("process {pid} is running, but it or its disk is overloaded or hung; check its log")
        }
    }

    /// A whole listing, page after page. `ask` makes the command for a page, and `name` the word of an item that
    /// the next page starts after.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn list<T, C: Command<Reply = Vec<T>>>(
        &mut self,
        ask: impl Fn(Page) -> C,
        name: fn(&T) -> String,
    ) -> Result<Vec<T>, ClientError> {
        let mut all: Vec<T> = Vec::new();
        loop {
            let page = Page { after: all.last().map(name) };
            let items = self.call(ask(page))?;
            if items.is_empty() {
                return Ok(all);
            }
            all.extend(items);
        }
    }
}

/// For a connection that has ended without a reply.
fn why_closed(asked: &str, effect: Effect) -> String {
    let cause = "it has stopped, or still runs an earlier release that lacks this command";
    match effect {
        Effect::Changes(_, Shape::Steps | Shape::Batch) => {
            format!("{cause}; `{asked}` may be partly done: once the node is back, run it again")
        }
        Effect::Changes(_, Shape::Atomic) => format!("{cause}; `{asked}` may have taken effect"),
        _ => cause.to_owned(),
    }
}

fn is_absent(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused)
}

/// `systemctl start` returns before the node serves its socket: repeats `connect` until it does.
#[expect(
    clippy::disallowed_methods,
    reason = "another process serves the socket; the command line has nothing else to do"
)]
fn once_started<T>(patience: Duration, mut connect: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    let since = Instant::now();
    loop {
        match connect() {
            Err(error) if is_absent(&error) && since.elapsed() < patience => std::thread::sleep(CLI_START_INTERVAL),
            result => return result,
        }
    }
}

/// What starts the node of a data directory: systemd, where it runs and the directory is the service's.
fn start_command(data: &Path) -> String {
    if data == Path::new(SERVICE_DATA) && Path::new("/run/systemd/system").exists() {
        "systemctl start mailnode; if it fails or keeps restarting, see: journalctl -u mailnode".to_owned()
    } else {
        format!("mailnode --data {}", data.display())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_of_several_steps_whose_node_dies_is_to_be_repeated() {
        let data = tempfile::tempdir().unwrap();
        let listener = std::os::unix::net::UnixListener::bind(data.path().join(crate::admin::SOCKET_NAME)).unwrap();
        std::thread::spawn(move || frame::read_blocking::<Request>(&mut listener.accept().unwrap().0).is_ok());

        let rename = command::DomainRename { old: "a.example".into(), new: "b.example".into(), dry_run: false };
        let said = Client::connect_now(data.path()).unwrap().call(rename).unwrap_err().to_string();
        assert!(said.contains("`domain rename a.example b.example` may be partly done"), "{said}");
        assert!(said.ends_with("run it again"), "{said}");
    }

    #[test]
    fn a_node_that_is_starting_is_waited_for() {
        let mut errors = vec![io::ErrorKind::ConnectionRefused, io::ErrorKind::NotFound];
        let mut connect = || errors.pop().map_or(Ok(()), |kind| Err(kind.into()));
        assert!(once_started(Duration::MAX, &mut connect).is_ok());
        let forbidden = once_started(Duration::MAX, || Err::<(), _>(io::ErrorKind::PermissionDenied.into()));
        assert_eq!(forbidden.unwrap_err().kind(), io::ErrorKind::PermissionDenied);
        assert!(once_started(Duration::ZERO, || Err::<(), _>(io::ErrorKind::NotFound.into())).is_err());
    }
}
