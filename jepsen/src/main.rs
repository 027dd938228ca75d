//! `jepsen`: fault injection on real nodes, in the manner of Jepsen. Speaks SMTP, IMAP, JMAP and the CLI, knows nothing of the
//! node's inside. [`exit`] lists the exit codes.
#![forbid(unsafe_code)]

mod check;
mod client;
mod exit;
mod history;
mod judge;
mod limits;
mod nemesis;
mod probe;
mod report;
mod run;
mod workload;
mod world;

use anyhow::{Context, Result};
use clap::{Parser, Subcommand};
use client::sink::Sink;
use exit::Exit;
use nemesis::link::NODES_MIN;
use nemesis::zone::ZONES_MIN;
use rustix::thread::{CapabilitySet, capabilities};
use std::env;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::time::Duration;
use world::Options;

const EXIT_CODES: &str =
    "Exit codes: 0 valid, 1 violation, 2 error, 75 inconclusive (run it again), 77 cannot run here (needs root)";

#[derive(Parser)]
#[command(about = "Fault injection on real mailnode processes", after_help = EXIT_CODES)]
struct Arguments {
    #[command(subcommand)]
    command: Order,
}

#[derive(Subcommand)]
enum Order {
    /// Runs workloads under faults and judges what clients saw
    Run(RunArguments),
    /// Judges a saved history again, as `run` did; the exit code is that of `run`
    Check {
        /// A file `history.edn` in the folder that `run --store` names
        history: PathBuf,
    },
    /// Says which workloads and faults there are
    List,
    /// A door into a network namespace (used by the harness itself)
    #[command(hide = true)]
    Gate { doors: Vec<String> },
    /// Holds packets back (used by the harness itself)
    #[command(hide = true)]
    Hold { delay_ms: u64, jitter_ms: u64, seed: u64 },
}

#[derive(clap::Args)]
struct RunArguments {
    /// set, flags, uids, bank, queue, directory, jmap, copies, resumes, absurd or all (all but the last three); may be repeated or parted by commas
    #[arg(long, default_value = "all", value_delimiter = ',')]
    workload: Vec<String>,
    /// A kind of fault, a group of them such as kill or partition, all, or none
    #[arg(long, default_value = "all", value_delimiter = ',')]
    nemesis: Vec<String>,
    /// Kinds to leave out
    #[arg(long, value_delimiter = ',')]
    without: Vec<String>,
    /// How long clients work
    #[arg(long, default_value_t = 15.0)]
    minutes: f64,
    /// Decides the schedule and every choice
    #[arg(long, default_value_t = 7)]
    seed: u64,
    /// How many nodes
    #[arg(long, default_value_t = 3)]
    nodes: usize,
    /// How many zones the nodes are in, in rotation; the faults of the group `zone` need three or more
    #[arg(long, default_value_t = 0)]
    zones: usize,
    /// Make the last node a witness, to which no client connects
    #[arg(long)]
    witness: bool,
    /// Clients per workload
    #[arg(long, default_value_t = 3)]
    clients: usize,
    /// Operations per second of each client, at most
    #[arg(long, default_value_t = 8.0)]
    rate: f64,
    /// Where history, report and logs go
    #[arg(long, default_value = "jepsen-store")]
    store: PathBuf,
    /// Leave the data directories under /tmp
    #[arg(long)]
    keep: bool,
}

fn main() -> ExitCode {
    exit::run(dispatch)
}

fn dispatch() -> Result<Exit> {
    match Arguments::parse().command {
        Order::Run(arguments) => go(&arguments),
        Order::Check { history } => check(&history),
        Order::List => {
            list();
            Ok(Exit::Success)
        }
        Order::Gate { doors } => world::gate::serve(&doors).map(|()| Exit::Success),
        Order::Hold { delay_ms, jitter_ms, seed } => {
            let [delay, jitter] = [delay_ms, jitter_ms].map(Duration::from_millis);
            world::hold::serve(delay, jitter, seed).map(|()| Exit::Success)
        }
    }
}

