//! Real S3 services on loopback, each with the empty bucket `mail`: Garage, which ignores conditional writes, and
//! SeaweedFS.

use crate::cluster::{PATIENCE, wait_until};
use crate::programs::Server;
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::{env, fs};
use tempfile::TempDir;

/// The access key ID, in the form that Garage requires.
pub const KEY_ID: &str = "GK0123456789abcdef01234567";
/// The secret access key.
pub const SECRET: &str = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

/// A running service. Dropping it kills it.
pub struct S3 {
    /// Its URL.
    pub endpoint: String,
    _server: Server,
    _directory: TempDir,
}

impl S3 {
    /// Starts Garage.
    ///
    /// # Panics
    /// When it is not installed or does not start.
    pub fn garage() -> S3 {
        let (program, [s3, rpc]) = (find("garage", "garage"), free_ports());
        let directory = tempfile::tempdir().expect("a directory");
        let configuration = format!(
            "metadata_dir = 'meta'\ndata_dir = 'data'\ndb_engine = 'sqlite'\nreplication_factor = 1\n\
             rpc_bind_addr = '127.0.0.1:{rpc}'\nrpc_public_addr = '127.0.0.1:{rpc}'\nrpc_secret = '{SECRET}'\n\
             [s3_api]\ns3_region = 'us-east-1'\napi_bind_addr = '127.0.0.1:{s3}'\n"
        );
        fs::write(directory.path().join("garage.toml"), configuration).expect("a file");
        let garage = |arguments: &str| {
            let mut command = Command::new(&program);
            command
                .current_dir(&directory)
                .env("RUST_LOG", "error")
                .args(["-c", "garage.toml"])
                .args(arguments.split(' '));
            command
        };
        let server = Server::start(garage("server"));
        let run = |arguments: &str| wait_until(arguments, PATIENCE, || succeeds(&mut garage(arguments)));
        run("status");
        let node = garage("node id -q").output().expect("Garage runs").stdout;
        run(&format!("layout assign -z here -c 10G {}", String::from_utf8_lossy(&node[..16])));
        run("layout apply --version 1");
        run(&format!("key import --yes {KEY_ID} {SECRET}"));
        run("bucket create mail");
        run(&format!("bucket allow --read --write mail --key {KEY_ID}"));
        S3 { endpoint: format!("http://127.0.0.1:{s3}"), _server: server, _directory: directory }
    }

    /// Starts SeaweedFS.
    ///
    /// # Panics
    /// When it is not installed or does not start.
    pub fn seaweedfs() -> S3 {
        let (program, ports) = (find("seaweedfs", "weed"), free_ports::<8>());
        let directory = tempfile::tempdir().expect("a directory");
        let credentials = serde_json::json!([{ "accessKey": KEY_ID, "secretKey": SECRET }]);
        let identity = serde_json::json!({ "name": "mail", "credentials": credentials, "actions": ["Admin"] });
        fs::write(directory.path().join("s3.json"), format!("{{\"identities\": [{identity}]}}")).expect("a file");
        let mut weed = Command::new(program);
        let options = "-logtostderr=true server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
             -master.volumeSizeLimitMB=64 -volume.max=50 -volume.minFreeSpace=0 -filer.localSocket=filer.sock \
             -s3 -s3.config=s3.json -s3.port.iceberg=0 -s3.localSocket=s3.sock";
        weed.current_dir(&directory).args(options.split(' ')).stderr(Stdio::null());
        for (service, ports) in ["s3", "master", "volume", "filer"].iter().zip(ports.chunks(2)) {
            weed.args([format!("-{service}.port={}", ports[0]), format!("-{service}.port.grpc={}", ports[1])]);
        }
        let (server, endpoint) = (Server::start(weed), format!("http://127.0.0.1:{}", ports[0]));
        for path in ["mail", "mail/ready"] {
            let mut put = Command::new("curl");
            put.args(["-f", "--noproxy", "*", "-X", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3"]);
            put.args(["-u", &format!("{KEY_ID}:{SECRET}"), &format!("{endpoint}/{path}")]);
            wait_until("SeaweedFS accepts requests", PATIENCE, || succeeds(&mut put));
        }
        S3 { endpoint, _server: server, _directory: directory }
    }
}

/// On the `PATH`, or where `.ci/setup` installs the package.
fn find(package: &str, program: &str) -> PathBuf {
    let installed = env::home_dir().unwrap_or_default().join(".cache/mailnode-tools").join(package).join("bin");
    let path = env::var_os("PATH").unwrap_or_default();
    let found =
        env::split_paths(&path).chain([installed]).map(|folder| folder.join(program)).find(|file| file.is_file());
    found.unwrap_or_else(|| panic!("needs {package} from conda-forge (see .ci/setup)"))
}

/// Below the ephemeral range, where no other test takes them before the service binds them.
fn free_ports<const COUNT: usize>() -> [u16; COUNT] {
    let mut free = (fastrand::u16(12_000..19_000)..).filter(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok());
    std::array::from_fn(|_| free.next().expect("a free port"))
}

fn succeeds(command: &mut Command) -> bool {
    command.output().is_ok_and(|output| output.status.success())
}
