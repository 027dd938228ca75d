//! Other people's programs run against a node: in a home of their own, ended when they take too long, their output kept
//! for the message of a failure. Knows nothing of mail.

use rustix::process::{Pid, Signal, kill_process_group};
use std::env;
use std::ffi::OsStr;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::{Duration, Instant};

/// How long a program may run by default, on a machine that also compiles.
const RUN_TIMEOUT: Duration = Duration::from_secs(120);

/// For a test that is ignored because it needs these programs.
///
/// # Panics
/// When one of them is not on the `PATH`.
#[track_caller]
pub fn require(programs: &[&str]) {
    let absent: Vec<_> = programs.iter().filter(|program| !in_path(program)).copied().collect();
    assert!(absent.is_empty(), "needs {} (see .ci/setup)", absent.join(", "));
}

/// For a test that is ignored because it needs the package that brings this file.
///
/// # Panics
/// When the file does not exist.
#[track_caller]
pub fn require_file(package: &str, file: impl AsRef<Path>) {
    let file = file.as_ref();
    assert!(file.exists(), "needs {package} (see .ci/setup): there is no {}", file.display());
}

/// For a test that is ignored because it needs root.
///
/// # Panics
/// As any other user.
#[track_caller]
pub fn require_root() {
    assert!(rustix::process::geteuid().is_root(), "needs root");
}

/// A file of a Debian package that `.ci/setup` or `.ci/full` has unpacked, or that is installed.
///
/// # Panics
/// When there is none.
#[track_caller]
pub fn unpacked(package: &str, file: &str) -> PathBuf {
    let roots = [env::home_dir().unwrap_or_default().join(".cache/mailnode-tools").join(package), "/".into()];
    let found = roots.iter().map(|root| root.join(file)).find(|path| path.is_file());
    let Some(found) = found else { panic!("needs {package} (see .ci/setup): there is no {file}") };
    found
}

/// For a server that cannot report its port. The IP address is random, so that no other test takes the port first.
///
/// # Panics
/// When there is no free port.
pub fn free_address() -> SocketAddr {
    let ip = Ipv4Addr::new(127, 0, fastrand::u8(2..8), fastrand::u8(1..255));
    TcpListener::bind((ip, 0)).and_then(|socket| socket.local_addr()).expect("a free port")
}

fn in_path(program: &str) -> bool {
    env::var_os("PATH").is_some_and(|path| env::split_paths(&path).any(|folder| folder.join(program).is_file()))
}

/// A program about to run.
pub struct Program {
    command: Command,
    input: Vec<u8>,
    patience: Duration,
}

impl Program {
    /// With `home` as its home, working and temporary directory, and nothing of the tester's configuration.
    pub fn new(name: impl AsRef<OsStr>, home: &Path) -> Program {
        let mut command = Command::new(name);
        command.current_dir(home).env("HOME", home).env("TMPDIR", home).env("TERM", "vt100").env("LC_ALL", "C.UTF-8");
        for name in ["MAIL", "EMAIL", "MAILDIR", "XDG_CONFIG_HOME", "XDG_CONFIG_DIRS", "PYTHONHOME", "PYTHONPATH"] {
            command.env_remove(name);
        }
        // A group of its own, so that what it started ends with it.
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).process_group(0);
        Program { command, input: Vec::new(), patience: RUN_TIMEOUT }
    }

    /// Adds arguments.
    pub fn args(mut self, arguments: impl IntoIterator<Item = impl AsRef<OsStr>>) -> Program {
        self.command.args(arguments);
        self
    }

    /// Lets it run for so long.
    pub fn patience(mut self, patience: Duration) -> Program {
        self.patience = patience;
        self
    }

    /// Sets a variable of its environment.
    pub fn environment(mut self, name: &str, value: impl AsRef<OsStr>) -> Program {
        self.command.env(name, value);
        self
    }

    /// What it reads from standard input; nothing unless given.
    pub fn input(mut self, bytes: impl Into<Vec<u8>>) -> Program {
        self.input = bytes.into();
        self
    }

    /// Runs it to its end, which comes by force when it takes too long.
    ///
    /// # Panics
    /// When it cannot be started.
    pub fn run(mut self) -> Finished {
        let what = format!("{:?}", self.command);
        let mut child = self.command.spawn().unwrap_or_else(|error| panic!("{what}: {error}"));
        let (stdout, stderr) = (child.stdout.take().map(read), child.stderr.take().map(read));
        let stdin = child.stdin.take();
        // Both directions at once: it may answer before it has read all. It may also end without reading.
        let writer = thread::spawn(move || stdin.map(|mut pipe| pipe.write_all(&self.input)));
        let ends = Instant::now() + self.patience;
        let [stdout, stderr] = [stdout, stderr].map(|pipe| collect(pipe, ends, &child));
        let _ = writer.join();
        let in_time = Instant::now() < ends;
        let status = child.wait().unwrap_or_else(|error| panic!("{what}: {error}"));
        Finished { what, status, stdout, stderr, in_time }
    }
}

