//! The preview text of a message, as an optional step (I16).

use super::source::MessageSource;
use mail_core::optional::Step;
use protocols_base::mime::{self, Structure};
use std::fmt::Display;
use std::io;

/// Empty when making it panics: one message must not break the list that it is in.
///
/// # Errors
/// When the body cannot be read.
pub fn preview(id: impl Display, structure: &Structure, mut source: &MessageSource<'_>) -> io::Result<String> {
    Step::Preview.run(id, || mime::preview(structure, &mut source)).unwrap_or_else(|| Ok(String::new()))
}
