//! Serves the declared routes: authenticates, reads the body, runs the handler and writes the response.

use super::call::Call;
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
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{AppendHeaders, IntoResponse, Response};
use axum::routing::{MethodFilter, any, get, on};
use futures::StreamExt;
use std::net::IpAddr;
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
