//! A CA that loses requests and responses, and the DNS that it sees. It records what a real one would count as abuse.

use super::host::true_clock;
use cluster::runtime::sleep;
use futures::future::BoxFuture;
use mail_api::admin::{AcmeOptions, ChallengeKind};
use mail_core::ids::random;
use mail_operations::acme::{
    Account, Authority, CaError, Configuration, Key, NameService, OrderStatus, Polled, RenewalWindow, Session, Validity,
};
use mail_operations::limits::acme::NAME_BACKOFF_MIN_MS;
use model::{UnixMillis, hex};
use parking_lot::Mutex;
use protocols_auth::tlsa::Tlsa;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;

/// The names that point to the cluster and pass validation; the first is the balancer's.
pub const NAMES: [&str; 3] = ["mail.example.org", "mta-sts.example.org", "mta-sts.new1.example"];
/// Points to the cluster and fails validation.
const FAILING: &str = "autoconfig.example.org";
const ELSEWHERE: &str = "autodiscover.example.org";
/// Short enough for a renewal in each run.
const LIFETIME_MS: u64 = 12_000;

/// Clones share the state.
#[derive(Clone, Default)]
pub struct Ca {
    /// Its records.
    pub state: Arc<Mutex<State>>,
    /// Signals an order that is [`OrderStatus::Processing`].
    pub validations: Arc<Notify>,
}

/// What the CA knows.
#[derive(Default)]
pub struct State {
    /// Name and status. The index is the order's URL and token.
    pub orders: Vec<(String, Result<OrderStatus, CaError>)>,
    /// Name, key and time of each certificate.
    pub issued: Vec<(String, String, UnixMillis)>,
    /// What the cluster must not have asked for.
    pub abuses: Vec<String>,
    /// Ends the losses.
    pub is_reliable: bool,
    failed_at: UnixMillis,
}

impl Ca {
    fn request<'a, T: Send + 'a>(
        &'a self,
        handle: impl FnOnce(&mut State) -> Result<T, CaError> + Send + 'a,
    ) -> BoxFuture<'a, Result<T, CaError>> {
        Box::pin(async move {
            self.transmit().await?;
            let response = handle(&mut self.state.lock());
            self.transmit().await?;
            response
        })
    }

    async fn transmit(&self) -> Result<(), CaError> {
        let [delay, scale, loss] = random();
        sleep(Duration::from_micros(u64::from(delay) << (scale % 11))).await;
        if loss < 3 && !self.state.lock().is_reliable { Err(CaError::Unavailable("lost".into(), 0)) } else { Ok(()) }
    }
}

fn index(order: &str) -> usize {
    order.parse().expect("a URL of this CA")
}

impl Authority for Ca {
    fn register<'a>(&'a self, _: &'a Configuration, _: Option<&'a Account>) -> BoxFuture<'a, Result<Account, CaError>> {
        self.request(|_| Ok(Account::default()))
    }

    fn session<'a>(&'a self, _: &'a Configuration, _: &'a Account) -> BoxFuture<'a, Result<Arc<dyn Session>, CaError>> {
        self.request(|_| Ok(Arc::new(self.clone()) as Arc<dyn Session>))
    }

    fn generate_key(&self) -> Result<Key, String> {
        Ok(Key { private: hex::encode(&random::<8>()), tlsa: String::new() })
    }

    fn inspect(&self, chain: &str, name: &str, key: &Key) -> Result<Validity, String> {
        let at = chain.strip_prefix(&format!("{name} {} ", key.private)).and_then(|at| at.parse().ok());
        let not_before = at.ok_or("for another name or key")?;
        Ok(Validity { not_before, not_after: not_before + LIFETIME_MS, id: Some(chain.to_owned()) })
    }
}

impl Session for Ca {
    fn new_order<'a>(&'a self, name: &'a str, _: Option<&'a str>) -> BoxFuture<'a, Result<String, CaError>> {
        self.request(move |state| {
            if !NAMES.contains(&name) && name != FAILING {
                state.abuses.push(format!("{name} was ordered, but does not point here"));
            }
            let url = state.orders.len().to_string();
            state.orders.push((name.to_owned(), Ok(OrderStatus::Pending(format!("{url}.thumbprint")))));
            Ok(url)
        })
    }

    fn status<'a>(&'a self, order: &'a str, _: ChallengeKind) -> BoxFuture<'a, Result<Polled, CaError>> {
        self.request(|state| {
            let status = state.orders[index(order)].1.clone()?;
            Ok(Polled { status, problem: None, retry_after: Duration::ZERO })
        })
    }

    fn validate<'a>(&'a self, order: &'a str, _: ChallengeKind) -> BoxFuture<'a, Result<Duration, CaError>> {
        self.request(|state| {
            let (name, status @ Ok(OrderStatus::Pending(_))) = &mut state.orders[index(order)] else {
                return Ok(Duration::ZERO);
            };
            if name == FAILING {
                *status = Err(CaError::Rejected("connection refused".into()));
                let now = true_clock().now();
                if now < std::mem::replace(&mut state.failed_at, now) + NAME_BACKOFF_MIN_MS {
                    state.abuses.push(format!("{name} was validated during its back-off"));
                }
            } else {
                *status = Ok(OrderStatus::Processing);
                self.validations.notify_one();
            }
            Ok(Duration::ZERO)
        })
    }

    fn finalize<'a>(&'a self, order: &'a str, name: &'a str, key: &'a Key) -> BoxFuture<'a, Result<Duration, CaError>> {
        self.request(move |state| {
            let (_, status @ Ok(OrderStatus::Ready)) = &mut state.orders[index(order)] else {
                return Ok(Duration::ZERO);
            };
            let now = true_clock().now();
            *status = Ok(OrderStatus::Valid(format!("{name} {} {now}", key.private)));
            match state.issued.iter().rfind(|(earlier, ..)| earlier == name) {
                Some((_, old, _)) if *old != key.private => state.abuses.push(format!("{name} changed its key")),
                Some((.., at)) if now < at + LIFETIME_MS / 3 * 2 => {
                    state.abuses.push(format!("{name} was issued twice"))
                }
                _ => {}
            }
            state.issued.push((name.to_owned(), key.private.clone(), now));
            Ok(Duration::ZERO)
        })
    }

    fn renewal_window<'a>(&'a self, _: &'a str) -> BoxFuture<'a, Result<RenewalWindow, CaError>> {
        self.request(|_| Err(CaError::Rejected("not supported".into())))
    }
}

impl NameService for Ca {
    fn addresses<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<Vec<IpAddr>>> {
        let exists = NAMES.contains(&name) || [FAILING, ELSEWHERE].contains(&name);
        let address = IpAddr::from([192, 0, 2, 1 + u8::from(name == ELSEWHERE)]);
        Box::pin(async move { Some(Vec::from_iter(exists.then_some(address))) })
    }

    fn caa<'a>(&'a self, _: &'a str) -> BoxFuture<'a, Option<Vec<Option<String>>>> {
        Box::pin(async { Some(Vec::new()) })
    }

    fn tlsa<'a>(&'a self, _: &'a str) -> BoxFuture<'a, Option<Vec<Tlsa>>> {
        Box::pin(async { Some(Vec::new()) })
    }

    fn publish<'a>(&'a self, _: &'a AcmeOptions, _: &'a str, _: &'a str) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async { Err("the zone is static".into()) })
    }

    fn withdraw<'a>(&'a self, _: &'a AcmeOptions, _: &'a str, _: &'a str) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async { Err("the zone is static".into()) })
    }
}
