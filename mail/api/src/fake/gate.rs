//! The fake node has no administrators.

use super::FakeNode;
use crate::AdminAccess;
use crate::admin::{AdminError, AuditItem, Caller, Credential};
use crate::gate::{AdminGate, Cookies, GateError, Identity, Proof};
use crate::mail::LogIn;
use futures::FutureExt;
use futures::future::{BoxFuture, err, ok};
use std::net::IpAddr;

impl AdminAccess for FakeNode {
    fn identify<'a>(&'a self, _: Credential<'a>) -> BoxFuture<'a, Result<Option<Caller>, AdminError>> {
        ok(None).boxed()
    }

    fn openings<'a>(&'a self, _: &'a str) -> BoxFuture<'a, Result<Vec<AuditItem>, AdminError>> {
        ok(Vec::new()).boxed()
    }
}

impl AdminGate for FakeNode {
    fn admits(&self, _: IpAddr) -> bool {
        true
    }

    fn would_exclude(&self, _: IpAddr, _: &[String]) -> bool {
        false
    }

    fn by_token<'a>(&'a self, _: IpAddr, _: &'a str) -> BoxFuture<'a, Result<Identity, GateError>> {
        err(GateError::Unauthenticated).boxed()
    }

    fn by_cookies<'a>(&'a self, _: &'a Cookies) -> BoxFuture<'a, Result<Identity, GateError>> {
        err(GateError::NoRole).boxed()
    }

    fn confirm<'a>(&'a self, _: IpAddr, _: &'a str, _: Proof) -> BoxFuture<'a, Result<String, GateError>> {
        err(GateError::NoRole).boxed()
    }

    fn open_emergency(&self, _: IpAddr, _: LogIn) -> BoxFuture<'_, Result<String, GateError>> {
        err(GateError::NoRole).boxed()
    }

    fn openings_of<'a>(&'a self, _: &'a str) -> BoxFuture<'a, Result<Vec<AuditItem>, GateError>> {
        ok(Vec::new()).boxed()
    }
}
