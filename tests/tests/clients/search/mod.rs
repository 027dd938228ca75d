//! JMAP and IMAP find exactly what a plain scan finds (I17), with the index, without it, and while it is behind.

mod documents;
mod scan;
mod server;

use scan::{Scanned, Search, is_unspaced};
use server::{ACCOUNTS, Inbox, Uids, start, wait_for_index};
use std::fs;
use tests::cluster::{PATIENCE, wait_until};
use tests::node::Node;
use tests::programs::require;
use tests::real_mail::real_mail;
use tests::scrape::Scrape;

/// Searches that are drawn from the mail of each account.
const SEARCHES: usize = 120;

/// Searches with their results.
type Expected = Vec<(Search, Uids)>;

/// A number below `end` that depends on the seed alone.
fn draw(seed: &mut u64, end: usize) -> usize {
    *seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
    (*seed >> 33) as usize % end.max(1)
}

/// Something that is in one of these messages.
fn draw_search(seed: &mut u64, messages: &[&Scanned]) -> Option<Search> {
    let (message, field) = (messages[draw(seed, messages.len())], ["subject", "from", "body", "text"][draw(seed, 4)]);
    let kind = draw(seed, 4);
    let text = if kind == 0 { &message.strings[field] } else { &message.words[field] };
    let rest = &text[text.floor_char_boundary(draw(seed, text.len()))..];
    let rest = if kind == 0 || rest.starts_with(is_unspaced) { rest } else { rest.split_once(' ')?.1 };
    let piece: String = rest.chars().take(2 + draw(seed, 14)).collect();
    let piece = if kind == 0 { piece.split(['\r', '\n']).next()? } else { piece.split('|').next()?.trim() };
    let is_plain = |character: char| character.is_alphanumeric() || matches!(character, ' '..='~');
    (!piece.is_empty() && piece.chars().all(is_plain)).then(|| match kind {
        0 => Search::Substring(field, piece.to_ascii_uppercase()),
        1 => Search::Phrase(field, piece.to_owned()),
        2 => Search::Prefix(field, piece.replace(' ', ".")),
        _ => Search::Prefix(field, piece.chars().take_while(|character| *character != ' ').take(3).collect()),
    })
}

/// Lists the misses and false hits.
fn differences(inbox: &mut Inbox<'_>, expected: &[(Search, Uids)]) -> Vec<String> {
    let of_words: Vec<_> = expected.iter().filter(|(search, _)| !matches!(search, Search::Substring(..))).collect();
    let by_jmap = inbox.by_jmap(&of_words.iter().map(|(search, _)| search).collect::<Vec<_>>());
    let by_jmap = of_words.into_iter().zip(by_jmap).map(|(expected, found)| ("JMAP", expected, found));
    let by_imap = expected.iter().map(|expected| ("IMAP", expected, inbox.by_imap(&expected.0)));
    let wrong = by_jmap.chain(by_imap).filter(|(_, (_, uids), found)| found != uids);
    let show = |(by, (search, uids), found): (&str, &(Search, Uids), Uids)| {
        format!("{by} {search:?}: missed {:?}, false hits {:?}", uids - &found, &found - uids)
    };
    wrong.map(show).collect()
}

fn check(node: &Node, stage: &str, accounts: &[Expected]) {
    let mut wrong = Vec::new();
    for (account, expected) in ACCOUNTS.iter().zip(accounts) {
        let lines = differences(&mut Inbox::open(node, account), expected);
        wrong.extend(lines.into_iter().map(|line| format!("{account}: {line}")));
    }
    assert!(wrong.is_empty(), "{stage}:\n{}", wrong.join("\n"));
    let (searches, hits) = (accounts.iter().flatten().count(), accounts.iter().flatten().map(|(_, uids)| uids.len()));
    println!("{stage}: {searches} searches, {} hits", hits.sum::<usize>());
}

