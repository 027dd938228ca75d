//! One request as its handler sees it, and the only way from a handler to the admin service.

use super::ApiServices;
use super::problem::{Kind, Problem};
use axum::body::Bytes;
use axum::http::request::Parts;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::{AddressChange, AdminCommand, AdminReply, Caller, Command, Risk};
use mail_api::gate::{Assurance, GateError, Identity};
use std::net::IpAddr;
use std::str::FromStr;
use std::sync::mpsc;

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
