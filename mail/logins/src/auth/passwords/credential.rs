//! What a login rests on (a password, an app password, a session) and whether the directory still honours it (I18).
//! Credentials have names, by which push subscriptions (RFC 8620 section 7.2) and signed links refer to them.

use super::accesses::Origin;
use model::directory::access::{self, AccessId, AccessRow};
use model::directory::links::{self, LinkKind};
use model::directory::registry;
use model::directory::row::{AccountRow, Credentials};
use model::directory::view;
use model::{AccountId, Read, ReadError, UnixMillis, hex};
use protocols_base::sasl::Revocation;

/// Before the number of a session or app password.
const ACCESS: &str = "access-";
/// Before the link and expiry of an access token.
const TOKEN: &str = "token-";
/// The name of the password that an account was imported with, before and after its hash is replaced by our own.
const IMPORTED: &str = "password-imported";
/// Begins the Argon2 salt of a hash that replaces an imported one, by which every node knows that the password is still the same.
pub(super) const RENEWED_SALT_PREFIX: &[u8] = b"imported:";
/// The same in the hash's PHC string: nine bytes are twelve characters of base64, whatever follows.
const RENEWED_IN_HASH: &str = "$aW1wb3J0ZWQ6";

/// A successful login: the account, and the credential as it was when it was checked.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Grant {
    pub(super) account: AccountId,
    pub(super) credential: Credential,
}

/// What a client has logged in with.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Credential {
    /// The account's password, by its name.
    Password(String),
    AppPassword(AccessId),
    /// `password` names the account's password at the time: a new one is why a session is gone.
    Session {
        id: AccessId,
        origin: Origin,
        password: String,
    },
    /// By its serial number on this node.
    Temporary(u64),
    /// An OpenID provider's. `link` is a digest of the source and the user's id there.
    AccessToken {
        link: String,
        expires_at: UnixMillis,
    },
    /// The login of a master user to their own account.
    Master(Box<Grant>),
}

impl Grant {
    /// A login with the password that `row` has.
    pub(super) fn by_password(account: AccountId, row: &AccountRow) -> Grant {
        Grant { account, credential: Credential::Password(of_password(row)) }
    }

    /// A login with an access token of the source's user with this id.
    pub(super) fn by_access_token(account: AccountId, source: &str, id: &str, expires_at: UnixMillis) -> Grant {
        Grant { account, credential: Credential::AccessToken { link: digest(&[source, id]), expires_at } }
    }

    /// The name of the credential, for [`is_valid`].
    pub fn name(&self) -> String {
        match &self.credential {
            Credential::Password(name) => name.clone(),
            Credential::AppPassword(id) | Credential::Session { id, .. } => format!("{ACCESS}{id}"),
            Credential::Temporary(serial) => format!("temporary-{serial}"),
            Credential::AccessToken { link, expires_at } => format!("{TOKEN}{link}-{expires_at}"),
            Credential::Master(master) => format!("master-{}", master.name()),
        }
    }

    /// The session whose token was shown.
    pub fn session(&self) -> Option<AccessId> {
        match self.credential {
            Credential::Session { id, .. } => Some(id),
            _ => None,
        }
    }

    /// Whether the account's own password was shown.
    pub fn is_account_password(&self) -> bool {
        matches!(self.credential, Credential::Password(_))
    }

    /// Whether the token was issued to a program, which must not pass for a page.
    pub fn is_bearer(&self) -> bool {
        matches!(self.credential, Credential::Session { origin: Origin::Bearer, .. })
    }

