//! Contacts from and to vCard files, for pages and programs that ask by HTTP.

use super::UserMail;
use super::answers::{IntoAnswer, JSON, problem, unavailable};
use crate::jmap::contacts_export::ExportContacts;
use crate::limits::CONTACTS_FILE_BYTES_MAX;
use futures::{StreamExt, TryStreamExt, stream};
use mail_api::mail::{Answer, Content};
use mail_core::delegation::{Answers, Work};
use model::AccountId;
use model::limits::OBJECTS_PER_KIND_MAX;
use protocols_base::store::StoreError;
use protocols_jmap::RequestError;
use protocols_jmap::contacts::export::Part;
use protocols_jmap::contacts::import::{Import, Report, put_into};
use serde_json::json;
use std::io;

impl UserMail {
    pub(super) async fn export_contacts(&self, book: Option<String>, is_version_4: bool) -> io::Result<Content> {
        let (mailboxes, account) = (&self.backend.mailboxes, self.owner.id);
        let export = ExportContacts { owner: self.owner.clone(), book, is_version_4, after: None };
        let parts = mailboxes.delegator.stream(&self.owner, export, mailboxes);
        as_file(parts, account).await
    }

    pub(super) async fn import_file(&self, book: Option<String>, file: Content) -> Answer {
        let Some(_place) = self.backend.uploads.begin(self.owner.id) else {
            return RequestError::Limit("maxConcurrentUpload").into_answer();
        };
        let limited = file.try_fold(Vec::new(), |mut file, piece| async move {
            file.extend(piece);
            if file.len() > CONTACTS_FILE_BYTES_MAX { Err(io::ErrorKind::FileTooLarge.into()) } else { Ok(file) }
        });
        match limited.await {
            Ok(file) => match self.import(book.as_deref(), file).await {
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
    async fn import(&self, book: Option<&str>, file: Vec<u8>) -> Result<Option<Report>, StoreError> {
        let account = self.owner.id;
        let Some(mut import) = blocking(move || Import::new(account, &file)).await? else { return Ok(None) };
        loop {
            let (rest, request) = blocking(move || {
                let request = import.next_request();
                (import, request)
            })
            .await?;
            import = rest;
            let Some(mut request) = request else { return Ok(Some(import.report())) };
            if let (Some(book), Some(call)) = (book, request.calls.first_mut()) {
                put_into(book, call);
            }
            let response = self.carry_out(request).await?;
            import.done(&response).ok_or(StoreError::Unavailable)?;
        }
    }
}

async fn as_file<W: Work<Answer = Part>>(parts: Answers<W>, account: AccountId) -> io::Result<Content> {
    // Without a quorum the client gets an error, and no file that ends at once.
    let Some((first, parts)) = next_cards(parts, account).await? else { return Ok(stream::empty().boxed()) };
    let rest = stream::try_unfold(parts, move |parts| next_cards(parts, account));
    Ok(stream::iter([Ok(first)]).chain(rest).boxed())
}

async fn next_cards<W: Work<Answer = Part>>(
    mut parts: Answers<W>,
    account: AccountId,
) -> io::Result<Option<(Vec<u8>, Answers<W>)>> {
    let Some(part) = parts.next().await.map_err(io::Error::other)? else { return Ok(None) };
    if part.missing > 0 {
        tracing::warn!(account = account.0, cards = part.missing, "failed to export contacts as vCard");
    }
    Ok(Some((part.text.into_bytes(), parts)))
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, StoreError> {
    cluster::runtime::blocking(work).await.map_err(|_| StoreError::Internal)
}
