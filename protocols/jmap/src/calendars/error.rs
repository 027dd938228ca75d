//! CalDAV's errors as those of a method or of one object. They keep their text.

use crate::error::{MethodError, SetError};
use protocols_dav::Error;

impl From<Error> for MethodError {
    fn from(error: Error) -> MethodError {
        match error.status() {
            404 => MethodError::no_account("accountNotFound"),
            _ => MethodError::new(kind_of(&error), error.to_string()),
        }
    }
}

impl From<Error> for SetError {
    fn from(error: Error) -> SetError {
        let kind = match &error {
            Error::Precondition { name, .. } => match name.parts().1 {
                "max-resource-size" | "max-instances" | "max-attendees-per-instance" => "tooLarge",
                "valid-calendar-data" | "valid-calendar-object-resource" => "invalidProperties",
                _ => kind_of(&error),
            },
            Error::Status(400, _) => "invalidProperties",
            Error::Status(404, _) => "notFound",
            Error::Status(..) | Error::Unavailable => kind_of(&error),
        };
        SetError::new(kind, error.to_string())
    }
}

fn kind_of(error: &Error) -> &'static str {
    match error.status() {
        429 => "rateLimit",
        400..500 => "forbidden",
        503 => "serverUnavailable",
        507 => "overQuota",
        _ => "serverFail",
    }
}
