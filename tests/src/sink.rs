//! A mail host for tests in a thread of its own: takes every message, unless it is closed, and counts. It refuses the
//! login `ann` with the password `wrong`.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

/// A running host.
pub struct Sink {
    /// Where it listens.
    pub address: SocketAddr,
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    counts: Mutex<Counts>,
    changed: Condvar,
    /// `None` unless they are kept.
    messages: parking_lot::Mutex<Option<Vec<String>>>,
}

/// What it has seen.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// Connections that are open.
    pub connections: usize,
    /// The most that were open at a time.
    pub connections_most: usize,
    /// Messages that were begun: DATA commands.
    pub begun: usize,
    /// Messages that were taken.
    pub taken: usize,
    /// MAIL commands as they came, of the connections whose messages are kept.
    pub senders: Vec<String>,
    /// RCPT commands as they came, of all messages.
    pub recipients: Vec<String>,
    /// AUTH commands as they came.
    pub logins: Vec<String>,
    /// Date fields as they came, of all messages.
    pub dates: Vec<String>,
    /// Whether the reply to the end of each message waits.
    is_closed: bool,
}

impl Sink {
    /// Starts one at a port that the kernel gives.
    ///
    /// # Errors
    /// When there is no port.
    pub fn start() -> io::Result<Sink> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let (address, shared) = (listener.local_addr()?, Arc::new(Shared::default()));
        let sink = Sink { address, shared: shared.clone() };
        thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                shared.change(|counts| {
                    counts.connections += 1;
                    counts.connections_most = counts.connections_most.max(counts.connections);
                });
                let shared = shared.clone();
                thread::spawn(move || {
                    // A client that goes away ends its connection only.
                    drop(shared.talk(&stream));
                    shared.change(|counts| counts.connections -= 1);
                });
            }
        });
        Ok(sink)
    }

    /// What it has seen until now.
    pub fn counts(&self) -> Counts {
        self.shared.lock().clone()
    }

    /// Keeps the messages of all later connections.
    pub fn keep_messages(&self) {
        *self.shared.messages.lock() = Some(Vec::new());
    }

    /// Those that it has kept, with their dots still doubled.
    pub fn messages(&self) -> Vec<String> {
        self.shared.messages.lock().clone().unwrap_or_default()
    }

    /// From now on messages get no reply at their end.
    pub fn close(&self) {
        self.shared.change(|counts| counts.is_closed = true);
    }

    /// Takes all messages that wait, and those that come.
    pub fn open(&self) {
        self.shared.change(|counts| counts.is_closed = false);
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, Counts> {
        self.counts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn change(&self, change: impl FnOnce(&mut Counts)) {
        change(&mut self.lock());
        self.changed.notify_all();
    }

    fn talk(&self, stream: &TcpStream) -> io::Result<()> {
        let (mut lines, mut output) = (BufReader::new(stream), stream);
        output.write_all(b"220 host ESMTP\r\n")?;
        let (mut is_content, mut line) = (false, Vec::new());
        let (is_keeping, mut content) = (self.messages.lock().is_some(), String::new());
        while lines.read_until(b'\n', &mut line)? > 0 {
            if is_keeping && is_content {
                content.push_str(&String::from_utf8_lossy(&line));
            }
            let reply = match line.trim_ascii_end() {
                b"." if is_content => {
                    is_content = false;
                    if let Some(messages) = self.messages.lock().as_mut() {
                        messages.push(std::mem::take(&mut content));
                    }
                    let open = self.changed.wait_while(self.lock(), |counts| counts.is_closed);
                    open.unwrap_or_else(PoisonError::into_inner).taken += 1;
                    "250 taken\r\n"
                }
                field if is_content && field.starts_with(b"Date:") => {
                    self.change(|counts| counts.dates.push(String::from_utf8_lossy(field).into_owned()));
                    ""
                }
                _ if is_content => "",
                b"DATA" => {
                    is_content = true;
                    self.change(|counts| counts.begun += 1);
                    "354 go\r\n"
                }
                command if command.starts_with(b"EHLO") => "250-host\r\n250 AUTH PLAIN\r\n",
                b"AUTH PLAIN AGFubgB3cm9uZw==" => "535 5.7.8 wrong password\r\n",
                command if command.starts_with(b"AUTH") => {
                    self.change(|counts| counts.logins.push(String::from_utf8_lossy(command).into_owned()));
                    "235 ok\r\n"
                }
                command if is_keeping && command.starts_with(b"MAIL") => {
                    self.change(|counts| counts.senders.push(String::from_utf8_lossy(command).into_owned()));
                    "250 ok\r\n"
                }
                command if command.starts_with(b"RCPT TO:<listed-host") => "550 5.7.1 your network is listed\r\n",
                command if command.starts_with(b"RCPT TO:<no-such-user") => "550 5.1.1 no such user\r\n",
                command => {
                    if command.starts_with(b"RCPT") {
                        let recipient = String::from_utf8_lossy(command).into_owned();
                        self.change(|counts| counts.recipients.push(recipient));
                    }
                    "250 ok\r\n"
                }
            };
            output.write_all(reply.as_bytes())?;
            line.clear();
        }
        Ok(())
    }
}
