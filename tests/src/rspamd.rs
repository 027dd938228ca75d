//! Debian's rspamd as a content filter, with `rspamd.conf` beside this file.

use crate::cluster::{PATIENCE, wait_until};
use crate::programs::{Server, unpacked};
use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;

/// In a body, makes rspamd mark the message as spam.
pub const SPAM: &str = "YJS*C4JDBQADN1.NSBN3*2IDNEN*GTUBE-STANDARD-ANTI-UBE-TEST-EMAIL*C.34X";
/// In a body, makes rspamd reject the message.
pub const GTUBE: &str = "XJS*C4JDBQADN1.NSBN3*2IDNEN*GTUBE-STANDARD-ANTI-UBE-TEST-EMAIL*C.34X";

/// A running rspamd. Dropping it kills it.
pub struct Rspamd {
    _server: Server,
    directory: TempDir,
}

impl Rspamd {
    /// Starts it and waits until it listens.
    ///
    /// # Panics
    /// When it is not installed or does not start.
    pub fn start(name_server: SocketAddr) -> Rspamd {
        let program = unpacked("rspamd", "usr/bin/rspamd");
        let root = program.ancestors().nth(3).expect("the root of the package");
        let directory = tempfile::tempdir().expect("a directory");
        let (own, share) = (directory.path(), root.join("usr/share/rspamd"));
        let configuration = include_str!("rspamd.conf").replace("$NAME_SERVER", &name_server.to_string());
        fs::write(own.join("rspamd.conf"), configuration).expect("a file");
        fs::write(own.join("suffixes"), "com\nnet\norg\nexample\n").expect("a file");
        let mut command = Command::new(&program);
        command.env("LD_LIBRARY_PATH", root.join("usr/lib/rspamd"));
        command.args(["--no-fork", "--insecure", "--config"]).arg(own.join("rspamd.conf"));
        let mut define = |name: &str, path: &Path| {
            command.arg(format!("--var={name}={}", path.display()));
        };
        ["DBDIR", "RUNDIR", "LOGDIR", "LOCAL_CONFDIR"].into_iter().for_each(|name| define(name, own));
        define("CONFDIR", &root.join("etc/rspamd"));
        define("SHAREDIR", &share);
        for (name, folder) in [("RULESDIR", "rules"), ("LUALIBDIR", "lualib"), ("PLUGINSDIR", "plugins")] {
            define(name, &share.join(folder));
        }
        let mut server = Server::start(command);
        wait_until("rspamd listens", PATIENCE, || {
            assert!(server.is_running(), "rspamd has ended: {:?}", fs::read_to_string(own.join("rspamd.log")));
            own.join("milter.sock").exists()
        });
        Rspamd { _server: server, directory }
    }

    /// The value for `--milter`.
    pub fn address(&self) -> String {
        format!("unix:{}", self.directory.path().join("milter.sock").display())
    }
}
