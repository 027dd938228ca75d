//! AttachmentMatch/get, an extension: which attachments have a word of a search, in their name or their content.
//! The index answers for documents. Attached texts are read, as far as for a snippet.

use super::body::Shown;
use super::header;
use super::snippet::{self, Words};
use crate::error::MethodError;
use crate::ids::BlobId;
use crate::limits::jmap::SNIPPET_SOURCE_BYTES_MAX;
use crate::store::Store;
use model::mailbox::email::EmailId;
use model::mailbox::lookup::Email;
use protocols_base::mime::Part;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use std::io;
use words::{Condition, Field, Phrase, WordList};

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let (arguments, words) = snippet::read(store, arguments)?;
    let emails: Vec<EmailId> = arguments.email_ids.iter().filter_map(|id| EmailId::parse(id)).collect();
    let conditions = words.body.iter().map(|phrase| Condition { field: Some(Field::Body), phrase: phrase.clone() });
    let documents = conditions.flat_map(|condition| store.matching_documents(&condition, &emails)).collect();

    snippet::answer(store, arguments, |email| {
        let mut search = Search { store, email, words: &words, documents: &documents, bytes_read: 0 };
        Ok(json!({ "emailId": email.id.to_string(), "attachments": search.attachments()? }))
    })
}

/// The search in one Email.
struct Search<'a> {
    store: &'a dyn Store,
    email: &'a Email,
    words: &'a Words,
    /// The parts that the index has found.
    documents: &'a BTreeSet<(EmailId, u32)>,
    /// Of attached texts.
    bytes_read: usize,
}

impl Search<'_> {
    fn attachments(&mut self) -> io::Result<Vec<Value>> {
        let structure = self.store.digest(self.email)?.structure;
        let mut found = Vec::new();
        for index in Shown::of(&structure).attachments {
            let Some(attachment) = structure.part(index) else { continue };
            // The parts of an attached message follow it, and count for it.
            let from_here = (0..).zip(&structure.parts).skip(index as usize);
            for (inner, part) in from_here.take_while(|(_, part)| part.body.end <= attachment.body.end) {
                if self.matches(inner, part)? {
                    found.push(self.show(index, attachment));
                    break;
                }
            }
        }
        Ok(found)
    }

    fn matches(&mut self, index: u32, part: &Part) -> io::Result<bool> {
        let subject = part.envelope.as_ref().and_then(|envelope| envelope.decoded_subject());
        if self.documents.contains(&(self.email.id, index))
            || part.file_name().is_some_and(|name| has_any(&name, &self.words.names))
            || subject.is_some_and(|subject| has_any(&subject, &self.words.body))
        {
            return Ok(true);
        }

        let bytes_left = SNIPPET_SOURCE_BYTES_MAX.saturating_sub(self.bytes_read);
        if !part.is_text() || self.words.body.is_empty() || bytes_left == 0 {
            return Ok(false);
        }
        self.bytes_read += (part.body.end - part.body.start).min(bytes_left as u64) as usize;
        let text = snippet::text_of(self.store, self.email, part, bytes_left)?;
        Ok(has_any(&text, &self.words.body))
    }

    fn show(&self, index: u32, part: &Part) -> Value {
        json!({
            "partId": index.to_string(),
            "blobId": BlobId::email(self.email.id).part(index).to_string(),
            "name": part.file_name().as_deref().map(header::printable),
            "type": format!("{}/{}", part.media_type, part.subtype),
        })
    }
}

fn has_any(text: &str, phrases: &[Phrase]) -> bool {
    let words = WordList::new(text);
    phrases.iter().any(|phrase| words.has(phrase))
}
