//! The node's side of the admin socket: reads requests, hands them to a handler, writes replies.
//! A bad frame ends its connection and nothing else.

use super::frame;
use super::protocol::{Request, Response, VERSION};
use super::{AdminError, Serving, Stage};
use crate::limits::{ACCEPT_FAILURE_PAUSE, ADMIN_CONNECTIONS_MAX, ADMIN_IDLE_TIMEOUT};
use mail_api::admin::{Command, command};
use std::io;
use std::sync::Arc;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

/// Serves connections until `stop`; those at work then end with their command.
pub async fn serve(listener: UnixListener, stage: Stage, stop: CancellationToken) {
    let permits = Arc::new(Semaphore::new(ADMIN_CONNECTIONS_MAX));
    loop {
        // Holding accept back until a permit is free leaves the rest waiting in the kernel.
        let next = async {
            let permit = Arc::clone(&permits).acquire_owned().await.map_err(io::Error::other)?;
            Ok::<_, io::Error>((listener.accept().await?.0, permit))
        };
        let (stream, permit) = tokio::select! {
            () = stop.cancelled() => return,
            next = next => match next {
                Ok(next) => next,
                Err(error) => {
                    tracing::warn!(%error, "admin socket: accept failed");
                    tokio::time::sleep(ACCEPT_FAILURE_PAUSE).await;
                    continue;
                }
            },
        };
        let (stage, stop) = (stage.clone(), stop.clone());
        tokio::spawn(async move {
            if let Err(error) = connection(stream, &stage, &stop).await {
                tracing::debug!(%error, "admin connection ended");
            }
            drop(permit);
        });
    }
}

async fn connection(mut stream: UnixStream, stage: &Stage, stop: &CancellationToken) -> io::Result<()> {
    let caller = super::operator::identify(&stream).await?;
    loop {
        let request = tokio::select! {
            () = stop.cancelled() => return Ok(()),
            request = tokio::time::timeout(ADMIN_IDLE_TIMEOUT, frame::read::<Request>(&mut stream)) => request??,
        };
        let Some(request) = request else { return Ok(()) };
        let transfer = command::Transfer::of(&request.command).map(|transfer| transfer.address.clone());
        let serving = if request.version == VERSION {
            tokio::select! {
                biased;
                serving = stage.admit(&request.command) => serving,
                // The client has given up, so the command must not take effect whenever the start ends.
                _ = stream.read_u8() => return Ok(()),
            }
        } else {
            Err(AdminError::version(VERSION))
        };

        let result = match serving {
            Ok(Serving { handler, transfers }) => {
                let result = handler.handle(caller.clone(), request.command).await;
                if let (Ok(_), Some(address), Some(transfers)) = (&result, transfer, transfers) {
                    return transfers.serve(&address, stream, stop).await;
                }
                result
            }
            Err(error) => Err(error),
        };
        stream.write_all(&frame::encode(&Response { version: VERSION, result })?).await?;
    }
}

#[cfg(test)]
mod tests {
    use super::super::{AdminCommand, AdminReply, Client, ClientError, Page, bind};
    use super::*;
    use futures::FutureExt;
    use futures::future::BoxFuture;
    use mail_api::AdminService;
    use std::io::Write;

    struct Names;

