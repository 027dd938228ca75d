//! Fetches the feed of a subscribed calendar, with a conditional request. No error repeats the URL.

use super::foreign::{Failure, Foreign};
use super::text::{AGENT, whole};
use crate::limits::FEED_TIMEOUT;
use cluster::{Clock, SystemClock};
use futures::future::BoxFuture;
use hyper::header::{
    ACCEPT, ETAG, HeaderName, HeaderValue, IF_MODIFIED_SINCE, IF_NONE_MATCH, LAST_MODIFIED, USER_AGENT,
};
use hyper::{HeaderMap, StatusCode};
use mail_flow::dav::subscriptions::{FeedClient, Fetched};
use model::UnixMillis;
use protocols_dav::limits::dav::{FEED_BYTES_MAX, FEED_URL_BYTES_MAX};
use protocols_dav::subscription::{self, FailureKind, FeedUrl, Validators};
use tokio::time::timeout;
use url::Url;

/// Where Outlook publishes calendars. These hosts send all but current browsers to an error page.
const OUTLOOK_DOMAINS: [&str; 6] =
    ["office365.com", "office365.us", "office.com", "outlook.com", "live.com", "cloud.microsoft"];
/// A version of Chrome and the day of its release, 2025-08-05.
const CHROME_RELEASE: (u64, UnixMillis) = (139, 1_754_352_000_000);
/// Chrome has a new version at least every four weeks.
const CHROME_CYCLE_MS: u64 = 28 * 24 * 3600 * 1000;

impl FeedClient for Foreign {
    fn fetch<'a>(
        &'a self,
        url: &'a FeedUrl,
        known: &'a Validators,
    ) -> BoxFuture<'a, Result<Fetched, subscription::Failure>> {
        Box::pin(async move {
            match timeout(FEED_TIMEOUT, self.feed(url, known)).await.unwrap_or(Err(Failure::Late)) {
                Err(Failure::Status(StatusCode::NOT_MODIFIED)) if *known != Validators::default() => {
                    Ok(Fetched::Unchanged)
                }
                fetched => fetched.map_err(|failure| explained(&failure)),
            }
        })
    }
}

impl Foreign {
    /// The media type is not checked: many servers send `text/plain` or `application/octet-stream`.
    async fn feed(&self, url: &FeedUrl, known: &Validators) -> Result<Fetched, Failure> {
        let headers = |url: &Url| request_fields(url, known);
        let (response, _connection) = self.follow(&url.to_http(), &headers).await?;

        let field = |name: HeaderName| {
            let value = response.headers().get(name)?.to_str().ok()?;
            (value.len() <= FEED_URL_BYTES_MAX).then(|| value.to_owned())
        };
        let validators = Validators { etag: field(ETAG), last_modified: field(LAST_MODIFIED) };
        Ok(Fetched::Changed(whole(response, FEED_BYTES_MAX).await?, validators))
    }
}

fn request_fields(url: &Url, known: &Validators) -> HeaderMap {
    let agent = agent(url, SystemClock.now());
    let fields = [
        (ACCEPT, Some("text/calendar, */*;q=0.1")),
        (USER_AGENT, Some(agent.as_str())),
        (IF_NONE_MATCH, known.etag.as_deref()),
        (IF_MODIFIED_SINCE, known.last_modified.as_deref()),
    ];
    fields.into_iter().filter_map(|(name, value)| Some((name, HeaderValue::from_str(value?).ok()?))).collect()
}

/// Chrome's version follows the date, so that it stays current in a release that runs for years.
fn agent(url: &Url, now: UnixMillis) -> String {
    let host = format!(".{}", url.host_str().unwrap_or_default().trim_end_matches('.'));
    if !OUTLOOK_DOMAINS.iter().any(|domain| host.ends_with(&format!(".{domain}"))) {
        return AGENT.to_owned();
    }

    let (known, released) = CHROME_RELEASE;
    let version = known + now.saturating_sub(released) / CHROME_CYCLE_MS;
    format!(
        "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/{version}.0.0.0 Safari/537.36 \
         {AGENT}"
    )
}

fn explained(failure: &Failure) -> subscription::Failure {
    let (kind, description) = match failure {
        Failure::Forbidden => {
            (FailureKind::Forbidden, "only public addresses on the ports 80 and 443 are allowed".to_owned())
        }
        Failure::Large => (FailureKind::TooLarge, format!("the feed has more than {} MiB", FEED_BYTES_MAX >> 20)),
        Failure::Address(_) | Failure::Io(_) | Failure::Late => (FailureKind::Unreachable, failure.to_string()),
        Failure::Url | Failure::Status(_) | Failure::Redirects | Failure::Type => {
            (FailureKind::Refused, failure.to_string())
        }
    };
    subscription::Failure::new(kind, description)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_of_chrome_follows_the_date() {
        let url = Url::parse("https://outlook.live.com/a.ics").unwrap();
        let on_2027_01_15 = 1_800_000_000_000;
        assert!(agent(&url, 0).contains(" Chrome/139.") && agent(&url, on_2027_01_15).contains(" Chrome/157."));
    }
}
