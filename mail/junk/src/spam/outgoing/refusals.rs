//! Whether a permanent refusal speaks against the account that sent the message, or against this server. Pure.

use protocols_smtp::{EnhancedCode, Reply};
use std::net::IpAddr;

/// Whether the refusal can be about the recipient's address, as those of a bought or guessed list are.
pub fn is_about_recipient(reply: &Reply) -> bool {
    match reply.enhanced() {
        // RFC 3463: X.3 is the other system, X.6 the content, X.7 policy, and X.1.7 and X.1.8 the sender.
        Some(EnhancedCode { subject: 3 | 6 | 7, .. } | EnhancedCode { subject: 1, detail: 7 | 8, .. }) => false,
        Some(EnhancedCode { subject: 1.., .. }) => true,
        // RFC 5321 section 4.2.2 has these codes for a mailbox, but also 550 for policy. A refusal for a block list
        // names the listed address, in any language.
        _ => matches!(reply.code(), 550..=553) && !names_ip_address(reply.text()),
    }
}

/// Whether a word of the text is an IP address.
pub fn names_ip_address(text: &str) -> bool {
    let words = text.split(|character: char| !character.is_ascii_alphanumeric() && !".:".contains(character));
    words.map(|word| word.trim_matches(['.', ':'])).any(|word| word.parse::<IpAddr>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_for_policy_and_block_lists_are_not_about_the_recipient() {
        let coded = |(subject, detail)| is_about_recipient(&Reply::new(550, EnhancedCode::new(5, subject, detail), ""));
        assert_eq!([(1, 1), (1, 2), (2, 1), (4, 1), (5, 0), (0, 0)].map(coded), [true; 6]);
        assert_eq!([(7, 1), (7, 25), (7, 606), (1, 8), (3, 4)].map(coded), [false; 5]);
        for (code, text, expected) in [
            (550, "Unrouteable address", true),
            (550, "rejected because 192.0.2.1 is in a black list", false),
            (550, "Adresse [2001:db8::1] gesperrt.", false),
            (554, "No SMTP service", false),
        ] {
            assert_eq!(is_about_recipient(&Reply::plain(code, text)), expected, "{text}");
        }
    }
}
