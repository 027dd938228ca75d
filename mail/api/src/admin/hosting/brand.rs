//! The name, logo and colour of the webmail page. Plain data; a field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A name, a colour and a logo. Where one is `None`, the page shows its own.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Brand {
    pub name: Option<String>,
    /// As `#rrggbb`.
    pub color: Option<String>,
    pub logo: Option<Logo>,
}

/// An image that has been checked.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Logo {
    /// Where the HTTPS port serves it, without a login. Another image has another path.
    pub path: String,
    pub media_type: String,
    /// In pixels.
    pub width: usize,
    /// In pixels.
    pub height: usize,
}

/// The brand of a domain, or of the site.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BrandItem {
    /// `None` for the site.
    pub domain: Option<String>,
    /// What is set for it.
    pub own: Brand,
    /// What its users see. A domain inherits each part from the domain whose alias it is, and then from the site.
    pub shown: Brand,
}

/// A part that is left out stays, and an empty one is removed.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BrandChange {
    pub name: Option<String>,
    /// As `#rrggbb`.
    pub color: Option<String>,
    /// A PNG, JPEG or WebP file in base64.
    pub logo: Option<String>,
}

impl BrandChange {
    /// Removes all parts.
    pub fn removal() -> BrandChange {
        BrandChange { name: Some(String::new()), color: Some(String::new()), logo: Some(String::new()) }
    }

    /// As on the command line, without the image.
    pub(in crate::admin) fn flags(&self) -> String {
        if *self == BrandChange::removal() {
            return " --off".to_owned();
        }
        let logo = self.logo.as_deref().map(|logo| if logo.is_empty() { "" } else { "FILE" });
        let parts = [("name", self.name.as_deref()), ("color", self.color.as_deref()), ("logo", logo)];
        parts.into_iter().filter_map(|(flag, value)| Some(format!(" --{flag} {:?}", value?))).collect()
    }
}
