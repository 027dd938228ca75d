//! The fields of an account and their values, for tables and JSON alike.

use super::origin::Origin;
use super::{Notes, Wrong, addresses, suspect};
use crate::table_file::{self, Columns};
use mail_api::admin::ImportItem;
use mail_logins::auth::passwords::hashes::foreign;

/// `active` and `status` are known because skipping them would enable the accounts that the old server has disabled.
#[rustfmt::skip]
pub const COLUMNS: Columns = &[
    &[
        "address", "email", "email address", "username", "user", "e-mail-adresse", PRIMARY, "primary email", "mail",
        "adresse e-mail", "adresse de messagerie", "courriel", "correo electrónico", "indirizzo email", "e-mailadres",
        PRINCIPAL, "benutzerprinzipalname", "nom d'utilisateur principal", "nombre principal de usuario",
    ],
    &[
        "name", DISPLAY, "full name", "anzeigename", "nom complet", "nom d'affichage", "nombre para mostrar", "nom",
        "naam",
    ],
    &["first name", "given name", "vorname", "prénom", "nombre", "nome", "voornaam"],
    // Beside a first name, "Name" is the last name in many languages.
    &[
        "last name", "surname", "family name", "nachname", "nom de famille", "apellidos", "cognome", "sobrenome",
        "achternaam", "name", "nom", "naam",
    ],
    &["password", "passwort", "kennwort", "mot de passe", "contraseña", "senha", "wachtwoord"],
    &["hash", "password hash"],
    &["password hash function"],
    &[
        "aliases", "proxy addresses", "proxyadressen", "adresses proxy", "direcciones de proxy", "direcciones proxy",
        "email addresses", "alias", "aliasse",
    ],
    &["admin"],
    &[
        "disabled", "gesperrt", "block credential", "account disabled", "suspended", "anmeldeinformationen blockieren",
        "anmeldung blockiert", "anmeldung blockieren", "bloquer les informations d'identification",
        "bloquear credencial", "bloquear credenciales",
    ],
    &["active", "enabled", "aktiv", "account enabled", "actif", "activo", "attivo", "actief"],
    &["status", "account status", "zimbra account status"],
    &["send_as"],
    &[PRIMARY],
    &[PRINCIPAL, "benutzerprinzipalname", "nom d'utilisateur principal", "nombre principal de usuario"],
    &[DISPLAY],
    &[DELETED, "deleted date time", "when soft deleted"],
];

/// The fields that say whether an account is disabled.
pub const STATES: [&str; 3] = ["disabled", "active", "status"];
/// In Exchange, `Name` is an identifier and this is the person's name.
const DISPLAY: &str = "display name";
/// Filled for a user in Microsoft's recycle bin.
const DELETED: &str = "soft deletion time stamp";

/// The fields of an export that hold addresses.
pub const WITH_ADDRESSES: [&str; 3] = ["address", "aliases", "send_as"];
/// Exchange's column for the address.
const PRIMARY: &str = "primary smtp address";
/// Entra's login name, which is the address only if nothing names another.
pub const PRINCIPAL: &str = "user principal name";
/// Microsoft gives each user an address below this domain, whose mail no other server gets.
const MICROSOFT_DOMAIN: &str = ".onmicrosoft.com";

/// The account whose fields `get` returns; a missing one is empty. Adds what it skips to `notes`.
pub fn account(
    get: impl Fn(&str) -> Result<String, String>,
    origin: Origin,
    notes: &mut Notes,
) -> Result<ImportItem, Wrong> {
    let address = get("address").map_err(Wrong::new)?.trim().to_owned();
    with_address(&address, &get, origin, notes).map_err(|reason| Wrong { address, reason })
}

type Get<'a> = &'a dyn Fn(&str) -> Result<String, String>;

fn with_address(address: &str, get: Get<'_>, origin: Origin, notes: &mut Notes) -> Result<ImportItem, String> {
    let (address, aliases) = address_and_aliases(address, get, origin, notes)?;
    let (password, hash) = secret(get)?;
    // `passwd -l` locks an account with an exclamation mark.
    let is_locked = hash.as_ref().is_some_and(|hash| hash.starts_with('!'));
    let is_suspended = is_suspended(&get("status")?)?;
    let is_deleted = origin == Origin::Provider && !get(DELETED)?.trim().is_empty();
    if is_deleted {
        notes.insert("users that were deleted at the provider arrive disabled".to_owned());
    }
    let display = if origin == Origin::Provider { get(DISPLAY)? } else { String::new() };
    Ok(ImportItem {
        address,
        name: if display.is_empty() { name(get)? } else { display },
        password,
        hash: hash.map(|hash| hash.trim_start_matches('!').to_owned()),
        aliases,
        admin: flag(get, "admin")? == Some(true),
        disabled: flag(get, "disabled")? == Some(true)
            || flag(get, "active")? == Some(false)
            || is_locked
            || is_deleted
            || is_suspended,
        send_as: addresses::list(&get("send_as")?),
    })
}

