//! The files with secrets that settings name: the join token, and logins at relays.

use super::{ConfigError, Token, parse};
use crate::text_file::{self, Text};
use mail_core::directory::routing::OauthClient;
use std::io;
use std::path::PathBuf;

/// The token alone, or in the output of `token create`.
pub fn token_in(path: PathBuf) -> Result<Token, ConfigError> {
    read(path, |text| {
        let lines: Vec<&str> = text.as_str().lines().filter(|line| !line.starts_with('#')).collect();
        let words = lines.iter().flat_map(|line| line.split(|c: char| c.is_whitespace() || "\"'=".contains(c)));
        let mut tokens: Vec<&str> = words.filter(|word| word.starts_with("MN1.")).collect();
        tokens.dedup();
        match tokens.as_slice() {
            [] => parse::token(&lines.join("\n")),
            [token] => parse::token(token),
            _ => Err(format!("expected one token, found {}", tokens.len())),
        }
    })
}

/// Two lines, user name and password, as a setting stores them.
///
/// # Errors
/// What was expected, without the text.
pub fn login_item(text: &Text) -> Result<String, String> {
    let lines = text.secret_lines().collect::<io::Result<Vec<_>>>().map_err(|error| error.to_string())?;
    let are_comments = |count: usize| lines.iter().take(count).all(|line| line.starts_with('#'));
    let is_oauth = |line: &str| line.split_whitespace().next() == Some(OauthClient::KEYWORD);
    match lines.as_slice() {
        // Comments come first, because a password may begin with their sign.
        [comments @ .., user, password] if are_comments(comments.len()) => {
            Ok(format!("{}\n{}", user.trim(), password.trim_end()))
        }
        [comments @ .., user, secret, oauth] if are_comments(comments.len()) && is_oauth(oauth) => {
            Ok(format!("{}\n{}\n{}", user.trim(), secret.trim_end(), oauth.trim()))
        }
        _ => Err(format!("expected two lines, user name and password, but found {}", lines.len())),
    }
}

pub(super) fn read<T>(path: PathBuf, parse: impl FnOnce(&Text) -> Result<T, String>) -> Result<T, ConfigError> {
    let text = text_file::read(&path).map_err(|error| error.to_string());
    text.and_then(|text| parse(&text)).map_err(|reason| ConfigError::Named { path, reason })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text_file::tests::{file, saved};

    #[test]
    fn a_login_is_the_same_however_it_was_saved() {
        for bytes in ["ann\n#sé cret\n", "# relay\nann \n\n#sé cret\n"].into_iter().flat_map(saved) {
            let login = read(file(bytes).to_path_buf(), login_item).unwrap();
            assert_eq!(login, "ann\n#sé cret");
        }
        let oauth = read(file("# relay\nann\nsecret\noauth example.org 1 \n").to_path_buf(), login_item).unwrap();
        assert_eq!(oauth, "ann\nsecret\noauth example.org 1");
        let error = |bytes: &[u8]| read(file(bytes).to_path_buf(), login_item).unwrap_err().to_string();
        assert!(error(b"ann\ns\xe9cret").contains("line 2 is not ASCII, and the file is not UTF-8"));
        assert!(error(b"host\nann\nsecret").contains("found 3"));
    }

    #[test]
    fn a_token_is_found_among_other_text() {
        let texts = ["MN1.a.b.c\n", "# MN1.old\nmailnode --join a:1 --token MN1.a.b.c\n", r#"{"token":"MN1.a.b.c"}"#];
        for bytes in texts.into_iter().flat_map(saved) {
            assert_eq!(token_in(file(bytes).to_path_buf()).ok(), parse::token("MN1.a.b.c").ok());
        }
        assert!(token_in(file("MN1.a\nMN1.b").to_path_buf()).unwrap_err().to_string().contains("found 2"));
    }
}
