//! ManageSieve by sieve-connect: a script is checked, uploaded, listed and downloaded over STARTTLS.

use super::world::{PASSWORD, USER, World};

#[test]
#[ignore = "needs sieve-connect and python3"]
fn sieve_connect_uploads_activates_and_reads_a_script() {
    let world = World::start(&["sieve-connect"]);
    let port = world.port("managesieve").to_string();
    let certificate = world.certificate();
    let call = |arguments: &[&str]| {
        let server = ["--server", "localhost", "--port", &port, "--user", USER, "--passwordfd", "0"];
        let trust = ["--tlscafile", certificate.to_str().unwrap()];
        world
            .program("sieve-connect")
            .args(server)
            .args(trust)
            .args(arguments.iter().copied())
            .input(format!("{PASSWORD}\n"))
            .run()
    };
    world.write("good.sieve", "require \"fileinto\";\r\nfileinto \"Archive\";\r\n");
    world.write("bad.sieve", "keep;\r\nnonsense;\r\n");
    call(&["--localsieve", "good.sieve", "--remotesieve", "rules", "--upload"]).ok();
    call(&["--remotesieve", "rules", "--activate"]).ok();
    let listed = call(&["--list"]).ok();
    assert!(listed.contains("\"rules\" ACTIVE"), "{listed}");
    let read = call(&["--remotesieve", "rules", "--localsieve", "-", "--download"]).ok();
    assert!(read.contains("fileinto \"Archive\";"), "{read}");
    let refused = call(&["--localsieve", "bad.sieve", "--remotesieve", "bad", "--upload"]);
    assert!(refused.fails_with(1).contains("line 2, column 1"));
    world.finish();
}
