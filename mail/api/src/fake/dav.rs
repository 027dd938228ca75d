//! The fake node echoes DAV requests. It streams the response for `/dav/long`, and breaks that for `/dav/broken`.

use super::{FakeNode, PASSWORD, TOKEN};
use crate::dav::{DavLogin, DavRequest, DavResponse, DavService};
use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt, TryStreamExt, stream};
use std::io;

impl DavService for FakeNode {
    fn serve(&self, request: DavRequest) -> BoxFuture<'_, DavResponse> {
        async move {
            let DavRequest { login, method, path, headers, body, .. } = request;
            let is_known = match login {
                Some(DavLogin::Password(_, password)) => password == PASSWORD,
                Some(DavLogin::Token(token)) => token.starts_with(TOKEN),
                None => false,
            };
            if !is_known {
                let headers = vec![("WWW-Authenticate".to_owned(), "Basic".to_owned())];
                return DavResponse { status: 401, headers, body: Vec::new(), rest: None };
            }
            let names = Vec::from_iter(headers.into_iter().map(|(name, _)| name)).join(",");
            let mut echo = format!("{method} {path} {names} ").into_bytes();
            echo.extend(body.try_concat().await.unwrap_or_default());
            let more = || Ok(b" more".to_vec());
            let rest = match path.as_str() {
                "/dav/long" => Some(stream::iter([more(), more()]).boxed()),
                "/dav/broken" => Some(stream::iter([more(), Err(io::Error::other("no quorum"))]).boxed()),
                _ => None,
            };
            DavResponse { status: 207, headers: vec![("DAV".to_owned(), "1".to_owned())], body: echo, rest }
        }
        .boxed()
    }
}
