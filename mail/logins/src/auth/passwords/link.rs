//! Checks and redeems password links. The directory keeps only the hash of a link's secret (I14), and one entry both
//! sets the password and ends the link, so it works once however many nodes are asked at the same time.

use super::strength::{self, Weak};
use super::{Account, AuthError, DeriveError, PAGE, Passwords, prepared, unreadable};
use crate::auth::logins::{Client, Reason, Refused};
use crate::auth::passkeys::Passkeys;
use data_encoding::BASE32_NOPAD;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::password_link::{LinkError, PasswordLinks};
use mail_core::ids::{self, SessionId};
use model::directory::links::{self, LinkKind};
use model::directory::{DirectoryCommand, password_link};
use model::{AccountId, Reply};
use protocols_base::sasl::Mechanism;
use std::net::IpAddr;

/// The secret part of a link.
pub struct LinkToken {
    account: AccountId,
    secret: [u8; 32],
    /// Whether the other credentials outlive its use. The hash covers this, so its holder cannot change it.
    keeps_credentials: bool,
}

/// Ends a token that keeps the credentials.
const KEEPS: &[u8] = &[1];

impl LinkToken {
    pub fn new(account: AccountId, keeps_credentials: bool) -> LinkToken {
        LinkToken { account, secret: ids::random(), keeps_credentials }
    }

    pub fn hash(&self) -> [u8; 32] {
        blake3::hash(&[&self.secret[..], self.suffix()].concat()).into()
    }

    fn suffix(&self) -> &'static [u8] {
        if self.keeps_credentials { KEEPS } else { &[] }
    }

    /// Letters and digits only: chat programs take other characters for markup or for the end of a link.
    pub fn encode(&self) -> String {
        BASE32_NOPAD
            .encode(&[&self.secret[..], &self.account.0.to_be_bytes(), self.suffix()].concat())
            .to_ascii_lowercase()
    }

    fn decode(text: &str) -> Option<LinkToken> {
        let bytes = BASE32_NOPAD.decode(text.to_ascii_uppercase().as_bytes()).ok()?;
        let (secret, rest) = bytes.split_first_chunk()?;
        let (account, suffix) = rest.split_first_chunk()?;
        let account = AccountId(u64::from_be_bytes(*account));
        let token = LinkToken { account, secret: *secret, keeps_credentials: !suffix.is_empty() };
        (suffix == token.suffix()).then_some(token)
    }
}

impl Passwords {
    /// The account of a valid link, and the link.
    async fn verify_link(&self, peer: IpAddr, token: &str) -> Result<(Account, LinkToken), LinkError> {
        let token = LinkToken::decode(token).ok_or(LinkError::Invalid)?;
        let client = Client { protocol: PAGE, mechanism: Mechanism::Plain, session: SessionId(0), peer };
        // Not the account's address: guesses at its password must not block the link, nor the reverse.
        let name = format!("password-link-{}", token.account.0);
        let attempt = self.shared.logins.begin(&client, &name).await.map_err(|Refused| LinkError::Unavailable)?;
        let Some(found) = self.account_of_link(&token).await.transpose() else {
            attempt.failed(Reason::InvalidLink).await;
            return Err(LinkError::Invalid);
        };
        // This is not a login, so the network does not become a known one.
        attempt.not_checked();
        Ok((found.map_err(|_| LinkError::Unavailable)?, token))
    }

    async fn account_of_link(&self, token: &LinkToken) -> Result<Option<Account>, AuthError> {
        // Another node may have created or revoked it a moment ago.
        self.accounts.catch_up().await?;
        let (directory, now) = (&self.accounts.directory, self.shared.logins.unix_millis());
        let is_valid = directory.with_rows(|rows| {
            let is_local = links::of(rows, token.account, LinkKind::Password)?.is_none();
            Ok(is_local && password_link::is_valid(rows, now, token.account, &token.hash())?)
        });
        let is_valid = is_valid.map_err(unreadable)?;
        let row = directory.account_by_id(token.account).map_err(unreadable)?;
        Ok(row.filter(|row| is_valid && row.enabled).map(|row| Account::of(token.account, row)))
    }

    async fn set_by_link(
        &self,
        passkeys: &Passkeys,
        peer: IpAddr,
        token: &str,
        password: &str,
    ) -> Result<(), LinkError> {
        let (account, link) = self.verify_link(peer, token).await?;
        strength::check(&account.address, password).map_err(weak)?;
        let password = prepared(password).map_err(not_derived)?;
        let credentials = self.hashes.derive_in_turn(password.clone()).await.map_err(not_derived)?;

        // Before, so that a failure leaves the link to be used again; after, for those added in between.
        if !link.keeps_credentials {
            passkeys.end_all_credentials(&account).await.map_err(|_| LinkError::Unavailable)?;
        }
        let command = DirectoryCommand::RedeemPasswordLink { account: account.id, hash: link.hash(), credentials };
        match self.accounts.writer.write(command).await {
            Ok(Reply::Done) => {}
            Ok(_) => return Err(LinkError::Invalid),
            Err(error) => {
                tracing::warn!(account = account.address, error, "failed to store a new password");
                return Err(LinkError::Unavailable);
            }
        }
        if !link.keeps_credentials
            && let Err(error) = passkeys.end_all_credentials(&account).await
        {
            tracing::warn!(
                account = account.address,
                ?error,
                "concurrently added credentials may not have been removed"
            );
        }

        self.hashes.keep_sha1_keys(&account.address, &password).await;
        tracing::info!(account = account.address, address = %peer, "password set through a link");
        Ok(())
    }
}

impl PasswordLinks for Passkeys {
    fn check_link<'a>(&'a self, peer: IpAddr, token: &'a str) -> BoxFuture<'a, Result<String, LinkError>> {
        async move { Ok(self.passwords.verify_link(peer, token).await?.0.address) }.boxed()
    }

    fn redeem_link<'a>(
        &'a self,
        peer: IpAddr,
        token: &'a str,
        password: &'a str,
    ) -> BoxFuture<'a, Result<(), LinkError>> {
        self.passwords.set_by_link(self, peer, token, password).boxed()
    }
}

fn weak(reason: Weak) -> LinkError {
    let kind = match reason {
        Weak::Short => "short",
        Weak::Common => "common",
        Weak::Name => "name",
        Weak::Row => "sequence",
    };
    LinkError::Weak { kind, text: reason.to_string() }
}

fn not_derived(error: DeriveError) -> LinkError {
    match error {
        DeriveError::Unusable => LinkError::Weak { kind: "unusable", text: error.to_string() },
        DeriveError::Hash => LinkError::Unavailable,
    }
}
