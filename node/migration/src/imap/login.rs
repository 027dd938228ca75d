//! Logs in with a password, as a master user, or with an OAuth token. A server gets no secret that it would not accept.

use super::ImapServer;
use super::connection::{Connection, ending, quoted};
use super::stream::Tls;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use node_server::text_file;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// What opens a user's mailbox.
#[derive(Clone)]
pub enum Credentials {
    /// The user's password.
    Password(String),
    /// A user who may act for others.
    Master {
        /// The master user's name.
        user: String,
        /// The master user's password.
        password: String,
    },
    /// A file with an access token. It is read for each login, because an import may outlast a token.
    TokenFile(PathBuf),
}

impl ImapServer {
    /// Adds who tried to log in, and a cause that is invisible in an editor.
    pub(super) fn login_failure(&self, error: &io::Error) -> io::Error {
        let (who, password) = match &self.credentials {
            Credentials::Password(password) => (self.user.clone(), password.as_str()),
            Credentials::Master { user, password } => (format!("{user} for {}", self.user), password.as_str()),
            Credentials::TokenFile(_) => (self.user.clone(), ""),
        };
        let hint = if password.trim() == password { "" } else { " (the password begins or ends with a space)" };
        io::Error::new(error.kind(), format!("login as {who} failed: {error}{hint}"))
    }
}

impl Connection {
    /// Logs in by a mechanism that the server offers.
    pub(super) fn log_in(&mut self, server: &ImapServer) -> io::Result<()> {
        let user = &server.user;
        // RFC 9051 section 6.2.3. Within TLS a server may disable the LOGIN command and still ask for PLAIN.
        let is_disabled = self.can("LOGINDISABLED") && (server.trust.tls == Tls::None || !self.can("AUTH=PLAIN"));
        match &server.credentials {
            Credentials::TokenFile(file) => self.send_token(server, &read_token(file)?),
            _ if is_disabled => Err(self.unsupported(server, "accepts no password (LOGINDISABLED), so none was sent")),
            // RFC 4616 section 2.
            Credentials::Master { user: master, password } if self.can("AUTH=PLAIN") => {
                self.authenticate("PLAIN", &format!("{user}\0{master}\0{password}"), "*")
            }
            Credentials::Master { .. } => Err(self.unsupported(server, "lacks AUTH=PLAIN, which --master-user needs")),
            Credentials::Password(password) if self.can("AUTH=PLAIN") => {
                self.authenticate("PLAIN", &format!("\0{user}\0{password}"), "*")
            }
            Credentials::Password(password) => {
                self.command(&format!("LOGIN {} {}", quoted(user)?, quoted(password)?), |_| {})
            }
        }
    }

    fn send_token(&mut self, server: &ImapServer, token: &str) -> io::Result<()> {
        let ImapServer { host, port, user, .. } = server;
        if self.can("AUTH=OAUTHBEARER") {
            // RFC 7628 sections 3.1 and 3.2.3.
            let user = user.replace('=', "=3D").replace(',', "=2C");
            let message = format!("n,a={user},\x01host={host}\x01port={port}\x01auth=Bearer {token}\x01\x01");
            self.authenticate("OAUTHBEARER", &message, "AQ==")
        } else if self.can("AUTH=XOAUTH2") {
            self.authenticate("XOAUTH2", &format!("user={user}\x01auth=Bearer {token}\x01\x01"), "")
        } else {
            Err(self.unsupported(server, "offers neither OAUTHBEARER nor XOAUTH2, so the token was not sent"))
        }
    }

    /// A mechanism of one message. A second challenge describes a failure, and is answered with `acknowledgement`.
    fn authenticate(&mut self, mechanism: &str, message: &str, acknowledgement: &str) -> io::Result<()> {
        let tag = self.send(&format!("AUTHENTICATE {mechanism}"))?;
        let (message, mut detail) = (STANDARD.encode(message), String::new());
        let mut replies = [message.as_str(), acknowledgement].into_iter();
        loop {
            let response = self.response()?;
            if let Some(result) = ending(&response, &tag) {
                return result.map_err(|error| io::Error::new(error.kind(), format!("{error} {detail}").trim_end()));
            }
            if let Some(challenge) = response.strip_prefix(b"+") {
                detail = String::from_utf8_lossy(&STANDARD.decode(challenge.trim_ascii()).unwrap_or_default()).into();
                let reply = replies.next().ok_or_else(|| io::Error::other("the server sent too many challenges"))?;
                self.stream.get_mut().write_all(format!("{reply}\r\n").as_bytes())?;
            }
        }
    }

    fn unsupported(&self, server: &ImapServer, reason: &str) -> io::Error {
        let advice = if self.can("AUTH=XOAUTH2") || self.can("AUTH=OAUTHBEARER") {
            "; use --token-file"
        } else if server.trust.tls == Tls::None {
            "; try --tls starttls"
        } else {
            ""
        };
        io::Error::other(format!("the server {reason}{advice}"))
    }
}

/// The access token in a file: alone, or in the JSON response of a token endpoint.
///
/// # Errors
/// With the path, when the file is unreadable or holds something else.
pub fn read_token(file: &Path) -> io::Result<String> {
    let token = text_file::read(file).and_then(|text| token(text.as_str()).map_err(io::Error::other));
    token.map_err(|error| io::Error::other(format!("{}: {error}", file.display())))
}

fn token(text: &str) -> Result<String, &'static str> {
    let json: serde_json::Value = serde_json::from_str(text).unwrap_or_default();
    let token = if text.trim_start().starts_with('{') {
        json.get("access_token").and_then(|token| token.as_str()).ok_or("the JSON has no access_token")?
    } else {
        json.as_str().unwrap_or(text).trim()
    };
    match token.strip_prefix("Bearer ").unwrap_or(token) {
        // `jq .access_token` prints null when the request for a token has failed.
        "" | "null" => Err("the file holds no token"),
        token if token.bytes().all(|byte| byte.is_ascii_graphic()) => Ok(token.to_owned()),
        _ => Err("expected one access token, on one line and without spaces"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_read_as_tools_print_it() {
        for text in
            ["\n a.b \n\n", "Bearer a.b\n", "\"a.b\"\n", "{\n\"expires_in\": 3599, \"access_token\": \"a.b\"}\n"]
        {
            assert_eq!(token(text).as_deref(), Ok("a.b"), "{text}");
        }
        for text in ["\n", "null\n", "a.\nb\n", "a\x01b", "{\"error\":\"invalid_client\"}"] {
            assert!(token(text).is_err(), "{text}");
        }
    }
}
