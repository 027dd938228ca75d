//! All attachments of a message as one file. Each is read twice, first for its length and checksum, so that nothing is kept in memory.

mod names;
mod zip;

use crate::message::email::{self, Part};
use axum::body::Body;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use futures::stream::{self, BoxStream};
use futures::{StreamExt, TryStreamExt};
use mail_api::mail::{Content, MailAccount};
use names::Names;
use std::io;
use std::sync::Arc;
use zip::{Directory, Measure, Measuring};

/// What is left to be written.
struct Writing {
    /// Each file twice.
    contents: BoxStream<'static, io::Result<Content>>,
    /// The last one first.
    left: Vec<Part>,
    names: Names,
    directory: Directory,
}

/// The archive of an Email's attachments.
pub async fn attachments(account: Arc<dyn MailAccount>, of: (&str, &str)) -> Result<Response, Response> {
    let mut left = email::body(account.clone(), of).await?.into_files();
    if left.is_empty() {
        return Err((StatusCode::NOT_FOUND, "the message has no attachments\n").into_response());
    }
    let blobs = left.iter().flat_map(|part| std::iter::repeat_n(part.blob_id.clone().unwrap_or_default(), 2));
    let contents = account.parts(of.0.to_owned(), blobs.collect());
    left.reverse();
    let (names, directory) = (Names::default(), Directory::default());
    let pieces = stream::try_unfold(Some(Writing { contents, left, names, directory }), |writing| async {
        let Some(writing) = writing else { return Ok(None) };
        writing.next().await.map(Some)
    });
    let mut response = Body::from_stream(pieces.try_flatten()).into_response();
    let disposition = HeaderValue::from_static("attachment; filename=\"attachments.zip\"");
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static("application/zip"));
    response.headers_mut().insert(header::CONTENT_DISPOSITION, disposition);
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(response)
}

impl Writing {
    /// The next file with its header, or the end.
    async fn next(mut self) -> io::Result<(BoxStream<'static, io::Result<Vec<u8>>>, Option<Writing>)> {
        let Some(part) = self.left.pop() else {
            return Ok((piece(self.directory.finish()), None));
        };
        let measure = self.measure().await?;
        let name = self.names.give(part.name.as_deref().unwrap_or_else(|| usual_name(&part.media_type)));
        let header = self.directory.add(&name, measure).ok_or(io::ErrorKind::FileTooLarge)?;
        let content = self.open().await?;
        Ok((piece(header).chain(content).boxed(), Some(self)))
    }

    /// Fails if the message was deleted meanwhile: a broken download shows that, an archive without the file would not.
    async fn open(&mut self) -> io::Result<Content> {
        self.contents.try_next().await?.ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    async fn measure(&mut self) -> io::Result<Measure> {
        let (mut content, mut measuring) = (self.open().await?, Measuring::default());
        while let Some(piece) = content.try_next().await? {
            measuring.push(&piece);
        }
        measuring.finish().ok_or_else(|| io::ErrorKind::FileTooLarge.into())
    }
}

fn piece(bytes: Vec<u8>) -> BoxStream<'static, io::Result<Vec<u8>>> {
    stream::iter([Ok(bytes)]).boxed()
}

/// For parts without a name.
fn usual_name(media_type: &str) -> &'static str {
    match media_type {
        "message/rfc822" => "message.eml",
        "text/calendar" => "invitation.ics",
        "text/plain" => "text.txt",
        "text/html" => "text.html",
        "image/jpeg" => "image.jpeg",
        "image/png" => "image.png",
        "image/gif" => "image.gif",
        _ => "attachment",
    }
}