    impl AdminService for Names {
        fn handle(
            &self,
            _: mail_api::admin::Caller,
            command: AdminCommand,
        ) -> BoxFuture<'_, Result<AdminReply, AdminError>> {
            let result = if command::AccountPassword::of(&command).is_some() {
                command::AccountPassword::encode(&Some("generated".to_owned()))
            } else if let Some(command::AliasList(Page { after })) = Command::of(&command) {
                let item = super::super::AliasItem {
                    address: "a@b".to_owned(),
                    targets: vec!["c@d".to_owned()],
                    ..Default::default()
                };
                command::AliasList::encode(&Vec::from_iter(after.is_none().then_some(item)))
            } else {
                Err(AdminError::refused("no"))
            };
            async { result }.boxed()
        }
    }

    async fn with_server(test: impl FnOnce(std::path::PathBuf) + Send + 'static) {
        let directory = tempfile::tempdir().unwrap();
        let deep = directory.path().join("d".repeat(120));
        std::fs::create_dir(&deep).unwrap();
        let stop = CancellationToken::new();
        let stage = Stage::default();
        stage.open(Serving { handler: Arc::new(Names), transfers: None });
        let server = tokio::spawn(serve(bind(&deep).unwrap(), stage, stop.clone()));
        tokio::task::spawn_blocking(move || test(deep)).await.unwrap();
        stop.cancel();
        server.await.unwrap();
    }

    #[tokio::test]
    async fn commands_go_there_and_replies_come_back_even_in_a_deep_directory() {
        with_server(|data| {
            let mut client = Client::connect(&data).unwrap();
            let ask =
                command::AccountPassword { address: "ann@example.org".into(), password: None, keep_credentials: false };
            assert_eq!(client.call(ask).unwrap(), Some("generated".into()));
            let error = client.call(command::Status).unwrap_err();
            assert!(error.is_refusal());

            let all = client.list(command::AliasList, |item| item.address.clone()).unwrap();
            assert_eq!(all.len(), 1);
        })
        .await;
    }

    #[tokio::test(start_paused = true)]
    async fn while_the_start_waits_a_look_gets_the_reason_and_a_change_waits_longer() {
        let stage = Stage::default();
        let reason = async |command: AdminCommand| stage.admit(&command).await.err().map(|error| error.to_string());
        assert!(reason(command::Status.into()).await.unwrap().contains("still starting"));
        stage.explain(Some("no answer".to_owned()));
        assert_eq!(reason(command::Status.into()).await.unwrap(), "no answer");

        let change =
            command::AccountPassword { address: "ann@example.org".into(), password: None, keep_credentials: false };
        assert_eq!(reason(change.clone().into()).await.unwrap(), "no answer");
        let start = async {
            tokio::time::sleep(2 * crate::limits::START_REPORTED_AFTER).await;
            stage.open(Serving { handler: Arc::new(Names), transfers: None });
        };
        assert_eq!(tokio::join!(reason(change.into()), start).0, None);
    }

    #[tokio::test]
    async fn a_change_is_dropped_when_its_client_gives_up_before_the_start() {
        let (mut client, server) = UnixStream::pair().unwrap();
        let change =
            command::AccountPassword { address: "ann@example.org".into(), password: None, keep_credentials: false };
        client.write_all(&frame::encode(&Request { version: VERSION, command: change.into() }).unwrap()).await.unwrap();
        drop(client);

        let (stage, stop) = (Stage::default(), CancellationToken::new());
        tokio::time::timeout(crate::limits::CLI_LOOK_PATIENCE, connection(server, &stage, &stop))
            .await
            .unwrap()
            .unwrap();
    }

    #[tokio::test]
    async fn frames_over_the_bound_and_other_versions_are_refused() {
        with_server(|data| {
            let mut stream = super::super::socket::connect(&data).unwrap();
            stream.write_all(&u32::MAX.to_be_bytes()).unwrap();
            assert!(frame::read_blocking::<Response>(&mut stream).is_err());
            let mut stream = super::super::socket::connect(&data).unwrap();
            stream
                .write_all(&frame::encode(&Request { version: 2, command: command::Status.into() }).unwrap())
                .unwrap();
            let response: Response = frame::read_blocking(&mut stream).unwrap();
            assert_eq!(response.result, Err(AdminError::version(VERSION)));
        })
        .await;
    }

    #[tokio::test]
    async fn a_node_that_does_not_answer_is_not_waited_for_without_end() {
        let directory = tempfile::tempdir().unwrap();
        // It takes connections, as the kernel does for a process that is stopped, and reads nothing.
        let _socket = bind(directory.path()).unwrap();
        let data = directory.path().to_owned();
        let asked = tokio::task::spawn_blocking(move || {
            let client = Client::connect(&data).unwrap().with_patience(std::time::Duration::from_millis(50));
            { client }.call(command::Status).unwrap_err().to_string()
        });
        let text = asked.await.unwrap();
        assert!(text.contains("no response to `status`") && text.contains(&std::process::id().to_string()), "{text}");
    }

    #[test]
    fn without_a_node_the_error_says_how_to_start_one() {
        let directory = tempfile::tempdir().unwrap();
        let error = Client::connect(&directory.path().join("none")).err().unwrap();
        assert!(matches!(error, ClientError::NotRunning(_)));
        assert!(error.to_string().contains("mailnode --data"));
    }
}
