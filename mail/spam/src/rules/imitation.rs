//! Names and domains that a reader takes for others. Domains are in Unicode form and lower case.

use super::hosts::{owned_domain, with_parents};
use super::limits::{NAME_CHARACTERS_MAX, TYPO_CHARACTERS_MIN};
use std::sync::LazyLock;
use unicode_normalization::UnicodeNormalization;

/// Words in the names of departments, which any organisation has, as skeletons.
static ROLE_WORDS: LazyLock<String> = LazyLock::new(|| {
    skeleton(
        "account accounts admin administrator billing care customer delivery desk email help helpdesk it mail no \
         payable reply sales security server service services support system team technical webmail",
    )
});
/// Parts of the addresses from which services write in their users' names.
const NOTIFIERS: [&str; 7] = ["confluence", "gitlab", "invit", "jira", "noreply", "notif", "notreply"];

/// A form that is equal for texts that look alike: without case, accents and invisible characters, and with Latin
/// letters in the place of their homoglyphs.
pub fn skeleton(text: &str) -> String {
    let letters = text.chars().filter(|letter| !is_ignored(*letter)).take(NAME_CHARACTERS_MAX).nfkd();
    let letters = letters.filter(|letter| !is_ignored(*letter)).map(prototype).flat_map(char::to_lowercase);
    // Without case, `i` is `I`, which looks like `l`.
    letters.collect::<String>().replace('i', "l").replace("rn", "m").replace("vv", "w")
}

/// Accents, and the characters without width, which UTS 39 drops.
fn is_ignored(letter: char) -> bool {
    let is_invisible = || unicode_security::skeleton(letter.encode_utf8(&mut [0; 4])).next().is_none();
    !letter.is_ascii() && (matches!(letter, '\u{300}'..='\u{36f}') || is_invisible())
}

/// The Latin letter that a letter or digit resembles by UTS 39: as it is written, or else in the other case. The rest
/// of that table would merge honest names (`末` and `未`, `Б` and `В`) and turn separators into letters (`|`).
fn prototype(letter: char) -> char {
    if letter.is_ascii_alphabetic() || !letter.is_alphanumeric() {
        return letter;
    }
    // The stroke is that of `ø` and `ł`.
    let latin = |form: &String| {
        let shape: String = unicode_security::skeleton(form).filter(|part| *part != '\u{338}').collect();
        shape.parse().ok().filter(char::is_ascii_alphabetic)
    };
    let forms = [letter.to_string(), letter.to_uppercase().to_string(), letter.to_lowercase().to_string()];
    forms.iter().find_map(latin).unwrap_or(letter)
}

/// What is compared of a display name: its words in any order, without initials and comments around it. `None` for
/// a single word, such as "Ann", and for a department, such as "Customer Support", which many senders share.
pub fn name_key(name: &str) -> Option<String> {
    let mut name = name.trim_start();
    while let Some((_, rest)) = name.strip_prefix(['(', '[']).and_then(|comment| comment.split_once([')', ']'])) {
        name = rest.trim_start();
    }
    let name = skeleton(name.split(['(', '[']).next()?);
    let words = name.split(|letter: char| !letter.is_alphanumeric());
    let mut words: Vec<&str> = words.filter(|word| word.len() > 1).collect();
    words.sort_unstable();
    (words.len() > 1 && !words.iter().copied().all(is_role_word)).then(|| words.join(" "))
}

fn is_role_word(word: &str) -> bool {
    ROLE_WORDS.split(' ').any(|role| role == word)
}

/// Whether a display name says that a list or a service sent the message: "NAME via LIST", "NAME (via SERVICE)".
pub fn names_relay(name: &str) -> bool {
    name.contains(" via ") || name.contains("(via ")
}

/// Whether an address in lower case is like those that send notifications.
pub fn is_notifier(address: &str) -> bool {
    let user = address.split('@').next().unwrap_or_default().replace(['-', '_', '.'], "");
    NOTIFIERS.iter().any(|part| user.contains(part))
}

/// Whether a display name is `domain` with a department, such as "example.org IT Support".
pub fn shows_department_of(name: &str, domain: &str) -> bool {
    let (name, domain) = (skeleton(name), skeleton(domain));
    let mut words = name.split_whitespace().map(|word| word.trim_matches(|letter: char| !letter.is_alphanumeric()));
    words.clone().any(|word| word == domain) && words.any(is_role_word)
}

/// Whether a display name shows an address in `domain`. Mailing lists write "ADDRESS via LIST", which does not count.
pub fn shows_address_in(name: &str, domain: &str) -> bool {
    if !name.contains('@') || names_relay(name) {
        return false;
    }
    let (name, domain) = (skeleton(name), skeleton(domain));
    let ends_domain = |letter: char| !letter.is_alphanumeric() && !matches!(letter, '.' | '-');
    name.split('@').skip(1).any(|rest| rest.split(ends_domain).next() == Some(domain.as_str()))
}

/// Whether `host` has one typo in the first label of `local`'s owned domain, or has that domain in front of
/// another. The same name under another top-level domain often has the same owner, and does not count.
pub fn is_variation(host: &str, local: &str) -> bool {
    let (foreign, local) = (owned_domain(host), owned_domain(local));
    let (Some((name, suffix)), Some((own, own_suffix))) = (foreign.split_once('.'), local.split_once('.')) else {
        return false;
    };
    let is_long = own.chars().count() >= TYPO_CHARACTERS_MIN;
    let is_typo = is_long && suffix == own_suffix && strsim::osa_distance(name, own) == 1;
    let is_prefixed = |part: &str| part.strip_prefix(local).is_some_and(|rest| rest.starts_with(['.', '-']));
    name != own && (is_typo || with_parents(host).any(is_prefixed) || name == local.replace('.', "-"))
}
