//! The command line: parses, then either runs a node or talks to a running one over its admin socket.

mod access;
mod accounts_file;
mod address;
mod arguments;
mod backup;
mod backup_access;
mod certificate;
mod consent;
mod exit;
mod export;
mod group;
mod identity;
mod imap_accounts;
mod imap_server;
mod import;
mod listing;
mod mail;
mod members;
mod password;
mod password_link;
mod personal;
mod queue;
mod quota;
mod rebuild;
mod recover;
#[cfg(test)]
mod reference;
mod restore;
mod run;
mod send_as;
mod settings;
mod sieve;
mod sieve_global;
mod status;
mod time;
mod undelete;
mod verify;
mod waiting;

pub use arguments::Arguments;
pub use exit::Exit;

use crate::boot::privileges::{self, RunsAs};
use crate::boot::{self, BootError};
use crate::config::{self, Config};
use crate::limits::STRAGGLERS_TIMEOUT;
use crate::observe::logging;
use crate::runtime;
use arguments::{ClusterCommand, Command, SieveCommand};
use clap::{CommandFactory, Parser};
use exit::Failure;

/// Runs the whole program; what it returns becomes the exit code.
pub fn main() -> Exit {
    let arguments = Arguments::parse();
    match arguments.command {
        None => node(arguments),
        Some(Command::Completions { shell }) => {
            let mut out = std::io::stdout();
            clap_complete::generate(shell, &mut Arguments::command(), "mailnode", &mut out);
            Exit::Done
        }
        Some(Command::Sieve(SieveCommand::Check { script })) => sieve::check(&script),
        Some(Command::Sieve(SieveCommand::Test { script, message, from, to })) => {
            sieve::test(&script, &message, from, to).unwrap_or_else(Failure::tell)
        }
        Some(command) => match Config::data_directory(arguments.settings) {
            Ok(data) => match command {
                Command::Cluster(ClusterCommand::Rebuild { yes }) => {
                    rebuild::run(&data, yes).unwrap_or_else(Failure::tell)
                }
                Command::Cluster(ClusterCommand::Recover { yes }) => recover::run(&data, yes),
                command => run::run(&data, command).unwrap_or_else(|failure| failure.tell()),
            },
            Err(error) => exit::tell(&error, Exit::Usage),
        },
    }
}

fn node(arguments: Arguments) -> Exit {
    runtime::refuse_huge_pages();
    let format = arguments.settings.log_format.unwrap_or_default();
    let config = match Config::settle(arguments.settings) {
        Ok(config) => config,
        Err(error) => return exit::tell_in(format, &error, Exit::Usage),
    };
    let format = config.log_format;
    // In this order: root binds ports, the user it then becomes makes files, and the first thread starts after that.
    privileges::keep_files_private();
    let sockets = match boot::Sockets::bind(&config) {
        Ok(sockets) => sockets,
        Err(error) => return exit::tell_in(format, &error, Exit::NotStarted),
    };
    let runs_as = match privileges::give_up_root(config.user.as_deref(), &config.data) {
        Ok(runs_as) => runs_as,
        Err(error) => return exit::tell_in(format, &error, Exit::NotStarted),
    };
    let _flushed_at_the_end = logging::start(config.log_format);
    match runs_as {
        RunsAs::Starter => {}
        RunsAs::User(user) => tracing::info!(user, "ports bound, root privileges dropped"),
        RunsAs::Root(advice) => tracing::warn!("running as root; {advice}"),
    }
    config::unknown_variables().iter().for_each(|warning| tracing::warn!("{warning}"));
    let runtime = match runtime::build() {
        Ok(runtime) => runtime,
        Err(error) => return exit::tell_in(format, &error, Exit::NotStarted),
    };
    runtime.spawn(runtime::return_freed_memory());
    let result = runtime.block_on(boot::run(config, sockets));
    // Work that was cut may still hold a thread; nothing depends on its end.
    runtime.shutdown_timeout(STRAGGLERS_TIMEOUT);
    match result {
        Ok(()) => Exit::Done,
        Err(error @ BootError::Removed(_)) => exit::tell_in(format, &error, Exit::Removed),
        Err(error) => exit::tell_in(format, &error, Exit::NotStarted),
    }
}
