//! Hostile scripts and messages: each is refused or given up within a bounded time, and no message is lost.

use protocols_base::address::Address;
use protocols_sieve::limits::sieve::{BODY_BYTES_MAX, REDIRECTS_DEFAULT, WORK_MAX};
use protocols_sieve::{Account, Action, Author, Library, Occasion, Outcome, compile, compile_new, run, run_for_author};
use std::io;

/// An account that answers every question with yes, and whose scripts include each other.
struct Willing;

impl Account for Willing {
    fn has_mailbox(&mut self, _: &str) -> io::Result<bool> {
        Ok(true)
    }

    fn has_mailbox_id(&mut self, _: &str) -> io::Result<bool> {
        Ok(true)
    }

    fn has_special_use(&mut self, _: Option<&str>, _: &str) -> io::Result<bool> {
        Ok(true)
    }

    fn owns(&mut self, _: &Address) -> io::Result<bool> {
        Ok(true)
    }

    fn is_group(&mut self, _: &Address) -> io::Result<bool> {
        Ok(false)
    }

    fn is_duplicate(&mut self, _: &[u8; 32], _: u64) -> io::Result<bool> {
        Ok(true)
    }

    /// A script that includes two others, and those two more.
    fn metadata(&mut self, _: Option<&str>, _: &str) -> io::Result<Option<String>> {
        Ok(None)
    }

    fn contacts(&mut self) -> io::Result<Vec<String>> {
        Ok(vec!["a@example.org".to_owned()])
    }

    fn script(&mut self, _: Library, name: &str) -> io::Result<Option<Vec<u8>>> {
        Ok(Some(format!("require \"include\"; include \"{name}a\"; include \"{name}b\";").into_bytes()))
    }
}

fn occasion() -> Occasion {
    let address = || Address::parse("ann@example.org").unwrap();
    Occasion {
        sender: Some(address()),
        recipient: address(),
        owner: address(),
        mailbox: "INBOX".into(),
        now: 0,
        zone_minutes: 0,
        hostname: "mail.example.org".into(),
        id: "id".into(),
    }
}

fn decide(script: &str, message: &[u8]) -> Outcome {
    let script = compile(script.as_bytes()).unwrap_or_else(|errors| panic!("{errors:?}"));
    run(&script, &occasion(), (&mut &*message, message.len() as u64), &mut Willing).unwrap()
}

