//! The declaration of a route. The types of its handler give both the parsing and the description, and are then erased.

use super::dispatch::Call;
use super::openapi::Schemas;
use super::problem::{Kind, Problem};
use crate::limits::API_REQUEST_BYTES_MAX;
use axum::extract::Query;
use axum::http::Method;
use futures::future::BoxFuture;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

/// Resolves to JSON, which is `null` for a response without content.
type Running = BoxFuture<'static, Result<Vec<u8>, Problem>>;
type Describe = fn(&mut Schemas) -> Option<Value>;

pub struct Route {
    pub method: Method,
    /// Below the prefix, with `{parameters}`.
    pub path: &'static str,
    /// The `operationId`.
    pub id: &'static str,
    pub summary: &'static str,
    pub body: Body,
    pub body_bytes_max: usize,
    pub is_public: bool,
    pub input: Describe,
    pub output: Describe,
    pub handler: Box<dyn Fn(Call) -> Result<Running, Problem> + Send + Sync>,
}

/// The body of a request. The handler's input is the body if that is JSON, and the query otherwise.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Body {
    None,
    Json,
    File,
}

/// The input of a route that takes none.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Nothing {}

/// A page of a list.
#[derive(Serialize)]
pub struct Items<T> {
    pub items: Vec<T>,
    pub next: Option<String>,
}

/// An input or output.
pub trait Described {
    /// Its JSON schema; `None` when it has no content.
    fn describe(schemas: &mut Schemas) -> Option<Value>;
}

impl<T: ToSchema> Described for T {
    fn describe(schemas: &mut Schemas) -> Option<Value> {
        (T::name() != <()>::name()).then(|| schemas.add(&T::name(), T::schema(), T::schemas))
    }
}

impl Described for Nothing {
    fn describe(_: &mut Schemas) -> Option<Value> {
        None
    }
}

impl<T: Described> Described for Items<T> {
    fn describe(schemas: &mut Schemas) -> Option<Value> {
        T::describe(schemas).map(page_of)
    }
}

fn page_of(item: Value) -> Value {
    let next = json!({ "type": ["string", "null"], "description": "The `cursor` of the next page; null at the end." });
    let properties = json!({ "items": { "type": "array", "items": item }, "next": next });
    json!({ "type": "object", "required": ["items", "next"], "properties": properties })
}

impl<T> Items<T> {
    /// The only page.
    pub fn all(items: Vec<T>) -> Items<T> {
        Items { items, next: None }
    }
}

impl Route {
    /// Callers are not authenticated.
    pub fn public(self) -> Route {
        Route { is_public: true, ..self }
    }

    pub fn body_limit(self, body_bytes_max: usize) -> Route {
        Route { body_bytes_max, ..self }
    }
}

macro_rules! constructors {
    ($($name:ident: $method:ident, $body:ident, $parse:ident;)*) => {$(
        pub fn $name<I, O, F>(
            path: &'static str,
            id: &'static str,
            summary: &'static str,
            handler: impl Fn(Call, I) -> F + Send + Sync + 'static,
        ) -> Route
        where
            I: DeserializeOwned + Described,
            O: Serialize + Described + 'static,
            F: Future<Output = Result<O, Problem>> + Send + 'static,
        {
            Route {
                method: Method::$method,
                path,
                id,
                summary,
                body: Body::$body,
                body_bytes_max: API_REQUEST_BYTES_MAX,
                is_public: false,
                input: I::describe,
                output: O::describe,
                handler: Box::new(move |call| {
                    let input = $parse(&call)?;
                    Ok(serialized(Box::pin(handler(call, input))))
                }),
            }
        }
    )*};
}

constructors! {
    get: GET, None, from_query;
    delete: DELETE, None, from_query;
    post: POST, Json, from_body;
    put: PUT, Json, from_body;
    patch: PATCH, Json, from_body;
    upload: POST, File, from_query;
}

fn serialized<O: Serialize + 'static>(output: BoxFuture<'static, Result<O, Problem>>) -> Running {
    Box::pin(async { serde_json::to_vec(&output.await?).map_err(|error| Kind::Internal.because(error.to_string())) })
}

fn from_query<I: DeserializeOwned>(call: &Call) -> Result<I, Problem> {
    match Query::try_from_uri(&call.parts.uri) {
        Ok(Query(input)) => Ok(input),
        Err(error) => Err(Kind::InvalidRequest.because(error.body_text())),
    }
}

fn from_body<I: DeserializeOwned>(call: &Call) -> Result<I, Problem> {
    let Nothing {} = from_query(call)?;
    serde_json::from_slice(object(&call.body)?).map_err(|error| Kind::InvalidRequest.because(error.to_string()))
}

/// Skips a byte order mark (RFC 8259 section 8.1), and refuses arrays, which serde would read as structs.
fn object(body: &[u8]) -> Result<&[u8], Problem> {
    let body = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body);
    match body.trim_ascii_start().first() {
        None => Ok(b"{}"),
        Some(b'{') => Ok(body),
        Some(_) => Err(Kind::InvalidRequest.because("expected a JSON object in UTF-8")),
    }
}
