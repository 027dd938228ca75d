//! Which new passwords are too easy to guess. NIST SP 800-63B section 3.1.1.2: a minimum length and a list of common ones, no
//! rules about kinds of characters. Hashes from other servers cannot be looked at.

/// Characters of a new password at least.
pub const CHARACTERS_MIN: usize = 8;

/// What guessers try first, of eight characters and more; digits and marks at the end are cut off before the comparison.
const COMMON: [&str; 60] = [
    "password",
    "passwort",
    "passw0rd",
    "p@ssw0rd",
    "p@ssword",
    "motdepasse",
    "contrasena",
    "administrator",
    "adminadmin",
    "qwertyui",
    "qwertyuiop",
    "qwertzui",
    "qwertzuiop",
    "asdfghjk",
    "asdfghjkl",
    "azertyui",
    "azertyuiop",
    "zxcvbnm",
    "qazwsxedc",
    "1q2w3e4r",
    "1q2w3e4r5t",
    "1qaz2wsx",
    "1qaz2wsx3edc",
    "q1w2e3r4",
    "abcdefgh",
    "abcd1234",
    "abcabcabc",
    "iloveyou",
    "sunshine",
    "princess",
    "football",
    "baseball",
    "superman",
    "starwars",
    "computer",
    "internet",
    "whatever",
    "trustno1",
    "michelle",
    "jennifer",
    "changeme",
    "changeit",
    "letmein",
    "welcome",
    "willkommen",
    "hallo",
    "qwerty",
    "qwertz",
    "azerty",
    "asdfgh",
    "secret",
    "geheim",
    "default",
    "mailserver",
    "postmaster",
    "webmaster",
    "admin",
    "master",
    "dragon",
    "monkey",
];

/// Why a password is too easy to guess. Says nothing of the password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Weak {
    /// Shorter than [`CHARACTERS_MIN`].
    #[error("the password is too short: it has fewer than {CHARACTERS_MIN} characters")]
    Short,
    /// One of those that are tried first.
    #[error("the password is too common")]
    Common,
    /// Made of the account's own name.
    #[error("the password is based on the account name")]
    Name,
    /// One or two different characters, or a row such as 12345678.
    #[error("the password is a repetition or a simple sequence of characters")]
    Row,
}

/// Looks at a new password for an account.
///
/// # Errors
/// Says why it is too easy to guess.
pub fn check(address: &str, password: &str) -> Result<(), Weak> {
    if password.chars().count() < CHARACTERS_MIN {
        return Err(Weak::Short);
    }
    let lower = password.to_lowercase();
    let bare = |word: &str| word.trim_matches(|c: char| !c.is_alphabetic()).to_owned();
    let stem = bare(&lower);
    // Both: the list has words that begin or end in digits.
    let is = |word: &str| !word.is_empty() && (lower == word || stem == word);
    if COMMON.iter().any(|word| is(word)) {
        return Err(Weak::Common);
    }
    let address = address.to_lowercase();
    let (local, domain) = address.rsplit_once('@').unwrap_or((&address, ""));
    let host = domain.split('.').next().unwrap_or_default();
    if [&address, local, domain, host].into_iter().any(|name| is(name) || is(&bare(name))) {
        return Err(Weak::Name);
    }
    if is_row(&lower) { Err(Weak::Row) } else { Ok(()) }
}

/// At most two different characters, or each one above or below the one before it.
fn is_row(text: &str) -> bool {
    let points: Vec<u32> = text.chars().map(u32::from).collect();
    let different: std::collections::BTreeSet<u32> = points.iter().copied().collect();
    let steps = |by: fn(u32) -> u32| points.iter().zip(points.iter().skip(1)).all(|(one, next)| *next == by(*one));
    // 1234567890 begins again with 0.
    let without_last = |text: &str| text.strip_suffix('0').is_some_and(|text| text.len() >= 8 && is_row(text));
    different.len() <= 2 || steps(|point| point + 1) || steps(|point| point.saturating_sub(1)) || without_last(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn easy_passwords_are_refused_with_the_reason() {
        for (password, reason) in [
            ("", Weak::Short),
            ("secret", Weak::Short),
            ("äöüäöüß", Weak::Short),
            ("Password", Weak::Common),
            ("password123!", Weak::Common),
            ("2026Passwort", Weak::Common),
            ("1q2w3e4r", Weak::Common),
            ("Welcome1!", Weak::Common),
            ("ann.smith", Weak::Name),
            ("Ann.Smith1984", Weak::Name),
            ("ann.smith@example.org", Weak::Name),
            ("example.org", Weak::Name),
            ("example2026", Weak::Name),
            ("aaaaaaaa", Weak::Row),
            ("12121212", Weak::Row),
            ("12345678", Weak::Row),
            ("1234567890", Weak::Row),
            ("87654321", Weak::Row),
            ("abcdefghijk", Weak::Row),
        ] {
            assert_eq!(check("ann.smith@example.org", password), Err(reason), "{password}");
            assert!(password.is_empty() || !reason.to_string().contains(password));
        }
    }

    #[test]
    fn a_name_with_marks_at_its_end_is_found_too() {
        assert_eq!(check("ann-@example.org", "Ann-1984"), Err(Weak::Name));
    }

    #[test]
    fn other_passwords_are_taken() {
        for password in ["correct horse", "Xk4mv9qq", "äöüäöüßa", "passwordless life", "annsmithereens", "7294618350"]
        {
            assert_eq!(check("ann.smith@example.org", password), Ok(()), "{password}");
        }
    }
}
