//! Address lists (RFC 5322 section 3.4, obsolete and broken forms too) taken apart. Works on one unfolded value, in
//! linear time.

use memchr::memchr;

use super::Address;
use crate::limits::mime::{ADDRESS_LOOKAHEAD_BYTES_MAX, FIELD_VALUE_BYTES_MAX};
use crate::mime::encoded_word::EncodedWord;
use crate::mime::raw_text::RawText;
use crate::mime::structured::comment_length;

fn kept(octets: &[u8]) -> RawText {
    RawText::from(&octets[..octets.len().min(FIELD_VALUE_BYTES_MAX)])
}

fn kept_if_any(octets: &[u8]) -> Option<RawText> {
    (!octets.is_empty()).then(|| kept(octets))
}

/// Appends the addresses of an unfolded value to `into` until it holds `addresses_max` entries.
pub(in crate::mime) fn parse_addresses(value: &[u8], into: &mut Vec<Address>, addresses_max: usize) {
    let mut parser = ListParser { rest: value, in_group: false, may_have_comments: true, may_have_quotes: true };
    while into.len() < addresses_max {
        match parser.next_entry() {
            Some(entry) => into.push(entry),
            None => break,
        }
    }
}

/// Words read so far at the top level of a list, before it is known what they are.
#[derive(Default)]
struct Words {
    /// Words joined by single spaces, quotes and escapes removed: a display name or a group's name.
    text: Vec<u8>,
    /// The local part if an `@` follows: the last word, with others that dots join to it (RFC 5322 section 4.4,
    /// `obs-local-part = word *("." word)`), without the white space and comments between.
    local: Vec<u8>,
    /// Where in `text` the words before the local part end.
    name_bytes: usize,
    ends_in_dot: bool,
    space_pending: bool,
    quoted: bool,
    /// An address in brackets follows, so an `@` or a colon is text.
    is_name: bool,
    comment: Vec<u8>,
}

impl Words {
    fn separate(&mut self, is_dot: bool) {
        if std::mem::take(&mut self.space_pending) && !self.text.is_empty() {
            if !is_dot && !self.ends_in_dot {
                self.local.clear();
                self.name_bytes = self.text.len();
            }
            self.text.push(b' ');
        }
    }

    fn push(&mut self, piece: &[u8]) {
        self.text.extend_from_slice(piece);
        self.local.extend_from_slice(piece);
        self.ends_in_dot = false;
    }

    fn is_empty(&self) -> bool {
        self.text.is_empty() && !self.quoted
    }
}

/// What stands before the next separator, outside quotes and comments.
#[derive(PartialEq, Eq)]
enum Ahead {
    Nothing,
    BareAddress,
    AngleAddress,
}

struct ListParser<'a> {
    rest: &'a [u8],
    in_group: bool,
    /// False once a comment has turned out to have no end: parentheses are plain text from there on.
    may_have_comments: bool,
    /// The same for quoted strings.
    may_have_quotes: bool,
}