fn list() {
    println!("workloads: {}", workload::NAMES.join(", "));
    for (kind, what) in nemesis::KINDS {
        println!("{kind:<20} {what}");
    }
}

fn go(arguments: &RunArguments) -> Result<Exit> {
    let without = nemesis::chosen(&arguments.without)?;
    let mut kinds = nemesis::chosen(&arguments.nemesis)?;
    kinds.retain(|kind| !without.contains(kind));
    anyhow::ensure!(arguments.zones <= arguments.nodes, "there are more --zones than --nodes");
    anyhow::ensure!(!arguments.witness || arguments.nodes >= 3, "--witness needs --nodes 3 or more");
    if arguments.zones < ZONES_MIN {
        let is_named = arguments.nemesis.iter().any(|name| nemesis::needs_zones(name));
        anyhow::ensure!(!is_named, "a zone can fail only with --zones {ZONES_MIN} or more");
        kinds.retain(|kind| !nemesis::needs_zones(kind));
    }
    if arguments.nodes < NODES_MIN {
        let is_named = arguments.nemesis.iter().any(|name| nemesis::is_lasting_cut(name));
        anyhow::ensure!(!is_named, "link and mtu need --nodes {NODES_MIN} or more");
        kinds.retain(|kind| !nemesis::is_lasting_cut(kind));
    }
    let all = arguments.workload.iter().any(|name| name == "all");
    let workloads = if all { workload::ALL.map(str::to_owned).into() } else { arguments.workload.clone() };
    // A mistyped name is an error also where the run is skipped.
    for name in &workloads {
        workload::by_name(name, 1.0, &Sink::default())?;
    }
    if !can_create_namespaces()? {
        eprintln!("\n!!! SKIPPED: network namespaces and disks need root with CAP_SYS_ADMIN and CAP_NET_ADMIN\n");
        return Ok(Exit::Skipped);
    }
    let plan = run::Plan {
        world: Options {
            binary: binary()?,
            nodes: arguments.nodes.max(1),
            witness: arguments.witness,
            zones: arguments.zones,
            disks: kinds.iter().any(|kind| nemesis::needs_disks(kind)),
            clocks: kinds.iter().any(|kind| kind.starts_with("clock")),
            store: arguments.store.clone(),
            keep: arguments.keep,
        },
        workloads,
        kinds,
        length: Duration::from_secs_f64(arguments.minutes.clamp(0.1, 600.0) * 60.0),
        seed: arguments.seed,
        clients: arguments.clients.max(1),
        rate: arguments.rate.clamp(0.1, 1000.0),
        command: env::args().collect::<Vec<_>>().join(" "),
    };
    let report = run::run(&plan)?;
    println!("{}", report.text());
    println!("{}", plan.world.store.join("report.html").display());
    Ok(report.ended().into())
}

/// Needs no root and starts nothing.
fn check(history: &Path) -> Result<Exit> {
    let place = || history.display().to_string();
    let text = std::fs::read_to_string(history).with_context(place)?;
    let report = judge::judge(&history::read(&text).with_context(place)?)?;
    println!("{}", report.text());
    Ok(report.ended().into())
}

/// Root in a container often lacks these capabilities.
fn can_create_namespaces() -> Result<bool> {
    let needed = CapabilitySet::SYS_ADMIN | CapabilitySet::NET_ADMIN;
    Ok(rustix::process::geteuid().is_root() && capabilities(None)?.effective.contains(needed))
}

/// The node's binary: `MAILNODE_BINARY`, else built now.
fn binary() -> Result<PathBuf> {
    if let Some(path) = env::var_os("MAILNODE_BINARY") {
        return PathBuf::from(path).canonicalize().context("MAILNODE_BINARY");
    }
    let own = env::current_exe()?;
    let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let built = Command::new(cargo).args(["build", "--quiet", "--release", "-p", "node", "--bin", "mailnode"]).status();
    anyhow::ensure!(built?.success(), "the binary does not build");
    own.with_file_name("mailnode").canonicalize().context("the binary was built elsewhere: set MAILNODE_BINARY")
}
