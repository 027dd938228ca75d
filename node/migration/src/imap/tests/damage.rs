//! Servers that fail on single messages, or on all of them for a while.

use super::*;

const REFUSAL: &str = "NO Some messages could not be FETCHed (Failure)";

fn listed(uid: u32) -> String {
    format!("* {uid} FETCH (UID {uid} INTERNALDATE \"05-Mar-2019 10:00:00 +0000\")\r\n")
}

/// The UIDs in the set of a `UID FETCH`, of a folder with 1 to 9.
fn wanted(command: &str) -> Option<std::ops::RangeInclusive<u32>> {
    let set = command.strip_prefix("UID FETCH ")?.split(' ').next()?.replace('*', "9");
    let (first, last) = set.split_once(':').unwrap_or((&set, &set));
    Some(first.parse().ok()?..=last.parse().ok()?)
}

fn usual(command: &str) -> String {
    let untagged = match (command, wanted(command)) {
        (_, Some(uids)) if command.contains("BODY") => {
            format!("* {0} FETCH (UID {0} BODY[] \"{0}\")\r\n", uids.start())
        }
        (_, Some(uids)) => uids.map(listed).collect(),
        ("LIST \"\" \"*\"", _) => "* LIST () \"/\" INBOX\r\n".to_owned(),
        ("EXAMINE \"INBOX\"", _) => "* 9 EXISTS\r\n* OK [UIDVALIDITY 7] valid\r\n".to_owned(),
        ("UID SEARCH 1:*", _) => "* SEARCH 1 2 3 4 5 6 7 8 9\r\n".to_owned(),
        _ => String::new(),
    };
    untagged + "TAG OK done\r\n"
}

/// The messages, which are one digit each, and the report. `fault` may replace the usual response to a command.
fn import(mut fault: impl FnMut(&str) -> Option<String> + Send + 'static) -> (String, String) {
    import_by_tags(move |_, command| fault(command))
}

/// As [`import`]; `fault` also gets the command's tag.
fn import_by_tags(mut fault: impl FnMut(&str, &str) -> Option<String> + Send + 'static) -> (String, String) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    let mut serve = move |mut stream: TcpStream| -> io::Result<()> {
        stream.write_all(b"* OK ready\r\n")?;
        for line in BufReader::new(stream.try_clone()?).lines() {
            let line = line?;
            let (tag, command) = line.split_once(' ').unwrap();
            let response = fault(tag, command).unwrap_or_else(|| usual(command));
            stream.write_all(response.replace("TAG", tag).as_bytes())?;
        }
        Ok(())
    };
    thread::spawn(move || listener.incoming().for_each(|stream| drop(serve(stream.unwrap()))));
    let trust = Trust { tls: Tls::None, certificate: Certificate::Known };
    let (host, user, credentials) = ("127.0.0.1".to_owned(), "ann".to_owned(), Credentials::Password("x".to_owned()));
    let server = ImapServer { host, port, trust, user, credentials, run: ImapRun::default() };
    let (mut source, mut report, mut texts) = (ImapSource::open(server).unwrap(), Report::default(), String::new());
    source.folders(&mut report).unwrap();
    let items = source.items(0, &mut report).unwrap();
    let done = source.read(0, &items, &mut |_, offer| {
        match offer.body {
            Ok(body) => texts.push_str(&io::read_to_string(body).unwrap()),
            Err(reason) => report.problem(offer.place, reason),
        }
        Ok(Taken::Done)
    });
    done.unwrap();
    source.report_left_out(0, &mut report);
    (texts, report.problem_lines())
}

#[test]
fn a_message_that_cannot_be_listed_costs_no_other() {
    // Gmail lists the others, Dovecot ends the connection, and some servers list nothing.
    let responses: [fn(u32) -> bool; 3] = [|uid| uid != 4, |uid| uid < 4, |_| false];
    for (is_listed, (tag, status)) in responses.into_iter().zip([("TAG", REFUSAL), ("*", "BYE"), ("TAG", "NO")]) {
        let found = import(move |command| {
            let uids = wanted(command).filter(|uids| uids.contains(&4))?;
            let untagged: String = uids.filter(|uid| is_listed(*uid)).map(listed).collect();
            Some(format!("{untagged}{tag} {status}\r\n"))
        });
        let problem = format!("INBOX, UID 4: the server did not list the message: {status}\n");
        assert_eq!(found, ("12356789".to_owned(), problem));
    }
}

#[test]
fn messages_that_overtake_another_are_offered_after_it() {
    // After the first three messages, four commands are under way. The slow one is answered with the last of them.
    for (slow, expected) in [(None, "123456789"), (Some(REFUSAL), "12356789")] {
        let (mut tag_of_slow, mut asked) = (String::new(), Vec::new());
        let (texts, problems) = import_by_tags(move |tag, command| {
            let uid = *wanted(command).filter(|_| command.contains("BODY"))?.start();
            assert!(!asked.contains(&uid), "{uid} is downloaded twice");
            asked.push(uid);
            match uid {
                4 => {
                    tag.clone_into(&mut tag_of_slow);
                    Some(String::new())
                }
                7 => {
                    let late = slow.map_or(usual("UID FETCH 4 (BODY.PEEK[])"), |status| format!("TAG {status}\r\n"));
                    Some(usual(command) + &late.replace("TAG", &tag_of_slow))
                }
                _ => None,
            }
        });
        assert_eq!((texts.as_str(), problems.lines().count()), (expected, 9 - expected.len()), "{problems}");
    }
}