impl ListParser<'_> {
    fn bump(&mut self) -> Option<u8> {
        let (&octet, rest) = self.rest.split_first()?;
        self.rest = rest;
        Some(octet)
    }

    /// The next address or group marker; `None` at the end of the list.
    fn next_entry(&mut self) -> Option<Address> {
        let mut words = Words::default();
        while let Some(&octet) = self.rest.first() {
            if matches!(octet, b',' | b';') && !words.is_empty() {
                // The separator stays, so that a group's end is seen by the next call.
                return Some(without_domain(words));
            }
            if let Some(comment) = self.comment() {
                (words.comment, words.space_pending) = (comment, true);
                continue;
            }
            if let Some(word) = encoded_word(self.rest) {
                words.separate(false);
                words.push(word);
                self.rest = &self.rest[word.len()..];
                continue;
            }
            let before = self.rest;
            self.bump();
            match octet {
                b' ' | b'\t' | b'\r' | b'\n' => words.space_pending = true,
                b'"' => {
                    if let Some(content) = self.quoted_string() {
                        words.separate(false);
                        words.quoted = true;
                        words.push(&content);
                    }
                }
                b'<' => return Some(self.angle_address(&words)),
                // `a@b Ltd <c@d>`: the address is the one in brackets.
                b'@' if words.is_name || self.look_ahead() == Ahead::AngleAddress => {
                    words.is_name = true;
                    words.separate(false);
                    words.push(b"@");
                }
                b'@' => {
                    let host = self.domain();
                    return Some(self.bare_address(&words, &host));
                }
                b':' if !self.in_group && !words.is_name => {
                    self.in_group = true;
                    return Some(Address { mailbox: Some(kept(&words.text)), ..Address::default() });
                }
                b',' => {}
                b';' => {
                    if std::mem::take(&mut self.in_group) {
                        return Some(Address::default());
                    }
                }
                _ => {
                    let is_special = |octet: &u8| b" \t\r\n(\"<@:,;=".contains(octet);
                    let end = self.rest.iter().position(is_special).unwrap_or(self.rest.len());
                    let atom = &before[..end + 1];
                    self.rest = &self.rest[end..];
                    words.separate(octet == b'.');
                    words.push(atom);
                    words.ends_in_dot = atom.ends_with(b".");
                }
            }
        }
        if !words.is_empty() {
            return Some(without_domain(words));
        }
        // A group left open ends with the list, so that the markers always pair.
        std::mem::take(&mut self.in_group).then(Address::default)
    }

    /// `name <@route:local@domain>`, behind the `<`.
    fn angle_address(&mut self, words: &Words) -> Address {
        let route = self.route();
        let (mut local, mut host) = (Vec::new(), None);
        while let Some(&octet) = self.rest.first() {
            // Without its closing bracket an address ends with the list's entry.
            if host.is_some() && matches!(octet, b',' | b';' | b'<') {
                break;
            }
            if self.comment().is_some() {
                continue;
            }
            self.bump();
            match octet {
                b'>' => break,
                b'"' => local.extend(self.quoted_string().unwrap_or_default()),
                b' ' | b'\t' => {}
                b'<' if local.is_empty() => {}
                b'@' if host.is_none() => host = Some(self.domain()),
                other if host.is_none() => local.push(other),
                _ => {}
            }
        }
        let comment = self.skip_to_separator();
        let name = if words.is_empty() { &comment } else { &words.text };
        Address {
            name: kept_if_any(name),
            route: route.as_deref().and_then(kept_if_any),
            mailbox: Some(kept(&local)),
            host: Some(kept(&host.unwrap_or_default())),
        }
    }

    /// `local@domain` without brackets, behind the domain. Words before the local part are taken as a name.
    fn bare_address(&mut self, words: &Words, host: &[u8]) -> Address {
        let trailing_comment = self.skip_to_separator();
        let comment = if trailing_comment.is_empty() { &words.comment } else { &trailing_comment };
        let name = if words.name_bytes == 0 { comment } else { &words.text[..words.name_bytes] };
        Address { name: kept_if_any(name), route: None, mailbox: Some(kept(&words.local)), host: Some(kept(host)) }
    }

    fn look_ahead(&self) -> Ahead {
        let mut ahead = ListParser { rest: &self.rest[..self.rest.len().min(ADDRESS_LOOKAHEAD_BYTES_MAX)], ..*self };
        let (mut found, mut is_in_brackets) = (Ahead::Nothing, false);
        loop {
            ahead.skip_space();
            if let Some(word) = encoded_word(ahead.rest) {
                ahead.rest = &ahead.rest[word.len()..];
                continue;
            }
            match ahead.bump() {
                None | Some(b',' | b';') => return found,
                Some(b'"') => _ = ahead.quoted_string(),
                Some(bracket @ (b'<' | b'>')) => is_in_brackets = bracket == b'<',
                Some(b'@') if is_in_brackets => return Ahead::AngleAddress,
                Some(b'@') => found = Ahead::BareAddress,
                Some(_) => {}
            }
        }
    }

    /// White space and comments.
    fn skip_space(&mut self) {
        loop {
            self.rest = self.rest.trim_ascii_start();
            if self.comment().is_none() {
                return;
            }
        }
    }

    /// `obs-route = obs-domain-list ":"`, such as `@a,@b:` (RFC 5322 section 4.4), without its colon.
    fn route(&mut self) -> Option<Vec<u8>> {
        let start = self.rest;
        let mut route = Vec::new();
        loop {
            self.skip_space();
            match self.rest.first() {
                Some(b',') => {
                    self.bump();
                }
                Some(b'@') => {
                    self.bump();
                    let before: &[u8] = if route.is_empty() { b"@" } else { b",@" };
                    route.extend_from_slice(before);
                    route.append(&mut self.domain());
                }
                Some(b':') if !route.is_empty() => {
                    self.bump();
                    return Some(route);
                }
                _ => {
                    self.rest = start;
                    return None;
                }
            }
        }
    }

    /// A dot-atom or `[literal]`, leaving what ends it. White space and comments may stand before it and around its dots.
    fn domain(&mut self) -> Vec<u8> {
        self.skip_space();
        if self.rest.first() == Some(&b'[')
            && let Some(end) = memchr(b']', self.rest)
        {
            let (literal, rest) = self.rest.split_at(end + 1);
            self.rest = rest;
            return literal.to_vec();
        }
        let mut domain = Vec::new();
        while let Some(&octet) = self.rest.first() {
            match octet {
                b',' | b';' | b':' | b'>' | b'<' | b'"' => break,
                b' ' | b'\t' | b'(' if octet != b'(' || self.may_have_comments => {
                    let before = self.rest;
                    self.skip_space();
                    if !domain.ends_with(b".") && self.rest.first() != Some(&b'.') {
                        self.rest = before;
                        break;
                    }
                }
                _ => {
                    self.bump();
                    domain.push(octet);
                }
            }
        }
        domain
    }

    /// Skips what stands between an address and the next separator; returns the last comment in it. If that has
    /// another address, a comma is missing, and only the comments before the next entry are skipped.
    fn skip_to_separator(&mut self) -> Vec<u8> {
        let (mut last, lacks_comma) = (Vec::new(), self.look_ahead() != Ahead::Nothing);
        while let Some(octet) = self.rest.first().filter(|octet| !matches!(octet, b',' | b';')) {
            if let Some(comment) = self.comment() {
                last = comment;
            } else if lacks_comma && !octet.is_ascii_whitespace() && *octet != b'>' {
                break;
            } else if *octet == b'"' {
                self.bump();
                self.quoted_string();
            } else {
                self.bump();
            }
        }
        last
    }

    /// The content of a quoted string, behind its first quote, without escapes. `None` when it has no end: then the quote
    /// alone is passed over.
    fn quoted_string(&mut self) -> Option<Vec<u8>> {
        let mut content = Vec::new();
        let mut octets = self.rest.iter();
        while let Some(&octet) = octets.next().filter(|_| self.may_have_quotes) {
            match octet {
                b'"' => {
                    self.rest = octets.as_slice();
                    return Some(content);
                }
                b'\\' => content.extend(octets.next()),
                other => content.push(other),
            }
        }
        self.may_have_quotes = false;
        None
    }

    /// The content of a comment, if there is one here, without escapes; nested ones are kept with their parentheses.
    fn comment(&mut self) -> Option<Vec<u8>> {
        if self.rest.first() != Some(&b'(') || !self.may_have_comments {
            return None;
        }
        let Some(length) = comment_length(self.rest) else {
            self.may_have_comments = false;
            return None;
        };
        let (whole, rest) = self.rest.split_at(length);
        self.rest = rest;
        let mut content = Vec::with_capacity(length);
        let mut octets = whole[1..length - 1].iter();
        while let Some(octet) = octets.next() {
            content.extend(if *octet == b'\\' { octets.next() } else { Some(octet) });
        }
        Some(content.trim_ascii().to_vec())
    }
}

