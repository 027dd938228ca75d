//! Keeps a user's real addresses out of the header section of a message that is from a masked address. What a mail
//! program adds unseen is removed; what the user has written is refused. The body is not read.

use super::{Masked, find_in};
use crate::directory::normalise_address;
use model::directory::{registry, view};
use model::limits::ALIAS_DEPTH_MAX;
use model::{AccountId, Read, ReadError};
use protocols_base::address::Address;
use protocols_base::concealment::Concealment;
use protocols_base::mime::{Field, decode_text, fields, write};
use protocols_smtp::submission::authors;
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
/// Some programs put the login into the ids that they make.
const WITH_MESSAGE_IDS: [&str; 4] = ["Message-ID", "Resent-Message-ID", "In-Reply-To", "References"];

/// Who is behind a mask.
struct User<'a> {
    rows: &'a dyn Read,
    account: AccountId,
    /// The account's own.
    address: String,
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
        is_for_others = is_for_others || !user.is_real(&recipient.unquoted())?;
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
                return Ok(Some(User { rows, account, address: row.address, mask }));
            }
        }
        Ok(None)
    }

    /// What must take the place of a field, perhaps nothing; `None` if it can stay.
    fn sift(&self, field: &Field<'_>) -> Result<Option<String>, ReadError> {
        let is_among = |names: &[&str]| names.iter().any(|name| field.is(name));
        let written = decode_text(field.value);
        let text = written.replace('"', "").to_lowercase();
        // In To, `mary.ann@` is somebody else.
        let mut reveals = !is_among(&ESSENTIAL) && has_word(&text, &self.address);
        for address in addresses_in(&text) {
            reveals = reveals || if is_among(&ABOUT_AUTHOR) { !self.is_mask(address) } else { self.is_real(address)? };
        }
        if !is_among(&WITH_MESSAGE_IDS) {
            return Ok(reveals.then(String::new));
        }
        let mut ids = Vec::new();
        for id in message_ids(&written) {
            let replacement = self.replace_id(id)?;
            reveals = reveals || replacement.is_some();
            ids.push(format!("<{}>", replacement.as_deref().unwrap_or(id)));
        }
        Ok(reveals.then(|| write::field(&String::from_utf8_lossy(field.name), &ids)))
    }

    /// Another message id for one that names the user. It is always the same, so that a follow-up stays in its thread,
    /// and depends on a secret, so that it confirms no guess.
    fn replace_id(&self, id: &str) -> Result<Option<String>, ReadError> {
        let text = id.replace('"', "").to_lowercase();
        let name = self.address.rsplit_once('@').map_or("", |(name, _)| name);
        let mut reveals = has_word(text.split('@').next().unwrap_or_default(), name);
        for address in addresses_in(&text) {
            reveals = reveals || self.is_real(address)?;
        }
        if !reveals {
            return Ok(None);
        }
        let secret = view::setting(self.rows, &registry::FAKE_SALT_KEY)?.unwrap_or_default();
        let key = blake3::derive_key("mailnode message ids of masks", secret.as_bytes());
        let hash = blake3::keyed_hash(&key, format!("{} {id}", self.mask).as_bytes());
        Ok(Some(format!("{}@{}", model::hex::encode(&hash.as_bytes()[..16]), self.mask.domain())))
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

/// Without their angle brackets. A field that has none is taken word by word.
fn message_ids(text: &str) -> Vec<&str> {
    let ids: Vec<&str> = text.split('<').skip(1).filter_map(|rest| Some(rest.split_once('>')?.0)).collect();
    if ids.is_empty() { text.split_whitespace().collect() } else { ids }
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
            "X-Forwarded-Message-Id: <1.ann@x.org>",
        ] {
            assert_eq!(left(&format!("{field}\r\n")), "", "{field}");
        }
        for id in ["<1.ann@laptop>", "<ann@x.org>"] {
            let new = left(&format!("Message-ID: {id}\r\n"));
            assert!(new.starts_with("Message-ID: <") && !new.contains("ann"), "{new}");
        }
    }

    #[test]
    fn a_follow_up_refers_to_the_id_that_the_recipient_knows() {
        let sent = left("Message-ID: <1.ann@x.org>\r\n").replace("Message-ID: ", "");
        assert_eq!(left("In-Reply-To: <1.ann@x.org>\r\n"), format!("In-Reply-To: {sent}"));
        assert_eq!(left("References: <A@y.org>\r\n <1.ann@x.org>\r\n"), format!("References: <A@y.org> {sent}"));
        assert_eq!(left("In-Reply-To: <A@y.org> (from ann@x.org)\r\n"), "In-Reply-To: <A@y.org>");
    }

    #[test]
    fn a_mask_in_the_envelope_alone_counts() {
        let (sender, to) = (Address::parse(MASK).unwrap(), Address::parse("shop@y.org").unwrap());
        let found = conceal(&directory(), (Some(AccountId(1)), Some(&sender)), b"From: ann@x.org\r\n\r\n", &[to]);
        assert!(matches!(found.unwrap(), Concealment::Refused(_)));
    }

    #[test]
    fn other_fields_stay() {
        for field in ["To: jo.ann@x.org, all@x.org", "Message-ID: <planning@x.org>", "Reply-To: <A2b3c4d5e6f7@x.org>"] {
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
