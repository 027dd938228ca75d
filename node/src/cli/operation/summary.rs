//! `summary`: the last 24 hours of the whole cluster in figures.

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use mail_api::admin::command;
use node_server::admin::Client;

pub fn run(client: &mut Client, how: Listing) -> Result<Exit, Failure> {
    let summary = client.call(command::Summary { day: None })?;
    if how.json { json(&summary) } else { print(&summary.to_string()) }
}
