//! Names and domains that a reader takes for others. Domains are in Unicode form and lower case.

use super::hosts::{registered_domain, with_parents};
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

/// A form that is equal for texts that look alike: without case, accents and invisible characters, and with one letter
/// for each set of common homoglyphs.
pub fn skeleton(text: &str) -> String {
    let letters = text.chars().filter(|letter| !is_ignored(*letter)).take(NAME_CHARACTERS_MAX).nfkd();
    let letters = letters.map(capital_prototype).flat_map(char::to_lowercase).filter(|letter| !is_ignored(*letter));
    letters.map(prototype).collect::<String>().replace("rn", "m").replace("vv", "w")
}

/// Accents, and characters without width.
fn is_ignored(letter: char) -> bool {
    matches!(letter, '\u{ad}' | '\u{300}'..='\u{36f}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}'
        | '\u{2060}'..='\u{206f}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}')
}

/// Greek capitals that resemble another Latin letter than their small forms do.
fn capital_prototype(letter: char) -> char {
    match letter {
        'Ζ' => 'Z',
        'Η' => 'H',
        'Ν' => 'N',
        'Υ' => 'Y',
        other => other,
    }
}

/// The Latin letter that a digit or a Cyrillic, Greek or phonetic letter resembles in either case.
fn prototype(letter: char) -> char {
    match letter {
        'а' | 'α' | 'ɑ' => 'a',
        'в' | 'β' => 'b',
        'с' => 'c',
        'ԁ' => 'd',
        'е' | 'ε' => 'e',
        'ɡ' => 'g',
        'һ' | 'н' => 'h',
        'ј' => 'j',
        'к' | 'κ' => 'k',
        '1' | 'i' | 'ı' | 'і' | 'ι' | 'ӏ' | 'ł' => 'l',
        'м' | 'μ' => 'm',
        '0' | 'о' | 'ο' | 'ø' => 'o',
        'р' | 'ρ' => 'p',
        'ԛ' => 'q',
        'ѕ' => 's',
        'т' | 'τ' => 't',
        'ν' => 'v',
        'ԝ' => 'w',
        'х' | 'χ' => 'x',
        'у' => 'y',
        other => other,
    }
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

/// Whether `host` has one typo in the first label of `local`'s registered domain, or has that domain in front of
/// another. The same name under another top-level domain often has the same owner, and does not count.
pub fn is_variation(host: &str, local: &str) -> bool {
    let (foreign, local) = (registered_domain(host), registered_domain(local));
    let (Some((name, suffix)), Some((own, own_suffix))) = (foreign.split_once('.'), local.split_once('.')) else {
        return false;
    };
    let is_long = own.chars().count() >= TYPO_CHARACTERS_MIN;
    let is_typo = is_long && suffix == own_suffix && strsim::osa_distance(name, own) == 1;
    let is_prefixed = |part: &str| part.strip_prefix(local).is_some_and(|rest| rest.starts_with(['.', '-']));
    name != own && (is_typo || with_parents(host).any(is_prefixed) || name == local.replace('.', "-"))
}
