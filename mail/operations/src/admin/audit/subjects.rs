//! What an audit record is about. Only records from before format 19 are parsed, and only here.

use crate::admin::rights::domain_of;
use mail_api::admin::{AdminCommand, Command, command};
use model::audit::{Row, Subjects};
use model::limits::ROLE_DOMAINS_MAX;
use std::collections::BTreeSet;

pub fn of_command(command: &AdminCommand) -> Subjects {
    let names = command.describe().rights.subjects.into_iter().map(String::as_str);
    Subjects { domains: domains(names), is_password_link: command::LinkCreate::of(command).is_some() }
}

pub fn of_row(Row { record, subjects }: &Row) -> Subjects {
    subjects.clone().unwrap_or_else(|| Subjects {
        domains: domains(record.action.split(' ').filter(|word| word.contains('@') && !word.ends_with('…'))),
        is_password_link: record.action.starts_with("account password-link "),
    })
}

fn domains<'a>(names: impl Iterator<Item = &'a str>) -> Vec<String> {
    let domains: Option<BTreeSet<String>> = names.map(domain_of).collect();
    domains.filter(|domains| domains.len() <= ROLE_DOMAINS_MAX).map(Vec::from_iter).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::OperationId;
    use model::audit::Record;

    fn row(action: &str, subjects: Option<Subjects>) -> Row {
        let record = Record {
            id: OperationId::new(1, [0; 10]),
            actor: "ann@a.example".into(),
            interface: "api".into(),
            peer: None,
            node: "one".into(),
            action: action.into(),
            domain: None,
            opened: None,
            idempotency_key: None,
            is_unfinished: false,
        };
        Row { record, subjects }
    }

    #[test]
    fn the_words_of_a_record_count_only_if_it_has_no_subjects() {
        let link =
            command::LinkCreate { address: "x@c.example".into(), valid_seconds: 60, keep_credentials: false }.into();
        let rename =
            command::AccountRename { old: "x@a.example".into(), new: "y@B.example".into(), end_archiving: false }
                .into();
        let renamed = Subjects { domains: vec!["a.example".into(), "b.example".into()], is_password_link: false };
        let linked = Subjects { domains: vec!["c.example".into()], is_password_link: true };
        assert_eq!([of_command(&rename), of_command(&link)], [renamed.clone(), linked.clone()]);
        let old_link = "account password-link x@c.example --valid 1m";
        assert_eq!(of_row(&row(old_link, None)), linked);
        assert_eq!(of_row(&row("account rename x@a.example y@b.example z@c.ex…", None)), renamed);
        assert_eq!(of_row(&row(old_link, Some(renamed.clone()))), renamed);
    }
}
