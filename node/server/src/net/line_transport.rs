//! The bytes of one IMAP, POP3 or ManageSieve session: reading without a buffer that waits, gathered writes, TLS and DEFLATE in between.

use super::deflate::Deflate;
use crate::limits::{IMAP_INPUT_BYTES_PAUSE, IMAP_READ_BYTES, IMAP_SLOW_WRITE, IMAP_WRITE_BYTES, IMAP_WRITE_TIMEOUT};
use crate::net::{Connection, Waited};
use crate::tls::Tls;
use bytes::BytesMut;
use std::future::poll_fn;
use std::io;
use std::mem::MaybeUninit;
use std::pin::Pin;
use std::task::ready;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, ReadBuf};
use tokio::time::{Instant, timeout};

/// A connection with what waits to be written to it.
pub struct Transport {
    connection: Connection,
    deflate: Option<Box<Deflate>>,
    output: Vec<u8>,
    /// For a client that takes its answers slowly.
    waited: Waited,
}

impl Transport {
    /// Nothing written yet.
    pub fn new(connection: Connection) -> Self {
        Transport { connection, deflate: None, output: Vec::new(), waited: Waited::default() }
    }

    /// The connection below.
    pub fn connection(&self) -> &Connection {
        &self.connection
    }

    /// Waits for bytes from the client and adds them to `input`; 0 at the end of the stream. Cancel-safe. While it
    /// waits no buffer is held: bytes are read onto the stack of the poll that finds them.
    pub async fn read(&mut self, input: &mut BytesMut) -> io::Result<usize> {
        loop {
            let unpacked = self.unpack_waiting(input)?;
            if unpacked > 0 {
                return Ok(unpacked);
            }
            if self.deflate.as_ref().is_some_and(|deflate| deflate.has_ended()) {
                return Err(io::Error::new(io::ErrorKind::UnexpectedEof, "DEFLATE stream ended"));
            }
            let (connection, deflate) = (&mut self.connection, &mut self.deflate);
            let count = poll_fn(|context| {
                let mut stack = [MaybeUninit::uninit(); IMAP_READ_BYTES];
                let mut buffer = ReadBuf::uninit(&mut stack);
                ready!(Pin::new(&mut *connection).poll_read(context, &mut buffer))?;
                match deflate {
                    Some(deflate) => deflate.take(buffer.filled()),
                    None => input.extend_from_slice(buffer.filled()),
                }
                std::task::Poll::Ready(io::Result::Ok(buffer.filled().len()))
            })
            .await?;
            if count == 0 || self.deflate.is_none() {
                return Ok(count);
            }
        }
    }

    /// Adds bytes that have arrived but were not unpacked for want of room; says how many.
    pub fn unpack_waiting(&mut self, input: &mut BytesMut) -> io::Result<usize> {
        let room = IMAP_INPUT_BYTES_PAUSE.saturating_sub(input.len());
        match &mut self.deflate {
            Some(deflate) if room > 0 => deflate.unpack(input, room),
            _ => Ok(0),
        }
    }

    /// Takes bytes for the client. They are gathered: [`Self::flush`] sends the last of them.
    pub async fn write(&mut self, bytes: Vec<u8>) -> io::Result<()> {
        if self.output.is_empty() {
            self.output = bytes;
        } else {
            self.output.extend_from_slice(&bytes);
        }
        if self.output.len() >= IMAP_WRITE_BYTES { self.flush().await } else { Ok(()) }
    }

    /// As [`Self::write`], and sends it.
    pub async fn write_now(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.write(bytes.to_vec()).await?;
        self.flush().await
    }

    /// The client has taken its answers: the next ones have a time of their own.
    pub fn begin_answers(&mut self) {
        self.waited = Waited::default();
    }

    /// Sends everything gathered.
    ///
    /// # Errors
    /// As the connection; `TimedOut` when the client takes nothing, or very little, for too long.
    pub async fn flush(&mut self) -> io::Result<()> {
        if self.output.is_empty() {
            return Ok(());
        }
        let mut output = std::mem::take(&mut self.output);
        if let Some(deflate) = &mut self.deflate {
            output = deflate.pack(&output)?;
        }
        send(&mut self.connection, &output, &mut self.waited).await?;
        timeout(IMAP_WRITE_TIMEOUT, self.connection.flush()).await?
    }

    /// Sends everything gathered as it is, then packs and unpacks. `input` is what the client sent behind the command:
    /// packed already.
    pub async fn start_deflate(&mut self, input: &mut BytesMut) -> io::Result<()> {
        self.flush().await?;
        self.deflate = Some(Box::new(Deflate::new(std::mem::take(input).to_vec())));
        Ok(())
    }

    /// Sends everything gathered as the last that is packed. What the client sent behind the end of its stream joins `input`.
    pub async fn stop_deflate(&mut self, input: &mut BytesMut) -> io::Result<()> {
        if let Some(deflate) = self.deflate.take() {
            let (packed, rest) = deflate.end(&std::mem::take(&mut self.output))?;
            self.output = packed;
            input.extend_from_slice(&rest);
        }
        self.flush().await
    }

    /// Sends everything gathered, then does the handshake.
    pub async fn start_tls(mut self, tls: &Tls) -> io::Result<Transport> {
        self.flush().await?;
        Ok(Transport { connection: self.connection.start_tls(tls).await?, ..self })
    }

    /// Says goodbye to the peer's socket.
    pub async fn close(&mut self) {
        // The session is over either way; the client may be gone already.
        let _ = timeout(IMAP_WRITE_TIMEOUT, self.connection.shutdown()).await;
    }
}

/// Sends bytes to a client, which may take so long for all its answers.
async fn send(to: &mut (impl AsyncWrite + Unpin), mut bytes: &[u8], waited: &mut Waited) -> io::Result<()> {
    while !bytes.is_empty() {
        let (patience, began) = (waited.left_at_least_rate(IMAP_WRITE_TIMEOUT), Instant::now());
        let written = timeout(patience.min(IMAP_WRITE_TIMEOUT), to.write(bytes)).await??;
        if written == 0 {
            return Err(io::ErrorKind::WriteZero.into());
        }
        let time = began.elapsed();
        if time >= IMAP_SLOW_WRITE {
            // What a socket's buffer took at once earns no time.
            waited.note(time, written);
        }
        bytes = bytes.get(written..).unwrap_or_default();
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use tokio::io::AsyncReadExt;

    /// Sends a megabyte to a client that reads so many bytes after each pause.
    async fn send_to_reader(pause: Duration, bytes: usize) -> Option<io::ErrorKind> {
        let (mut ours, mut theirs) = tokio::io::duplex(8 * 1024);
        let reading = tokio::spawn(async move {
            let mut buffer = vec![0; bytes];
            while theirs.read(&mut buffer).await.is_ok_and(|count| count > 0) {
                tokio::time::sleep(pause).await;
            }
        });
        let sent = send(&mut ours, &vec![0; 1024 * 1024], &mut Waited::default()).await;
        reading.abort();
        sent.err().map(|error| error.kind())
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_that_reads_drop_by_drop_is_given_up_and_a_slow_one_is_not() {
        let minute = Duration::from_secs(60);
        assert_eq!(send_to_reader(10 * minute, 1).await, Some(io::ErrorKind::TimedOut));
        assert_eq!(send_to_reader(minute, 1).await, Some(io::ErrorKind::TimedOut));
        assert_eq!(send_to_reader(minute, 4 * 1024).await, Some(io::ErrorKind::TimedOut));
        assert_eq!(send_to_reader(minute / 6, 4 * 1024).await, None, "400 bytes per second");
    }
}
