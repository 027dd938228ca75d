//! Sessions, app passwords and the second factor, as curl and an operator use them.

use super::jmap::{anonymous, curl};
use super::world::{PASSWORD, USER, World};
use serde_json::{Value, json};

/// The status of a login on a page, whose cookie is kept in a file, and what it says.
fn log_in(world: &World, code: Option<&str>) -> String {
    let form = json!({ "name": USER, "password": PASSWORD, "code": code }).to_string();
    let arguments = ["-H", "Content-Type: application/json", "-d", &form, "-c", "cookies", "-w", "%{http_code}"];
    anonymous(world, "/login").args(arguments).run().ok()
}

#[test]
#[ignore = "needs curl and python3"]
fn a_page_stays_logged_in_until_its_session_is_revoked() {
    let world = World::start(&["curl"]);
    assert_eq!(log_in(&world, None), "204");
    let session = || anonymous(&world, "/jmap/session").args(["-b", "cookies"]).run();
    assert!(session().ok().contains(USER));
    let sessions: Value = serde_json::from_str(&world.cli(&["session", "list", USER, "--json"])).unwrap();
    assert!(sessions[0]["name"].as_str().unwrap().starts_with("curl/"), "{sessions}");
    world.cli(&["session", "revoke", USER, &sessions[0]["id"].to_string()]);
    session().fails_with(22);
}

#[test]
#[ignore = "needs curl and python3"]
fn with_a_second_factor_programs_need_an_app_password() {
    let world = World::start(&["curl"]);
    let told = world.cli(&["second-factor", "on", USER]);
    let code = told.lines().last().unwrap().trim().to_owned();
    let refused = curl(&world, "/jmap/session").run().fails_with(22);
    assert!(refused.contains("app password"), "{refused}");

    let password = world.cli(&["app-password", "add", USER, "a telephone", "--protocol", "imap"]);
    let certificate = world.certificate();
    let by_imap = |password: &str| {
        let (url, login) = (format!("imaps://localhost:{}/INBOX", world.port("imaps")), format!("{USER}:{password}"));
        let options = ["-sSv", "--max-time", "60", "--cacert", certificate.to_str().unwrap(), "--user", &login, &url];
        world.program("curl").args(options).args(["-X", "NOOP"]).run()
    };
    by_imap(password.trim()).ok();
    assert!(by_imap(PASSWORD).fails_with(67).contains("NO [ALERT]"));

    assert!(
        anonymous(&world, "/login")
            .args(["-H", "Content-Type: application/json", "-d"])
            .args([json!({ "name": USER, "password": PASSWORD }).to_string()])
            .run()
            .fails_with(22)
            .contains("code-needed")
    );
    assert_eq!(log_in(&world, Some(&code)), "204");
    world.cli(&["second-factor", "off", USER, "--yes"]);
    assert_eq!(log_in(&world, None), "204");
}
