//! What the webmail page asks of a node, by curl: the page itself, a message in its frame, attachments, the owner's account.

use super::jmap::{anonymous, parse};
use super::world::{PASSWORD, USER, World};
use serde_json::{Value, json};
use std::fs;

/// A GIF of one pixel.
const PICTURE: &str = "R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7";

fn message() -> String {
    let html = "<p onclick=alert(1)>Dear reader<script>alert(1)</script> <img src=cid:logo@x><img src=https://a.example/x.png>";
    let lines = [
        "From: <bob@example.net>\r\nSubject: news\r\nMIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=m\r\n",
        "--m\r\nContent-Type: multipart/related; boundary=r\r\n",
        &format!("--r\r\nContent-Type: text/html\r\n\r\n{html}"),
        &format!(
            "--r\r\nContent-Type: image/gif\r\nContent-ID: <logo@x>\r\nContent-Transfer-Encoding: base64\r\n\r\n{PICTURE}"
        ),
        "--r--",
        "--m\r\nContent-Type: text/plain\r\nContent-Disposition: attachment; filename=\"../list.txt\"\r\n\r\none\r\ntwo",
        "--m--\r\n",
    ];
    lines.join("\r\n")
}

/// A browser that is logged in.
struct Browser<'a>(&'a World);

impl Browser<'_> {
    fn log_in(&self, password: &str) {
        let form = json!({ "name": USER, "password": password });
        self.send("POST", "/login", &form);
    }

    fn get(&self, path: &str) -> String {
        anonymous(self.0, path).args(["-b", "cookies"]).run().ok()
    }

    /// The header of the response.
    fn head(&self, path: &str) -> String {
        anonymous(self.0, path).args(["-b", "cookies", "-o", "/dev/null", "-D", "-"]).run().ok()
    }

    fn send(&self, method: &str, path: &str, body: &Value) -> String {
        let (body, cookies) = (body.to_string(), ["-b", "cookies", "-c", "cookies"]);
        let arguments = ["-X", method, "-H", "Content-Type: application/json", "-d", &body];
        anonymous(self.0, path).args(cookies).args(arguments).run().ok()
    }

    /// The body of a response that is an error.
    fn refused(&self, method: &str, path: &str, body: &Value) -> String {
        let (body, header) = (body.to_string(), "Content-Type: application/json");
        anonymous(self.0, path).args(["-b", "cookies", "-X", method, "-H", header, "-d", &body]).run().fails_with(22)
    }

    /// The path of the account's only Email.
    fn message(&self) -> String {
        let account = parse(&self.get("/jmap/session"))["primaryAccounts"]["urn:ietf:params:jmap:mail"].clone();
        let using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
        let request = json!({ "using": using, "methodCalls": [["Email/query", { "accountId": account }, "q"]] });
        let found = parse(&self.send("POST", "/jmap/api", &request));
        let id = found["methodResponses"][0][1]["ids"][0].as_str().unwrap_or_else(|| panic!("{found}")).to_owned();
        format!("/message/{}/{id}", account.as_str().unwrap())
    }
}

#[test]
#[ignore = "needs curl and python3"]
fn a_message_is_shown_in_a_frame_that_loads_nothing_from_elsewhere() {
    let world = World::start(&["curl"]);
    world.imap().append("INBOX", "", message().as_bytes()).unwrap();
    // Also of a binary that was built without Node.
    let page = world.program("curl").args(["-sSk", &format!("https://localhost:{}/", world.port("https"))]).run().ok();
    assert!(page.to_lowercase().starts_with("<!doctype html>"), "{page}");
    let browser = Browser(&world);
    browser.log_in(PASSWORD);
    let path = browser.message();

    let shown = browser.get(&path);
    assert!(shown.contains("<p>Dear reader ") && shown.contains("data-blocked=\"1\""), "{shown}");
    assert!(!shown.contains("alert(1)") && !shown.contains("a.example"), "{shown}");
    let policy = browser.head(&format!("{path}?images=1")).to_lowercase();
    assert!(
        policy.contains("content-security-policy: sandbox allow-scripts") && policy.contains("/remote/"),
        "{policy}"
    );
    assert!(browser.get(&format!("{path}?images=1")).contains("/remote/"));

    // The frame has no cookies.
    let port = format!("https://localhost:{}", world.port("https"));
    let picture = shown.split("src=\"").nth(1).and_then(|rest| rest.split('"').next()).unwrap();
    let picture = picture.strip_prefix(&port).unwrap_or_else(|| panic!("{picture}"));
    let file = world.home().join("picture");
    anonymous(&world, picture).args(["-o", file.to_str().unwrap()]).run().ok();
    assert!(fs::read(&file).unwrap().starts_with(b"GIF89a"));
    let forged = picture.replacen("/inline/1", "/inline/2", 1);
    assert!(anonymous(&world, &forged).run().fails_with(22).contains("invalid or expired URL"));
    anonymous(&world, &path).run().fails_with(22);

    let file = world.home().join("attachments.zip");
    let archive = file.to_str().unwrap();
    anonymous(&world, &format!("{path}/attachments.zip")).args(["-b", "cookies", "-o", archive]).run().ok();
    let script =
        "import sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); assert z.testzip() is None; print(*z.namelist())";
    let names = world.program("python3").args(["-c", script, archive]).run().ok();
    assert_eq!(names.trim(), "image.gif _list.txt");
    assert!(browser.refused("POST", &format!("{path}/unsubscribe"), &json!({})).contains("no unsubscribe address"));
}

