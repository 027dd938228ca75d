//! Kills a node again and again under load and checks after every start that nothing acknowledged was lost:
//! `cargo run --release -p tests --bin kills -- 1000 [SEED] [DATA]`. The last line says how it went.
//! Takes the node that lies beside it (`cargo build --release -p node`), or `MAILNODE_BINARY`.
#![forbid(unsafe_code)]

use std::env;
use std::error::Error;
use std::path::PathBuf;
use std::process::{self, ExitCode};
use tests::kills::{Campaign, run};

const USAGE: &str = "usage: kills [KILLS [SEED [DATA]]]";

fn campaign() -> Result<Campaign, Box<dyn Error>> {
    let mut arguments = env::args().skip(1);
    let mut number = |default| arguments.next().map_or(Ok(default), |text| text.parse().map_err(|_| USAGE));
    let (kills, seed) = (number(1_000)?, number(1)?);
    let temporary = || env::temp_dir().join(format!("mailnode-kills-{}", process::id()));
    let directory = arguments.next().map_or_else(temporary, PathBuf::from);
    if directory.read_dir().is_ok_and(|mut entries| entries.next().is_some()) {
        return Err(format!("{} is not empty", directory.display()).into());
    }
    println!("the node's data: {}", directory.display());
    Ok(Campaign { directory, kills, seed, users: 4 })
}

fn main() -> ExitCode {
    match campaign().and_then(|campaign| Ok(run(&campaign, |line| println!("{line}"))?)) {
        Ok(report) => {
            println!("{report}");
            ExitCode::from(u8::from(!report.wrong.is_empty()))
        }
        Err(error) => {
            eprintln!("{error}");
            ExitCode::from(2)
        }
    }
}
