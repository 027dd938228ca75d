//! Certificates and private keys in PEM, also indented, joined without a line break or among other text.

use super::{Text, bytes, invalid};
use crate::limits::SMALL_FILE_BYTES_MAX;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use std::fs::File;
use std::io;
use std::path::Path;
use zeroize::Zeroizing;

/// The text from one BEGIN line to the next.
struct Section<'a> {
    line: usize,
    label: &'a str,
    rest: &'a str,
}

/// The certificates in the order of the file, at least one.
///
/// # Errors
/// When there is none, or one is damaged.
pub fn certificates(path: &Path) -> io::Result<Vec<CertificateDer<'static>>> {
    let text = read(path)?;
    let found = sections(&text).filter(|section| section.label == "CERTIFICATE");
    let found: Vec<_> = found.map(|section| section.decode()).collect::<io::Result<_>>()?;
    if found.is_empty() { Err(missing("certificate", &text)) } else { Ok(found) }
}

/// The first private key.
///
/// # Errors
/// When there is none, or it is damaged or encrypted.
pub fn private_key(path: &Path) -> io::Result<PrivateKeyDer<'static>> {
    let text = read(path)?;
    let is_key = |section: &Section<'_>| matches!(section.label, "PRIVATE KEY" | "RSA PRIVATE KEY" | "EC PRIVATE KEY");
    let is_encrypted =
        |section: &Section<'_>| section.label == "ENCRYPTED PRIVATE KEY" || section.rest.contains("4,ENCRYPTED");
    match sections(&text).find(|section| is_key(section) && !is_encrypted(section)) {
        Some(section) => section.decode(),
        None if sections(&text).any(|section| is_encrypted(&section)) => {
            Err(invalid("the private key is encrypted; remove its passphrase with: openssl pkey -in FILE -out NEW"))
        }
        None => Err(missing("private key", &text)),
    }
}

fn read(path: &Path) -> io::Result<Text> {
    let bytes = bytes(File::open(path)?, SMALL_FILE_BYTES_MAX)?;
    match bytes.as_slice() {
        // A SEQUENCE that begins with version 3.
        [0x30, 0x82, _, _, 2, 1, 3, ..] | [0x30, 0x80, 2, 1, 3, ..] => {
            Err(invalid("this is PKCS #12, not PEM; convert it with: openssl pkcs12 -nodes -in FILE -out NEW"))
        }
        [0x30, 0x81 | 0x82, ..] | [0x30, _, 2, 1, ..] => {
            Err(invalid("this is DER, not PEM; convert it with: openssl x509 (or pkey) -inform der -in FILE -out NEW"))
        }
        bytes => Text::decode(bytes),
    }
}

fn sections(text: &Text) -> impl Iterator<Item = Section<'_>> {
    let parts = || text.as_str().split("-----BEGIN ");
    let mut line = 1;
    parts().zip(parts().skip(1)).filter_map(move |(before, part)| {
        line += before.matches('\n').count();
        let is_comment = before.rsplit('\n').next().is_some_and(|start| start.trim_start().starts_with(['#', ';']));
        let (label, rest) = part.split_once("-----").filter(|_| !is_comment)?;
        Some(Section { line, label, rest })
    })
}

impl Section<'_> {
    fn decode<T: PemObject>(&self) -> io::Result<T> {
        let Section { line, label, rest } = self;
        let damaged = |reason| invalid(format!("line {line}: the {label} that begins here {reason}"));
        let (body, _) = rest.split_once("-----END ").ok_or_else(|| damaged("has no END line"))?;
        let body = Zeroizing::new(body.split_whitespace().collect::<String>());
        let strict = Zeroizing::new(format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", body.as_str()));
        T::from_pem_slice(strict.as_bytes()).map_err(|_| damaged("is not valid Base64"))
    }
}

fn missing(wanted: &str, text: &Text) -> io::Error {
    let instead = match sections(text).next().map(|section| section.label) {
        None if text.as_str().trim().is_empty() => "is empty",
        None => "has no -----BEGIN line",
        Some("CERTIFICATE") => "holds a certificate",
        Some("PKCS7") => "is PKCS #7; convert it with: openssl pkcs7 -print_certs -in FILE -out NEW",
        Some("OPENSSH PRIVATE KEY") => "holds an SSH key",
        Some(label) if label.ends_with("REQUEST") => "holds a certificate signing request",
        Some(label) if label.ends_with("PUBLIC KEY") => "holds a public key",
        Some(label) if label.ends_with("PRIVATE KEY") && wanted == "certificate" => "holds a private key",
        Some(_) => "holds PEM of an unsupported type",
    };
    invalid(format!("no {wanted} in this file: it {instead}"))
}
