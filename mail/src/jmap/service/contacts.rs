//! Contacts from and to vCard files, for pages and programs that ask by HTTP.

use super::UserMail;
use super::answers::{IntoAnswer, JSON, problem, unavailable};
use crate::limits::CONTACTS_FILE_BYTES_MAX;
use futures::{StreamExt, TryStreamExt, stream};
use mail_api::mail::{Answer, Content};
use model::limits::OBJECTS_PER_KIND_MAX;
use protocols::imap::store::StoreError;
use protocols::jmap::RequestError;
use protocols::jmap::contacts::export;
use protocols::jmap::contacts::import::{Import, Report};
use serde_json::json;
use std::io;
use std::sync::Arc;

impl UserMail {
    /// Some cards at a time, so that pictures do not fill the memory.
    pub(super) async fn export_contacts(self: Arc<Self>, is_version_4: bool) -> io::Result<Content> {
        let part = move |mail: Arc<Self>, after: Option<Vec<u8>>| async move {
            let account = mail.owner.id;
            let read = mail
                .backend
                .mailboxes
                .read(mail.owner.shard, move |rows| export::part(rows, account, after.as_deref(), is_version_4));
            let Some(part) = read.await.map_err(io::Error::other)? else { return Ok(None) };
            if part.missing > 0 {
                tracing::warn!(account = account.0, cards = part.missing, "failed to export contacts as vCard");
            }
            Ok::<_, io::Error>(Some((part.text.into_bytes(), (mail, Some(part.last)))))
        };
        // Without a quorum the client gets an error, and no file that ends at once.
        let Some((first, state)) = part(self, None).await? else { return Ok(stream::empty().boxed()) };
        let rest = stream::try_unfold(state, move |(mail, after)| part(mail, after));
        Ok(stream::iter([Ok(first)]).chain(rest).boxed())
    }

    pub(super) async fn import_file(&self, file: Content) -> Answer {
        let Some(_place) = self.backend.uploads.begin(self.owner.id) else {
            return RequestError::Limit("maxConcurrentUpload").into_answer();
        };
        let limited = file.try_fold(Vec::new(), |mut file, piece| async move {
            file.extend(piece);
            if file.len() > CONTACTS_FILE_BYTES_MAX { Err(io::ErrorKind::FileTooLarge.into()) } else { Ok(file) }
        });
        match limited.await {
            Ok(file) => match self.import(file).await {
                Ok(Some(report)) => {
                    Answer { status: 200, media_type: JSON, body: json!(report).to_string().into_bytes() }
                }
                Ok(None) => problem(
                    413,
                    "about:blank",
                    &format!("the file exceeds the limit of {OBJECTS_PER_KIND_MAX} contacts per account"),
                ),
                Err(error) => unavailable(error),
            },
            Err(error) if error.kind() == io::ErrorKind::FileTooLarge => {
                problem(413, "about:blank", &format!("the file is larger than {CONTACTS_FILE_BYTES_MAX} bytes"))
            }
            Err(error) => problem(400, "about:blank", &format!("upload failed: {error}")),
        }
    }

    /// `None` when the file has too many cards.
    async fn import(&self, file: Vec<u8>) -> Result<Option<Report>, StoreError> {
        let account = self.owner.id;
        let Some(mut import) = blocking(move || Import::new(account, &file)).await? else { return Ok(None) };
        loop {
            let (rest, request) = blocking(move || {
                let request = import.next_request();
                (import, request)
            })
            .await?;
            import = rest;
            let Some(request) = request else { return Ok(Some(import.report())) };
            let response = self.carry_out(request).await?;
            import.done(&response).ok_or(StoreError::Unavailable)?;
        }
    }
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, StoreError> {
    cluster::runtime::blocking(work).await.map_err(|_| StoreError::Internal)
}
