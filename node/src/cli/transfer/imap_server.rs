//! The IMAP server of an import and the credentials for it, from options, files and the prompt.

use super::mail::ImapOptions;
use crate::cli::people::import::about;
use crate::cli::people::password;
use migration::{Certificate, Credentials, ImapRun, ImapServer, Tls, Trust, read_token};
use node_server::text_file;
use std::io;
use std::path::Path;

/// The ports of IMAP (RFC 9051 section 2.1, RFC 8314 section 3.2).
const IMAP_PORT: u16 = 143;
const IMAPS_PORT: u16 = 993;

/// A server, for any of its users.
pub struct Endpoint {
    host: String,
    port: u16,
    trust: Trust,
    run: ImapRun,
}

impl Endpoint {
    /// The server that the options name, for imports into the node of `data`.
    pub fn new(data: &Path, options: &ImapOptions) -> io::Result<Endpoint> {
        let (host, port) = host_and_port(&options.server, options.tls)?;
        let tls = options.tls.unwrap_or(if port == IMAP_PORT { Tls::Starttls } else { Tls::Implicit });
        let certificate = certificate(options.trust_certificate.as_deref(), options.insecure)?;
        let (excluded, included) = (options.exclude.clone(), options.include.clone());
        let run = ImapRun { data: Some(data.to_owned()), excluded, included, ..ImapRun::default() };
        Ok(Endpoint { host, port, trust: Trust { tls, certificate }, run })
    }

    /// With a login.
    pub fn for_user(&self, user: &str, credentials: Credentials) -> ImapServer {
        ImapServer {
            host: self.host.clone(),
            port: self.port,
            trust: self.trust.clone(),
            user: user.to_owned(),
            credentials,
            run: self.run.clone(),
        }
    }

    /// The credentials that the options give, if any. Asks for a master user's password unless a file has it.
    pub fn credentials(&self, options: &ImapOptions) -> io::Result<Option<Credentials>> {
        if let Some(file) = &options.token_file {
            return read_token(file).map(|_| Some(Credentials::TokenFile(file.clone())));
        }
        let password =
            options.password_file.as_ref().map(|file| text_file::secret(file).map_err(|error| about(file, &error)));
        let Some(user) = options.master_user.clone() else {
            return Ok(password.transpose()?.map(Credentials::Password));
        };
        Ok(Some(Credentials::Master { password: password.unwrap_or_else(|| self.ask_password(&user))?, user }))
    }

    /// From the terminal or standard input.
    pub fn ask_password(&self, user: &str) -> io::Result<String> {
        password::existing(&format!("Password for {user} at {}: ", self.host))
    }
}

/// By `--trust-certificate` and `--insecure`.
pub fn certificate(trusted: Option<&Path>, is_insecure: bool) -> io::Result<Certificate> {
    Ok(match trusted {
        Some(file) => Certificate::These(text_file::certificates(file).map_err(|error| about(file, &error))?),
        None if is_insecure => Certificate::Any,
        None => Certificate::Known,
    })
}

/// `host`, `host:port`, `[address]:port` or an IPv6 address alone.
fn host_and_port(text: &str, tls: Option<Tls>) -> io::Result<(String, u16)> {
    let usual = if matches!(tls, Some(Tls::Starttls | Tls::None)) { IMAP_PORT } else { IMAPS_PORT };
    let (host, port) = match text.rsplit_once(':') {
        Some((host, port)) if !host.contains(':') || host.ends_with(']') => (host, port.parse().ok()),
        _ => (text, Some(usual)),
    };
    let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
    let wrong = || io::Error::new(io::ErrorKind::InvalidInput, format!("{text}: expected HOST or HOST:PORT"));
    port.filter(|_| !host.is_empty()).map(|port| (host, port)).ok_or_else(wrong)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_are_named_with_or_without_port() {
        let parse = |text: &str, tls| host_and_port(text, tls).ok();
        let found = |host: &str, port| Some((host.to_owned(), port));
        assert_eq!(parse("old.example.org", None), found("old.example.org", 993));
        assert_eq!(parse("old.example.org", Some(Tls::Starttls)), found("old.example.org", 143));
        assert_eq!(parse("127.0.0.1:10143", None), found("127.0.0.1", 10_143));
        assert_eq!(parse("[::1]:143", None), found("::1", 143));
        assert_eq!(parse("2001:db8::1", None), found("2001:db8::1", 993));
        assert_eq!((parse("host:x", None), parse(":143", None)), (None, None));
    }
}
