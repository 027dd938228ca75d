//! Runs the commands with which users manage their own account: password, sessions, second factor and preferences.

use super::UserMail;
use crate::jmap::preferences::{preferences, set_preferences};
use data_encoding::{BASE32_NOPAD, BASE64};
use mail_api::account::{
    AccountCommand, AccountError, AccountReply, NewPassword, NewSecret, OwnAccount, OwnAppPassword, OwnSession,
};
use mail_api::mail::LoginError;
use mail_core::time::rfc3339;
use mail_flow::undelete::DeletedMail;
use mail_logins::auth::logins::Client;
use mail_logins::auth::passwords::{self, Owner, OwnerError, PAGE, otpauth};
use model::directory::access::{AccessId, AccessKind};
use model::directory::forward;
use protocols_base::sasl::{Mechanism, Password, typed_password};
use protocols_base::store::StoreError;
use qrcodegen::{QrCode, QrCodeEcc};
use std::net::IpAddr;

/// Empty modules around a QR code (ISO/IEC 18004 section 5.3.8).
const QR_BORDER: i32 = 4;

impl UserMail {
    pub(super) async fn manage_own(&self, peer: IpAddr, command: AccountCommand) -> Result<AccountReply, AccountError> {
        let session = self.grant.session().filter(|_| self.revocation().is_none()).ok_or(LoginError::Wrong)?;
        let owner = Owner { account: self.owner.clone(), session };
        let client = Client { protocol: PAGE, mechanism: Mechanism::Plain, session: self.login, peer };
        let passwords = &self.backend.passwords;
        let deleted = || DeletedMail::of(self.backend.mailboxes.proposer().clone(), &self.owner);
        Ok(match command {
            AccountCommand::Show => AccountReply::Account(self.show_own(&owner).await?),
            AccountCommand::SetPassword { present, new, revokes_app_passwords, agent } => {
                let new = passwords::NewPassword { text: &new, revokes_app_passwords };
                let changed = passwords.change_password(&client, &owner, &read(&present)?, new, &agent).await;
                AccountReply::Session(changed.map_err(refused)?)
            }
            AccountCommand::AddAppPassword { present, name } => {
                let added = passwords.add_app_password(&client, &owner, &read(&present)?, name).await;
                let (id, password) = added.map_err(refused)?;
                AccountReply::AppPassword(NewPassword { id: id.to_string(), password })
            }
            AccountCommand::RemoveAppPassword(id) => {
                let removed = passwords.remove_access(&owner, AccessKind::AppPassword, AccessId(id)).await;
                removed.map_err(refused).map(|()| AccountReply::Done)?
            }
            AccountCommand::EndSession(id) => {
                let removed = passwords.remove_access(&owner, AccessKind::Session, AccessId(id)).await;
                removed.map_err(refused).map(|()| AccountReply::Done)?
            }
            AccountCommand::PrepareSecondFactor { present } => {
                let secret = passwords.prepare_second_factor(&client, &owner, &read(&present)?).await;
                let secret = BASE32_NOPAD.encode(&secret.map_err(refused)?);
                AccountReply::Secret(shown(&self.backend.outbox.hostname, &self.owner.address, secret))
            }
            AccountCommand::ActivateSecondFactor { code } => {
                let codes = passwords.activate_second_factor(&client, &owner, &code).await;
                AccountReply::RecoveryCodes(codes.map_err(refused)?)
            }
            AccountCommand::RemoveSecondFactor { present } => {
                let removed = passwords.remove_second_factor(&client, &owner, &read(&present)?).await;
                removed.map_err(refused).map(|()| AccountReply::Done)?
            }
            AccountCommand::OfferPasskey { present } => {
                AccountReply::PasskeyOffer(self.offer_passkey(&client, &owner, &present).await?)
            }
            AccountCommand::AddPasskey(new) => self.add_passkey(&owner, new).await.map(|()| AccountReply::Done)?,
            AccountCommand::RemovePasskey(id) => self.remove_passkey(id).await.map(|()| AccountReply::Done)?,
            AccountCommand::ListDeleted(selection) => {
                AccountReply::Deleted(deleted().list_latest(&selection).await.map_err(not_undeleted)?)
            }
            AccountCommand::Undelete(selection) => {
                AccountReply::Deleted(deleted().restore(&selection, &self.owner).await.map_err(not_undeleted)?)
            }
            AccountCommand::ShowSpam => AccountReply::Spam(self.own_spam_filter().await?),
            AccountCommand::ListSender { sender, list } => {
                self.list_sender(&sender, list).await.map(|()| AccountReply::Done)?
            }
            AccountCommand::SetDigest(is_wanted) => {
                mail_junk::spam::digest::choose_digest(&self.backend.mailboxes, &self.owner, is_wanted)
                    .await
                    .map_err(not_stored)?;
                AccountReply::Done
            }
            AccountCommand::Preferences => {
                let value = preferences(&self.backend.mailboxes, &self.owner).await.map_err(not_stored)?;
                AccountReply::Preferences(value.unwrap_or_else(|| b"{}".to_vec()))
            }
            AccountCommand::SetPreferences(value) => {
                set_preferences(&self.backend.mailboxes, &self.owner, value).await.map_err(not_stored)?;
                AccountReply::Done
            }
        })
    }

