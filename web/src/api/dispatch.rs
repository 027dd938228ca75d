//! Serves the declared routes: authenticates, reads the body, runs the handler and writes the response.
//!
//! A [`Call`] is one request as its handler sees it, and the only way from a handler to the admin service.

use super::problem::{Kind, Problem};
use super::route::{Body, Route};
use super::{ApiServices, PREFIX, access, openapi};
use crate::auth::login::is_own_page;
use crate::handler::Mail;
use crate::limits::API_REQUESTS_MAX;
use crate::server::listener::Peer;
use axum::Router;
use axum::body::Bytes;
use axum::extract::{ConnectInfo, FromRequestParts, RawPathParams, Request};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{AppendHeaders, IntoResponse, Response};
use axum::routing::{MethodFilter, any, get, on};
use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt};
use mail_api::admin::{AddressChange, AdminCommand, AdminReply, Caller, Command, Risk};
use mail_api::gate::{Assurance, GateError, Identity};
use std::net::IpAddr;
use std::str::FromStr;
use std::sync::{Arc, LazyLock, mpsc};
use tokio::sync::Semaphore;

const JSON: &str = "application/json";

struct Api {
    services: ApiServices,
    authenticated: Arc<Semaphore>,
    /// Separate, so that strangers cannot use up the permits of administrators.
    public: Arc<Semaphore>,
}

/// Everything below `/api`.
pub fn routes(services: ApiServices) -> Router<Mail> {
    static DESCRIPTION: LazyLock<String> =
        LazyLock::new(|| format!("{:#}\n", openapi::document(&super::routes::all())));
    let permits = || Arc::new(Semaphore::new(API_REQUESTS_MAX));
    let api = Arc::new(Api { services, authenticated: permits(), public: permits() });
    let description = async || ([(header::CONTENT_TYPE, JSON)], DESCRIPTION.as_str());
    let mut router = Router::new().route(&format!("{PREFIX}/openapi.json"), get(description));
    for route in super::routes::all() {
        let Ok(method) = MethodFilter::try_from(route.method.clone()) else { continue };
        let (path, api, route) = (format!("{PREFIX}{}", route.path), api.clone(), Arc::new(route));
        let serve = move |ConnectInfo(Peer(peer)): ConnectInfo<Peer>, request: Request| async move {
            ([(header::CACHE_CONTROL, "no-store")], api.serve(&route, peer, request).await)
        };
        router = router.route(&path, on(method, serve));
    }
    let unknown = async || Kind::NotFound.because(format!("no such route; see {PREFIX}/openapi.json"));
    router
        .method_not_allowed_fallback(async || Kind::MethodNotAllowed.because("see the Allow header"))
        .route("/api/{*unknown}", any(unknown))
}

impl Api {
    async fn serve(&self, route: &Route, peer: IpAddr, request: Request) -> Result<Response, Problem> {
        let (cookies, set_cookies) = mpsc::channel();
        let call = self.read(route, peer, request, cookies).await?;
        let permits = if route.is_public { &self.public } else { &self.authenticated };
        let permit = permits.clone().try_acquire_owned();
        let permit = permit.map_err(|_| {
            Kind::Throttled.because(format!("a node runs at most {API_REQUESTS_MAX} requests at a time"))
        })?;
        let running = (route.handler)(call)?;
        // A closed connection drops this future, which must not stop a change halfway.
        let task = tokio::spawn(async move {
            let _permit = permit;
            running.await
        });
        let output = task.await.map_err(|_| Kind::Unavailable.because("the request was interrupted"))??;
        let cookies = AppendHeaders(set_cookies.try_iter().map(|value| (header::SET_COOKIE, value)));
        Ok(match &output[..] {
            b"null" => (StatusCode::NO_CONTENT, cookies).into_response(),
            _ => ([(header::CONTENT_TYPE, JSON)], cookies, output).into_response(),
        })
    }

