//! A folder as one mbox file. Messages are read one after the other while the file is sent, so that its size has no bound.

use crate::auth::login::User;
use crate::handler::{Mail, respond};
use crate::jmap::download::dispose;
use crate::limits::EXPORT_PAGE;
use axum::Router;
use axum::body::Body;
use axum::extract::Path;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use futures::stream::{self, BoxStream};
use futures::{StreamExt, TryStreamExt};
use mail_api::mail::{Content, MailAccount};
use protocols_base::mbox::{self, Quoting};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::VecDeque;
use std::io;
use std::sync::Arc;

const USING: [&str; 2] = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];

pub fn routes() -> Router<Mail> {
    Router::new().route("/export/{account}/{mailbox}/{name}", get(export))
}

/// An Email as far as the file needs it.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Item {
    id: String,
    blob_id: String,
    received_at: String,
    #[serde(default)]
    size: u64,
    #[serde(default)]
    keywords: Map<String, Value>,
    #[serde(default)]
    from: Option<Vec<Address>>,
}

#[derive(Deserialize)]
struct Address {
    email: String,
}

/// What is left to be written.
struct Writing {
    account: Arc<dyn MailAccount>,
    owner: String,
    mailbox: String,
    /// The oldest first.
    left: VecDeque<Item>,
    /// The Emails of the page that was read last.
    page: Vec<String>,
}

/// The page was not read.
enum Trouble {
    /// The folder is not there for this user, or the Email behind which the page begins has left it.
    Gone,
    Other(Box<Response>),
}

async fn export(
    User(account): User,
    Path((owner, mailbox, name)): Path<(String, String, String)>,
) -> Result<Response, Response> {
    let mut writing = Writing { account, owner, mailbox, left: VecDeque::new(), page: Vec::new() };
    writing.start().await.map_err(|trouble| match trouble {
        Trouble::Gone => (StatusCode::NOT_FOUND, "folder not found\n").into_response(),
        Trouble::Other(response) => *response,
    })?;
    let messages = stream::try_unfold(writing, Writing::next);
    let mut response = Body::from_stream(messages.try_flatten()).into_response();
    let headers = response.headers_mut();
    // RFC 4155 section 4.
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/mbox"));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    dispose(headers, "attachment", &name);
    Ok(response)
}

type Message = BoxStream<'static, io::Result<Vec<u8>>>;

impl Trouble {
    /// By the type of a method's error.
    fn of(error: Option<&str>) -> Trouble {
        if matches!(error, Some("anchorNotFound" | "accountNotFound" | "invalidArguments")) {
            return Trouble::Gone;
        }
        let text = "cannot read the folder right now\n";
        Trouble::Other(Box::new((StatusCode::SERVICE_UNAVAILABLE, text).into_response()))
    }
}

impl Writing {
    /// Reads the first page. A query finds no difference between an empty folder and a missing one.
    async fn start(&mut self) -> Result<(), Trouble> {
        self.read(None).await?;
        if self.page.is_empty() { self.check_readable().await } else { Ok(()) }
    }

    /// The next message that is still there.
    async fn next(mut self) -> io::Result<Option<(Message, Writing)>> {
        loop {
            let Some(item) = self.left.pop_front() else {
                if self.page.len() < EXPORT_PAGE {
                    return Ok(None);
                }
                self.turn().await?;
                continue;
            };
            let found = self.account.clone().download(self.owner.clone(), item.blob_id.clone(), None).await?;
            if let Some(blob) = found {
                return Ok(Some((message(&item, blob.content), self)));
            }
            // A message may have been deleted meanwhile. If the folder is no longer shared, the download must fail.
            self.check_readable().await.map_err(|_| io::Error::other("the folder is no longer readable"))?;
        }
    }

    async fn check_readable(&self) -> Result<(), Trouble> {
        let get = json!({ "accountId": self.owner, "ids": [self.mailbox], "properties": ["myRights"] });
        let request = json!({ "using": USING, "methodCalls": [["Mailbox/get", get, "folder"]] });
        let answer = self.account.clone().request(request.to_string().into_bytes()).await;
        let response: Value = serde_json::from_slice(&answer.body).unwrap_or_default();
        let got = &response["methodResponses"][0][1];
        if !got["list"].is_array() {
            return Err(Trouble::of(got["type"].as_str()));
        }
        if got["list"][0]["myRights"]["mayReadItems"] == true { Ok(()) } else { Err(Trouble::Gone) }
    }

