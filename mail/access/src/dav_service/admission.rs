//! Bounds the requests that run, and their bodies in memory, for each account and for the node (I9).

use super::import::is_import;
use crate::limits::dav::{
    ADMISSION_TIMEOUT, BODY_TIMEOUT, IMPORT_BYTES_MAX, IMPORTS_MAX, LARGE_BODIES_MAX, LARGE_BODIES_PER_ACCOUNT_MAX,
    PLAIN_BODY_BYTES_MAX, PUBLISHED_REQUESTS_MAX, REQUESTS_MAX, REQUESTS_PER_ACCOUNT_MAX, SMALL_BODY_BYTES_MAX,
};
use bytes::Bytes;
use cluster::runtime::timeout;
use futures::StreamExt;
use mail_api::mail::Content;
use mail_mailbox::{Turn, Turns};
use model::AccountId;
use protocols_dav::limits::dav::XML_BYTES_MAX;
use protocols_dav::{Error, Method, Name, Path, Request, Service};
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The share that all requests without a login count against. Account ids begin at 1.
pub(super) const ANONYMOUS: AccountId = AccountId(0);

pub(super) struct Admission {
    requests: Pool,
    large_bodies: Pool,
    published: Pool,
    imports: Pool,
}

struct Pool {
    accounts: Turns,
    node: Arc<Semaphore>,
}

/// What a request holds; given back when dropped.
pub(super) struct Place(Vec<(Turn, OwnedSemaphorePermit)>);

impl Default for Admission {
    fn default() -> Admission {
        let pool = |each, all| Pool { accounts: Turns::new(each), node: Arc::new(Semaphore::new(all)) };
        Admission {
            requests: pool(REQUESTS_PER_ACCOUNT_MAX, REQUESTS_MAX),
            large_bodies: pool(LARGE_BODIES_PER_ACCOUNT_MAX, LARGE_BODIES_MAX),
            published: pool(PUBLISHED_REQUESTS_MAX, PUBLISHED_REQUESTS_MAX),
            imports: pool(1, IMPORTS_MAX),
        }
    }
}

impl Pool {
    async fn take(&self, account: AccountId) -> Result<(Turn, OwnedSemaphorePermit), Error> {
        let both = async {
            let turn = self.accounts.take(account).await;
            Some((turn, self.node.clone().acquire_owned().await.ok()?))
        };
        timeout(ADMISSION_TIMEOUT, both).await.ok().flatten().ok_or(Error::Unavailable)
    }
}

impl Admission {
    /// Waits for a place, and reads the body. One that announces too many bytes is refused before either.
    pub async fn admit(
        &self,
        account: AccountId,
        request: &Request,
        headers: &[(String, String)],
        body: Content,
    ) -> Result<(Place, Bytes), Error> {
        let length = headers.iter().find(|(name, _)| name == "content-length");
        check_size(request, length.and_then(|(_, value)| value.trim().parse().ok()).unwrap_or(0))?;
        let mut place = Place(vec![self.requests.take(account).await?]);
        let received = timeout(BODY_TIMEOUT, self.receive(account, request, body, &mut place)).await;
        let body = received.map_err(|_| Error::Status(408, "The request's body took too long.".to_owned()))??;
        if is_import(request) {
            place.0.push(self.imports.take(account).await?);
        }
        Ok((place, body))
    }

    pub async fn admit_anonymous(&self) -> Result<Place, Error> {
        Ok(Place(vec![self.published.take(ANONYMOUS).await?]))
    }

    async fn receive(
        &self,
        account: AccountId,
        request: &Request,
        mut body: Content,
        place: &mut Place,
    ) -> Result<Bytes, Error> {
        let mut bytes = Vec::new();
        while let Some(piece) = body.next().await {
            let piece = piece.map_err(|_| Error::bad_request("The request's body is incomplete."))?;
            let size = bytes.len().saturating_add(piece.len());
            check_size(request, size)?;
            if bytes.len() <= SMALL_BODY_BYTES_MAX && size > SMALL_BODY_BYTES_MAX {
                place.0.push(self.large_bodies.take(account).await?);
            }
            bytes.extend_from_slice(&piece);
        }
        Ok(Bytes::from(bytes))
    }
}

fn check_size(request: &Request, size: usize) -> Result<(), Error> {
    let bytes_max = match request.method {
        Method::Put => RESOURCE_BYTES_MAX,
        // A multiget may name every member of a collection.
        Method::Report => XML_BYTES_MAX,
        _ if is_import(request) => IMPORT_BYTES_MAX,
        _ => PLAIN_BODY_BYTES_MAX,
    };
    if size <= bytes_max {
        return Ok(());
    }
    let text = format!("The body of {} can have at most {bytes_max} bytes.", request.method.name());
    Err(match (request.method, &request.path) {
        (Method::Put, Path::Resource(Service::AddressBooks, ..)) => {
            Error::precondition(413, Name::carddav("max-resource-size"), text)
        }
        (Method::Put, _) => Error::precondition(413, Name::caldav("max-resource-size"), text),
        _ => Error::Status(413, text),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::stream;

    async fn admit(admission: &Admission, account: u64, method: &str, size: usize) -> Result<Place, u16> {
        let request = Request::parse(method, "/dav/calendars/a@b.example/calendar/a.ics", &[], Bytes::new()).unwrap();
        let body = stream::iter([Ok(vec![0; size / 2]), Ok(vec![0; size - size / 2])]).boxed();
        let admitted = admission.admit(AccountId(account), &request, &[], body).await;
        admitted.map(|(place, _)| place).map_err(|error| error.status())
    }

    #[tokio::test(start_paused = true)]
    async fn large_bodies_of_one_account_hold_up_neither_its_small_ones_nor_other_accounts() {
        let (admission, large, mut held) = (Admission::default(), SMALL_BODY_BYTES_MAX + 1, Vec::new());
        for _ in 0..LARGE_BODIES_PER_ACCOUNT_MAX {
            held.push(admit(&admission, 1, "PUT", large).await.unwrap());
        }
        assert_eq!(admit(&admission, 1, "PUT", large).await.err(), Some(503));
        assert!(admit(&admission, 1, "PUT", 10).await.is_ok() && admit(&admission, 2, "PUT", large).await.is_ok());
        held.pop();
        assert!(admit(&admission, 1, "PUT", large).await.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn a_body_without_a_length_is_bounded_too() {
        let admission = Admission::default();
        for (method, bytes_max) in [("PUT", RESOURCE_BYTES_MAX), ("PROPPATCH", PLAIN_BODY_BYTES_MAX)] {
            assert!(admit(&admission, 1, method, bytes_max).await.is_ok());
            assert_eq!(admit(&admission, 1, method, bytes_max + 1).await.err(), Some(413));
        }
    }
}
