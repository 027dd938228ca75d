//! URLs that let others read a part of a message (RFC 4467), and the commands that take them.

use super::cursor::{Cursor, Parsed, exceeded, syntax};
use super::flags::mailbox;
use super::url::{MessageUrl, message_url, split, split_last};
use crate::limits::imap::APPEND_URLS_MAX;
use chrono::DateTime;
use protocols_base::mime::unescape;

/// The one mechanism.
pub const INTERNAL: &str = "INTERNAL";

/// Who may use such a URL.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Access {
    /// `submit+user`: a server that submits mail for this user.
    Submit(String),
    /// `user+user`: this user.
    User(String),
    /// `authuser` and `anonymous`: whoever has logged in.
    Anyone,
}

/// A URL with `;URLAUTH=`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthorizedUrl {
    /// Whose mailbox it is.
    pub user: String,
    /// What it names.
    pub message: MessageUrl,
    /// Until when it is valid, in seconds since 1970.
    pub expires: Option<i64>,
    /// Who may use it.
    pub access: Access,
    /// The URL without mechanism and token, as it was written: what the token is made of.
    pub rump: String,
    /// What authorizes it; `None` when that is still to be made.
    pub token: Option<String>,
}

/// Reads such a URL.
///
/// ```text
/// authimapurl = "imap://" enc-user [iauth] "@" hostport "/" imessagepart
/// iurlauth = [";EXPIRE=" date-time] ";URLAUTH=" access [":" mechanism ":" enc-urlauth]
/// access = ("submit+" enc-user) / ("user+" enc-user) / "authuser" / "anonymous"
/// ```
pub fn authorized_url(url: &str) -> Option<AuthorizedUrl> {
    let (_, rest) = split(url, "IMAP://").filter(|(before, _)| before.is_empty())?;
    let (server, _) = rest.split_once('/')?;
    let path = rest.get(server.len()..)?;
    let user = server.rsplit_once('@')?.0;
    let user = decoded(split(user, ";AUTH=").map_or(user, |(user, _)| user))?;
    let (message, authorization) = split_last(path, ";URLAUTH=")?;
    let (message, expires) = match split(message, ";EXPIRE=") {
        Some((message, time)) => (message, Some(DateTime::parse_from_rfc3339(time).ok()?.timestamp())),
        None => (message, None),
    };
    let (access, token) = match authorization.split_once(':') {
        Some((access, authorized)) => {
            let (mechanism, token) = authorized.split_once(':')?;
            if !mechanism.eq_ignore_ascii_case(INTERNAL) {
                return None;
            }
            (access, Some(token.to_owned()))
        }
        None => (authorization, None),
    };
    let rump_length = url.len() - (authorization.len() - access.len());
    Some(AuthorizedUrl {
        user,
        message: message_url(message).filter(|message| message.mailbox.is_some())?,
        expires,
        access: access_identifier(access)?,
        rump: url.get(..rump_length)?.to_owned(),
        token,
    })
}

fn decoded(encoded: &str) -> Option<String> {
    let text = String::from_utf8_lossy(&unescape(encoded.as_bytes(), b'%')).into_owned();
    Some(text).filter(|text| !text.is_empty())
}

fn access_identifier(access: &str) -> Option<Access> {
    let user = |prefix: &str| split(access, prefix).filter(|(before, _)| before.is_empty()).map(|(_, user)| user);
    if let Some(user) = user("SUBMIT+") {
        return decoded(user).map(Access::Submit);
    }
    if let Some(user) = user("USER+") {
        return decoded(user).map(Access::User);
    }
    ["authuser", "anonymous"].iter().any(|known| known.eq_ignore_ascii_case(access)).then_some(Access::Anyone)
}

/// ```text
/// genurlauth = "GENURLAUTH" 1*(SP url-rump SP mechanism)
/// ```
pub fn generate(cursor: &mut Cursor<'_>) -> Parsed<Vec<(String, String)>> {
    let mut urls = Vec::new();
    loop {
        let url = cursor.astring_text()?;
        cursor.space()?;
        urls.push((url, cursor.atom()?.to_owned()));
        if !goes_on(cursor, urls.len())? {
            return Ok(urls);
        }
    }
}

/// ```text
/// urlfetch = "URLFETCH" 1*(SP url-full)
/// ```
pub fn fetch(cursor: &mut Cursor<'_>) -> Parsed<Vec<String>> {
    let mut urls = Vec::new();
    loop {
        urls.push(cursor.astring_text()?);
        if !goes_on(cursor, urls.len())? {
            return Ok(urls);
        }
    }
}

fn goes_on(cursor: &mut Cursor<'_>, count: usize) -> Parsed<bool> {
    let goes_on = cursor.skip(b' ');
    if goes_on && count >= APPEND_URLS_MAX { exceeded(APPEND_URLS_MAX, "URLs in a command") } else { Ok(goes_on) }
}

/// ```text
/// resetkey = "RESETKEY" [SP mailbox *(SP mechanism)]
/// ```
pub fn reset(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<Option<String>> {
    if !cursor.skip(b' ') {
        return Ok(None);
    }
    let mailbox = mailbox(cursor, utf8)?;
    while cursor.skip(b' ') {
        if !cursor.atom()?.eq_ignore_ascii_case(INTERNAL) {
            return syntax("Unknown mechanism");
        }
    }
    Ok(Some(mailbox))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_url_of_the_rfc() {
        let rump = "imap://joe@example.com/INBOX/;uid=20/;section=1.2;urlauth=submit+fred";
        let url = authorized_url(rump).unwrap();
        assert_eq!(
            (url.user.as_str(), url.access.clone(), url.token.clone()),
            ("joe", Access::Submit("fred".into()), None)
        );
        assert_eq!((url.message.uid, url.message.mailbox.as_deref()), (20, Some("INBOX")));
        let full = authorized_url(&format!("{rump}:internal:91354a473744909de610943775f92038")).unwrap();
        assert_eq!(full.token.as_deref(), Some("91354a473744909de610943775f92038"));
        assert_eq!(AuthorizedUrl { token: None, ..full }, url);
    }

    #[test]
    fn users_and_times_are_decoded() {
        let url = "imap://ann%40example.org;AUTH=*@mail.example.org:143/Gr%C3%BC%C3%9Fe;UIDVALIDITY=7/;UID=1\
            ;EXPIRE=1970-01-01T00:01:00Z;URLAUTH=authuser";
        let url = authorized_url(url).unwrap();
        assert_eq!((url.user.as_str(), url.expires, url.access), ("ann@example.org", Some(60), Access::Anyone));
        assert_eq!((url.message.mailbox.as_deref(), url.message.uidvalidity), (Some("Grüße"), Some(7)));
    }

    #[test]
    fn other_urls_are_refused() {
        for url in [
            "",
            "/INBOX/;UID=1;URLAUTH=authuser",
            "imap://example.com/INBOX/;UID=1;URLAUTH=authuser",
            "imap://joe@example.com/INBOX/;UID=1",
            "imap://joe@example.com/INBOX;URLAUTH=authuser",
            "imap://joe@example.com/INBOX/;UID=1;URLAUTH=fred",
            "imap://joe@example.com/INBOX/;UID=1;URLAUTH=user+",
            "imap://joe@example.com/INBOX/;UID=1;URLAUTH=authuser:XSAMPLE:00",
            "imap://joe@example.com/INBOX/;UID=1;EXPIRE=soon;URLAUTH=authuser",
        ] {
            assert_eq!(authorized_url(url), None, "{url}");
        }
    }
}