/// Sends what a pipe gave when it is closed.
fn read(mut pipe: impl Read + Send + 'static) -> Receiver<Vec<u8>> {
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || {
        let mut all = Vec::new();
        // What came before an error is what there is to show.
        let _ = pipe.read_to_end(&mut all);
        let _ = sender.send(all);
    });
    receiver
}

/// Waits for a pipe to be closed; ends the program's whole group when that takes too long.
fn collect(pipe: Option<Receiver<Vec<u8>>>, ends: Instant, child: &Child) -> String {
    let Some(pipe) = pipe else { return String::new() };
    let bytes = pipe.recv_timeout(ends.saturating_duration_since(Instant::now())).or_else(|_| {
        let group = i32::try_from(child.id()).ok().and_then(Pid::from_raw);
        // Fails only when all of the group has ended.
        let _ = group.map(|group| kill_process_group(group, Signal::KILL));
        pipe.recv_timeout(Duration::from_secs(5))
    });
    String::from_utf8_lossy(&bytes.unwrap_or_default()).into_owned()
}

/// A program that runs beside a test. Dropping it kills it and the processes that it has started.
pub struct Server(Child);

impl Server {
    /// Starts it in a process group of its own.
    ///
    /// # Panics
    /// When it cannot be started.
    pub fn start(mut command: Command) -> Server {
        command.stdin(Stdio::null()).stdout(Stdio::null()).process_group(0);
        Server(command.spawn().unwrap_or_else(|error| panic!("{command:?}: {error}")))
    }

    /// Whether it has not ended.
    pub fn is_running(&mut self) -> bool {
        matches!(self.0.try_wait(), Ok(None))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // Both fail only when it has ended already.
        let _ = kill_process_group(Pid::from_child(&self.0), Signal::KILL);
        let _ = self.0.wait();
    }
}

/// A program that has ended.
#[derive(Debug)]
pub struct Finished {
    what: String,
    status: ExitStatus,
    in_time: bool,
    /// What it printed.
    pub stdout: String,
    /// What it complained about.
    pub stderr: String,
}

impl Finished {
    /// Its standard output.
    ///
    /// # Panics
    /// With all it said, unless it ended by itself with exit code 0.
    pub fn ok(self) -> String {
        assert!(self.in_time && self.status.success(), "{}", self.report());
        self.stdout
    }

    /// Its standard output and error, one after the other.
    ///
    /// # Panics
    /// With all it said, unless it ended by itself with this exit code.
    pub fn fails_with(self, code: i32) -> String {
        assert!(self.in_time && self.status.code() == Some(code), "wanted exit code {code}: {}", self.report());
        self.stdout + &self.stderr
    }

    fn report(&self) -> String {
        let Finished { what, status, stdout, stderr, in_time } = self;
        let late = if *in_time { "" } else { ", ended because it took too long" };
        format!("{what}\n{status}{late}\n--- stdout\n{stdout}\n--- stderr\n{stderr}")
    }
}