    /// Reads the next page. It begins behind the last Email of this one that is still in the folder.
    async fn turn(&mut self) -> io::Result<()> {
        for id in std::mem::take(&mut self.page).iter().rev() {
            match self.read(Some(id)).await {
                Ok(()) => return Ok(()),
                Err(Trouble::Gone) => {}
                Err(Trouble::Other(_)) => break,
            }
        }
        // A broken download says that something is missing; a shorter file would not.
        Err(io::Error::other("the folder is no longer readable"))
    }

    async fn read(&mut self, behind: Option<&str>) -> Result<(), Trouble> {
        let mut query = json!({
            "accountId": self.owner,
            "filter": { "inMailbox": self.mailbox },
            "sort": [{ "property": "receivedAt", "isAscending": true }],
            "limit": EXPORT_PAGE,
        });
        if let Some(id) = behind {
            query["anchor"] = json!(id);
            query["anchorOffset"] = json!(1);
        }
        let ids = json!({ "resultOf": "query", "name": "Email/query", "path": "/ids" });
        let properties = ["id", "blobId", "receivedAt", "size", "keywords", "from"];
        let request = json!({
            "using": USING,
            "methodCalls": [
                ["Email/query", query, "query"],
                ["Email/get", { "accountId": self.owner, "#ids": ids, "properties": properties }, "emails"],
            ],
        });
        let answer = self.account.clone().request(request.to_string().into_bytes()).await;
        if answer.status != 200 {
            return Err(Trouble::Other(Box::new(respond(answer))));
        }
        let response: Value = serde_json::from_slice(&answer.body).unwrap_or_default();
        let calls = response["methodResponses"].as_array().into_iter().flatten();
        let Some(got) = calls.clone().find(|call| call[0] == "Email/get") else {
            let mut errors = calls.filter_map(|call| call[1]["type"].as_str());
            return Err(Trouble::of(errors.next()));
        };
        let items = got[1]["list"].as_array().into_iter().flatten();
        self.left = items.filter_map(|item| Item::deserialize(item).ok()).collect();
        self.page = self.left.iter().map(|item| item.id.clone()).collect();
        Ok(())
    }
}

/// One message with what is before and behind it.
fn message(item: &Item, content: Content) -> Message {
    let sender = item.from.iter().flatten().next().map_or("", |from| from.email.as_str());
    let begins = mbox::separator(sender, &item.received_at) + &mbox::status(&item.keywords, false, item.size);
    let lines = stream::try_unfold((content, Some(Quoting::default())), |(mut content, quoting)| async {
        let Some(mut quoting) = quoting else { return Ok(None) };
        Ok(Some(match content.try_next().await? {
            Some(piece) => (quoting.push(&piece), (content, Some(quoting))),
            None => (quoting.finish(), (content, None)),
        }))
    });
    stream::iter([Ok(begins.into_bytes())]).chain(lines).boxed()
}

#[cfg(test)]
mod tests {
    use crate::router::tests::{ask_as, node};
    use axum::body::Body;
    use axum::http::Request;
    use mail_api::fake::PASSWORD;

    #[tokio::test]
    async fn a_folder_is_one_file() {
        let get = || Request::get("/export/A1/M1/My%20mail.mbox").body(Body::empty()).unwrap();
        let (status, headers, text) = ask_as(node().await, Some(PASSWORD), get()).await;
        assert_eq!((status, &headers["content-type"]), (200, &"application/mbox".parse().unwrap()));
        assert_eq!(headers["content-disposition"], "attachment; filename*=UTF-8''My%20mail.mbox");
        let header = "From bob@example.org Fri Jan  2 03:04:05 2026\nStatus: RO\nX-Status: F\nX-Mailnode-Size: 0\n";
        assert_eq!(text, format!("{header}content\n\n"));
        assert_eq!(ask_as(node().await, None, get()).await.0, 401);
    }
}
