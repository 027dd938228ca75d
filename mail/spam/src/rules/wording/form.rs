//! Signs in a message's header and shape, by the names that the tables use.

use super::words::Letters;
use crate::{Author, Excerpt};

/// Letters from which a subject or a text can be said to shout. Shorter ones are often abbreviations.
const SHOUTED_LETTERS_MIN: usize = 10;
/// Octets of text that a newsletter often has, and spam rarely.
const LONG_BYTES_MIN: usize = 8 << 10;
/// Spaces that push a subject's tracking code out of sight.
const PADDING: &str = "     ";

/// Each sign's name, and whether the message has it.
pub fn signs(excerpt: &Excerpt, subject: Letters, text: Letters) -> [(&'static str, bool); 15] {
    let field = |name: &str| excerpt.sender_fields.iter().find(|(known, _)| *known == name).map(|(_, value)| value);
    let is_bulk = field("list-id").is_some() || field("list-unsubscribe").is_some();
    let is_html = |format: &String| format.starts_with("html");
    [
        ("reply", !excerpt.references.is_empty()),
        ("unsubscribe", is_bulk),
        ("reply-elsewhere", !is_bulk && excerpt.reply_to.iter().any(|to| !is_author(to, excerpt))),
        ("hidden-recipients", !is_bulk && excerpt.hides_recipients),
        ("long", excerpt.text.len() >= LONG_BYTES_MIN),
        ("no-subject", excerpt.subject.is_empty()),
        ("shouted-subject", shouts(subject, 90)),
        ("shouted-text", shouts(text, 50)),
        ("padded-subject", excerpt.subject.rsplit_once(PADDING).is_some_and(|(_, code)| is_code(code))),
        ("excited-subject", excerpt.subject.contains(['!', '$'])),
        ("exclamations", excerpt.subject.contains("!!") || super::beginning(&excerpt.text).contains("!!!")),
        ("high-priority", field("x-priority").is_some_and(|value| value.starts_with(['1', '2']))),
        ("html-only", !excerpt.formats.is_empty() && excerpt.formats.iter().all(is_html)),
        ("numeric-link", excerpt.links.iter().any(|link| is_public_address(&link.host))),
        ("malformed-date", excerpt.has_malformed_date),
    ]
}

fn shouts(letters: Letters, percent: usize) -> bool {
    letters.all >= SHOUTED_LETTERS_MIN && letters.capitals * 100 >= letters.all * percent
}

/// Several words are rather the rest of a folded line.
fn is_code(text: &str) -> bool {
    !text.contains(' ')
}

fn is_author(reply_to: &Author, excerpt: &Excerpt) -> bool {
    excerpt.authors.iter().any(|author| author.address == reply_to.address)
}

fn is_public_address(host: &str) -> bool {
    host.parse::<std::net::Ipv4Addr>().is_ok_and(|address| !address.is_private() && !address.is_loopback())
}
