//! The way to push services, as subscriptions see it. `node` speaks HTTPS there; a test counts.

use futures::future::BoxFuture;
use protocols_jmap::push_subscription::Keys;
use std::time::Duration;

/// A message for the client behind a subscription.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PushMessage {
    /// A JSON object.
    pub text: String,
    /// How much the device may be disturbed.
    pub urgency: Urgency,
    /// The push service replaces a message that it still has by a later one with the same topic (RFC 8030 section 5.4).
    pub topic: Option<String>,
}

/// See RFC 8030 section 5.3.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Urgency {
    /// It can wait until the device is charged or in a Wi-Fi network.
    Low,
    /// A person waits for it.
    Normal,
}

/// What became of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pushed {
    /// The push service accepted it.
    Accepted,
    /// The subscription does not exist any more, or can never be sent to.
    Gone,
    /// It may be accepted later; the push service may say when.
    Later(Option<Duration>),
}

/// Sends to push services.
pub trait PushService: Send + Sync + 'static {
    /// Sends a message, encrypted when there are keys. Bounded in time; dropping the future ends the request.
    fn send<'a>(&'a self, url: &'a str, keys: Option<&'a Keys>, message: &'a PushMessage) -> BoxFuture<'a, Pushed>;
}