    async fn show_own(&self, owner: &Owner) -> Result<OwnAccount, AccountError> {
        let ways = self.backend.passwords.ways(owner).await.map_err(refused)?;
        let forwarding = self.backend.outbox.directory.with_rows(|rows| forward::of(rows, self.owner.id));
        let forwarding = forwarding.map_err(|_| AccountError::Login(LoginError::Unavailable))?;
        let mut shown = OwnAccount {
            name: self.owner.address.clone(),
            second_factor: ways.has_second_factor,
            passkeys: self.own_passkeys().await?,
            forwarded_to: forwarding.map(|forwarding| forwarding.targets).unwrap_or_default(),
            ..OwnAccount::default()
        };
        for (id, row) in ways.accesses {
            let (current, id, used) = (id == owner.session, id.to_string(), row.used_at.map(rfc3339));
            let made = rfc3339(row.created_at);
            match row.kind {
                AccessKind::Session => {
                    shown.sessions.push(OwnSession { id, agent: row.name, opened: made, used, current });
                }
                AccessKind::AppPassword => {
                    shown.app_passwords.push(OwnAppPassword { id, name: row.name, created: made, used });
                }
            }
        }
        Ok(shown)
    }
}

pub(super) fn read(present: &str) -> Result<Password, AccountError> {
    typed_password(present).map_err(|_| AccountError::Login(LoginError::Wrong))
}

pub(super) fn refused(error: OwnerError) -> AccountError {
    match error {
        OwnerError::Auth(error) => AccountError::Login(error.into()),
        OwnerError::WrongCode => AccountError::Login(LoginError::WrongCode),
        OwnerError::Weak(weak) => AccountError::Weak(weak.to_string()),
        OwnerError::Unusable(error) => AccountError::Weak(error.to_string()),
        OwnerError::Passkey(refusal) => AccountError::Passkey(refusal.to_string()),
        OwnerError::ExternalPassword => AccountError::ExternalPassword,
        OwnerError::NotFound => AccountError::NotFound,
        OwnerError::Limit => AccountError::Limit(OwnerError::Limit.to_string()),
    }
}

pub(super) fn not_stored(error: StoreError) -> AccountError {
    if error == StoreError::Limit {
        AccountError::Limit(error.to_string())
    } else {
        AccountError::Login(LoginError::Unavailable)
    }
}

fn not_undeleted(error: StoreError) -> AccountError {
    match error {
        StoreError::OverQuota => AccountError::OverQuota,
        StoreError::Cannot => AccountError::Invalid,
        other => not_stored(other),
    }
}

fn shown(issuer: &str, address: &str, secret: String) -> NewSecret {
    let uri = otpauth(issuer, address, &secret);
    let picture = QrCode::encode_text(&uri, QrCodeEcc::Medium).map(|code| svg(&code)).unwrap_or_default();
    NewSecret { secret, uri, qr: format!("data:image/svg+xml;base64,{}", BASE64.encode(picture.as_bytes())) }
}

/// Black on white, whatever the theme of the page: cameras need it.
fn svg(code: &QrCode) -> String {
    let size = code.size() + 2 * QR_BORDER;
    let dark =
        (0..code.size()).flat_map(|y| (0..code.size()).map(move |x| (x, y))).filter(|(x, y)| code.get_module(*x, *y));
    let path: String = dark.map(|(x, y)| format!("M{},{}h1v1h-1z", x + QR_BORDER, y + QR_BORDER)).collect();
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {size} {size}\" shape-rendering=\"crispEdges\">\
         <path fill=\"#fff\" d=\"M0,0h{size}v{size}h-{size}z\"/><path d=\"{path}\"/></svg>"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_shown_as_text_and_picture() {
        let shown = shown("mail.example.org", "ann@example.org", "ABC".to_owned());
        assert_eq!(shown.uri, "otpauth://totp/mail.example.org:ann@example.org?secret=ABC&issuer=mail.example.org");
        let picture = BASE64.decode(shown.qr.strip_prefix("data:image/svg+xml;base64,").unwrap().as_bytes()).unwrap();
        let picture = String::from_utf8(picture).unwrap();
        // The corner of the first finder pattern, behind the border.
        assert!(picture.starts_with("<svg ") && picture.contains("M4,4h1v1h-1z") && !picture.contains("M5,5h1v1h-1z"));
    }
}
