//! A connection to one filter: sends steps and waits for answers, each for a bounded time.

use crate::config::{FilterAddress, Place};
use futures::FutureExt;
use mail_flow::filtering::NewBody;
use protocols_smtp::limits::milter::{CONNECT_TIMEOUT, MESSAGE_TIMEOUT, STEP_TIMEOUT};
use protocols_smtp::milter::{Answer, Broken, Change, Filter, Step};
use std::io;
use std::pin::pin;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{UnixStream, lookup_host};
use tokio::time::{Instant, timeout, timeout_at};

/// Bytes read at a time: answers are short.
const READ_BYTES: usize = 4096;
/// Bytes of steps without an answer that are gathered before they are sent.
const GATHERED_BYTES_MAX: usize = 64 * 1024;

trait Stream: AsyncRead + AsyncWrite + Send + Sync + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Sync + Unpin> Stream for T {}

/// A filter that listens.
pub struct Connection {
    stream: Box<dyn Stream>,
    filter: Filter,
    output: Vec<u8>,
}

impl Connection {
    /// Connects, and hears what the filter wants to know.
    ///
    /// # Errors
    /// When it cannot be reached in time or speaks something else.
    pub async fn open(address: &FilterAddress) -> io::Result<Connection> {
        let opened = async {
            let stream: Box<dyn Stream> = match &address.place {
                Place::Inet(at) => {
                    let addresses: Vec<_> = lookup_host((at.host.as_str(), at.port)).await?.collect();
                    let stream = crate::outside::connect(&addresses).await?;
                    stream.set_nodelay(true)?;
                    Box::new(stream)
                }
                Place::Unix(path) => Box::new(UnixStream::connect(path).await?),
            };
            let mut output = Vec::new();
            let filter = Filter::new(&mut output);
            let mut connection = Connection { stream, filter, output };
            connection.flush().await?;
            while !connection.filter.is_ready().map_err(io::Error::other)? {
                connection.read().await?;
            }
            Ok(connection)
        };
        timeout(CONNECT_TIMEOUT, opened).await.map_err(|_| io::ErrorKind::TimedOut)?
    }

    /// Whether the filter has closed it, as filters do with idle connections. What a filter says unasked breaks the protocol.
    pub fn is_closed(&mut self) -> bool {
        let mut byte = [0];
        let read = pin!(self.stream.read(&mut byte));
        read.now_or_never().is_some()
    }

    /// Asks about a step; without an answer it goes on. `new_body` is for the end of a message.
    ///
    /// # Errors
    /// When the filter does not answer in time or breaks the protocol.
    pub async fn ask(
        &mut self,
        step: Step<'_>,
        macros: &[(&str, String)],
        mut new_body: Option<&mut NewBody>,
    ) -> io::Result<Answer> {
        if !self.filter.send(&step, macros, &mut self.output) {
            if self.output.len() > GATHERED_BYTES_MAX {
                timeout(STEP_TIMEOUT, self.flush()).await.map_err(|_| io::ErrorKind::TimedOut)??;
            }
            return Ok(Answer::Continue);
        }
        let patience = if matches!(step, Step::End) { MESSAGE_TIMEOUT } else { STEP_TIMEOUT };
        // A filter that needs more time gets it once: the client waits too.
        let (mut end, last) = (Instant::now() + patience, Instant::now() + 2 * patience);
        timeout_at(end, self.flush()).await.map_err(|_| io::ErrorKind::TimedOut)??;
        loop {
            match self.filter.answer().map_err(io::Error::other)? {
                Some(Answer::Progress) => end = last.min(Instant::now() + patience),
                Some(Answer::Body(bytes)) => match &mut new_body {
                    Some(body) if Instant::now() < last => body.push(bytes).await,
                    Some(_) => return Err(io::ErrorKind::TimedOut.into()),
                    None => return Err(io::Error::other(Broken("new body before the end of the message"))),
                },
                Some(answer) => return Ok(answer),
                None => timeout_at(end, self.read()).await.map_err(|_| io::ErrorKind::TimedOut)??,
            }
        }
    }

    /// What it asks to change in the message that has ended.
    pub fn take_changes(&mut self) -> Vec<Change> {
        self.filter.take_changes()
    }

    /// The message under way will not be completed. The filter hears of it before the next one.
    pub fn abort(&mut self) {
        self.filter.abort(&mut self.output);
    }

    /// Takes leave, which a filter may log the lack of.
    pub async fn quit(mut self) {
        Filter::quit(&mut self.output);
        // The filter may be gone.
        let _ = self.flush().await;
    }

    async fn flush(&mut self) -> io::Result<()> {
        self.stream.write_all(&self.output).await?;
        self.output.clear();
        self.stream.flush().await
    }

    async fn read(&mut self) -> io::Result<()> {
        let mut bytes = [0; READ_BYTES];
        match self.stream.read(&mut bytes).await? {
            0 => Err(io::ErrorKind::UnexpectedEof.into()),
            count => {
                self.filter.handle_input(bytes.get(..count).unwrap_or_default());
                Ok(())
            }
        }
    }
}
