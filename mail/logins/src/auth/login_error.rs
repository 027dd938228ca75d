//! Translates failed logins into the error of `mail-api`.

use super::passwords::{AuthError, LogInError};
use mail_api::mail::LoginError;

impl From<AuthError> for LoginError {
    fn from(error: AuthError) -> LoginError {
        match error {
            AuthError::BadCredentials => LoginError::Wrong,
            AuthError::Disabled => LoginError::Disabled,
            AuthError::AppPassword => LoginError::AppPassword,
            AuthError::Unavailable => LoginError::Unavailable,
        }
    }
}

impl From<LogInError> for LoginError {
    fn from(error: LogInError) -> LoginError {
        match error {
            LogInError::Auth(error) => error.into(),
            LogInError::CodeNeeded => LoginError::CodeNeeded,
            LogInError::WrongCode => LoginError::WrongCode,
        }
    }
}
