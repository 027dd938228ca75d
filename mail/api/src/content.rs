//! The body of a request or a response.

use futures::stream::BoxStream;
use std::io;

/// Bytes on their way, in pieces.
pub type Content = BoxStream<'static, io::Result<Vec<u8>>>;