    /// Why the directory does not honour it any more. Temporary passwords and the list of masters are not checked here.
    pub(super) fn revocation(&self, rows: &dyn Read, now: UnixMillis) -> Result<Option<Revocation>, ReadError> {
        let Some(row) = view::account(rows, self.account)? else {
            return Ok(Some(Revocation::AccountRemoved));
        };
        let exists = |id| access::access(rows, self.account, id).map(|found| is_current(found, now));
        Ok(match &self.credential {
            _ if !row.enabled => Some(Revocation::AccountDisabled),
            Credential::Temporary(_) => None,
            Credential::Master(master) => master.revocation(rows, now)?.map(|_| Revocation::MasterLoginEnded),
            Credential::AccessToken { link, expires_at }
                if now >= *expires_at || !is_linked(rows, self.account, link)? =>
            {
                Some(Revocation::AccessTokenEnded)
            }
            Credential::AppPassword(id) => (!exists(*id)?).then_some(Revocation::AppPasswordRemoved),
            Credential::Session { id, .. } if exists(*id)? => None,
            Credential::Password(password) | Credential::Session { password, .. } if *password != of_password(&row) => {
                Some(Revocation::PasswordChanged)
            }
            Credential::Password(_) | Credential::AccessToken { .. } => {
                access::second_factor(rows, self.account)?.map(|_| Revocation::SecondFactor)
            }
            Credential::Session { .. } => Some(Revocation::SessionEnded),
        })
    }
}

/// What the owner knows the client by that uses the credential with this [`Grant::name`].
///
/// # Errors
/// When the rows cannot be read.
pub fn client(rows: &dyn Read, account: AccountId, name: &str) -> Result<String, ReadError> {
    let found = access::accesses(rows, account)?.into_iter().find(|(id, _)| format!("{ACCESS}{id}") == name);
    Ok(match found.map(|(_, row)| (Origin::of(&row), row.name)) {
        Some((Some(Origin::Page | Origin::Passkey(_)), _)) => "Webmail".to_owned(),
        Some((_, name)) if !name.is_empty() => name,
        _ => "JMAP".to_owned(),
    })
}

/// The name of the account's own password, by the salt of its SCRAM keys or its stamp: both change with it.
pub(super) fn of_password(row: &AccountRow) -> String {
    let credentials = &row.credentials;
    if let Some(stamp) = credentials.external_stamp() {
        return format!("password-external-{}", digest(&[stamp]));
    }
    if credentials.is_foreign() || is_renewed(credentials) {
        return IMPORTED.to_owned();
    }
    format!("password-{}", hex::encode(&credentials.scram.salt))
}

/// Whether a login has put our own hash of the same password in place of an imported one.
pub fn is_renewed(credentials: &Credentials) -> bool {
    credentials.argon2.contains(RENEWED_IN_HASH)
}

/// Short, and safe in a URL.
fn digest(parts: &[&str]) -> String {
    hex::encode(&blake3::hash(parts.join("\0").as_bytes()).as_bytes()[..12])
}

/// Whether the account still has this link to an OpenID provider, and that source still exists.
fn is_linked(rows: &dyn Read, account: AccountId, expected: &str) -> Result<bool, ReadError> {
    let Some(link) = links::of(rows, account, LinkKind::OpenId)? else { return Ok(false) };
    Ok(digest(&[&link.source, &link.id]) == expected
        && view::setting(rows, &registry::AUTH_SOURCE.of(&link.source))?.is_some())
}

fn is_current(access: Option<AccessRow>, now: UnixMillis) -> bool {
    access.is_some_and(|access| access.expires_at.is_none_or(|at| now < at))
}

/// Whether programs can still log in to an account with the credential that has this name.
///
/// # Errors
/// When the rows of the directory cannot be read.
pub fn is_valid(
    rows: &dyn Read,
    (account, row): (AccountId, &AccountRow),
    name: &str,
    now: UnixMillis,
) -> Result<bool, ReadError> {
    if let Some(id) = name.strip_prefix(ACCESS).and_then(|id| id.parse().ok()) {
        return Ok(is_current(access::access(rows, account, AccessId(id))?, now));
    }
    let is_unchanged = match name.strip_prefix(TOKEN).and_then(|rest| rest.split_once('-')) {
        Some((link, expiry)) => expiry.parse().is_ok_and(|at: UnixMillis| now < at) && is_linked(rows, account, link)?,
        None => of_password(row) == name,
    };
    // With a second factor programs need an app password.
    Ok(is_unchanged && access::second_factor(rows, account)?.is_none())
}
