//! Exchange returns a notice in place of an item that it cannot convert to a message: an appointment, a contact, or
//! damaged mail. IMAP marks neither the notice nor the folders for other items, so their words must decide.

use protocols_base::mime::{fields, unfold};

/// The reason in the report, in a folder for mail.
pub const UNREADABLE: &str = "Exchange cannot return this item by IMAP; open it in Outlook";
/// The same in another folder.
pub const NOT_MAIL: &str = "not mail; Exchange cannot return this item by IMAP";

const SENDER: &str = "microsoft exchange server";
/// Mail that was written or delivered has at least one of these fields; the notice has none.
const MAIL_FIELDS: [&str; 3] = ["Received", "Message-ID", "In-Reply-To"];

/// Calendar, Contacts, Tasks, Notes and Journal in English, German, French, Spanish, Italian, Dutch and Portuguese.
const OTHER_FOLDERS: [&[&str]; 7] = [
    &["calendar", "contacts", "suggested contacts", "tasks", "notes", "journal"],
    &["kalender", "kontakte", "aufgaben", "notizen", "journal"],
    &["calendrier", "contacts", "tâches", "notes", "journal"],
    &["calendario", "contactos", "tareas", "notas", "diario"],
    &["calendario", "contatti", "attività", "note", "diario"],
    &["agenda", "contactpersonen", "taken", "notities", "logboek"],
    &["calendário", "contatos", "contactos", "tarefas", "notas", "diário"],
];

/// Whether the message with this UID, which begins with these bytes, is such a notice. In doubt it is mail.
pub fn is_stand_in(start: &[u8], uid: u32, is_exchange: bool) -> bool {
    let Some(end) = start.windows(4).position(|bytes| bytes == b"\r\n\r\n") else { return false };
    let header = start.get(..end + 2).unwrap_or_default();
    let text = |name: &str| {
        let field = fields(header).find(|field| field.is(name))?;
        Some(String::from_utf8_lossy(&unfold(field.value)).to_lowercase())
    };
    // In any language, the sender has no address, and the subject names the protocol and ends with the UID.
    let is_sender = |from: String| from.trim_start_matches('"').starts_with(SENDER) && !from.contains('@');
    if !text("From").is_some_and(is_sender) || MAIL_FIELDS.into_iter().any(|name| text(name).is_some()) {
        return false;
    }
    let subject = text("Subject").filter(|subject| subject.contains("imap4")).unwrap_or_default();
    let number = subject.split_whitespace().next_back().and_then(|word| word.parse::<u32>().ok());
    // Another server may store a copy of a notice, as the last trace of a message. Exchange's greeting can be changed.
    number.is_some_and(|number| is_exchange || number == uid)
}

/// The names of Exchange's folders for other items, in the one language that fits a mailbox best.
#[derive(Default)]
pub struct OtherFolders(&'static [&'static str]);

impl OtherFolders {
    /// For a mailbox with folders of these full names. In an English one, "Agenda" is a user's folder.
    pub fn among(names: &[String]) -> OtherFolders {
        let names: Vec<String> = names.iter().map(|name| name.to_lowercase()).collect();
        let found = |language: &[&str]| names.iter().filter(|name| language.contains(&name.as_str())).count();
        OtherFolders(OTHER_FOLDERS.into_iter().rev().max_by_key(|language| found(language)).unwrap_or_default())
    }

    /// Whether a folder is one of them, or below one. An unknown name counts as mail, so that a loss is a problem.
    pub fn has(&self, levels: &[String]) -> bool {
        levels.first().is_some_and(|top| self.0.contains(&top.to_lowercase().as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stand_in_is_told_from_mail_about_one() {
        let notice = "MIME-Version: 1.0\r\nFrom: Microsoft Exchange Server 2010\r\nTo: Ann <ann@example.org>\r\n\
                      Subject: Retrieval using the IMAP4 protocol failed for the following\r\n message: 9\r\n\r\nThe";
        let found = [(1, true), (9, false), (1, false)].map(|(uid, is)| is_stand_in(notice.as_bytes(), uid, is));
        assert_eq!(found, [true, true, false]);
        assert!(is_stand_in(notice.replace("Retrieval using the", "Abruf mit").as_bytes(), 9, true));
        for mail in [
            notice.replace("Microsoft Exchange Server 2010", "bob@example.org"),
            notice.replace("Retrieval using the IMAP4", "The SMTP"),
            notice.replace("2010", "<admin@example.org>"),
            notice.replace("message: 9", "users"),
            format!("Message-ID: <1@example.org>\r\n{notice}"),
            format!("Received: by mx.example.org\r\n{notice}"),
            format!("To: bob@example.org\r\n\r\n{notice}"),
        ] {
            assert!(!is_stand_in(mail.as_bytes(), 9, true), "{mail}");
        }
    }

    #[test]
    fn a_name_of_another_language_is_a_folder_for_mail() {
        let other = |names: [&str; 3]| {
            let folders = OtherFolders::among(&names.map(str::to_owned));
            names.map(|name| folders.has(&[name.to_owned()]))
        };
        assert_eq!(other(["Calendar", "Contacts", "Agenda"]), [true, true, false]);
        assert_eq!(other(["Notes", "Taken", "Agenda"]), [false, true, true]);
    }
}
