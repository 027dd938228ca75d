//! One connection, with one operation at a time. It has no task: dropping it closes the socket.

use super::response::{Response, SEQUENCE, code, decode, describe};
use crate::limits::ldap::{ENTRY_BYTES_MAX, PAGE_ENTRIES, RESULT_BYTES_MAX};
use bytes::BytesMut;
use ldap3::asn1::{ASNTag, Boolean, Enumerated, Integer, OctetString, Sequence, Tag, TagClass, write};
use ldap3::controls::{PagedResults, RawControl};
use ldap3::{DerefAliases, LdapResult, Scope, parse_filter};
use std::io;
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;
use tokio_util::either::Either;

const VERSION: i64 = 3;
const BIND_REQUEST: u64 = 0;
const SEARCH_REQUEST: u64 = 3;
const EXTENDED_REQUEST: u64 = 23;
const START_TLS: &str = "1.3.6.1.4.1.1466.20037";

pub type Stream = Either<TcpStream, Box<TlsStream<TcpStream>>>;

pub struct Connection<S = Stream> {
    stream: BufReader<S>,
    message_id: u32,
}

#[derive(Clone, Copy)]
pub struct Query<'a> {
    pub base: &'a str,
    pub extent: Extent,
    pub filter: &'a str,
    pub attributes: &'a [String],
}

/// Which of the matching entries are wanted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// The base entry, if it exists.
    Base,
    /// Up to two, which shows whether one is unique, from the first server that has any.
    First,
    /// The whole subtree, in pages.
    All,
}

impl<S: AsyncReadExt + AsyncWriteExt + Unpin> Connection<S> {
    pub fn new(stream: S) -> Self {
        Connection { stream: BufReader::new(stream), message_id: 0 }
    }

    /// Returns the stream for the handshake. Plaintext that followed the response is discarded with the buffer.
    pub async fn start_tls(mut self) -> io::Result<S> {
        self.send(tagged(TagClass::Application, EXTENDED_REQUEST, vec![context_string(START_TLS)]), None).await?;
        match self.receive(RESULT_BYTES_MAX).await?.0 {
            Response::Extended(result) if result.rc == code::SUCCESS => Ok(self.stream.into_inner()),
            Response::Extended(result) => Err(io::Error::other(describe(&result))),
            _ => Err(malformed()),
        }
    }

    pub async fn bind(&mut self, dn: &str, password: &str) -> io::Result<LdapResult> {
        let fields = vec![integer(VERSION), string(dn), context_string(password)];
        self.send(tagged(TagClass::Application, BIND_REQUEST, fields), None).await?;
        match self.receive(RESULT_BYTES_MAX).await?.0 {
            Response::Bind(result) => Ok(result),
            _ => Err(malformed()),
        }
    }

    /// Requests the page after `cookie`. Call [`Self::next_result`] until it is done.
    pub async fn search(&mut self, query: Query<'_>, cookie: Vec<u8>) -> io::Result<()> {
        let (scope, size_limit, control) = match query.extent {
            Extent::Base => (Scope::Base, 0, None),
            Extent::First => (Scope::Subtree, 2, None),
            Extent::All => (Scope::Subtree, 0, Some(PagedResults { size: PAGE_ENTRIES, cookie }.into())),
        };
        let (time_limit, types_only) = (0, false);
        let fields = vec![
            string(query.base),
            Tag::Enumerated(Enumerated { inner: scope as i64, ..Default::default() }),
            Tag::Enumerated(Enumerated { inner: DerefAliases::Never as i64, ..Default::default() }),
            integer(size_limit),
            integer(time_limit),
            Tag::Boolean(Boolean { inner: types_only, ..Default::default() }),
            parse_filter(query.filter).map_err(|()| io::Error::other("invalid filter"))?,
            sequence(query.attributes.iter().map(string).collect()),
        ];
        self.send(tagged(TagClass::Application, SEARCH_REQUEST, fields), control).await
    }

    /// A response to the search, and its size in bytes.
    pub async fn next_result(&mut self, bytes_max: usize) -> io::Result<(Response, usize)> {
        self.receive(bytes_max.min(ENTRY_BYTES_MAX)).await
    }

    async fn send(&mut self, request: Tag, control: Option<RawControl>) -> io::Result<()> {
        self.message_id = self.message_id % i32::MAX.unsigned_abs() + 1;
        let mut message = vec![integer(self.message_id.into()), request];
        if let Some(RawControl { ctype, val, .. }) = control {
            let control = sequence(vec![string(ctype), string(val.unwrap_or_default())]);
            message.push(tagged(TagClass::Context, 0, vec![control]));
        }
        let mut bytes = BytesMut::new();
        write::encode_into(&mut bytes, sequence(message).into_structure())?;
        self.stream.write_all(&bytes).await?;
        self.stream.flush().await
    }

    async fn receive(&mut self, bytes_max: usize) -> io::Result<(Response, usize)> {
        let message = self.read_message(bytes_max).await.map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof => io::Error::other("the server closed the connection"),
            _ => error,
        })?;
        match decode(&message) {
            Some((id, response)) if id == self.message_id => Ok((response, message.len())),
            // RFC 4511 section 4.4.1.
            Some((0, Response::Extended(notice))) => {
                Err(io::Error::other(format!("the server disconnected with {}", describe(&notice))))
            }
            _ => Err(malformed()),
        }
    }

    async fn read_message(&mut self, bytes_max: usize) -> io::Result<Vec<u8>> {
        let [SEQUENCE, first] = self.stream.read_u16().await?.to_be_bytes() else { return Err(malformed()) };
        let mut length = if first < 0x80 { usize::from(first) } else { 0 };
        for _ in 0x80..first {
            length = length.saturating_mul(256) | usize::from(self.stream.read_u8().await?);
        }
        if length > bytes_max {
            return Err(io::Error::other(format!("a response exceeds the limit of {bytes_max} bytes")));
        }
        let mut message = vec![0; length];
        self.stream.read_exact(&mut message).await?;
        Ok(message)
    }
}

pub fn malformed() -> io::Error {
    io::Error::other("the response is not valid LDAP")
}

fn integer(inner: i64) -> Tag {
    Tag::Integer(Integer { inner, ..Default::default() })
}

fn string(value: impl AsRef<[u8]>) -> Tag {
    Tag::OctetString(OctetString { inner: value.as_ref().to_vec(), ..Default::default() })
}

fn context_string(value: &str) -> Tag {
    Tag::OctetString(OctetString { class: TagClass::Context, id: 0, inner: value.into() })
}

fn sequence(inner: Vec<Tag>) -> Tag {
    Tag::Sequence(Sequence { inner, ..Default::default() })
}

fn tagged(class: TagClass, id: u64, inner: Vec<Tag>) -> Tag {
    Tag::Sequence(Sequence { class, id, inner })
}
