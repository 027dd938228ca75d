//! `mailnode man-pages`: a manual page for every command, generated from the clap definitions.

use super::exit::Failure;
use super::sendmail::SendmailCommand;
use super::{Arguments, Exit};
use clap::{Command, CommandFactory, Subcommand};
use clap_mangen::Man;
use clap_mangen::roff::{Roff, bold, roman};
use std::io;
use std::path::Path;

/// Writes the pages below `directory`, which is laid out as /usr/share/man is.
pub fn run(directory: &Path) -> Result<Exit, Failure> {
    let mut root = Arguments::command();
    root.build();
    write_tree(&root, directory)?;
    // Called by these names, the binary takes none of its usual options.
    let links = SendmailCommand::augment_subcommands(Command::new("mailnode"));
    for link in links.get_subcommands() {
        let section = if link.get_name() == "sendmail" { "8" } else { "1" };
        write_page(link.clone().disable_help_flag(true), section, directory)?;
    }
    Ok(Exit::Done)
}

fn write_tree(command: &Command, directory: &Path) -> io::Result<()> {
    write_page(command.clone(), "1", directory)?;
    command.get_subcommands().filter(|child| !child.is_hide_set()).try_for_each(|child| write_tree(child, directory))
}

fn write_page(mut command: Command, section: &str, directory: &Path) -> io::Result<()> {
    // clap_mangen's own synopsis lists every option, without its value.
    let usage = command.render_usage().to_string().trim_start_matches("Usage: ").to_owned();
    let closing = closing_sections(&command);
    let man = Man::new(command.override_usage(usage).after_help(None::<&'static str>))
        .section(section)
        // An empty date has to be quoted, or the next field takes its place.
        .date("\"\"")
        .source(concat!("mailnode ", env!("CARGO_PKG_VERSION")))
        .manual("mailnode manual");
    let mut page = Vec::new();
    man.render(&mut page)?;
    page.extend_from_slice(closing.render().as_bytes());

    let directory = directory.join(format!("man{section}"));
    let file = directory.join(man.get_filename());
    std::fs::create_dir_all(&directory)
        .and_then(|()| std::fs::write(&file, page))
        .map_err(|error| io::Error::new(error.kind(), format!("cannot write {}: {error}", file.display())))
}

/// The text after the help, whose indented examples and tables keep their layout, and the way to the main page.
fn closing_sections(command: &Command) -> Roff {
    let mut roff = Roff::new();
    if let Some(notes) = command.get_after_help() {
        roff.control("SH", ["NOTES"]);
        for line in notes.to_string().lines() {
            if line.starts_with(' ') {
                roff.control("nf", []).text([roman(line)]).control("fi", []);
            } else if line.ends_with(':') {
                roff.control("br", []).text([roman(line)]);
            } else {
                roff.text([roman(line)]);
            }
        }
    }
    roff.control("SH", ["SEE ALSO"]);
    if command.get_name() == "mailnode" {
        roff.text([roman("The manual in /usr/share/doc/mailnode")]);
    } else {
        roff.text([bold("mailnode"), roman("(1)")]);
    }
    roff
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count(command: &Command) -> usize {
        1 + command.get_subcommands().filter(|child| !child.is_hide_set()).map(count).sum::<usize>()
    }

    #[test]
    fn every_command_and_link_has_a_man_page() {
        let directory = tempfile::tempdir().unwrap();
        run(directory.path()).unwrap();
        let page = |name: &str| std::fs::read_to_string(directory.path().join(name)).unwrap();

        let in_section_1 = std::fs::read_dir(directory.path().join("man1")).unwrap().count();
        assert_eq!(in_section_1, count(&Arguments::command()) + ["mailq", "newaliases"].len());
        assert!(page("man1/mailnode.1").contains("\n.nf\n  0  success\n.fi\n"));
        let add = page("man1/mailnode-account-add.1");
        assert!(add.contains(".TH mailnode-account-add 1 \"\" \"mailnode "), "{add}");
        assert!(add.contains(r"\fBmailnode account add\fR [OPTIONS]") && add.contains(r"\-\-data"), "{add}");
        for name in ["man8/sendmail.8", "man1/mailq.1", "man1/newaliases.1"] {
            let link = page(name);
            assert!(!link.contains(r"\-\-data") && !link.contains(r"\-\-help"), "{link}");
        }
    }
}
