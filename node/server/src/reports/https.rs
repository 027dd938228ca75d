//! Uploads reports to the URLs that other domains publish (RFC 8460 section 5.4).

use crate::http_client::Foreign;
use crate::limits::REPORT_POST_TIMEOUT;
use bytes::Bytes;
use futures::future::BoxFuture;
use mail::reports::ReportPoster;
use std::io;

/// Posts through the client for untrusted URLs.
pub struct HttpsPoster(pub Foreign);

impl ReportPoster for HttpsPoster {
    fn post<'a>(&'a self, url: &'a str, content_type: &'a str, body: Bytes) -> BoxFuture<'a, io::Result<()>> {
        Box::pin(
            async move { self.0.post(url, content_type, body, REPORT_POST_TIMEOUT).await.map_err(io::Error::other) },
        )
    }
}
