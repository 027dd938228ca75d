//! SCRAM by GNU SASL. For logins that are bound to the TLS connection, GnuTLS and rustls must export the same value.

use super::world::{PASSWORD, USER, World};

#[test]
#[ignore = "needs gsasl and python3"]
fn logins_are_bound_to_the_connection_where_that_is_offered() {
    for flags in [&["--channel-binding"][..], &[]] {
        let world = World::start_with(&["gsasl"], flags);
        for (protocol, service) in [("--imap", "imap"), ("--smtp", "submission")] {
            let server = [protocol, "localhost", &world.port(service).to_string(), "--starttls", "--x509-ca-file"];
            let login = ["-m", "SCRAM-SHA-256-PLUS", "-a", USER, "-p", PASSWORD];
            let run = world.program("gsasl").args(server).args([world.certificate()]).args(login).run();
            if flags.is_empty() {
                run.fails_with(1)
            } else {
                run.ok()
            };
        }
        world.finish();
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn scram_sha_1_works_with_the_present_password_where_it_is_offered() {
    let world = World::start_with(&["gsasl"], &["--scram-sha1", "--channel-binding"]);
    let log_in = |mechanism: &str, password: &str| {
        let server = ["--imap", "localhost", &world.port("imap").to_string(), "--starttls", "--x509-ca-file"];
        let binding = (mechanism == "SCRAM-SHA-1").then_some("--no-cb");
        let login: Vec<&str> = ["-m", mechanism, "-a", USER, "-p", password].into_iter().chain(binding).collect();
        world.program("gsasl").args(server).args([world.certificate()]).args(login).run()
    };
    log_in("SCRAM-SHA-1", PASSWORD).ok();
    log_in("SCRAM-SHA-1-PLUS", PASSWORD).ok();
    let next = world.cli(&["account", "password", USER, "--generate"]);
    log_in("SCRAM-SHA-1", PASSWORD).fails_with(1);
    log_in("SCRAM-SHA-1", next.split_whitespace().last().unwrap()).ok();
}