#[test]
#[ignore = "needs curl"]
fn searches_of_real_mail_find_what_a_plain_scan_finds() {
    require(&["curl"]);
    // The number keeps equal messages apart, which would be one Email.
    let numbered = |(at, bytes): (usize, Vec<u8>)| [format!("X-Number: {at}\r\n").into_bytes(), bytes].concat();
    let mail: Vec<Vec<u8>> = real_mail(100).into_iter().map(|mail| mail.bytes).enumerate().map(numbered).collect();
    let scanned: Vec<Scanned> = mail.iter().map(|bytes| Scanned::new(bytes)).collect();
    let (all, mut seed) = (scanned.iter().collect::<Vec<_>>(), 1);
    // From the mail of all accounts: what only another account has must not be found.
    let searches: Vec<Search> =
        std::iter::repeat_with(|| draw_search(&mut seed, &all)).flatten().take(SEARCHES).collect();
    let expected = |delivered: usize, step: usize| -> Vec<Expected> {
        let of_account = |account: usize| {
            let own = || scanned[..delivered].iter().skip(account).step_by(ACCOUNTS.len()).zip(1..);
            let uids = |search| own().filter(|(message, _)| message.matches(search)).map(|(_, uid)| uid).collect();
            searches.iter().skip(account % step).step_by(step).map(|search| (search.clone(), uids(search))).collect()
        };
        (0..ACCOUNTS.len()).map(of_account).collect()
    };
    let deliver = |node: &Node, range: std::ops::Range<usize>| {
        let mut inboxes = ACCOUNTS.map(|account| Inbox::open(node, account));
        range.for_each(|at| inboxes[at % ACCOUNTS.len()].append(&mail[at]));
    };
    // Without the index every search reads every message.
    let (early, step) = (mail.len() - ACCOUNTS.len() * 2, 1 + mail.len() / 500);
    let (directory, unindexed, complete) =
        (tempfile::tempdir().unwrap(), expected(early, step), expected(mail.len(), 1));
    let data = directory.path().join("data");

    let node = start(&data, false);
    deliver(&node, 0..early);
    check(&node, "without an index", &unindexed);
    node.stop();

    let node = start(&data, true);
    wait_for_index(&node, early + ACCOUNTS.len());
    deliver(&node, early..mail.len());
    check(&node, "right after new mail", &complete);
    wait_for_index(&node, mail.len() + ACCOUNTS.len());
    check(&node, "indexed", &complete);

    // No message is read for a string: blank files change no answer.
    let folders = fs::read_dir(data.join("bodies")).unwrap().flatten();
    let files: Vec<_> = folders.flat_map(|folder| fs::read_dir(folder.path())).flatten().flatten().collect();
    assert!(!files.is_empty());
    for file in files {
        fs::write(file.path(), vec![b' '; file.metadata().unwrap().len() as usize]).unwrap();
    }
    let mut of_strings = complete;
    for expected in &mut of_strings {
        expected.retain(|(search, _)| matches!(search, Search::Substring(..)));
    }
    check(&node, "without the messages", &of_strings);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn words_are_found_however_many_there_are_and_however_they_are_written() {
    require(&["curl"]);
    let long = format!("Subject: log\r\n\r\nfirst\r\n{}needle\r\n", format!("{}\r\n", "-".repeat(98)).repeat(12_000));
    let odd: [&[u8]; 7] = [
        b"Subject: Remove unnecessary\r\n\tsemicolons\r\n\r\n",
        b"Subject: =?iso-2022-jp?B?GyRCMnE1RCROGyhC?=\r\n =?iso-2022-jp?B?GyRCJCpDTiRpJDsbKEI=?=\r\n\r\n",
        b"Subject: \xcf\xf0\xe8\xe2\xe5\xf2\r\nContent-Type: text/plain; charset=windows-1251\r\n\r\n",
        "Subject: kana\r\n\r\nﾃﾞｼﾞﾀﾙｶﾒﾗ 12月末\r\n".as_bytes(),
        b"From: ann@example.com\r\nSubject: org chart\r\n\r\n",
        b"From: ann@example.org\r\n\r\n",
        long.as_bytes(),
    ];
    let (words, string) =
        (|text: &str| Search::Prefix("text", text.into()), |text: &str| Search::Substring("text", text.into()));
    let found = [
        (words("semicolons"), 1),
        (words("会議のお知らせ"), 2),
        (string("会議のお知らせ"), 2),
        (words("привет"), 3),
        (string("привет"), 3),
        (Search::Substring("subject", "привет".into()), 3),
        (words("デジタル"), 4),
        (string("デジタル"), 4),
        (words("12月"), 4),
        (words("ann@example.org"), 6),
        (words("first needle"), 7),
    ];
    let expected: [Expected; 3] = [
        found.into_iter().map(|(search, uid)| (search, Uids::from([uid]))).collect(),
        vec![(words("invoice"), (1..=80).collect())],
        vec![(words("invoice"), Uids::from([1]))],
    ];
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    let node = start(&data, false);
    let [mut ann, mut bob, mut eve] = ACCOUNTS.map(|account| Inbox::open(&node, account));
    odd.iter().for_each(|message| ann.append(message));
    (1000..1080).for_each(|number| bob.append(format!("Subject: bill\r\n\r\ninvoice{number}\r\n").as_bytes()));
    eve.append(b"Subject: bill\r\n\r\ninvoices\r\n");
    drop((ann, bob, eve));
    check(&node, "without an index", &expected);
    node.stop();
    let node = start(&data, true);
    // The long message has three pieces.
    wait_for_index(&node, odd.len() + 2 + 80 + 1 + ACCOUNTS.len());
    check(&node, "indexed", &expected);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn words_are_found_under_wrong_labels_across_lines_and_with_their_symbols() {
    require(&["curl"]);
    let forwarded = format!(
        "Content-Type: message/rfc822\r\nContent-Transfer-Encoding: base64\r\n\r\n{}{}{}",
        // "Subject: Quokka", lines of "x", and "baseinner".
        "U3ViamVjdDogUXVva2thDQoNCngg\r\n",
        "eA0K\r\n".repeat(20_000),
        "YmFzZWlubmVy\r\n"
    );
    let mail: [&[u8]; 10] = [
        b"Content-Type: text/html\r\n\r\n<meta charset=windows-1251>\xc4\xee\xe3\xee\xe2\xee\xf0\r\n",
        b"Content-Type: text/plain; charset=utf-8\r\n\r\nVerl\xe4ngerung\r\n",
        "Subject: a\r\n\r\nParty 🎉 tonight, C++ for 5 €\r\n".as_bytes(),
        "Subject: b\r\n\r\nParty 🚀 C# for $5\r\n".as_bytes(),
        b"Content-Type: text/calendar\r\n\r\nSUMMARY:Zahnarztter\r\n min\r\nLOCATION:Raum\\nBlauwal\r\n",
        forwarded.as_bytes(),
        "Subject: c\r\n\r\n新しい製\r\n品 الفاتـــورة 회의록\r\n".as_bytes(),
        b"Content-Type: application/pdf; name*0*=utf-8''K%C3; name*1*=%BCchenplan.pdf\r\n\r\nx\r\n",
        b"Content-Type: text/plain; format=flowed; delsp=yes\r\n\r\n> Donau \r\n> dampfer\r\n",
        b"Content-Type: application/ics\r\n\r\nSUMMARY:Eltern\r\n abend\r\n",
    ];
    let by_both: [(&str, &[usize]); 18] = [
        ("договор", &[1]),
        ("Verlängerung", &[2]),
        ("🎉", &[3]),
        ("€", &[3]),
        ("C++", &[3]),
        ("C#", &[4]),
        ("$", &[4]),
        ("Party 🚀", &[4]),
        ("Zahnarzttermin", &[5]),
        ("Blauwal", &[5]),
        ("Quokka", &[6]),
        ("baseinner", &[6]),
        ("製品", &[7]),
        ("회의록", &[7]),
        ("회의로", &[]),
        ("Küchenplan", &[8]),
        ("Donaudampfer", &[9]),
        ("Elternabend", &[10]),
    ];
    let mut expected: Expected = vec![
        (Search::Prefix("text", "الفاتورة".into()), Uids::from([7])),
        (Search::Phrase("text", "party tonight".into()), Uids::from([3])),
    ];
    for (text, uids) in by_both {
        let searches = [Search::Prefix("text", text.into()), Search::Substring("text", text.into())];
        expected.extend(searches.map(|search| (search, uids.iter().copied().collect())));
    }
    let (expected, directory) = ([expected], tempfile::tempdir().unwrap());
    let data = directory.path().join("data");
    let node = start(&data, false);
    let mut inbox = Inbox::open(&node, ACCOUNTS[0]);
    mail.iter().for_each(|message| inbox.append(message));
    drop(inbox);
    check(&node, "without an index", &expected);
    node.stop();
    let node = start(&data, true);
    wait_for_index(&node, mail.len() + 1);
    check(&node, "indexed", &expected);

    node.stop();
    let _node = start(&data, false);
    wait_until("the index is deleted", PATIENCE, || !data.join("search").exists());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_message_that_cannot_be_indexed_hides_neither_itself_nor_others() {
    require(&["curl"]);
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    let node = start(&data, false);
    let mut inbox = Inbox::open(&node, ACCOUNTS[0]);
    let message = |word: &str| format!("Subject: {word}\r\n\r\ninvoice\r\n{}", "some more text\r\n".repeat(5_000));
    ["before", "damaged", "after"].iter().for_each(|word| inbox.append(message(word).as_bytes()));
    drop(inbox);
    node.stop();
    // A clean stop has synced the file, so that the log is not applied to it again.
    let sound = message("damaged");
    let hash = blake3::hash(sound.as_bytes()).to_hex();
    let file = data.join("bodies").join(&hash[..2]).join(&*hash);
    fs::write(&file, &sound[..100]).unwrap();

    let node = start(&data, true);
    wait_for_index(&node, 3 + 1);
    let failures = Scrape::text(node.address("metrics")).unwrap();
    assert!(failures.contains("{step=\"index\"} 1\n"), "{failures}");
    assert!(node.log().contains("optional step failed"));
    let invoice = |uids: &[usize]| [vec![(Search::Prefix("text", "invoice".into()), uids.iter().copied().collect())]];
    check(&node, "while it is damaged", &invoice(&[1, 3]));
    fs::write(&file, &sound).unwrap();
    check(&node, "when it can be read again", &invoice(&[1, 2, 3]));
}