#[test]
#[ignore = "needs curl and python3"]
fn owners_manage_their_account() {
    let world = World::start(&["curl"]);
    let browser = Browser(&world);
    browser.log_in(PASSWORD);
    let account = parse(&browser.get("/account"));
    assert_eq!((&account["name"], &account["secondFactor"]), (&json!(USER), &json!(false)));
    assert_eq!(account["sessions"][0]["current"], true);

    assert_eq!(parse(&browser.get("/account/preferences")), json!({}));
    for theme in ["dark", "light"] {
        browser.send("PUT", "/account/preferences", &json!({ "theme": theme }));
        assert_eq!(parse(&browser.get("/account/preferences")), json!({ "theme": theme }));
    }

    let new = "water under wind";
    let change = |present: &str, new: &str| json!({ "password": present, "new": new });
    assert!(browser.refused("POST", "/account/password", &change("no", new)).contains("\"wrong\""));
    assert!(browser.refused("POST", "/account/password", &change(PASSWORD, "password1")).contains("\"weak\""));
    browser.send("POST", "/account/password", &change(PASSWORD, new));
    // This browser goes on, by its new cookie.
    let sessions = parse(&browser.get("/account"))["sessions"].as_array().unwrap().len();
    assert_eq!(sessions, 1);

    let made = parse(&browser.send("POST", "/account/app-passwords", &json!({ "password": new, "name": "telephone" })));
    let by_program = |password: &Value| {
        let login = format!("{USER}:{}", password.as_str().unwrap());
        anonymous(&world, "/jmap/session").args(["--user", &login]).run()
    };
    by_program(&made["password"]).ok();
    browser.send("DELETE", &format!("/account/app-passwords/{}", made["id"].as_str().unwrap()), &json!({}));
    by_program(&made["password"]).fails_with(22);

    let secret = parse(&browser.send("POST", "/account/second-factor", &json!({ "password": new })));
    assert!(secret["uri"].as_str().unwrap().starts_with("otpauth://totp/"), "{secret}");
    let script = "import base64, hmac, struct, sys, time\n\
                  key = base64.b32decode(sys.argv[1] + '=' * (-len(sys.argv[1]) % 8))\n\
                  digest = hmac.digest(key, struct.pack('>Q', int(time.time()) // 30), 'sha1')\n\
                  at = digest[19] & 15\n\
                  print('%06d' % ((struct.unpack('>I', digest[at:at + 4])[0] & 0x7fffffff) % 1000000))";
    let code = world.program("python3").args(["-c", script, secret["secret"].as_str().unwrap()]).run().ok();
    assert!(browser.refused("PUT", "/account/second-factor", &json!({ "code": "x" })).contains("wrong-code"));
    let codes = parse(&browser.send("PUT", "/account/second-factor", &json!({ "code": code.trim() })));
    assert_eq!(codes["recoveryCodes"].as_array().unwrap().len(), 10);
    assert_eq!(parse(&browser.get("/account"))["secondFactor"], true);
    by_program(&json!(new)).fails_with(22);
    browser.send("DELETE", "/account/second-factor", &json!({ "password": new }));
    by_program(&json!(new)).ok();
}
