//! Keeps a user's real addresses out of the header section of a message that is from a masked address. What a mail
//! program adds unseen is removed; what the user has written is refused. The body is not read.

use super::{Masked, find_in};
use crate::directory::normalise_address;
use model::directory::view;
use model::limits::ALIAS_DEPTH_MAX;
use model::{AccountId, Read, ReadError};
use protocols::address::Address;
use protocols::jmap::masked_email::Concealment;
use protocols::mime::write::message_id_field;
use protocols::mime::{Field, decode_text, fields};
use protocols::smtp::submission::authors;
use std::collections::BTreeSet;

/// They name the author, perhaps by an address elsewhere that this server does not know as the user's.
const ABOUT_AUTHOR: [&str; 10] = [
    "Sender",
    "Reply-To",
    "Mail-Reply-To",
    "Disposition-Notification-To",
    "Return-Receipt-To",
    "X-Confirm-Reading-To",
    "Errors-To",
    "Return-Path",
    "X-Sender",
    "Autocrypt",
];
/// Without one of these it would be another message.
const ESSENTIAL: [&str; 6] = ["From", "To", "Cc", "Subject", "Content-Type", "Content-Disposition"];

/// Who is behind a mask.
struct User<'a> {
    rows: &'a dyn Read,
    account: AccountId,
    /// The local part of the account's address.
    name: String,
    /// As it is written in From.
    mask: Address,
}

/// `header` has no Bcc field; what follows the section is kept. A message is from a mask by From or by its `sender`.
/// With a `submitter`, only that account's masks count: a mailing list sends the posts of others.
///
/// # Errors
/// When the directory cannot be read.
pub fn conceal(
    rows: &dyn Read,
    (submitter, sender): (Option<AccountId>, Option<&Address>),
    header: &[u8],
    recipients: &[Address],
) -> Result<Concealment, ReadError> {
    let mut written = authors(header);
    written.extend(sender.map(ToString::to_string));
    let Some(user) = User::find(rows, submitter, &written)? else { return Ok(Concealment::Needless) };
    let mut is_for_others = recipients.is_empty();
    for recipient in recipients {
        is_for_others =
            is_for_others || !user.is_real(&format!("{}@{}", recipient.local_part(), recipient.domain()))?;
    }
    if !is_for_others {
        return Ok(Concealment::Needless);
    }
    let (mut kept, mut end) = (Vec::with_capacity(header.len()), 0);
    for field in fields(header) {
        end += field.whole.len();
        match user.sift(&field)? {
            Some(_) if ESSENTIAL.iter().any(|name| field.is(name)) => {
                let name = String::from_utf8_lossy(field.name);
                let text = format!("This message is from a masked address, but {name} shows your real address");
                return Ok(Concealment::Refused(text));
            }
            Some(replacement) => kept.extend_from_slice(replacement.as_bytes()),
            None => kept.extend_from_slice(field.whole),
        }
    }
    kept.extend_from_slice(header.get(end..).unwrap_or_default());
    Ok(Concealment::Concealed { mask: user.mask.to_string(), header: kept })
}

impl<'a> User<'a> {
    /// By the first author that is a mask.
    fn find(rows: &'a dyn Read, submitter: Option<AccountId>, written: &[String]) -> Result<Option<Self>, ReadError> {
        for author in written {
            let account = match find_in(rows, author)? {
                Some(Masked::Known(mask)) => mask.holder(rows)?.map(|(account, _)| account),
                Some(Masked::Possible) => submitter,
                None => None,
            };
            if let Some(account) = account.filter(|account| submitter.is_none_or(|other| other == *account))
                && let (Some(row), Ok(mask)) = (view::account(rows, account)?, Address::parse(author))
            {
                let name = row.address.rsplit_once('@').map_or("", |(name, _)| name).to_owned();
                return Ok(Some(User { rows, account, name, mask }));
            }
        }
        Ok(None)
    }

    /// What must take the place of a field, perhaps nothing; `None` if it can stay.
    fn sift(&self, field: &Field<'_>) -> Result<Option<String>, ReadError> {
        let text = decode_text(field.value).replace('"', "").to_lowercase();
        let is_about_author = ABOUT_AUTHOR.iter().any(|name| field.is(name));
        let mut reveals = field.is("Message-ID") && has_word(text.split('@').next().unwrap_or_default(), &self.name);
        for address in addresses_in(&text) {
            reveals = reveals || if is_about_author { !self.is_mask(address) } else { self.is_real(address)? };
        }
        Ok(reveals.then(|| match field.is("Message-ID") {
            true => {
                message_id_field(model::hex::encode(&blake3::hash(field.value).as_bytes()[..16]), self.mask.domain())
            }
            false => String::new(),
        }))
    }

    fn is_mask(&self, written: &str) -> bool {
        normalise_address(written).ok() == normalise_address(&self.mask.to_string()).ok()
    }

