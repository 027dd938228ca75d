//! Importing a table: preview, outcomes, rights and audit.

use super::{Site, column};

const TABLE: &str = "Email;Name;Password;Admin;Room\r\n\
    joerg@example.org;Jörg;secret under stones;;1\r\n\
    ann@example.org;Ann;secret under stones;;2\r\n\
    JOERG@example.org;Again;secret under stones;;3\r\n\
    secret under stones;Swapped;eve@example.org;;4\r\n\
    boss@example.org;Boss;secret under stones;yes;5\r\n\
    cy@shop.test;Cy;{CRYPT}bQHLn4P3r3GPc;;6\r\n";

#[test]
#[ignore = "needs curl"]
fn a_table_is_previewed_and_imported_with_the_callers_rights() {
    let mut site = Site::start(1);
    site.run("domain add shop.test");
    let utf16 = Vec::from_iter(format!("\u{feff}{TABLE}").encode_utf16().flat_map(u16::to_le_bytes));
    let outcomes = |report| column(&report, "lines", "outcome").join(" ");
    let preview = site.import(&utf16, true);
    assert!(["under stones", "bQHLn4"].iter().all(|secret| !preview.to_string().contains(secret)), "{preview}");
    assert!(preview["lines"][0]["name"] == "Jörg" && preview["lines"][0]["line"] == 2, "{preview}");
    assert!(preview["lines"][5]["warning"].is_string() && preview["notes"].to_string().contains("Room"), "{preview}");
    assert_eq!(outcomes(preview), "created exists invalid invalid created created");
    for unreadable in [String::new(), "a\n".repeat(50_001), format!("{{}}{}", " 1".repeat(50_001))] {
        assert_eq!(site.import(unreadable, false)["status"], 422);
    }
    assert_eq!(site.get(0, "accounts")["total"], 2);
    assert!(!site.run("audit").contains("import"));

    site.take_role("help-desk");
    assert_eq!(site.import(TABLE, true)["status"], 403);
    site.take_role("domain-admin --domain example.org");
    assert_eq!(outcomes(site.import(&utf16, false)), "created exists invalid invalid invalid invalid");
    assert!(site.run("audit import").contains("token test"));
    assert!(site.curl(0, "/jmap/session", &["-u", "joerg@example.org:secret under stones"])["accounts"].is_object());
    site.take_role("admin");
    assert_eq!(outcomes(site.import(TABLE, false)), "exists exists invalid invalid created created");
    assert_eq!(outcomes(site.import(TABLE, false)), "exists exists invalid invalid exists exists");
    site.cluster.finish();
}