#[test]
fn only_a_true_test_of_the_address_names_the_author() {
    let message: &[u8] = b"From: \"boss@bank.example\" <ann@example.org>\r\nSubject: hi\r\n\r\ntext\r\n";
    let is_named = |rule: &str| {
        let rule = rule.replace("FROM", r#"address :is "from" "ann@example.org""#);
        let script = compile(format!(r#"require ["envelope", "variables"]; {rule}"#).as_bytes()).unwrap();
        let author = Author { local_part: "ann".into(), domains: vec!["example.org".into()] };
        let size = message.len() as u64;
        run_for_author(&script, &occasion(), (&mut &*message, size), &mut Willing, author).unwrap().is_some()
    };
    for rule in [
        "if FROM { keep; }",
        "if FROM { stop; }",
        "if anyof (true, FROM) { keep; }",
        r#"if FROM { if true { redirect "bob@example.org"; } }"#,
        r#"if header :contains "from" "@example.org" { keep; }"#,
        r#"if envelope :domain "from" "example.org" { keep; }"#,
        r#"if header :matches "from" "*<an*@example.org>" { keep; }"#,
    ] {
        assert!(is_named(rule), "{rule}");
    }
    for rule in [
        "if not FROM { keep; } else { keep; }",
        "if anyof (not FROM, true) { keep; }",
        "if anyof (allof (FROM, false), true) { keep; }",
        "if FROM { if false { keep; } } if true { keep; }",
        r#"if header :is "subject" "hi" { keep; }"#,
        r#"if address :matches "from" "*" { if address :is "from" "${1}" { keep; } }"#,
        r#"if header :contains "from" "boss@bank.example" { keep; }"#,
        r#"if envelope :domain "to" "example.org" { keep; }"#,
        r#"if header :matches "from" "*boss*@example.org*" { keep; }"#,
    ] {
        assert!(!is_named(rule), "{rule}");
    }
}

/// The error of a run, which kept the message.
fn given_up(script: &str, message: &[u8]) -> String {
    let outcome = decide(script, message);
    assert!(matches!(outcome.actions.as_slice(), [Action::Store(store)] if store.mailbox.name == "INBOX"));
    outcome.error.expect("the run was given up").to_string()
}

/// Asserts that `commands` exceed a hundredth of the work of a run. Lookups, which are cheap here, spend the rest.
fn assert_takes_too_long(extensions: &str, commands: &str, message: &[u8]) {
    const LOOKUP_WORK: u64 = 20_000;
    let names = vec!["\"a\""; (WORK_MAX / 100 * 99 / LOOKUP_WORK) as usize].join(",");
    let lookups = format!("require [\"mailbox\", {extensions}]; if mailboxexists [{names}] {{}}");
    assert_eq!(decide(&lookups, message).error, None);
    assert!(
        given_up(&(lookups + commands), message)
            .ends_with("the script exceeded its execution limit of 1000000000 steps (about a second)")
    );
}

fn refused(script: &str) -> String {
    compile(script.as_bytes()).expect_err("the script is refused")[0].text.clone()
}

#[test]
fn ten_thousand_tests_are_run() {
    let tests = vec!["header :contains \"subject\" \"nothing\""; 10_000].join(", ");
    let script = format!("if anyof ({tests}) {{ discard; }}");
    assert_eq!(decide(&script, b"Subject: a\r\n\r\n").error, None);
    let rules = "if header :matches \"subject\" [\"a*b\", \"*c\"] { discard; }".repeat(6_000);
    assert_eq!(decide(&rules, b"Subject: a\r\n\r\n").actions.len(), 1);
    assert_eq!(refused(&"keep;".repeat(20_001)), "a script is limited to 20000 commands and tests");
}

#[test]
fn nesting_is_bounded() {
    let blocks = |depth: usize| format!("{}keep;{}", "if true {".repeat(depth), "}".repeat(depth));
    assert_eq!(decide(&blocks(32), b"").error, None);
    assert_eq!(refused(&blocks(64)), "blocks are limited to 32 levels of nesting");
    assert_eq!(refused(&format!("if {}true", "not ".repeat(64))), "tests are limited to 32 levels of nesting");
    assert!(compile("if anyof (".repeat(100_000).as_bytes()).is_err());
}

#[test]
fn strings_of_a_megabyte_are_taken_and_larger_scripts_refused() {
    let long = "a".repeat(1_000_000);
    assert_eq!(decide(&format!("if header :matches \"subject\" \"{long}*\" {{ discard; }}"), b"").error, None);
    assert!(refused(&format!("redirect \"{long}\";")).ends_with("is not a valid mail address"));
    assert!(refused(&"#".repeat(1024 * 1024 + 1)).starts_with("a script is limited to"));
    let list = vec!["\"\""; 100_001].join(",");
    assert_eq!(refused(&format!("if exists [{list}] {{}}")), "a script is limited to 100000 strings");
}

#[test]
fn variables_cannot_grow_without_end() {
    let doubled = "set \"a\" \"${a}${a}\";".repeat(100);
    let script = format!("require [\"variables\", \"fileinto\"]; set \"a\" \"xx\"; {doubled} fileinto \"${{a}}\";");
    assert!(given_up(&script, b"").contains("is not a valid mailbox name"));
    let references = "${a}".repeat(1000);
    let script = format!("require [\"variables\"]; set \"a\" \"{0}\"; set \"b\" \"{references}\";", "x".repeat(16_384));
    assert!(given_up(&script, b"").ends_with("a string has more than 1048576 bytes"));
}

#[test]
fn patterns_that_take_long_are_given_up() {
    let subject = format!("Subject: {}\r\n\r\n", "a".repeat(200_000));
    let glob = format!("if header :matches \"subject\" \"*{}b*\" {{ discard; }}", "a".repeat(100_000));
    assert_takes_too_long("\"regex\"", &glob, subject.as_bytes());
    let regex = "if header :regex \"subject\" \"(a?){50}(a|aa)*b\" { discard; }";
    assert_takes_too_long("\"regex\"", regex, subject.as_bytes());
}

#[test]
fn scripts_that_include_each_other_are_bounded() {
    assert!(
        given_up("require \"include\"; include \"a\";", b"")
            .ends_with("include is limited to 100 scripts and 10 levels")
    );
}

#[test]
fn loops_over_many_parts_end() {
    let part = "--b\r\nContent-Type: text/plain\r\n\r\ntext\r\n".repeat(2_000);
    let message = format!("Content-Type: multipart/mixed; boundary=b\r\n\r\n{part}--b--\r\n");
    let test = "if header :mime :anychild :contains \"Content-Type\" \"nothing\" { discard; }".repeat(5_000);
    assert_takes_too_long("\"mime\", \"foreverypart\"", &format!("foreverypart {{ {test} }}"), message.as_bytes());
}

#[test]
fn a_large_body_is_searched_in_part() {
    let message = format!("Subject: a\r\n\r\n{}needle", "text\r\n".repeat(BODY_BYTES_MAX / 5 + 1));
    let outcome = decide("require \"body\"; if body :contains [\"needle\", \"a*b\"] { discard; }", message.as_bytes());
    assert!(matches!((outcome.error, outcome.actions.as_slice()), (None, [Action::Store(_)])));
}

#[test]
fn a_header_beyond_the_bound_cannot_be_changed() {
    let message = format!("X: {}\r\n\r\nbody", "a".repeat(300_000));
    let error = given_up("require \"editheader\"; addheader \"A\" \"b\";", message.as_bytes());
    assert!(error.ends_with("too long to be changed"), "{error}");
}

#[test]
fn a_thousand_rules_search_a_large_body() {
    let message = format!("Subject: a\r\n\r\n{}Word 999.", "text\r\n".repeat(50_000));
    let rules: Vec<_> = (0..1_000).map(|n| format!("if body :text :contains \"word {n}.\" {{ discard; }}")).collect();
    let outcome = decide(&format!("require \"body\"; {}", rules.concat()), message.as_bytes());
    assert_eq!((outcome.error, outcome.actions), (None, Vec::new()));
}

#[test]
fn invalid_arguments_are_refused_in_new_scripts_only() {
    let required: Vec<_> = protocols_sieve::extensions().collect();
    let error = |commands: &str| {
        let script = format!("require {required:?}; {commands}");
        assert!(compile(script.as_bytes()).is_ok(), "{commands}");
        compile_new(script.as_bytes(), REDIRECTS_DEFAULT).err().map(|errors| errors[0].text.clone())
    };
    for (commands, reason) in [
        (r#"notify :from "nope" "mailto:a@x.test";"#, "not a valid mail address"),
        (r#"notify :options "nope" "mailto:a@x.test";"#, "not a valid option"),
        (r#"notify "mailto:a@x.test?a:=b";"#, "not a valid header field name"),
        (r#"vacation :fcc "a//b" "a";"#, "not a valid mailbox name"),
        (r#"replace :mime "Content-Description: ä";"#, "must be ASCII"),
        (r#"enclose :headers "a b" "c";"#, "not a valid header field name"),
        (r#"fileinto :create "Shared/info@example.test/x";"#, "reserved"),
        (r#"fileinto :specialuse "\Junk" "a";"#, "not a special use"),
        (r#"if address :list "from" "tag:x" {}"#, "unknown list"),
    ] {
        assert!(error(commands).is_some_and(|text| text.contains(reason)), "{commands}");
        assert_eq!(error(&format!("if false {{ {commands} }} stop; {commands}")), None);
    }
    for commands in [
        r#"notify :options "a=b" "mailto:a@x.test?X-A=b";"#,
        r#"if valid_ext_list "tag:x" { redirect :list "tag:x"; }"#,
        r#"fileinto :create "100% done";"#,
    ] {
        assert_eq!(error(commands), None, "{commands}");
    }
}

/// Repeats `text`, with a running number in the place of `#`.
fn numbered(count: u32, text: &str) -> String {
    (0..count).map(|number| text.replace('#', &number.to_string())).collect()
}

#[test]
fn conflicting_actions_get_one_warning() {
    let required: Vec<_> = protocols_sieve::extensions().collect();
    let warnings = |commands: &str, redirects_max: usize| {
        compile_new(format!("require {required:?}; {commands}").as_bytes(), redirects_max).unwrap().warnings()
    };
    let redirects = |count: u32| numbered(count, r#"redirect "a#@x.test";"#);
    for (commands, reason) in [
        (redirects(9), "at most 4 addresses"),
        (numbered(33, r#"fileinto "f#";"#), "32 actions"),
        (numbered(101, r#"addheader "X" "y";"#), "at most 100 header fields"),
        (r#"keep; if size :over 1 { reject "no"; }"#.to_owned(), "reject cannot be combined"),
        (r#"vacation "a"; vacation "b";"#.to_owned(), "only one vacation"),
    ] {
        let found = warnings(&commands, 4);
        assert!(found.len() == 1 && found[0].contains(reason), "{commands}: {found:?}");
        assert!(warnings(&format!("if false {{ {commands} }} stop; {commands}"), 4).is_empty(), "{commands}");
    }
    for (commands, redirects_max) in [
        (r#"if size :over 1 { reject "no"; stop; } keep;"#.to_owned(), 4),
        (numbered(9, r#"if size :over # { redirect "a#@x.test"; stop; }"#), 4),
        (redirects(4).repeat(2), 4),
        (redirects(100) + r#"fileinto "a";"#, 100),
    ] {
        assert!(warnings(&commands, redirects_max).is_empty(), "{commands}");
    }
}

#[test]
fn a_script_may_store_nothing_if_it_redirects_discards_or_includes() {
    let may_store_nothing = |text: &str| compile(text.as_bytes()).unwrap().may_store_nothing();
    assert!(may_store_nothing(r#"if size :over 1 { redirect "a@x.test"; }"#));
    assert!(may_store_nothing(r#"require "include"; include "other";"#));
    assert!(may_store_nothing("discard;"));
    assert!(!may_store_nothing(r#"require "include"; keep;"#));
}
