//! One request from its header to its response: the login, a place, the body, and the record in metrics and log.

use super::admission::{Admission, Place};
use super::{DavBackend, whole};
use crate::limits::dav::SENDING_RETRY_SECONDS;
use bytes::Bytes;
use cluster::runtime::Instant;
use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt, stream};
use mail_api::dav::{DavLogin, DavRequest, DavResponse, DavService};
use mail_api::mail::Content;
use mail_core::accounts::Account;
use mail_core::ids::SessionId;
use mail_core::metrics::Metrics;
use mail_logins::auth::logins::Client;
use mail_logins::auth::passwords::{AuthError, Grant, Passwords};
use model::AccountId;
use protocols_base::sasl::{Mechanism, typed_password};
use protocols_dav::response::COMPLIANCE;
use protocols_dav::{Error, Headers, Method, Path, Request, Response, Service, User};
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// Its name among the protocols of an app password.
const PROTOCOL: &str = "dav";
const UNAUTHORIZED: u16 = 401;

/// The [`DavService`] of a node.
pub struct DavServer {
    backend: DavBackend,
    passwords: Passwords,
    metrics: Arc<Metrics>,
    admission: Admission,
    /// Numbers requests in the log, apart from sessions and JMAP's logins.
    requests: AtomicU64,
}

impl DavServer {
    /// One for a node: it counts the requests that run.
    pub fn new(backend: DavBackend, passwords: Passwords, metrics: Arc<Metrics>) -> DavServer {
        DavServer { backend, passwords, metrics, admission: Admission::default(), requests: AtomicU64::new(2 << 48) }
    }

    async fn log_in(&self, session: SessionId, peer: IpAddr, login: DavLogin) -> Result<(Account, Grant), AuthError> {
        let client = |mechanism| Client { protocol: PROTOCOL, mechanism, session, peer };
        let (account, grant) = match login {
            DavLogin::Password(name, password) => {
                let password = typed_password(&password).map_err(|_| AuthError::BadCredentials)?;
                self.passwords.identify(&client(Mechanism::Plain), &name, &password).await?
            }
            DavLogin::Token(token) => self.passwords.by_bearer(&client(Mechanism::OauthBearer), &token).await?,
        };
        self.passwords.last_logins.note(&grant);
        Ok((account, grant))
    }

    /// Names the user in `account`, for the log.
    async fn serve_user(
        &self,
        session: SessionId,
        mut request: DavRequest,
        account: &mut Option<String>,
    ) -> Result<DavResponse, Error> {
        let login = request.login.take().ok_or_else(|| Error::Status(UNAUTHORIZED, "A login is required.".into()))?;
        let (user, grant) = self.log_in(session, request.peer, login).boxed().await.map_err(not_logged_in)?;
        *account = Some(user.address.clone());
        let watch = self.passwords.watch(&grant);
        let response = tokio::select! {
            biased;
            reason = watch.clone().revoked() => Err(Error::Status(UNAUTHORIZED, reason.text().to_owned())),
            response = self.admit_and_answer(&user, request).boxed() => response,
        };
        let response = response?;
        Ok(DavResponse { rest: response.rest.map(|rest| watch.guard(rest)), ..response })
    }

    async fn admit_and_answer(&self, user: &Account, request: DavRequest) -> Result<DavResponse, Error> {
        let DavRequest { method, path, headers, body, .. } = request;
        let request = Request::parse(&method, &path, &headers, Bytes::new())?;
        self.admit(user, request, &headers, body).await
    }

    async fn admit(
        &self,
        user: &Account,
        request: Request,
        headers: &[(String, String)],
        body: Content,
    ) -> Result<DavResponse, Error> {
        let (place, body) = self.admission.admit(user.id, &request, headers, body).await?;
        Ok(holding(place, self.backend.answer(Some(user), Request { body, ..request }).await?))
    }

    /// Exports a calendar for a user whom JMAP has logged in, or imports `file` into it.
    pub(crate) async fn serve_file(
        &self,
        user: &Account,
        (owner, id): (AccountId, String),
        file: Option<Content>,
    ) -> DavResponse {
        let serving = async {
            let segment = self.backend.segment(user, owner, id).await?;
            let path = Path::Collection(Service::Calendars, User::Id(user.id), segment);
            let method = if file.is_some() { Method::Post } else { Method::Get };
            let headers = Headers { content_type: Some("text/calendar".to_owned()), ..Headers::default() };
            let request = Request { method, path, headers, body: Bytes::new() };
            self.admit(user, request, &[], file.unwrap_or_else(|| stream::empty().boxed())).await
        };
        serving.await.unwrap_or_else(|error: Error| refused(&error))
    }

    async fn serve_published(&self, request: DavRequest) -> Result<DavResponse, Error> {
        let DavRequest { method, path, headers, .. } = request;
        let request = Request::parse(&method, &path, &headers, Bytes::new())?;
        let place = self.admission.admit_anonymous().await?;
        Ok(holding(place, self.backend.answer(None, request).await?))
    }
}

impl DavService for DavServer {
    fn serve(&self, request: DavRequest) -> BoxFuture<'_, DavResponse> {
        async move {
            let (started, session) = (Instant::now(), SessionId(self.requests.fetch_add(1, Ordering::Relaxed)));
            let (peer, known, mut account) = (request.peer, Method::parse(&request.method), None);
            // A link's secret stays out of the log (I14), also when the rest of its path is wrong.
            let (path, served) = match Path::parse(&request.path) {
                Some(Path::Published(..)) => (None, self.serve_published(request).await),
                parsed => (parsed.map(|path| path.href()), self.serve_user(session, request, &mut account).await),
            };
            let response = served.unwrap_or_else(|error| refused(&error));
            let (method, status, elapsed) = (known.map_or("other", Method::name), response.status, started.elapsed());
            self.metrics.dav_requests.increment((method, class(status)));
            self.metrics.dav_duration.observe(elapsed);
            let duration_ms = u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX);
            // Every device polls every few minutes.
            if account.is_none() || (known.is_some_and(Method::is_read) && status < 500) {
                tracing::debug!(%session, %peer, account, method, path, status, duration_ms, "DAV request");
            } else {
                tracing::info!(%session, %peer, account, method, path, status, duration_ms, "DAV request");
            }
            response
        }
        .boxed()
    }
}

/// Keeps a request's place until its response has ended.
fn holding(place: Place, response: DavResponse) -> DavResponse {
    let hold = move |piece| {
        let _held = &place;
        piece
    };
    DavResponse { rest: response.rest.map(|rest| rest.map(hold).boxed()), ..response }
}

fn not_logged_in(error: AuthError) -> Error {
    match error {
        AuthError::BadCredentials | AuthError::AppPassword => Error::Status(UNAUTHORIZED, error.to_string()),
        AuthError::Disabled => Error::Status(403, error.to_string()),
        AuthError::Unavailable => Error::Unavailable,
    }
}

fn refused(error: &Error) -> DavResponse {
    let Response { head, body } = error.response();
    let head = match head.status {
        // Clients look for `DAV` with an OPTIONS before they log in.
        UNAUTHORIZED => {
            head.with("www-authenticate", "Basic realm=\"mail\", charset=\"UTF-8\"").with("dav", COMPLIANCE)
        }
        429 => head.with("retry-after", SENDING_RETRY_SECONDS.to_string()),
        _ => head,
    };
    whole(Response { head, body })
}

fn class(status: u16) -> &'static str {
    match status {
        ..300 => "2xx",
        300..400 => "3xx",
        400..500 => "4xx",
        _ => "5xx",
    }
}
