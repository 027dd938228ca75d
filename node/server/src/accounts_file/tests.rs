//! Files of accounts as spreadsheets, databases and people write them.

use super::*;
use crate::limits::IMPORT_LINE_BYTES_MAX;
use crate::text_file::tests::saved;
use proptest::prelude::*;

fn read(bytes: impl AsRef<[u8]>) -> Result<Accounts, String> {
    parse(bytes.as_ref(), None)
}

fn items(bytes: impl AsRef<[u8]>) -> Vec<ImportItem> {
    read(bytes).unwrap().lines.into_iter().map(|line| line.item.unwrap()).collect()
}

/// For each line its number, and the password or what is wrong.
fn outcomes(text: &str) -> Vec<String> {
    let outcome = |Line { number, item }| {
        format!("{number} {}", item.map_or_else(|wrong| wrong.reason, |item| item.password.unwrap()))
    };
    read(text).unwrap().lines.into_iter().map(outcome).collect()
}

#[test]
fn a_placeholder_or_a_locked_hash_does_not_become_a_password() {
    for value in ["NULL", r"\N", "*", "****", "!", "#NAME?", "1.23457E+15", "1,2E+11"] {
        assert!(outcomes(&format!("address;password\na@x;{value}"))[0].contains("placeholder"), "{value}");
    }
    assert_eq!(outcomes("address,password\na,!NULL\na,12345678"), ["2 !NULL", "3 12345678"]);
    assert_eq!(items("address,password\na@x,!{CRYPT}bQHLn4P3r3GPc"), items("a@x:!bQHLn4P3r3GPc"));
}

#[test]
fn rows_below_another_header_are_not_read_by_the_first() {
    let found = outcomes("address,password,name\na@x,p,A\naddress,name,password\nb@x,B,q\nEmail,Password,Name\nc@x,r,");
    assert_eq!(found, ["2 p", "4 the header on line 3 has other columns; import that table separately", "6 r"]);
}

