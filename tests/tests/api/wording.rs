//! What an operator reads after a wrong guess, a refusal or a look at somebody's script.

use super::Server;
use tests::node::binary;
use tests::programs::{Program, require};

const ANN: &str = "ann@shop.example";

/// Standard output and error of a command that ends with `code`, without a terminal.
#[track_caller]
fn said(server: &Server, command: &str, code: i32) -> String {
    let output = server.node.cli(&Vec::from_iter(command.split(' ')));
    assert_eq!(output.status.code(), Some(code), "{command}: {output:?}");
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[test]
fn refusals_name_the_cause_with_its_figures_and_the_way_on() {
    let server = Server::start();
    let file = server.directory.path().join("accounts.csv");
    std::fs::write(&file, "address,password\ncy@shop.example,wind over water\n").unwrap();
    let import = format!("account import {}", file.display());

    let third = "shop.example would have 3 accounts, but its cap is 2; see: mailnode domain cap shop.example";
    for (command, code, expected) in [
        ("domain add shop.example", 0, ""),
        ("quota set shop.example 2G", 0, ""),
        ("account add ann@shop.example --generate", 0, ""),
        ("account add bob@shop.example --generate", 0, ""),
        ("account add dan@example.org --generate", 0, ""),
        ("domain cap shop.example --accounts 2 --bytes 10G", 0, "4294967296     10737418240"),
        ("account add cy@shop.example --generate", 1, third),
        ("account rename dan@example.org dan@shop.example", 1, third),
        (&import, 1, third),
        ("quota set ann@shop.example 9G", 1, "would add up to 11 GiB, which is 1 GiB above its cap of 10 GiB"),
        ("quota set shop.example 6G", 1, "would add up to 12 GiB, which is 2 GiB above"),
        ("quota set ann@shop.example --unlimited", 1, "without a quota, but its quotas are capped at 10 GiB"),
        ("settings set junk-score 5.5", 1, "a whole number of points from 1 to 100"),
        ("calendar share ann@shop.example contacts bob@shop.example --rights read", 1, "add --address-book"),
        ("calendar unshare ann@shop.example calendar bob@shop.example --address-book", 1, "leave out --address-book"),
        ("account restore ann@shop.example", 2, "mailnode undelete ADDRESS"),
    ] {
        let text = said(&server, command, code);
        assert!(text.contains(expected), "{command}: {text}");
    }
}

#[test]
#[ignore = "needs script"]
fn a_terminal_gets_units_and_no_control_characters_and_a_pipe_gets_the_exact_text() {
    require(&["script"]);
    let server = Server::start();
    let on_terminal = |command: &str| {
        let line = format!("'{}' --data '{}' {command}", binary().display(), server.node.data().display());
        Program::new("script", server.directory.path()).args(["-qec", &line, "/dev/null"]).run().ok()
    };
    let (file, script) = (server.directory.path().join("rules.sieve"), "# \x1b[2J\n\tkeep;\n");
    std::fs::write(&file, script).unwrap();
    said(&server, "domain add shop.example", 0);
    said(&server, &format!("account add {ANN} --generate"), 0);
    said(&server, &format!("import sieve {ANN} {}", file.display()), 0);
    said(&server, &format!("sieve global set rules {}", file.display()), 0);

    for command in [&format!("sieve show {ANN} rules"), "sieve global show rules"] {
        assert_eq!(said(&server, command, 0), script);
        let shown = on_terminal(command);
        assert!(shown.contains("# \\u{1b}[2J") && !shown.contains('\x1b'), "{command}: {shown:?}");
    }

    said(&server, "quota set default 5G", 0);
    assert!(on_terminal("quota list").contains("5.00 GiB"));
    assert!(said(&server, "quota list", 0).contains("5368709120"));
}