fn address_and_aliases(
    address: &str,
    get: Get<'_>,
    origin: Origin,
    notes: &mut Notes,
) -> Result<(String, Vec<String>), String> {
    let (principal, aliases) = (get(PRINCIPAL)?, get("aliases")?);
    let mut listed = addresses::typed(if addresses::is_type_name(&aliases) { "" } else { &aliases });
    let address = match address.split_once(':') {
        _ if address.is_empty() || address == principal => listed.primary.as_ref().unwrap_or(&principal).clone(),
        Some(("SMTP" | "smtp" | "mailto", plain)) => plain.to_owned(),
        _ => address.to_owned(),
    };
    if address.is_empty() {
        return Err("the address is missing".to_owned());
    }
    if !principal.is_empty() && !principal.eq_ignore_ascii_case(&address) {
        notes.insert("people whose sign-in name was not their primary address log in with that address".to_owned());
    }
    if listed.primary.as_ref() == Some(&address) {
        listed.addresses.retain(|alias| *alias != address);
    }
    if listed.has_other_types {
        notes.insert("proxy addresses that are not for mail (SIP, X500 and the like) were skipped".to_owned());
    }
    let is_exchange = !get(PRIMARY)?.is_empty();
    listed.addresses.retain(|alias| {
        let note = if origin == Origin::Provider && alias.to_ascii_lowercase().ends_with(MICROSOFT_DOMAIN) {
            "aliases in onmicrosoft.com were skipped"
        } else if is_exchange && !alias.contains(['@', '[']) {
            "Exchange's aliases without a domain are not addresses and were skipped"
        } else {
            return true;
        };
        notes.insert(note.to_owned());
        false
    });
    Ok((address, listed.addresses))
}

fn name(get: Get<'_>) -> Result<String, String> {
    let (whole, first, last) = (get("name")?, get("first name")?, get("last name")?);
    let has_first = first.split_whitespace().all(|part| whole.split([' ', ',']).any(|word| word == part));
    let is_complete = !whole.is_empty() && (whole != last || has_first);
    Ok(if is_complete { whole } else { format!("{first} {last}").trim().to_owned() })
}

/// The password and the hash.
fn secret(get: Get<'_>) -> Result<(Option<String>, Option<String>), String> {
    let optional = |name: &str| get(name).map(|value| Some(value).filter(|value| !value.is_empty()));
    // Google's names.
    let scheme = match get("password hash function")?.to_ascii_lowercase().as_str() {
        "" => None,
        "md5" => Some("PLAIN-MD5"),
        "sha-1" => Some("SHA1.HEX"),
        "crypt" => Some("CRYPT"),
        _ => return Err("the password hash function must be MD5, SHA-1 or crypt".to_owned()),
    };
    let password = optional("password")?.filter(|password| password != suspect::WITHHELD);
    Ok(match (password, optional("hash")?, scheme) {
        (Some(password), None, _) if suspect::is_placeholder(&password) => {
            let reason = "the password is a placeholder or was changed by a spreadsheet";
            return Err(format!("{reason}; if it is right, put {{PLAIN}} before it"));
        }
        (Some(digest), None, Some(scheme)) => (None, Some(format!("{{{scheme}}}{digest}"))),
        // Dovecot's SQL tables keep the hash in the column `password`.
        (Some(password), None, _) if foreign::is_hash(password.trim_start_matches('!')) => (None, Some(password)),
        (Some(password), None, _) if suspect::resembles_hash(&password) => {
            let how = "put its scheme before it, such as {PLAIN-MD5} or {SSHA512}, or {PLAIN} if users type it so";
            return Err(format!("the password looks like a hash; {how}"));
        }
        (password, hash, _) => (password, hash),
    })
}

fn flag(get: Get<'_>, name: &str) -> Result<Option<bool>, String> {
    match get(name)?.trim() {
        "" => Ok(None),
        cell => table_file::truth(cell).map(Some).ok_or_else(|| format!("{name} must be true or false")),
    }
}

/// A number is refused too, since 0 stands for an active account in some tables and for a disabled one in others.
fn is_suspended(status: &str) -> Result<bool, String> {
    let status = status.trim();
    match status.to_lowercase().as_str() {
        "" | "active" | "enabled" | "aktiv" | "actif" => Ok(false),
        "disabled" | "inactive" | "blocked" | "deactivated" | "deleted" | "gesperrt" | "inaktiv" | "suspendu" => {
            Ok(true)
        }
        // Google's.
        "suspended" | "archived" => Ok(true),
        // Zimbra allows no login in any of these.
        "locked" | "closed" | "pending" | "lockout" | "maintenance" => Ok(true),
        _ if table_file::truth(status).is_some() => {
            Err(format!("status {status:?} is ambiguous; rename the column to \"active\" or \"disabled\""))
        }
        _ => Err(format!("unknown status {status:?}; write \"active\" or \"disabled\", or remove the column")),
    }
}
