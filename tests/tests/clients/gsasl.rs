//! Logins that are bound to the TLS connection, by GNU SASL: GnuTLS and rustls must export the same value.

use super::world::{PASSWORD, USER, World};

#[test]
fn logins_are_bound_to_the_connection_where_that_is_offered() {
    for flags in [&["--channel-binding"][..], &[]] {
        let Some(world) = World::start_with(&["gsasl"], flags) else { return };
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