#[test]
fn doubtful_readings_get_a_note() {
    for (text, note) in [
        ("address,password\na@x,5f4dcc3b5aa765d61d8327deb882cf99", "plain passwords, first on line 2"),
        (r#"{"user":"a@x","password":"$apr1$abc$aaaaaaaaaaaaaaaaaaaaaa"}"#, "plain passwords, first on line 1"),
        ("address,name,password,disabled\na@x,p,false", "empty ones, first on line 2"),
        ("username,email,password\na@x,b@x,p", "\"username\" was skipped in favour of \"email\""),
    ] {
        assert!(read(text).unwrap().notes.concat().contains(note), "{text}");
    }
}

#[test]
fn every_spelling_of_a_table_gives_the_same_account() {
    let expected = [ImportItem {
        address: "a@x".into(),
        name: "Zoë, Š.".into(),
        password: Some("p w".into()),
        aliases: vec!["b@x".into(), "c@x".into()],
        ..ImportItem::default()
    }];
    for text in [
        "address,name,password,aliases\na@x,\"Zoë, Š.\",p w,b@x;c@x\n",
        "address, name, password, aliases\na@x , \"Zoë, Š.\" , p w, \"b@x, c@x\"\n",
        "sep=;\nADDRESS;Name;Password;Aliases;Admin\na@x;Zoë, Š.;p w;b@x,c@x;FALSCH\n",
        "Users, \"all\nE-Mail\tDisplay Name\tpassword\taliases\tdisabled\na@x\tZoë, Š.\tp w\tb@x c@x\n",
        "Email,,,\n,,,\n,address,name,,password,aliases,\n,,,\n,a@x,\"Zoë, Š.\",,p w,\"b@x\nc@x\",\n\"\"\n",
        "address|name|password|aliases\n#old@x||p|\naddress|name|password|aliases\na@x|Zoë, Š.|p w|b@x c@x\n",
        r#"{"address":"a@x","name":"Zoë, Š.","password":"p w","aliases":["b@x","c@x"],"disabled":0,"hash":null}"#,
        "[\n {\n \"Address\": \"a@x\", \"name\": \"Zoë, Š.\",\n \"password\": \"p w\", \"aliases\": \"b@x,c@x\"}\n]\n",
    ] {
        for bytes in saved(text).into_iter().chain([encoding_rs::WINDOWS_1252.encode(text).0.into_owned()]) {
            assert_eq!(items(bytes), expected, "{text}");
        }
    }
}

#[test]
fn what_is_skipped_or_guessed_is_named() {
    let expected = [
        "text that is not UTF-8 was read as Windows-1252, first on line 4",
        "line 1 is above the header and was skipped",
        "line 3 is a comment and was skipped",
        "column 2 has no name and was skipped",
        "unknown column \"Quota\" was skipped",
    ];
    assert_eq!(read(b"Staff\naddress,,Quota,name\n#b@x\na@x,1,2,Zo\xeb").unwrap().notes, expected);
    assert_eq!(read(r#"[{"address":"a@x","uid":1},{"uid":2}]"#).unwrap().notes, ["unknown field \"uid\" was skipped"]);
}

#[test]
fn a_wrong_line_spoils_no_other() {
    let long = "x".repeat(IMPORT_LINE_BYTES_MAX);
    let text = format!("address,password,\n\"a,x\na,\" p\n\"\"\"\na,p,w\n{long},y\n\na, p\n,p\na,'=p\"w\n");
    let expected = [
        "2 a quoted field is unterminated, or has characters after its closing quote",
        "3  p\n\"",
        "5 found 3 fields, but the header has 2; quote a field with ','",
        "6 the line is longer than 64 KiB",
        "8 the password begins or ends with a space; remove it, or put the password in quotes",
        "9 the address is missing",
        "10 '=p\"w",
    ];
    assert_eq!(outcomes(&text), expected);
}

#[test]
fn wrong_lines_are_named_without_their_values() {
    let text = r#"{"address":"a","password":7}
{"address":"a","aliases":[1]}
{"address":"a","admin":"secret"}
["secret"]
{"address":"secret"
{"address":"a","password":"p"}"#;
    let expected = [
        "1 field password must be a string",
        "2 field aliases must be an array of strings",
        "3 admin must be true or false",
        "4 not a JSON object",
        "5 invalid JSON at line 6, column 1",
        "6 p",
    ];
    assert_eq!(outcomes(text), expected);
    assert_eq!(outcomes("[\n{\"user\":\"a\",\n\"password\":\"p\"},\n7]"), ["2 p", "4 not a JSON object"]);
}

#[test]
fn a_file_that_is_no_table_is_refused_with_the_cause() {
    for (text, cause) in [
        ("", "empty"),
        ("\u{feff}\r\n", "empty"),
        ("a@x,secret", "no header line"),
        ("\naddress,hash,Hash", "line 2: duplicate column name hash"),
        ("[{\"address\":\"a@x\"},\n{", "invalid JSON at line"),
        ("// staff\n[{}]", "invalid JSON at line 1"),
        ("PK\u{3}\u{4}", ".xlsx"),
    ] {
        let error = read(text).err().unwrap();
        assert!(error.contains(cause) && !error.contains("secret"), "{error}");
    }
}

#[test]
fn dovecots_sql_table_and_passwd_file_keep_hashes_and_locks() {
    let hash = "{CRYPT}bQHLn4P3r3GPc";
    let ann = ImportItem { address: "a@x".into(), name: "Ann".into(), hash: Some(hash.into()), ..Default::default() };
    let expected = [ann.clone(), ImportItem { disabled: true, ..ann }];
    assert_eq!(items(format!("username\tpassword\tname\tactive\na@x\t{hash}\tAnn\t1\na@x\t{hash}\tAnn\t0")), expected);
    assert_eq!(items("a@x:bQHLn4P3r3GPc:::Ann,,,\na@x:!bQHLn4P3r3GPc:::Ann"), expected);
    let text = format!("# user, password\na@x:{hash}:5:5:Ann:/h::userdb_mail=maildir:~\na@x:{hash}:::Ann:::nologin=y");
    assert_eq!(items(&text), expected);
    assert_eq!(read(&text).unwrap().notes, ["extra field \"userdb_mail\" was skipped"]);
    assert_eq!(outcomes("address,password\na,{my}secret\na,$1$tory"), ["2 {my}secret", "3 $1$tory"]);
}

#[test]
fn an_alias_with_a_separator_stays_one_alias() {
    let aliases = ["a,b@x.test", "c\" d@x.test", "e@x.test"].map(str::to_owned);
    let hash = Some("{CRYPT}bQHLn4P3r3GPc".into());
    let accounts = [ImportItem { address: "a@x.test".into(), hash, aliases: aliases.to_vec(), ..Default::default() }];
    for format in [FileFormat::Csv, FileFormat::Jsonl] {
        assert_eq!(
            mail_operations::admin::check_alone(&items(written(&accounts, format))[0]).unwrap().aliases(),
            aliases
        );
    }
}

fn any_item() -> impl Strategy<Value = ImportItem> {
    let address = "[-=+'#a]{0,3}@x";
    let text = "[-=+@'\" ,;#\u{a0}\u{feff}]{1,3}[^\\p{Cc}]{0,9} ?|[a-z]{1,3}";
    let list = || prop::collection::vec(address, 0..3);
    (address, text, prop::option::of(text), list(), list(), any::<(bool, bool)>()).prop_map(
        |(address, name, hash, aliases, send_as, (admin, disabled))| ImportItem {
            address,
            name,
            password: None,
            hash,
            aliases,
            admin,
            disabled,
            send_as,
        },
    )
}

fn written(items: &[ImportItem], format: FileFormat) -> String {
    items.iter().fold(header(format).to_owned(), |text, item| text + &write(item, format))
}

proptest! {
    #[test]
    fn arbitrary_text_does_not_disturb_the_last_line(text in "[a\" ,;#\n\r\u{feff}é{}\\[:]{0,40}", bytes: Vec<u8>) {
        let _ = (read(bytes), read(&text));
        let last = read(format!("address,name\n{text}\nlast@x,\n")).unwrap().lines.pop().unwrap();
        prop_assert_eq!((last.number, last.item.unwrap().address), (text.matches('\n').count() + 3, "last@x".into()));
    }

    #[test]
    fn what_is_written_is_read_again_and_has_no_formula(accounts in prop::collection::vec(any_item(), 1..5)) {
        prop_assert_eq!(&items(written(&accounts, FileFormat::Jsonl)), &accounts);
        let table = written(&accounts, FileFormat::Csv);
        prop_assert_eq!(&items(&table), &accounts);
        for record in ::csv::Reader::from_reader(table.as_bytes()).records() {
            prop_assert!(!record.unwrap().iter().any(|cell| cell.trim_start().starts_with(['=', '+', '-', '@'])));
        }
    }
}
