//! The calendar part of a mail. Delivery, the card in the page and the steps that it offers all read it here, so they
//! cannot disagree about what it says.

use super::content::Invalid;
use super::file;
use super::object::Object;
use crate::limits::ical::RESOURCE_BYTES_MAX;

/// The METHOD of a file that names none.
pub const PUBLISH: &str = "PUBLISH";

#[derive(Clone, Debug)]
pub struct Attached {
    /// From the body, since the part's media type may lack it. In upper case.
    pub method: String,
    /// One for each UID, in the order of the file, and without METHOD. Never empty.
    pub objects: Vec<Object>,
    /// Why a component was left out, if one was.
    pub fault: Option<Invalid>,
}

impl Attached {
    /// As forgiving as an import.
    pub fn read(bytes: &[u8]) -> Result<Attached, Invalid> {
        if bytes.len() > RESOURCE_BYTES_MAX {
            return Err(Invalid::TooLarge(format!("more than {RESOURCE_BYTES_MAX} bytes")));
        }

        let mut contents = file::read_generated(bytes);
        let method = contents.method.take().map_or_else(|| PUBLISH.to_owned(), |name| name.to_ascii_uppercase());
        let (mut objects, mut fault) = (Vec::new(), None);
        for found in contents {
            match found {
                Ok(object) => objects.push(object),
                Err(skipped) => fault = fault.or(Some(skipped.why)),
            }
        }

        if objects.is_empty() {
            return Err(fault.unwrap_or_else(|| Invalid::Object("the calendar has no event".to_owned())));
        }
        Ok(Attached { method, objects, fault })
    }
}
