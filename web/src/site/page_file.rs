//! A file of the page in the encoding that a browser takes.
//!
//! Plain, gzipped and as Brotli, the page would add ten megabytes to the binary. Browsers take Brotli over HTTPS, so
//! only that is embedded. The other two are made when the first client needs them, and are then kept.

use crate::handler::accepts;
use axum::http::HeaderMap;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::io::{self, Write};
use tokio::sync::OnceCell;

/// A file that `build.rs` has embedded.
pub struct File {
    /// Its path in the page's folder, such as `a/index-4f2c.js`.
    pub path: &'static str,
    embedded: Embedded,
    unpacked: OnceCell<Unpacked>,
}

/// The bytes in the binary.
#[allow(dead_code, reason = "a build without the page has no files")]
pub enum Embedded {
    /// Compression would not make it smaller.
    Plain(&'static [u8]),
    Brotli(&'static [u8]),
}

struct Unpacked {
    plain: Vec<u8>,
    gzip: Vec<u8>,
}

/// The body of a response.
pub struct Encoded {
    /// Its `Content-Encoding`.
    pub encoding: Option<&'static str>,
    pub bytes: &'static [u8],
}

impl File {
    #[allow(dead_code, reason = "a build without the page has no files")]
    pub const fn new(path: &'static str, embedded: Embedded) -> File {
        File { path, embedded, unpacked: OnceCell::const_new() }
    }

    /// The smallest form that the request accepts.
    pub async fn encoded_for(&'static self, request: &HeaderMap) -> io::Result<Encoded> {
        let brotli = match self.embedded {
            Embedded::Plain(bytes) => return Ok(Encoded { encoding: None, bytes }),
            Embedded::Brotli(bytes) if accepts(request, "br") => return Ok(Encoded { encoding: Some("br"), bytes }),
            Embedded::Brotli(bytes) => bytes,
        };

        let unpacking = async || tokio::task::spawn_blocking(move || unpack(brotli)).await?;
        let Unpacked { plain, gzip } = self.unpacked.get_or_try_init(unpacking).await?;

        if accepts(request, "gzip") && gzip.len() < plain.len() {
            return Ok(Encoded { encoding: Some("gzip"), bytes: gzip });
        }
        Ok(Encoded { encoding: None, bytes: plain })
    }
}

fn unpack(mut brotli: &[u8]) -> io::Result<Unpacked> {
    let mut plain = Vec::new();
    brotli_decompressor::BrotliDecompress(&mut brotli, &mut plain)?;

    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(&plain)?;
    Ok(Unpacked { plain, gzip: encoder.finish()? })
}
