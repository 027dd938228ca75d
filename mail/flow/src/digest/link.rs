//! The token in a digest's link: an account, one of its Emails, an expiry and a route, signed with a key of the cluster.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mail_core::directory::Directory;
use model::directory::registry;
use model::mailbox::email::EmailId;
use model::{AccountId, ReadError, UnixMillis, hex};
use subtle::ConstantTimeEq as _;

/// Too many to guess, and few enough for a link of one line.
const SIGNATURE_BYTES: usize = 16;

/// The same on all nodes, and good for nothing else.
pub struct Key([u8; 32]);

/// What a token says. It proves nothing until [`Key::has_signed`] agrees.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Claim {
    pub account: AccountId,
    pub email: EmailId,
    /// In UTC seconds.
    pub until: u32,
    /// The fingerprint of the targets that the digest was forwarded to, or 0.
    pub route: u64,
}

impl Key {
    /// `None` until the cluster's first start has made its secret.
    pub fn of(directory: &Directory) -> Result<Option<Key>, ReadError> {
        let secret: Option<[u8; 32]> = directory.setting(&registry::FAKE_SALT_KEY)?.as_deref().and_then(hex::decode);
        Ok(secret.map(|secret| Key(blake3::derive_key("mailnode junk digest links", &secret))))
    }

    /// `created_at` is that of the account: a cluster that was restored from a backup may use its id again.
    pub fn token(&self, claim: Claim, created_at: UnixMillis) -> String {
        let mut bytes = [&claim.account.0.to_be_bytes()[..], &claim.email.0, &claim.until.to_be_bytes()].concat();
        bytes.extend(claim.route.to_be_bytes());
        let signature = blake3::Hasher::new_keyed(&self.0).update(&bytes).update(&created_at.to_be_bytes()).finalize();
        bytes.extend(signature.as_bytes().iter().take(SIGNATURE_BYTES));
        URL_SAFE_NO_PAD.encode(bytes)
    }

    pub fn has_signed(&self, token: &str, created_at: UnixMillis) -> bool {
        let is_equal = |claim| bool::from(self.token(claim, created_at).as_bytes().ct_eq(token.as_bytes()));
        Claim::read(token).is_some_and(is_equal)
    }
}

impl Claim {
    pub fn read(token: &str) -> Option<Claim> {
        let bytes = URL_SAFE_NO_PAD.decode(token).ok()?;
        let (account, rest) = bytes.split_first_chunk::<8>()?;
        let (email, rest) = rest.split_first_chunk::<20>()?;
        let (until, rest) = rest.split_first_chunk::<4>()?;
        let (route, signature) = rest.split_first_chunk::<8>()?;
        let route = u64::from_be_bytes(*route);
        let (account, until) = (AccountId(u64::from_be_bytes(*account)), u32::from_be_bytes(*until));
        (signature.len() == SIGNATURE_BYTES).then_some(Claim { account, email: EmailId(*email), until, route })
    }
}

/// The Email that an id or a link from a digest names, for an administrator. The link's signature is not checked.
pub fn named_email(text: &str) -> Option<EmailId> {
    EmailId::parse(text.trim()).or_else(|| Some(claim_of_link(text)?.email))
}

/// The account that a link names, unchecked too. An id names none.
pub fn named_account(text: &str) -> Option<AccountId> {
    claim_of_link(text).map(|claim| claim.account)
}

fn claim_of_link(text: &str) -> Option<Claim> {
    Claim::read(text.trim().rsplit('/').next()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_good_for_one_message_of_one_account() {
        let key = Key([1; 32]);
        let claim = Claim { account: AccountId(7), email: EmailId([2; 20]), until: 99, route: 3 };
        let token = key.token(claim, 5);
        assert!(key.has_signed(&token, 5) && Claim::read(&token) == Some(claim));
        assert!(!key.has_signed(&token, 6) && !Key([3; 32]).has_signed(&token, 5));
        for index in 0..token.len() {
            let mut changed = token.clone().into_bytes();
            changed[index] = if changed[index] == b'A' { b'B' } else { b'A' };
            assert!(!key.has_signed(str::from_utf8(&changed).unwrap(), 5) && !key.has_signed(&token[..index], 5));
        }
        for text in [format!("https://mail.example.org/junk/{token}"), claim.email.to_string()] {
            assert_eq!(named_email(&text), Some(claim.email));
        }
        assert_eq!(named_email("M12"), None);
        assert_eq!([named_account(&token), named_account(&claim.email.to_string())], [Some(claim.account), None]);
    }
}