#[test]
fn without_search_the_unlisted_messages_are_counted() {
    let found = import(|command| {
        let untagged: String = wanted(command).into_iter().flatten().take(8).map(listed).collect();
        command.contains("1:*").then(|| format!("{untagged}TAG {REFUSAL}\r\n"))
    });
    let problem = format!("INBOX: the server listed only 8 of 9 messages: {REFUSAL}\n");
    assert_eq!(found, ("12345678".to_owned(), problem));
}

#[test]
fn an_outage_behind_the_login_is_not_blamed_on_a_message() {
    let mut failures = 0;
    let found = import(move |command| {
        let is_down = command.contains("BODY") && failures < 7;
        failures += u32::from(is_down);
        is_down.then(|| "* BYE Internal error\r\n".to_owned())
    });
    assert_eq!(found, ("123456789".to_owned(), String::new()));
}

fn ok(untagged: &str) -> Option<String> {
    Some(format!("{untagged}TAG OK done\r\n"))
}

/// Lists these sizes for the messages 1 to 9.
fn with_sizes(command: &str, sizes: [u32; 9]) -> Option<String> {
    let line = |(uid, size): (u32, u32)| listed(uid).replace("INTERNAL", &format!("RFC822.SIZE {size} INTERNAL"));
    ok(&(1..).zip(sizes).map(line).collect::<String>()).filter(|_| command.contains("FETCH 1:*"))
}

#[test]
fn a_short_message_is_asked_for_again_in_order_and_then_is_a_problem() {
    let mut requests = 0;
    let found = import(move |command| {
        let is_fourth = command.starts_with("UID FETCH 4 ");
        requests += u32::from(is_fourth);
        if is_fourth && requests > 1 {
            return ok("* 4 FETCH (UID 4 BODY[] {4}\r\nfour)\r\n");
        }
        with_sizes(command, [1, 1, 1, 4, 1, 1, 50, 1, 1])
    });
    let problem = "INBOX, UID 7: the server returned only 1 of 50 bytes; they were kept, and a rerun asks again\n";
    assert_eq!(found, ("123four56789".to_owned(), problem.to_owned()));
}

#[test]
fn one_missing_byte_is_a_problem_where_sizes_are_exact() {
    let (_, problems) = import(|command| {
        if command.starts_with("UID FETCH 9 ") {
            return ok(&format!("* 9 FETCH (UID 9 BODY[] {{19}}\r\n{})\r\n", "x".repeat(19)));
        }
        with_sizes(command, [1, 1, 1, 1, 1, 1, 1, 1, 20])
    });
    assert!(problems.starts_with("INBOX, UID 9: the server returned only 19 of 20 bytes"), "{problems}");
}

#[test]
fn estimated_sizes_are_no_problem_whatever_the_greeting() {
    let found = import(|command| match wanted(command) {
        Some(uids) if command.contains("BODY") => ok(&format!("* 1 FETCH (UID {} BODY[] xx)\r\n", uids.start())),
        _ => with_sizes(command, [50, 1, 1, 1, 50, 50, 50, 50, 50]),
    });
    assert_eq!(found, ("xx".repeat(9), String::new()));
}

#[test]
fn a_folder_that_only_seems_empty_is_imported_or_a_problem() {
    let lost = "INBOX: the server listed only 0 of 9 messages\n";
    for exists in ["", "* 0 EXISTS\r\n"] {
        for (is_listed, later, expected) in [(true, 9, ("123456789", "")), (false, 9, ("", lost)), (false, 0, ("", ""))]
        {
            let mut counts = [9, later].into_iter();
            let (texts, report) = import(move |command| match command.split(' ').next()? {
                "STATUS" => ok(&format!("* STATUS INBOX (MESSAGES {})\r\n", counts.next()?)),
                "EXAMINE" => ok(exists),
                "UID" if !is_listed => ok(""),
                _ => None,
            });
            assert_eq!((texts.as_str(), report.as_str()), expected, "{exists}");
        }
    }
}

#[test]
fn a_faulty_list_of_folders_is_a_problem_and_the_inbox_is_imported() {
    for (list, problem) in [
        ("", "the server listed none"),
        ("* LIST (\\HasNoChildren \".\" Work\r\n", "malformed: * LIST (\\HasNoChildren"),
        ("* LIST () \".\" INBOX\r\n* LIST () \".\" My Work\r\n", "My Work"),
    ] {
        let (texts, report) = import(move |command| ok(list).filter(|_| command.starts_with("LIST")));
        assert!(texts == "123456789" && report.contains(problem), "{texts} {report}");
    }
}
