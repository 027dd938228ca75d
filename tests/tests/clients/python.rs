//! Python's smtplib and imaplib: what a mail program does in a day, in `session.py`.

use super::world::{World, listing};

#[test]
#[ignore = "needs python3"]
fn python_sends_reads_and_changes() {
    let world = World::start(&[]);
    let said = world.python("session.py").run().ok();
    assert!(said.ends_with("done\n"), "{said}");
    let account = world.finish();
    assert_eq!(listing(&account, "INBOX"), ["Grüße aus Köln S", "implicit FS", "large "]);
    assert_eq!(listing(&account, "Sent"), ["appended DRS"]);
    assert_eq!(listing(&account, "Archive"), ["while idle "]);
    assert_eq!(listing(&account, "Arbeit/Größe & Maß"), ["implicit FS", "starttls T"]);
}
