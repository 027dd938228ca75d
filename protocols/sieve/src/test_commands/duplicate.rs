//! `duplicate` (RFC 7352): whether a message like this one came before.

use crate::compile::{Entry, Template};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::limits::sieve::{DUPLICATE_SECONDS_DEFAULT, DUPLICATE_SECONDS_MAX};
use crate::outcome;
use crate::run::{Halt, HeaderField, Run, Test};
use sha2::{Digest as _, Sha256};

pub(super) const DUPLICATE: Entry<dyn Test> = Entry {
    name: "duplicate",
    needs: Some(Extension::Duplicate),
    compile: |call| {
        let (header, value) = (call.tagged_text("header", None)?, call.tagged_text("uniqueid", None)?);
        let id = match (header, value) {
            (Some(_), Some(_)) => {
                return Err(ScriptError::new(call.at, "duplicate cannot have both :header and :uniqueid"));
            }
            (None, Some(value)) => UniqueId::Value(value),
            (Some(header), None) => UniqueId::Header(header),
            (None, None) => UniqueId::Header(Template::Constant("Message-ID".to_owned())),
        };
        let seconds = call.tagged_number("seconds", None)?.unwrap_or(DUPLICATE_SECONDS_DEFAULT);
        Ok(Box::new(Duplicate {
            handle: call.tagged_text("handle", None)?,
            id,
            seconds: seconds.min(DUPLICATE_SECONDS_MAX),
            renews: call.flag("last", None)?,
        }))
    },
};

#[derive(Debug)]
struct Duplicate {
    handle: Option<Template>,
    id: UniqueId,
    seconds: u64,
    renews: bool,
}

#[derive(Debug)]
enum UniqueId {
    Header(Template),
    Value(Template),
}

fn key(handle: Option<&str>, id: &str) -> [u8; 32] {
    let mut hash = Sha256::new();
    // No handle is another one than an empty handle.
    hash.update(handle.map_or(u64::MAX, |handle| handle.len() as u64).to_be_bytes());
    hash.update(handle.unwrap_or_default());
    hash.update(id);
    hash.finalize().into()
}

impl Test for Duplicate {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let id = match &self.id {
            UniqueId::Value(value) => run.text(value)?.into_owned(),
            UniqueId::Header(name) => {
                let name = run.text(name)?;
                // RFC 7352 section 3.1: without the field there is nothing to compare.
                let Some(text) = run.mail.field(&name).map(HeaderField::text) else { return Ok(false) };
                text
            }
        };
        if self.seconds == 0 {
            return Ok(false);
        }
        run.spend(id.len() * 10 + 20_000)?;
        let handle = self.handle.as_ref().map(|handle| run.text(handle)).transpose()?;
        let key = key(handle.as_deref(), &id);
        let is_known = run.account.is_duplicate(&key, self.seconds)?;
        // The time runs from the first message, or from the last one with `:last` (section 3.3).
        if !is_known || self.renews {
            run.remember(outcome::Duplicate { key, seconds: self.seconds, renews: self.renews });
        }
        Ok(is_known)
    }
}
