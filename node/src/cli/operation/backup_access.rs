//! How `backup` and `restore` reach a backup: through the running node, or from this process.

use crate::cli::exit::Failure;
use crate::cli::people::import::about;
use crate::cli::run::unexpected;
use clap::Args;
use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};
use mail_api::admin::{BackupAccess, BackupReply, BackupTarget, BackupTask, command};
use mail_operations::backup::{BackupError, Key, Repository, Work};
use node_server::admin::{Client, ClientError};
use node_server::limits::outside::LONG_RETRY_TIMEOUT;
use node_server::limits::{KEY_FILE_BYTES_MAX, TRANSFER_DISPLAY_INTERVAL};
use node_server::text_file::{self, Text};
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering::Relaxed;
use tokio::signal::unix::{SignalKind, signal};

#[derive(Debug, Args)]
pub struct AccessOptions {
    /// File with the backup's key: at least 32 random characters
    #[arg(long, value_name = "FILE", requires = "target")]
    pub key_file: Option<PathBuf>,
    /// URL of the S3 service [default: AWS_ENDPOINT_URL]
    #[arg(long, value_name = "URL", requires = "target")]
    pub endpoint: Option<String>,
    /// S3 region [default: AWS_REGION, or us-east-1]
    #[arg(long, requires = "target")]
    pub region: Option<String>,
}

/// One spelling for each target; a path is made absolute, since the node has another working directory.
pub fn target(text: &str) -> Result<String, String> {
    let path = text.strip_prefix("file://").unwrap_or(text);
    if let Some(place) = text.strip_prefix("s3://").filter(|place| !place.contains('@')) {
        return Ok(format!("s3://{}", place.trim_end_matches('/')));
    }
    if path.is_empty() || path.split('/').next().is_some_and(|first| first.contains(':')) {
        return Err("expected a directory or s3://BUCKET[/PREFIX]".into());
    }
    let absolute: PathBuf = std::path::absolute(path).map_err(|error| error.to_string())?.components().collect();
    absolute.into_os_string().into_string().map_err(|_| "the path is not valid UTF-8".into())
}

/// Reads the key file, and for S3 the environment.
pub fn read(url: String, options: AccessOptions) -> io::Result<BackupAccess> {
    let is_s3 = url.starts_with("s3://");
    if !is_s3 && (options.endpoint.is_some() || options.region.is_some()) {
        return Err(io::Error::other("--endpoint and --region need a target of the form s3://BUCKET[/PREFIX]"));
    }
    let variable =
        |name| std::env::var(name).ok().map(|value| value.trim().to_owned()).filter(|value| is_s3 && !value.is_empty());
    let target = BackupTarget {
        endpoint: options.endpoint.or_else(|| variable("AWS_ENDPOINT_URL")),
        region: options.region.or_else(|| variable("AWS_REGION")).or_else(|| variable("AWS_DEFAULT_REGION")),
        credentials: variable("AWS_ACCESS_KEY_ID").zip(variable("AWS_SECRET_ACCESS_KEY")),
        url,
    };
    let key = options.key_file.map(|path| read_key(&path).map_err(|error| about(&path, &error)));
    let key = key.transpose()?;
    Ok(BackupAccess { target, other_keys: key.as_deref().map(other_readings).unwrap_or_default(), key })
}

/// Any bytes can be a key, so they are not decoded.
fn read_key(path: &Path) -> io::Result<Vec<u8>> {
    let content = text_file::bytes(File::open(path)?, KEY_FILE_BYTES_MAX as u64)?;
    Key::parse(&content).map_err(io::Error::other)?;
    Ok(content.to_vec())
}

/// What the key was, if an editor has saved it in another encoding, with other line ends or among other lines.
fn other_readings(file: &[u8]) -> Vec<String> {
    let Ok(text) = Text::decode(file) else { return Vec::new() };
    let differs = |reading: &&str| Key::parse(reading.as_bytes()).is_ok_and(|key| Key::parse(file) != Ok(key));
    text.as_str().lines().chain([text.as_str()]).filter(differs).map(str::to_owned).collect()
}

/// Has the node of `data` execute a command, however long that takes.
pub fn on_node<C: BackupTask>(data: &Path, command: C) -> Result<C::Outcome, Failure> {
    let mut client = Client::connect(data)?;
    let progress = progress();
    let mut reply = client.call(command)?;
    while let BackupReply::Running { task, bytes } = reply {
        progress.set_position(bytes);
        reply = client.call(command::BackupPoll { task })?;
    }
    C::outcome(reply).ok_or_else(unexpected)
}

/// Runs an operation in this process. The first SIGINT or SIGTERM makes it fail, so that it can clean up.
pub fn here<T>(
    access: &BackupAccess,
    scratch: PathBuf,
    operation: impl FnOnce(&Repository) -> Result<T, BackupError>,
) -> Result<T, Failure> {
    let key = Key::parse(access.key.as_deref().unwrap_or_default()).map_err(io::Error::other)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    let target = node_server::backup::connect(&access.target, runtime.handle()).map_err(io::Error::other)?;
    let work = Work { scratch: Some(scratch), ..Work::default() };
    runtime.spawn(watch(work.clone()));
    let repository = Repository { target, url: access.target.url.clone(), key, work };
    let result = operation(&repository.or_with_keys(&access.other_keys));
    Ok(result.map_err(|error| ClientError::Node(error.into()))?)
}

async fn watch(work: Work) -> io::Result<()> {
    let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    let (progress, mut shown_at) = (progress(), None);
    loop {
        let (outage, position) = (work.outage.lock().take(), work.transferred.load(Relaxed));
        // Concurrent requests report the same outage.
        if let Some(reason) = outage.filter(|_| shown_at != Some(position)) {
            let warning =
                format!("warning: {reason}; retrying for up to {} minutes", LONG_RETRY_TIMEOUT.as_secs() / 60);
            progress.suspend(|| crate::cli::exit::tell(&warning, crate::cli::Exit::Done));
            shown_at = Some(position);
        }
        let signalled = async {
            tokio::select! { _ = interrupt.recv() => {}, _ = terminate.recv() => {} }
        };
        match tokio::time::timeout(TRANSFER_DISPLAY_INTERVAL, signalled).await {
            Ok(()) if work.cancelled.is_cancelled() => crate::cli::Exit::Unavailable.end_process(),
            Ok(()) => work.cancelled.cancel(),
            Err(_) => progress.set_position(work.transferred.load(Relaxed)),
        }
    }
}

/// Shown on a terminal only.
fn progress() -> ProgressBar {
    let style = ProgressStyle::with_template("{elapsed_precise}  {bytes} transferred by this machine");
    let style = style.unwrap_or_else(|_| ProgressStyle::default_spinner());
    ProgressBar::no_length().with_style(style).with_finish(ProgressFinish::AndClear)
}
