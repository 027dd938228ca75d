//! The page behind a link in a Junk digest. It needs neither a login nor scripts. GET changes nothing, because scanners
//! follow the links in mail.

use crate::handler::Mail;
use axum::Router;
use axum::extract::{Path, State};
use axum::http::{StatusCode, header};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use mail_api::junk_link::{FOLDER, LinkRefusal, Whereabouts};
use quick_xml::escape::escape;

/// Unlike the port's default, it lets the form be sent.
const POLICY: &str =
    "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";
const STYLE: &str = ":root{color-scheme:light dark}body{font:1rem/1.5 system-ui;max-width:36rem;margin:3rem auto;\
                     padding:0 1rem;overflow-wrap:anywhere}dt{font-weight:bold}button{font:inherit;padding:.5rem 1rem}";
const UNDELETE: &str = "Deleted mail can be restored for a while, unless that is switched off on this server: use \
                        webmail, or ask your administrator to run <code>mailnode undelete</code>.";

/// `/junk/TOKEN`.
pub fn routes() -> Router<Mail> {
    Router::new().route(&format!("{FOLDER}{{token}}"), get(show).post(rescue))
}

async fn show(State(mail): State<Mail>, Path(token): Path<String>) -> Response {
    page(mail.junk_link(&token, false).await)
}

async fn rescue(State(mail): State<Mail>, Path(token): Path<String>) -> Response {
    page(mail.junk_link(&token, true).await)
}

fn page(found: Result<Whereabouts, LinkRefusal>) -> Response {
    let paragraph = |text: &str| format!("<p>{text}</p>");
    let (status, title, content) = match found {
        Ok(Whereabouts::Junk { from, subject }) => {
            let (from, subject) = (escape(from.as_str()), escape(subject.as_str()));
            let form = format!(
                "<dl><dt>From</dt><dd><bdi>{from}</bdi></dd><dt>Subject</dt><dd><bdi>{subject}</bdi></dd></dl>\
                 <p>The spam filter will learn that this message is not spam.</p>\
                 <form method=\"post\"><button>Move to inbox</button></form>"
            );
            (StatusCode::OK, "Move this message to your inbox?", form)
        }
        Ok(Whereabouts::Inbox) => (
            StatusCode::OK,
            "The message is in your inbox",
            paragraph("Your mail program gets it with its next check."),
        ),
        Ok(Whereabouts::Unforwarded) => {
            let text = paragraph(
                "It is in the inbox of an account whose mail is forwarded, but has not reached everybody who gets \
                 that mail. If you see this page again at once, it cannot be sent now: try again tomorrow.",
            );
            (StatusCode::OK, "Forward this message?", text + "<form method=\"post\"><button>Forward</button></form>")
        }
        Ok(Whereabouts::Forwarded) => {
            let text = "Everybody who gets this account's mail has a copy, or one is on its way. If a copy cannot be \
                        delivered, this page offers to forward it again.";
            (StatusCode::OK, "The message is in the account's inbox", paragraph(text))
        }
        Ok(Whereabouts::Elsewhere) => {
            let text = "It was moved to another folder. You can find it in webmail or an IMAP client.";
            (StatusCode::OK, "The message is no longer in Junk", paragraph(text))
        }
        Ok(Whereabouts::Gone) => {
            let text = paragraph("It has expired or was deleted, perhaps by your mail program after fetching it.");
            (StatusCode::GONE, "The message is no longer on the server", text + &paragraph(UNDELETE))
        }
        Err(LinkRefusal::Expired) => {
            let text = paragraph("If the message is still in Junk, move it in webmail or ask your administrator.");
            (StatusCode::GONE, "This link has expired", text + &paragraph(UNDELETE))
        }
        Err(LinkRefusal::Invalid) => {
            let text = "Check that you have copied all of it. Links also end when their account is disabled or removed, \
                        or its forwarding changes.";
            (StatusCode::NOT_FOUND, "This link is not valid", paragraph(text))
        }
        Err(LinkRefusal::Unavailable) => {
            (StatusCode::SERVICE_UNAVAILABLE, "The mailbox is unavailable", paragraph("Try again in a few minutes."))
        }
    };
    let html = format!(
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"robots\" content=\"noindex\">\
         <meta name=\"viewport\" content=\"width=device-width\"><title>{title}</title><style>{STYLE}</style>\
         <main><h1>{title}</h1>{content}</main></html>\n"
    );
    (status, [(header::CACHE_CONTROL, "no-store"), (header::CONTENT_SECURITY_POLICY, POLICY)], Html(html))
        .into_response()
}

#[cfg(test)]
mod tests {
    use crate::router::tests::{ask_as, node};
    use axum::body::Body;
    use axum::http::Request;

    #[tokio::test]
    async fn only_post_moves_and_the_senders_text_is_escaped() {
        for (method, path, status, text) in [
            ("GET", "/junk/valid", 200, "&lt;b&gt;offer"),
            ("POST", "/junk/valid", 200, "is in your inbox"),
            ("GET", "/junk/gone", 410, "mailnode undelete"),
            ("POST", "/junk/other", 404, "not valid"),
        ] {
            let request = Request::builder().method(method).uri(path).body(Body::empty()).unwrap();
            let (got, headers, body) = ask_as(node().await, None, request).await;
            assert!(got == status && body.contains(text), "{method} {path}: {got} {body}");
            assert!(headers["content-security-policy"].to_str().unwrap().contains("form-action 'self'"));
        }
    }
}
