//! Shows and changes the brand of a domain, or of the site.

mod logo;

use crate::admin::Admin;
use crate::admin::arguments::local_domain_name;
use crate::admin::errors::{accepted, refusal_words};
use crate::limits::admin::BRAND_NAME_CHARACTERS_MAX;
use crate::limits::settings::CHANGE_ATTEMPTS_MAX;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mail_api::admin::{AdminError, BrandChange, BrandItem};
use mail_api::execute;
use mail_core::brand::{self, BrandRow, StoredLogo};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::{Refusal, Reply};

execute! { admin: Admin;
    BrandShow { domain } => show(admin, owner(admin.refreshed().await, domain)?).await,
    BrandSet { domain, change } => set(admin, owner(admin, domain)?, &change).await,
}

fn owner(admin: &Admin, typed: Option<String>) -> Result<Option<String>, AdminError> {
    typed.map(|typed| local_domain_name(admin, &typed)).transpose()
}

async fn show(admin: &Admin, domain: Option<String>) -> Result<BrandItem, AdminError> {
    let read = move |rows: &dyn model::Read| {
        let (own, shown) = (brand::own(rows, domain.as_deref())?, brand::shown(rows, domain.as_deref())?);
        Ok(BrandItem { domain, own, shown })
    };
    admin.read_directory(read).await
}

async fn set(admin: &Admin, domain: Option<String>, change: &BrandChange) -> Result<BrandItem, AdminError> {
    let key = BrandRow::key(domain.as_deref());

    for _ in 0..CHANGE_ATTEMPTS_MAX {
        let stored = admin.with_rows(|rows| view::setting(rows, &key))?;
        let before = BrandRow::parse(stored.as_deref());
        let after = BrandRow {
            name: changed(before.name, change.name.as_deref(), name)?,
            color: changed(before.color, change.color.as_deref(), color)?,
            logo: changed(before.logo, change.logo.as_deref(), image)?,
        };

        let swaps = vec![Swap::new(key.clone(), stored, after.encode())];
        let reply = admin.try_to_change_directory(DirectoryCommand::SwapSettings { swaps }).await?;
        admin.catch_up().await?;
        if reply != Reply::Refused(Refusal::Stale) {
            accepted(reply)?;
            return show(admin, domain).await;
        }
    }
    Err(AdminError::unavailable(refusal_words(Refusal::Stale)))
}

/// One part of a [`BrandChange`].
fn changed<T>(
    before: Option<T>,
    given: Option<&str>,
    parse: fn(&str) -> Result<T, AdminError>,
) -> Result<Option<T>, AdminError> {
    match given.map(str::trim) {
        None => Ok(before),
        Some("") => Ok(None),
        Some(text) => parse(text).map(Some),
    }
}

fn name(text: &str) -> Result<String, AdminError> {
    if text.chars().count() > BRAND_NAME_CHARACTERS_MAX || text.contains(char::is_control) {
        let form = format!("the name must be one line of at most {BRAND_NAME_CHARACTERS_MAX} characters");
        return Err(AdminError::refused(form));
    }
    Ok(text.to_owned())
}

/// The `#` is optional, since a shell takes it for a comment. Any colour will do: the page bounds its lightness.
fn color(text: &str) -> Result<String, AdminError> {
    let digits = text.strip_prefix('#').unwrap_or(text).to_ascii_lowercase();
    if digits.len() != 6 || !digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
        return Err(AdminError::refused(format!("{text:?}: expected a colour of six hex digits, such as #0a7d55")));
    }
    Ok(format!("#{digits}"))
}

fn image(base64: &str) -> Result<StoredLogo, AdminError> {
    let bytes = STANDARD.decode(base64).map_err(|_| AdminError::refused("the logo is not in base64"))?;
    logo::check(&bytes).map_err(|error| AdminError::refused(error.to_string()))
}