    async fn read(
        &self,
        route: &Route,
        peer: IpAddr,
        request: Request,
        cookies: mpsc::Sender<String>,
    ) -> Result<Call, Problem> {
        let (mut parts, body) = request.into_parts();
        if !is_own_page(&parts) {
            return Err(Kind::CrossSite.because("pages of other sites cannot use the API"));
        }
        let identity = match route.is_public {
            true => None,
            false => Some(access::authenticate(&*self.services.gate, peer, &parts).await?),
        };
        let parameters = RawPathParams::from_request_parts(&mut parts, &()).await;
        let parameters = parameters.map_err(|error| Kind::InvalidRequest.because(error.body_text()))?;
        let parameters = parameters.iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        let body = read_body(body, route.body_bytes_max).await?;
        if !body.is_empty() {
            check_media_type(route.body, &parts.headers)?;
        }
        Ok(Call { services: self.services.clone(), parts, peer, body, identity, parameters, cookies })
    }
}

async fn read_body(body: axum::body::Body, bytes_max: usize) -> Result<Bytes, Problem> {
    let (mut pieces, mut bytes) = (body.into_data_stream(), Vec::new());
    while let Some(piece) = pieces.next().await {
        bytes.extend_from_slice(&piece.map_err(|_| Kind::InvalidRequest.because("the body is incomplete"))?);
        if bytes.len() > bytes_max {
            return Err(Kind::TooLarge.because(format!("the body can have at most {bytes_max} bytes")));
        }
    }
    Ok(bytes.into())
}

fn check_media_type(body: Body, headers: &HeaderMap) -> Result<(), Problem> {
    let expected = match body {
        Body::None => return Err(Kind::InvalidRequest.because("this route takes no body")),
        Body::Json => JSON,
        Body::File => "application/octet-stream",
    };
    let given = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()?.split(';').next());
    match given.is_some_and(|given| given.trim().eq_ignore_ascii_case(expected)) {
        true => Ok(()),
        false => Err(Kind::UnsupportedMediaType.because(format!("expected Content-Type: {expected}"))),
    }
}

pub struct Call {
    pub services: ApiServices,
    pub parts: Parts,
    /// The client, also behind a trusted proxy.
    pub peer: IpAddr,
    pub body: Bytes,
    /// `None` on a public route.
    pub identity: Option<Identity>,
    /// Of the path, decoded.
    pub parameters: Vec<(String, String)>,
    pub cookies: mpsc::Sender<String>,
}

impl Call {
    /// A parameter of the route's path.
    pub fn path(&self, name: &str) -> String {
        self.parameters.iter().find(|(key, _)| key == name).map(|(_, value)| value.clone()).unwrap_or_default()
    }

    pub fn number<T: FromStr>(&self, name: &str) -> Result<T, Problem> {
        self.path(name).parse().map_err(|_| Kind::NotFound.because(format!("{name}: expected a number")))
    }

    pub fn identity(&self) -> Result<&Identity, Problem> {
        self.identity.as_ref().ok_or_else(|| GateError::Unauthenticated.into())
    }

    pub fn caller(&self) -> Result<Caller, Problem> {
        Ok(self.identity()?.caller.clone())
    }

    /// Adds a `Set-Cookie` field to a successful response.
    pub fn set_cookie(&self, value: String) {
        // The client may have hung up.
        let _ = self.cookies.send(value);
    }

    /// Several commands can share the request's idempotency key, since the service combines it with each.
    pub async fn run<C: Command>(&self, command: C) -> Result<C::Reply, Problem> {
        C::decode(self.send(command.into()).await?).ok_or_else(Problem::unexpected_reply)
    }

    fn send(&self, command: AdminCommand) -> BoxFuture<'_, Result<AdminReply, Problem>> {
        async move {
            if command.describe().risk != Risk::Harmless && self.identity()?.assurance != Assurance::Confirmed {
                let detail = "confirm with your second factor or password, then repeat the request";
                return Err(Kind::ConfirmationRequired.because(detail));
            }
            match self.services.admin.handle(self.caller()?, command).await? {
                AdminReply::Replayed => Err(Problem::Replayed),
                reply => Ok(reply),
            }
        }
        .boxed()
    }

    pub async fn done(&self, command: impl Command) -> Result<(), Problem> {
        self.run(command).await.map(drop)
    }

    /// For commands that change where mail goes.
    pub async fn changed(
        &self,
        command: impl Command<Reply: Into<Option<AddressChange>>>,
    ) -> Result<AddressChange, Problem> {
        Ok(self.run(command).await?.into().unwrap_or_default())
    }
}
