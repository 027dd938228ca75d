//! `domain brand`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::people::import::about;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clap::Args;
use mail_api::admin::{Brand, BrandChange, BrandItem, command};
use mail_operations::limits::admin::LOGO_BYTES_MAX;
use node_server::admin::Client;
use node_server::terminal::Destructive;
use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

const HELP: &str = "\
A part that is not given stays, and an empty one is removed. A domain inherits what it lacks from the site.

Examples:
  mailnode domain brand --site --name 'Example Mail'
  mailnode domain brand example.org --color 0a7d55 --logo logo.png
  mailnode domain brand example.org --logo ''";

/// `domain brand`
#[derive(Debug, Args)]
#[command(after_help = HELP)]
pub struct BrandArguments {
    /// Domain name
    #[arg(required_unless_present = "site")]
    domain: Option<String>,
    /// The default for all domains
    #[arg(long, conflicts_with = "domain")]
    site: bool,
    /// Name on the login page, above the folders and in the browser's tab
    #[arg(long)]
    name: Option<String>,
    /// Colour of buttons and links, such as 0a7d55; it is darkened or lightened until it is readable
    #[arg(long)]
    color: Option<String>,
    /// PNG, JPEG or WebP image
    #[arg(long, value_name = "FILE")]
    logo: Option<OsString>,
    /// Remove name, colour and logo
    #[arg(long, conflicts_with_all = ["name", "color", "logo"], add = Destructive)]
    off: bool,
    /// How it is shown
    #[command(flatten)]
    listing: Listing,
}

pub fn run(client: &mut Client, arguments: BrandArguments) -> Result<Exit, Failure> {
    let BrandArguments { domain, name, color, logo, off, listing: how, site: _ } = arguments;
    let logo = logo.as_ref().map(Path::new).map(|file| encoded(file).map_err(|error| about(file, &error)));
    let change = if off { BrandChange::removal() } else { BrandChange { name, color, logo: logo.transpose()? } };

    let item = match change == BrandChange::default() {
        true => client.call(command::BrandShow { domain })?,
        false => client.call(command::BrandSet { domain, change })?,
    };
    if how.json { listing::json(&item) } else { show(&item, how) }
}

/// The file in base64; empty for an empty path. Reads just enough of a large one for the node to refuse it.
fn encoded(file: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    if !file.as_os_str().is_empty() && File::open(file)?.take(LOGO_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)? == 0 {
        return Err(io::Error::other("the file is empty"));
    }
    Ok(STANDARD.encode(bytes))
}

fn show(item: &BrandItem, how: Listing) -> Result<Exit, Failure> {
    let parts = |Brand { name, color, logo, .. }: &Brand| {
        let logo = logo.as_ref().map(|logo| format!("{}, {}x{}", logo.media_type, logo.width, logo.height));
        [("name", name.clone()), ("color", color.clone()), ("logo", logo)]
    };

    let mut rows = Vec::new();
    for ((part, shown), (_, own)) in parts(&item.shown).into_iter().zip(parts(&item.own)) {
        let source = match (&own, &shown) {
            (Some(_), _) => "set",
            (None, Some(_)) => "inherited",
            (None, None) => "built in",
        };
        rows.push(vec![part.to_owned(), shown.unwrap_or_default(), source.to_owned()]);
    }
    listing::show(&rows, how, &["PART", "VALUE", "SOURCE"], Vec::clone)
}