    /// Whether it names the account, or an alias for it alone.
    fn is_real(&self, written: &str) -> Result<bool, ReadError> {
        let Ok(mut address) = normalise_address(written) else { return Ok(false) };
        for _ in 0..=ALIAS_DEPTH_MAX {
            let Some((name, _)) = view::named_by(self.rows, &address)? else { break };
            let Some(alias) = view::alias(self.rows, &name)? else {
                return Ok(view::account_id(self.rows, &name)? == Some(self.account));
            };
            let Ok([target]) = <[String; 1]>::try_from(alias.targets) else { break };
            address = target;
        }
        Ok(false)
    }
}

/// Whatever looks like an address, in a field of any syntax. `=`, `/` and `?` may be part of one or stand before it.
fn addresses_in(text: &str) -> BTreeSet<&str> {
    let is_separator = |character: char| character.is_whitespace() || "<>()[],;:\\".contains(character);
    let words = text.split(is_separator).filter(|word| word.contains('@'));
    let parts = words.flat_map(|word| word.split(['=', '/', '?', '&']).chain([word]));
    parts.map(|part| part.trim_matches(['\'', '.', '!'])).filter(|part| part.contains('@')).collect()
}

fn has_word(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(char::is_alphanumeric) && !text[at + word.len()..].starts_with(char::is_alphanumeric)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::DirectoryCommand::*;
    use model::directory::masks::{self, Mask, Note, State};
    use model::directory::row::Credentials;
    use model::memory::MemoryTxn;
    use model::{GroupId, Outcome};

    const MASK: &str = "a2b3c4d5e6f7@x.org";

    fn directory() -> MemoryTxn {
        let (mut rows, creator) = (MemoryTxn::new(), AccountId(1));
        let mask = Mask { address: MASK.into(), creator, state: State::Disabled, created_at: 1 };
        let credentials = Credentials::foreign(String::new());
        for command in [
            AddDomain { name: "x.org".into() },
            AddAccount { address: "ann@x.org".into(), shard: GroupId(1), credentials, admin: false },
            SetAlias { address: "boss@x.org".into(), targets: vec!["ann@x.org".into()] },
            SetAlias { address: "all@x.org".into(), targets: vec!["ann@x.org".into(), "b@y.org".into()] },
            masks::store(&rows, creator, &mask, &Note::default()).unwrap(),
        ] {
            model::directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
        }
        rows
    }

    fn concealed(submitter: u64, rest: &str, to: &str) -> Concealment {
        let rows = directory();
        let header = format!("From: <{MASK}>\r\n{rest}\r\n");
        conceal(&rows, (Some(AccountId(submitter)), None), header.as_bytes(), &[Address::parse(to).unwrap()]).unwrap()
    }

    fn left(rest: &str) -> String {
        let Concealment::Concealed { mask, header } = concealed(1, rest, "shop@y.org") else { panic!("{rest}") };
        assert_eq!(mask, MASK);
        String::from_utf8(header).unwrap().lines().skip(1).collect()
    }

    #[test]
    fn fields_that_a_program_adds_lose_the_real_address() {
        for field in [
            "Sender: ann@x.org",
            "Reply-To: Ann <ann@elsewhere.example>",
            "Disposition-Notification-To: \"ANN\"@x.org",
            "Received: by laptop\r\n for <ann+a@x.org>; today",
            "DKIM-Signature: v=1; i=boss@x.org; b=1",
            "X-Account: =?utf-8?b?YW5uQHgub3Jn?=",
        ] {
            assert_eq!(left(&format!("{field}\r\n")), "", "{field}");
        }
        for id in ["<1.ann@laptop>", "<ann@x.org>"] {
            let new = left(&format!("Message-ID: {id}\r\n"));
            assert!(new.starts_with("Message-ID: <") && !new.contains("ann"), "{new}");
        }
    }

    #[test]
    fn a_mask_in_the_envelope_alone_counts() {
        let (sender, to) = (Address::parse(MASK).unwrap(), Address::parse("shop@y.org").unwrap());
        let found = conceal(&directory(), (Some(AccountId(1)), Some(&sender)), b"From: ann@x.org\r\n\r\n", &[to]);
        assert!(matches!(found.unwrap(), Concealment::Refused(_)));
    }

    #[test]
    fn other_fields_stay() {
        for field in ["To: joann@x.org, all@x.org", "Message-ID: <planning@x.org>", "Reply-To: <A2b3c4d5e6f7@x.org>"] {
            assert_eq!(left(&format!("{field}\r\n")), field);
        }
    }

    #[test]
    fn what_the_user_wrote_is_refused_unless_only_the_user_gets_it() {
        for field in ["Cc: 'boss@x.org'\r\n", "Subject: I am ann@x.org.\r\n", "From: ann@x.org\r\n"] {
            assert!(matches!(concealed(1, field, "shop@y.org"), Concealment::Refused(_)), "{field}");
            assert_eq!(concealed(1, field, "boss@x.org"), Concealment::Needless);
            assert_eq!(concealed(2, field, "shop@y.org"), Concealment::Needless);
        }
    }
}
