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
    for value in ["NULL", r"\N", "*", "*****", "!", "#NAME?", "1.23457E+15", "1,2E+11"] {
        assert!(outcomes(&format!("address;password\na@x;{value}"))[0].contains("placeholder"), "{value}");
    }
    assert_eq!(outcomes("address,password\na,!NULL\na,12345678"), ["2 !NULL", "3 12345678"]);
    assert_eq!(items("address,password\na@x,!{CRYPT}bQHLn4P3r3GPc"), items("a@x:!bQHLn4P3r3GPc"));
}

#[test]
fn a_hash_without_a_scheme_does_not_become_a_password() {
    let md5 = "0f3a9c1d5e7b2a4c6d8e9f0a1b2c3d4e";
    let encoded = |bytes: u8| data_encoding::BASE64.encode(&Vec::from_iter(100..100 + bytes));
    let others = [md5.to_owned(), format!("!{md5}"), format!("*{md5}01234567"), format!("$apr1$abc${md5}")];
    for value in [16, 20, 24, 32, 68].map(encoded).into_iter().chain(others) {
        for text in [format!("username,password\na@x,{value}"), format!(r#"{{"user":"a@x","password":"{value}"}}"#)] {
            assert!(outcomes(&text)[0].contains("looks like a hash"), "{text}");
        }
    }

    assert_eq!(items(format!("address,password\na@x,{{PLAIN}}{md5}"))[0].hash, Some(format!("{{PLAIN}}{md5}")));
    for password in ["CorrectHorseBatteryStaple123", "correcthorsebatterystaplecorrect", "0f3a9c1d5e7b2a4c"] {
        assert_eq!(outcomes(&format!("address,password\na@x,{password}")), [format!("2 {password}")]);
    }
}

#[test]
fn a_quota_of_0_is_set_only_as_an_exception() {
    let lines_with_quota = |second: &str| {
        let (text, mut quotas) =
            (format!("a@x:x::::::userdb_quota_rule=*:bytes=0\nb@x:x::::::{second}"), Quotas::new());
        parse_with_quotas(text.as_bytes(), None, &mut quotas).unwrap();
        Vec::from_iter(quotas.into_keys())
    };
    assert_eq!(lines_with_quota("userdb_quota_rule=*:bytes=5M"), [2]);
    assert_eq!(lines_with_quota(""), [1]);
}

#[test]
fn rows_below_another_header_are_not_read_by_the_first() {
    let found = outcomes("address,password,name\na@x,p,A\naddress,name,password\nb@x,B,q\nEmail,Password,Name\nc@x,r,");
    assert_eq!(found, ["2 p", "4 the header on line 3 has other columns; import that table separately", "6 r"]);
}

#[test]
fn doubtful_readings_get_a_note() {
    for (text, note) in [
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
        "the text is not UTF-8 and was read as windows-1252; check line 4",
        "line 1 is above the header and was skipped",
        "line 3 is a comment and was skipped",
        "column 2 has no name and was skipped",
        "unknown column \"Quota\" was skipped",
    ];
    assert_eq!(read(b"Staff\naddress,,Quota,name\n#b@x\na@x,1,2,Zo\xeb").unwrap().notes, expected);
    assert_eq!(read(r#"[{"address":"a@x","uid":1},{"uid":2}]"#).unwrap().notes, ["unknown field \"uid\" was skipped"]);
}

#[test]
fn no_password_or_address_is_taken_from_a_guessed_encoding() {
    for (text, field) in [
        ("address,name,password\na@x,Jörg,p\nb@x,,grün", "the password"),
        ("address,name,password,aliases\na@x,Jörg,p,\nb@x,,p,büro@x", "an address"),
        ("a@x:{PLAIN}p:::Jörg\nb@x:{PLAIN}grün", "the password"),
        (r#"[{"address":"a@x","name":"Jörg"},{"address":"büro@x"}]"#, "an address"),
    ] {
        assert_eq!(items(text).len(), 2, "{text}");

        let lines = read(encoding_rs::WINDOWS_1252.encode(text).0).unwrap().lines;
        assert_eq!(lines[0].item.as_ref().unwrap().name, "Jörg", "{text}");
        let reason = &lines[1].item.as_ref().unwrap_err().reason;
        assert!(reason.starts_with(field) && reason.contains("--encoding"), "{reason}");
    }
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

/// Address, name, aliases and whether it is disabled.
fn people(text: &str) -> Vec<String> {
    let describe = |item: ImportItem| {
        assert_eq!((&item.password, &item.hash), (&None, &None));
        format!("{}|{}|{}|{}", item.address, item.name, item.aliases.join(" "), item.disabled)
    };
    items(text).into_iter().map(describe).collect()
}

#[test]
fn exports_of_google_and_microsoft_keep_names_aliases_and_state() {
    for (text, expected) in [
        (
            "First Name [Required],Last Name [Required],Email Address [Required],Password [Required],\
             Status [READ ONLY]\nAnn,Lee,a@x,****,Suspended",
            "a@x|Ann Lee||true",
        ),
        (r#"{"users":[{"Email Address [Required]":"a@x","Status [READ ONLY]":"Active"}]}"#, "a@x|||false"),
        (
            "Block credential,Display name,Proxy addresses,User principal name\n\
             True,Ann,smtp:b+c@x+SMTP:a@x+X500:/o=A/ou=B (C)/cn=d+SIP:s@x+smtp:a@t.onmicrosoft.com,login@x",
            "a@x|Ann|b+c@x|true",
        ),
        ("userPrincipalName,mail,accountEnabled\nlogin@x,a@x,False", "a@x|||true"),
        ("userPrincipalName,mail,accountEnabled\nlogin@x,,True", "login@x|||false"),
        (r#"{"value":[{"mail":"a@x","proxyAddresses":["smtp:b@x"],"accountEnabled":false}]}"#, "a@x||b@x|true"),
        ("#TYPE Mailbox\nDisplayName,Alias,PrimarySmtpAddress\nAnn,ann,a@x", "a@x|Ann||false"),
        ("Name;Vorname;E-Mail\nLee;Ann;a@x", "a@x|Ann Lee||false"),
        ("Name;First name;E-Mail\nAnn Lee;Ann;a@x", "a@x|Ann Lee||false"),
        ("PRÉNOM;Nom;Adresse de messagerie;Actif\nAnn;Lee;a@x;FAUX", "a@x|Ann Lee||true"),
        ("address,aliases\nSMTP:a@x,b@x|c|d@x | e@x smtp:f@x", "a@x||b@x c|d@x e@x f@x|false"),
    ] {
        assert_eq!(people(text), [expected], "{text}");
        let is_providers =
            ["[Required]", "rincipal", "proxyAddresses", "PrimarySmtp"].iter().any(|it| text.contains(it));
        assert_eq!(read(text).unwrap().may_lack_passwords, is_providers, "{text}");
    }
}

#[test]
fn a_sign_in_name_that_is_not_the_address_gets_a_note() {
    let warns = |text: &str| read(text).unwrap().notes.concat().contains("sign-in name");
    assert!(warns("userPrincipalName,mail\nlogin@x,a@x"));
    assert!(!warns("userPrincipalName,mail\nA@x,a@x"));
}

#[test]
fn no_status_enables_an_account_by_a_guess() {
    for (status, is_disabled) in
        [("Active", false), ("", false), ("closed", true), ("lockout", true), ("Deleted", true)]
    {
        for column in ["status", "zimbraAccountStatus"] {
            assert_eq!(items(format!("mail,{column}\na@x,{status}"))[0].disabled, is_disabled, "{column} {status}");
        }
    }
    let found = outcomes("address,password,status\na@x,p,On leave\nb@x,q,0\nc@x,r,active");
    assert!(found[0].starts_with("2 unknown status \"On leave\""), "{found:?}");
    assert!(found[1].starts_with("3 status \"0\" is ambiguous") && found[2] == "4 r", "{found:?}");
    assert!(outcomes(r#"{"address":"a@x","password":"p","status":false}"#)[0].contains("\"false\" is ambiguous"));
}

#[test]
fn blocked_and_deleted_users_of_microsoft_arrive_disabled_or_not_at_all() {
    let warns = |text: &str| read(text).unwrap().notes.concat().contains("all accounts arrive enabled");
    for header in [
        "Anmeldeinformationen blockieren,Anzeigename,Benutzerprinzipalname",
        "Bloquer les informations d’identification,Nom d’affichage,Nom d’utilisateur principal",
        "Bloquear credencial,Nombre para mostrar,Nombre principal de usuario",
    ] {
        let text = format!("{header},Other\nTrue,A,a@x,True\nFalse,B,b@x,True");
        let found: Vec<_> = items(&text).into_iter().map(|item| (item.name, item.disabled)).collect();
        assert_eq!(found, [("A".to_owned(), true), ("B".to_owned(), false)], "{header}");
        assert!(read(&text).unwrap().may_lack_passwords && !warns(&text), "{header}");
    }
    let found = items("User principal name,Soft deletion time stamp\na@x,2024-01-01 10:00:00Z\nb@x,");
    assert_eq!((found[0].disabled, found[1].disabled), (true, false));
    assert!(read("User principal name,Blokada\na@x,True\nb@x,").is_err_and(|error| error.contains("Blokada")));
    assert!(warns("address,Newsletter\na@x,True\nb@x,"));
    assert!(!warns("User principal name,City\na@x,True\nb@x,Kiel"));
}

#[test]
fn get_mailbox_gives_the_display_name_and_says_where_aliases_are_missing() {
    let text = "Name,DisplayName,PrimarySmtpAddress,EmailAddresses\np1,P One,a@x,smtp:c@x\n\
                p2,,b@x,System.Collections.ArrayList";
    let found: Vec<_> = items(text).into_iter().map(|item| (item.name, item.aliases.len())).collect();
    assert_eq!(found, [("P One".to_owned(), 1), ("p2".to_owned(), 0)]);
    let notes = read(text).unwrap().notes;
    assert!(matches!(&notes[..], [note] if note.contains("line 3") && note.contains("-join")), "{notes:?}");
}

#[test]
fn googles_hash_function_makes_the_password_a_hash() {
    let text = "Email,Password,Password Hash Function [UPLOAD ONLY]\n\
                a@x.test,5f4dcc3b5aa765d61d8327deb882cf99,MD5\nb@x.test,5baa61e4c9b93f3f0682250b6cf8331b7ee68fd8,SHA-1";
    for item in items(text) {
        assert!(!mail_operations::admin::check_alone(&item).unwrap().has_password());
    }
}

#[test]
fn an_address_that_no_sender_would_write_is_refused_unless_it_is_quoted() {
    let check = |text: &str| mail_operations::admin::check_alone(&items(text)[0]).map(|it| it.address().to_owned());
    for cells in ["cy @x.test,", "cy\u{a0}@x.test,", "p@x.test;q@x.test,", "a@x.test,fax:b@x.test"] {
        let error = check(&format!("address,aliases,password\n{cells},secret-word")).unwrap_err();
        assert!(error.contains("expected one plain address"), "{cells}: {error}");
    }
    assert!(check(r#"{"address":"a@x.test","password":"secret-word","aliases":["cy @x.test"]}"#).is_err());
    let hash = Some("{CRYPT}bQHLn4P3r3GPc".into());
    let odd = [ImportItem { address: "odd two@x.test".into(), hash, ..Default::default() }];
    for format in [FileFormat::Csv, FileFormat::Jsonl] {
        assert_eq!(check(&written(&odd, format)).unwrap(), "odd two@x.test");
    }
}

#[test]
fn the_export_of_an_earlier_release_is_imported_whole() {
    let hash = "{CRYPT}bQHLn4P3r3GPc";
    let aliases = ["smtp:a@x.test", "b@x.test|c@x.test", "cy @x.test", "d@t.onmicrosoft.com"];
    let cell = r#""smtp:a@x.test b@x.test|c@x.test ""cy ""@x.test d@t.onmicrosoft.com""#;
    let object = serde_json::json!({
        "address": "odd two@x.test", "name": "", "hash": hash, "aliases": aliases, "admin": false, "disabled": false,
        "send_as": []
    });
    for text in [format!("{}odd two@x.test,,{hash},{cell},,,\n", header(FileFormat::Csv)), object.to_string()] {
        let checked = mail_operations::admin::check_alone(&items(&text)[0]).unwrap();
        assert_eq!(checked.address(), "odd two@x.test");
        assert_eq!(checked.aliases(), aliases);
        assert!(read(&text).unwrap().notes.concat().contains("were kept"), "{text}");
    }
    assert_eq!(items(format!("{}cy @x.test,,,,,,\n", header(FileFormat::Csv)))[0].address, "cy @x.test");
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
