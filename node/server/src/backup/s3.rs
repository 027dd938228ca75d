//! A bucket of an S3 service as the target of a backup.

use super::s3_transport::Transport;
use crate::limits::{S3_RETRIES_MAX, S3_RETRY_TIMEOUT};
use futures::{StreamExt, TryStreamExt};
use mail_api::admin::BackupTarget;
use mail_operations::backup::{Listed, Target};
use object_store::aws::{AmazonS3, AmazonS3Builder};
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{ObjectStore, ObjectStoreExt, RetryConfig};
use std::io;
use std::sync::{Arc, mpsc};
use tokio::runtime::Handle;
use url::Url;

type Store = Arc<PrefixStore<AmazonS3>>;

pub struct S3Target {
    store: Store,
    runtime: Handle,
}

impl S3Target {
    /// `place` is `BUCKET[/PREFIX]`. Reads the system's certificates.
    pub fn new(place: &str, target: &BackupTarget, runtime: Handle) -> Result<Self, String> {
        let (bucket, prefix) = place.split_once('/').unwrap_or((place, ""));
        let region = target.region.as_deref().unwrap_or("us-east-1");
        let is_name = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-_".contains(&byte));
        let prefix = Path::parse(prefix).ok().filter(|_| !bucket.is_empty() && is_name(bucket));
        let prefix = prefix.ok_or("expected s3://BUCKET[/PREFIX]; the service's address belongs in --endpoint")?;
        // Without keys the library would ask the metadata address of a cloud.
        let credentials = target.credentials.as_ref().filter(|(id, secret)| !id.is_empty() && !secret.is_empty());
        let (id, secret) = credentials.ok_or("S3 needs keys: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")?;
        if !is_name(region) || !id.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err("the region or AWS_ACCESS_KEY_ID contains invalid characters".into());
        }
        let retry = RetryConfig { max_retries: S3_RETRIES_MAX, retry_timeout: S3_RETRY_TIMEOUT, ..Default::default() };
        let endpoint = endpoint(target)?;
        let store = AmazonS3Builder::new()
            .with_http_connector(Transport::to(&endpoint)?)
            .with_endpoint(endpoint)
            .with_region(region)
            .with_bucket_name(bucket)
            .with_access_key_id(id)
            .with_secret_access_key(secret)
            .with_retry(retry)
            .build()
            .map_err(|error| error.to_string())?;
        Ok(S3Target { store: Arc::new(PrefixStore::new(store, prefix)), runtime })
    }

    /// Starts a request, and returns the function that waits for it. Unlike `block_on`, it survives a shutdown.
    fn start<T, F>(&self, request: F) -> impl FnOnce() -> io::Result<T> + use<T, F>
    where
        T: Send + 'static,
        F: Future<Output = object_store::Result<T>> + Send + 'static,
    {
        let (sender, result) = mpsc::channel();
        self.runtime.spawn(async move { drop(sender.send(request.await)) });
        move || result.recv().map_err(|_| io::Error::other("interrupted"))?.map_err(explain)
    }

    fn start_get(&self, name: &str) -> impl FnOnce() -> io::Result<Vec<u8>> + use<> {
        let (store, path) = (self.store.clone(), Path::from(name));
        self.start(async move { Ok(store.get(&path).await?.bytes().await?.into()) })
    }
}

fn endpoint(target: &BackupTarget) -> Result<Url, &'static str> {
    let url = target.endpoint.as_deref().and_then(|endpoint| Url::parse(endpoint).ok());
    let is_plain = |url: &Url| url.username().is_empty() && url.query().is_none() && url.fragment().is_none();
    url.filter(|url| {
        matches!(url.scheme(), "http" | "https") && is_plain(url) && url.as_str().parse::<hyper::Uri>().is_ok()
    })
    .ok_or("S3 needs the URL of the service, as in: --endpoint https://s3.example.net")
}

impl Target for S3Target {
    fn put(&self, name: &str, bytes: Vec<u8>) -> io::Result<()> {
        let (store, path) = (self.store.clone(), Path::from(name));
        self.start(async move { store.put(&path, bytes.into()).await.map(drop) })()
    }

    fn get(&self, name: &str) -> io::Result<Vec<u8>> {
        self.start_get(name)()
    }

    fn get_all(&self, names: &[String]) -> Vec<io::Result<Vec<u8>>> {
        let started: Vec<_> = names.iter().map(|name| self.start_get(name)).collect();
        started.into_iter().map(|wait| wait()).collect()
    }

    fn list(&self, directory: &str) -> io::Result<Vec<Listed>> {
        let (store, path) = (self.store.clone(), Path::from(directory));
        let found = self.start(async move { store.list_with_delimiter(Some(&path)).await })()?;
        let objects = found.objects.into_iter().map(|object| (object.location, object.size));
        let all = objects.chain(found.common_prefixes.into_iter().map(|path| (path, 0)));
        Ok(all.filter_map(|(path, bytes)| Some(Listed { name: path.filename()?.to_owned(), bytes })).collect())
    }

    fn delete(&self, names: &[String]) -> io::Result<()> {
        let paths: Vec<_> = names.iter().map(|name| Ok(Path::from(name.as_str()))).collect();
        self.start(self.store.delete_stream(futures::stream::iter(paths).boxed()).try_for_each(|_| async { Ok(()) }))()
    }
}

/// The innermost cause, and of the service's XML only code and message: the rest repeats the signed request.
fn explain(error: object_store::Error) -> io::Error {
    let causes = std::iter::successors(Some(&error as &dyn std::error::Error), |error| error.source());
    let cause = causes.last().map(ToString::to_string).unwrap_or_default();
    let element = |name: &str| Some(cause.split_once(&format!("<{name}>"))?.1.split_once('<')?.0.to_owned());
    let text = match (element("Code"), element("Message")) {
        (Some(code), _) if code == "AuthorizationHeaderMalformed" => format!("{code}: check --region"),
        (Some(code), message) => format!("{code}: {}", message.unwrap_or_default()),
        (None, _) => cause.lines().next().unwrap_or_default().to_owned(),
    };
    let is_absent = matches!(error, object_store::Error::NotFound { .. }) && !text.starts_with("NoSuchBucket");
    let kind = if is_absent { io::ErrorKind::NotFound } else { io::ErrorKind::Other };
    io::Error::new(kind, &text[..text.floor_char_boundary(model::limits::REPLY_TEXT_BYTES_MAX)])
}
