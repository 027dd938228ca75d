//! The command line: parses, then either runs a node or talks to a running one over its admin socket.

mod arguments;
mod consent;
mod effects;
mod exit;
mod flow;
mod guesses;
mod help;
mod hosting;
mod inventory;
mod listing;
mod losses;
mod man_pages;
mod operation;
mod people;
#[cfg(test)]
mod reference;
mod run;
pub mod sendmail;
mod settings;
mod setup;
mod time;
mod transfer;
mod waiting;

pub use arguments::Arguments;
pub use exit::Exit;

use arguments::{ClusterCommand, Command};
use clap::{CommandFactory, FromArgMatches};
use exit::Failure;
use flow::sieve::SieveCommand;
use mail_api::admin::HostnameChange;
use node_server::boot::{self, AfterStop, BootError};
use node_server::config::{self, Config};
use node_server::limits::STRAGGLERS_TIMEOUT;
use node_server::observe::logging;
use node_server::privileges::{self, RunsAs};
use node_server::runtime;
use node_server::search::documents;
use std::os::unix::process::CommandExt;

/// Runs the whole program; what it returns becomes the exit code.
pub fn main() -> Exit {
    // It starts once for each document, so it does not build the parser.
    if std::env::args_os().nth(1).is_some_and(|first| first == documents::child::SUBCOMMAND) {
        documents::child::run();
    }
    let mut parser = help::parser(std::env::args_os());
    let mut matches = parser.try_get_matches_from_mut(std::env::args_os()).unwrap_or_else(|error| {
        let words = Vec::from_iter(std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()));
        guesses::advise(&mut parser, &words, error).exit()
    });
    let arguments = Arguments::from_arg_matches_mut(&mut matches);
    let arguments = arguments.unwrap_or_else(|error| error.format(&mut parser).exit());
    match arguments.command {
        None => node(arguments),
        Some(Command::Setup(setup)) => setup::run(arguments.settings, *setup).unwrap_or_else(Failure::tell),
        Some(Command::Doctor(doctor)) => {
            operation::doctor::run(arguments.settings, &doctor).unwrap_or_else(Failure::tell)
        }
        Some(Command::PamHelper(flags)) => match node_server::sources::pam::helper::run(&flags) {
            Ok(()) => Exit::Done,
            Err(error) => exit::tell(&error, Exit::NotStarted),
        },
        Some(Command::Sendmail(_)) => sendmail::misplaced(),
        Some(Command::Completions { shell }) => {
            let mut out = std::io::stdout();
            clap_complete::generate(shell, &mut Arguments::command(), "mailnode", &mut out);
            Exit::Done
        }
        Some(Command::ManPages { directory }) => man_pages::run(&directory).unwrap_or_else(Failure::tell),
        Some(Command::Sieve(SieveCommand::Check { script, limit })) => flow::sieve::check(&script, limit),
        Some(Command::Sieve(SieveCommand::Test { script, message, from, to, limit })) => {
            flow::sieve::test(&script, &message, from, to, limit).unwrap_or_else(Failure::tell)
        }
        Some(command) => match Config::data_directory(arguments.settings) {
            Ok(data) => match command {
                Command::Cluster(ClusterCommand::Rebuild { yes }) => {
                    operation::rebuild::run(&data, yes).unwrap_or_else(Failure::tell)
                }
                Command::Cluster(ClusterCommand::LostMail(arguments)) => {
                    operation::lost_mail::run(&data, &arguments).unwrap_or_else(Failure::tell)
                }
                Command::Cluster(ClusterCommand::Recover { yes }) => operation::recover::run(&data, yes),
                Command::Cluster(ClusterCommand::Salvage { directory, consent }) => {
                    operation::salvage::run(&data, &directory, consent).unwrap_or_else(Failure::tell)
                }
                Command::Cluster(ClusterCommand::SetAside { owner, into, listing }) => {
                    operation::salvage::set_aside(&data, owner.zip(into), listing).unwrap_or_else(Failure::tell)
                }
                command => run::run(&data, command).unwrap_or_else(|failure| failure.tell()),
            },
            Err(error) => exit::tell(&error, Exit::Usage),
        },
    }
}

fn node(arguments: Arguments) -> Exit {
    let format = arguments.settings.log_format.unwrap_or_default();
    match Config::settle(arguments.settings) {
        Ok(config) => serve(config, None),
        Err(error) => exit::tell_in(format, &error, Exit::Usage),
    }
}

/// Runs the node. `setup` is called once files and threads may be created.
fn serve(mut config: Config, setup: Option<Box<dyn FnOnce() -> std::io::Result<()>>>) -> Exit {
    runtime::refuse_huge_pages();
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
    // Without root it could neither bind its ports nor read its configuration again.
    config.can_restart = !matches!(runs_as, RunsAs::User(_));
    if !config.can_restart && config.hostname_change == HostnameChange::Automatic {
        config.hostname_change = HostnameChange::Manual;
    }
    // Read now: once an upgrade has replaced the file, the system no longer reports its path.
    let program = std::env::current_exe().unwrap_or_else(|_| "mailnode".into());
    let is_setup = setup.is_some();
    if let Some(Err(error)) = setup.map(|begin| begin()) {
        return exit::tell_in(format, &error, Exit::NotStarted);
    }
    let flushed_at_the_end =
        if is_setup { logging::start_with(format, setup::LOG_FILTER) } else { logging::start(format) };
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
    runtime.spawn(runtime::return_freed_memory(|| mimalloc::collect(false)));
    let data = config.data.clone();
    let result = boot::exclusion::check(&data).and_then(|()| runtime.block_on(boot::run(config, sockets, is_setup)));
    // Work that was cut may still hold a thread; nothing depends on its end.
    runtime.shutdown_timeout(STRAGGLERS_TIMEOUT);
    match result.map_err(|error| boot::exclusion::record(error, &data)) {
        Ok(AfterStop::Exit) => Exit::Done,
        Ok(AfterStop::Restart) => {
            drop(flushed_at_the_end);
            // The process keeps its id, so systemd and Docker see no exit.
            let mut arguments = std::env::args_os();
            let name = arguments.next().unwrap_or_default();
            let error = std::process::Command::new(program).arg0(name).args(arguments).exec();
            exit::tell_in(format, &format!("cannot restart: {error}; start the node again"), Exit::NotStarted)
        }
        Err(error @ (BootError::Removed(_) | BootError::Retired(_))) => exit::tell_in(format, &error, Exit::Removed),
        Err(error) => exit::tell_in(format, &error, Exit::NotStarted),
    }
}