/// An encoded word at the start of a text: a comma in it, which is not allowed there but occurs, ends no address.
fn encoded_word(text: &[u8]) -> Option<&[u8]> {
    let word = EncodedWord::at_start_of(text)?;
    // A word without its end would take the next addresses along.
    let is_whole = !word.text.iter().any(|octet| matches!(octet, b'<' | b'>' | b'"'));
    is_whole.then(|| &text[..word.length])
}

/// A lone word such as `root`, which old and local mail has for an address.
fn without_domain(words: Words) -> Address {
    Address {
        name: kept_if_any(&words.comment),
        route: None,
        mailbox: Some(kept(&words.text)),
        host: Some(RawText::default()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each entry as `name|route|mailbox|host`, `-` for what is absent.
    fn parse(value: &str) -> Vec<String> {
        let mut list = Vec::new();
        parse_addresses(value.as_bytes(), &mut list, 100);
        let show = |piece: &Option<RawText>| {
            piece.as_ref().map_or("-".to_owned(), |text| String::from_utf8_lossy(text).into_owned())
        };
        list.iter().map(|entry| [&entry.name, &entry.route, &entry.mailbox, &entry.host].map(show).join("|")).collect()
    }

    #[test]
    fn plain_and_named_addresses() {
        assert_eq!(parse("fred@example.org"), ["-|-|fred|example.org"]);
        assert_eq!(parse("Fred Foo <fred@example.org>, b@c"), ["Fred Foo|-|fred|example.org", "-|-|b|c"]);
        assert_eq!(parse(r#""Foo, \"Fred\"" <fred@x>"#), [r#"Foo, "Fred"|-|fred|x"#]);
        assert_eq!(parse("John Q. Public <j@x>"), ["John Q. Public|-|j|x"]);
        assert_eq!(parse("=?utf-8?q?J=C3=B6rg?= <j@x>"), ["=?utf-8?q?J=C3=B6rg?=|-|j|x"]);
    }

    #[test]
    fn a_comment_names_an_address_without_a_name() {
        assert_eq!(parse("fred@x (Fred (the) Foo)"), ["Fred (the) Foo|-|fred|x"]);
        assert_eq!(parse("(c) Fred <fred@x> (other)"), ["Fred|-|fred|x"]);
    }

    #[test]
    fn groups_are_marked_at_both_ends() {
        assert_eq!(parse("A Group: a@x, B <b@y>; c@z"), ["-|-|A Group|-", "-|-|a|x", "B|-|b|y", "-|-|-|-", "-|-|c|z"]);
        assert_eq!(parse("undisclosed-recipients:;"), ["-|-|undisclosed-recipients|-", "-|-|-|-"]);
        assert_eq!(parse("open: a@x"), ["-|-|open|-", "-|-|a|x", "-|-|-|-"]);
        assert_eq!(parse("lone: root;"), ["-|-|lone|-", "-|-|root|", "-|-|-|-"]);
    }

    #[test]
    fn routes_and_quoted_local_parts() {
        assert_eq!(parse("<@a,@b:c@d>"), ["-|@a,@b|c|d"]);
        assert_eq!(parse(r#""joe smith"@x, <"a@b"@c>"#), ["-|-|joe smith|x", "-|-|a@b|c"]);
        assert_eq!(parse("a@[192.0.2.1]"), ["-|-|a|[192.0.2.1]"]);
        assert_eq!(parse("a@[IPv6:2001:db8::1], <b@[IPv6:::1]>"), ["-|-|a|[IPv6:2001:db8::1]", "-|-|b|[IPv6:::1]"]);
    }

    /// RFC 5322 appendices A.1.3, A.5 and A.6.
    #[test]
    fn comments_may_stand_anywhere() {
        for (value, expected) in [
            ("<a@(c)b>", &["-|-|a|b"][..]),
            ("a(c)@(d)b(e).(f)c", &["c|-|a|b.c"]),
            ("Pete(A nice \\) chap) <pete(his account)@silly.test(his host)>", &["Pete|-|pete|silly.test"]),
            (
                "A Group(Some people)\t:Chris Jones <c@(Chris's host.)public.example>, joe@example.org,\t\
                 John <jdoe@one.test> (my dear friend); (the end of the group)",
                &[
                    "-|-|A Group|-",
                    "Chris Jones|-|c|public.example",
                    "-|-|joe|example.org",
                    "John|-|jdoe|one.test",
                    "-|-|-|-",
                ],
            ),
            (
                "(Empty list)(start)Hidden recipients  :(nobody(that I know))  ;",
                &["-|-|Hidden recipients|-", "-|-|-|-"],
            ),
            (
                "Mary Smith <@node.test:mary@example.net>, , jdoe@test  . example",
                &["Mary Smith|@node.test|mary|example.net", "-|-|jdoe|test.example"],
            ),
            ("<, @a (x), ,(y)@ b . c : d@e>", &["-|@a,@b.c|d|e"]),
            ("John (x) Smith <j (y) . s @ x>", &["John Smith|-|j.s|x"]),
            ("a . \"b c\" . d @ x", &["-|-|a.b c.d|x"]),
            ("a@b (open, c@d", &["-|-|a|b", "-|-|c|d"]),
        ] {
            assert_eq!(parse(value), expected, "{value}");
        }
    }

    #[test]
    fn a_comma_in_an_encoded_word_ends_no_address() {
        assert_eq!(parse("=?utf-8?Q?Doe,_J?= <j@x>, b@y"), ["=?utf-8?Q?Doe,_J?=|-|j|x", "-|-|b|y"]);
        assert_eq!(parse("=?utf-8?Q?Doe <j@x>, =?utf-8?Q?B?= <b@y>"), ["=?utf-8?Q?Doe|-|j|x", "=?utf-8?Q?B?=|-|b|y"]);
    }

    #[test]
    fn the_address_in_brackets_is_the_address() {
        assert_eq!(parse("boss@bank.example <evil@x>"), ["boss@bank.example|-|evil|x"]);
        assert_eq!(parse("a@b (c) <d@e>, f@g"), ["a@b|-|d|e", "-|-|f|g"]);
        assert_eq!(parse("Art@Work GmbH <i@x>"), ["Art@Work GmbH|-|i|x"]);
        assert_eq!(parse("Ann @ Shop: \"A, B\" <h@x>"), ["Ann @ Shop: A, B|-|h|x"]);
        assert_eq!(parse("a@b <Ann Lee>"), ["-|-|a|b"]);
    }

    #[test]
    fn a_missing_comma_hides_no_address() {
        assert_eq!(parse("<a@x> (A) \"Bank\" <b@y>"), ["A|-|a|x", "Bank|-|b|y"]);
        assert_eq!(parse("a@x b@y"), ["-|-|a|x", "-|-|b|y"]);
        assert_eq!(parse("<<a@x>> b@y"), ["-|-|a|x", "-|-|b|y"]);
        assert_eq!(parse("<a@x> Jr \"b@y\""), ["-|-|a|x"]);
    }

    #[test]
    fn broken_lists_give_something_and_end() {
        assert_eq!(parse(""), [""; 0]);
        assert_eq!(parse(" , ,; "), [""; 0]);
        assert_eq!(parse("root"), ["-|-|root|"]);
        assert_eq!(parse("Fred Foo fred@x"), ["Fred Foo|-|fred|x"]);
        assert_eq!(parse("<fred@x"), ["-|-|fred|x"]);
        assert_eq!(parse("<fred@x, Bob <bob@y>"), ["-|-|fred|x", "Bob|-|bob|y"]);
        assert_eq!(parse("<>"), ["-|-||"]);
        assert_eq!(parse("\"open <a@b>"), ["open|-|a|b"]);
        assert_eq!(parse("a@b@c"), ["-|-|a|b@c"]);
    }

    #[test]
    fn the_count_is_bounded() {
        let mut list = Vec::new();
        parse_addresses(b"a@x,b@x,c@x", &mut list, 2);
        assert_eq!(list.len(), 2);
    }
}
