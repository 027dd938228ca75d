//! `group …`

use super::arguments::GroupCommand;
use super::exit::{Exit, Failure};
use super::listing;
use super::run::{done, unexpected};
use node_server::admin::{AdminCommand, AdminReply, Client};

pub fn run(client: &mut Client, command: GroupCommand) -> Result<Exit, Failure> {
    match command {
        GroupCommand::Add { name, members } => done(client, AdminCommand::Group { name, members, add: true }),
        GroupCommand::Remove { name, members, all: _ } => {
            done(client, AdminCommand::Group { name, members, add: false })
        }
        GroupCommand::List(how) => match client.call(AdminCommand::GroupList)? {
            AdminReply::Groups(items) => listing::groups(&items, how),
            _ => Err(unexpected()),
        },
    }
}
