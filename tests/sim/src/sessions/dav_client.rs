//! A client of CalDAV and CardDAV: each request goes to the backend of any machine. There is no HTTP.

use super::jmap_client::JmapClient;
use crate::world::World;
use crate::world::application::outbox;
use futures::StreamExt;
use mail_access::dav_service::DavBackend;
use mail_api::dav::DavResponse;
use model::AccountId;
use protocols_dav::Request;
use std::sync::Arc;
use std::time::Duration;

/// How long a response is waited for.
pub const PATIENCE: Duration = Duration::from_secs(5);

/// A request.
pub struct Call {
    account: AccountId,
    method: &'static str,
    path: String,
    headers: Vec<(String, String)>,
    body: String,
}

/// A whole response.
pub struct Answer {
    /// Below 500.
    pub status: u16,
    /// With its quotes.
    pub etag: Option<String>,
    /// For a refusal, its reason.
    pub body: String,
}

impl Call {
    /// Without header fields and body.
    pub fn new(account: AccountId, method: &'static str, path: &str) -> Call {
        Call { account, method, path: path.to_owned(), headers: Vec::new(), body: String::new() }
    }

    /// Adds a header field, whose name is in lower case.
    pub fn with(mut self, name: &str, value: &str) -> Call {
        self.headers.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Sets the body.
    pub fn with_body(self, body: String) -> Call {
        Call { body, ..self }
    }

    /// `None` when the outcome is unknown: the change may also be made later (I8). Any other status than the
    /// `expected` ones is a violation, and gives `None` too.
    pub async fn send(&self, world: &Arc<World>, expected: &[u16]) -> Option<Answer> {
        let Call { account, method, path, headers, body } = self;
        let request = Request::parse(method, path, headers, body.clone().into()).expect("the request is valid");
        let client = JmapClient { world: world.clone(), machine: world.any_machine(), account: *account };
        let answer = client.ask(PATIENCE, |mailboxes, user| {
            Box::pin(async move {
                let backend = DavBackend { outbox: outbox(mailboxes.proposer()), mailboxes };
                let response = backend.answer(Some(&user), request).await;
                match response {
                    Ok(response) => receive(response).await,
                    Err(error) => Some(Answer { status: error.status(), etag: None, body: error.to_string() }),
                }
            })
        });
        let answer: Answer = answer.await?;
        if answer.status >= 500 {
            return None;
        }
        world.book.lock().commands += 1;
        if !expected.contains(&answer.status) {
            world.violation(format!("dav: {method} {path} was answered with {} {:.200}", answer.status, answer.body));
            return None;
        }
        Some(answer)
    }
}

/// `None` when the body breaks off.
async fn receive(response: DavResponse) -> Option<Answer> {
    let etag = response.header("etag").map(str::to_owned);
    let DavResponse { status, mut body, rest, .. } = response;
    if let Some(mut rest) = rest {
        while let Some(piece) = rest.next().await {
            body.extend(piece.ok()?);
        }
    }
    Some(Answer { status, etag, body: String::from_utf8_lossy(&body).into_owned() })
}
