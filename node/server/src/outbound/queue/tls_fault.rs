//! What is wrong with the TLS of a host, as reports name it (RFC 8460 section 4.3).

use crate::limits::REPORTED_REASON_BYTES_MAX;
use protocols_auth::reports::tls::Fault;
use rustls::CertificateError;
use std::fmt;
use std::io;

/// A fault and the words of the library that found it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFault {
    /// The fault.
    pub fault: Fault,
    text: String,
}

impl TlsFault {
    /// A fault in these words.
    pub fn new(fault: Fault, text: impl Into<String>) -> TlsFault {
        TlsFault { fault, text: text.into() }
    }

    /// The words, cut for a report.
    pub fn reason(&self) -> String {
        self.text[..self.text.floor_char_boundary(REPORTED_REASON_BYTES_MAX)].to_owned()
    }
}

impl fmt::Display for TlsFault {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.text)
    }
}

impl From<&rustls::Error> for TlsFault {
    fn from(error: &rustls::Error) -> TlsFault {
        let fault = match error {
            rustls::Error::InvalidCertificate(error) => match error {
                CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
                    Fault::CertificateHostMismatch
                }
                CertificateError::Expired | CertificateError::ExpiredContext { .. } => Fault::CertificateExpired,
                _ => Fault::CertificateNotTrusted,
            },
            // What [`super::verifier`] says of a certificate.
            rustls::Error::General(text) => return TlsFault::new(Fault::CertificateNotTrusted, text),
            _ => Fault::ValidationFailure,
        };
        // The library prints these with the names of its types.
        let words = match error {
            _ if fault == Fault::CertificateHostMismatch => "it is for another name",
            rustls::Error::InvalidCertificate(CertificateError::UnknownIssuer | CertificateError::Other(_)) => {
                "no trusted authority has signed it for a server"
            }
            _ => return TlsFault::new(fault, error.to_string()),
        };
        TlsFault::new(fault, format!("invalid peer certificate: {words}"))
    }
}

impl From<io::Error> for TlsFault {
    fn from(error: io::Error) -> TlsFault {
        (&error).into()
    }
}

impl From<&io::Error> for TlsFault {
    fn from(error: &io::Error) -> TlsFault {
        match error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>()) {
            Some(inner) => inner.into(),
            None => TlsFault::new(Fault::ValidationFailure, error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn faults_of_certificates_are_told_apart() {
        let fault =
            |error: CertificateError| TlsFault::from(io::Error::other(rustls::Error::InvalidCertificate(error))).fault;
        assert_eq!(fault(CertificateError::NotValidForName), Fault::CertificateHostMismatch);
        assert_eq!(fault(CertificateError::Expired), Fault::CertificateExpired);
        assert_eq!(fault(CertificateError::UnknownIssuer), Fault::CertificateNotTrusted);
        let ours = TlsFault::from(io::Error::other(rustls::Error::General("no TLSA record fits".into())));
        assert_eq!((ours.fault, ours.to_string().as_str()), (Fault::CertificateNotTrusted, "no TLSA record fits"));
        assert_eq!(TlsFault::from(io::Error::from(io::ErrorKind::TimedOut)).fault, Fault::ValidationFailure);
        assert_eq!(
            TlsFault::new(Fault::ValidationFailure, "ü".repeat(1_000)).reason().len(),
            REPORTED_REASON_BYTES_MAX
        );
    }
}
