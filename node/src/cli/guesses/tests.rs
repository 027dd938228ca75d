//! Types wrong words at every command of the tree, and reads the errors as an operator would.

use super::*;
use crate::cli::Arguments;
use clap::CommandFactory;
use std::collections::BTreeSet;

/// The only guesses that may lead to a destructive command.
const ASK_TO_DESTROY: [&str; 7] = ["delete", "del", "rm", "remove", "destroy", "lock", "suspend"];

fn parser() -> Command {
    let mut root = Arguments::command();
    root.build();
    root
}

/// `command` and all below it, each with the words that lead to it.
fn tree(command: &Command, path: String) -> Vec<(String, &Command)> {
    let below = command.get_subcommands().flat_map(|child| tree(child, format!("{path} {}", child.get_name())));
    let below = Vec::from_iter(below);
    [(path, command)].into_iter().chain(below).collect()
}

/// What is printed for a line with an unknown word, below the line that repeats that word.
fn advice(root: &mut Command, line: &str) -> Option<String> {
    let words = Vec::from_iter(line.split_whitespace().map(str::to_owned));
    let error = root.try_get_matches_from_mut(["mailnode"].into_iter().chain(line.split_whitespace())).err()?;
    let is_unknown = matches!(error.kind(), ErrorKind::InvalidSubcommand | ErrorKind::UnknownArgument);
    is_unknown.then(|| advise(root, &words, error).to_string().split_once('\n').unwrap().1.to_owned())
}

fn names(text: &str, word: &str) -> bool {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '-').any(|said| said == word)
}

fn typos(word: &str) -> [String; 3] {
    [format!("{word}s"), word[..word.len() - 1].to_owned(), format!("un{word}")]
}

#[test]
fn no_wrong_command_leads_to_a_destructive_one() {
    let (all, mut root) = (parser(), parser());
    let all = tree(&all, String::new());
    let ours = all.iter().map(|(_, command)| command.get_name());
    let theirs = SYNONYMS.iter().flat_map(|(theirs, _)| theirs.iter().copied());
    let vocabulary = BTreeSet::from_iter(ours.chain(theirs).filter(|word| !ASK_TO_DESTROY.contains(word)));

    let mut tried = 0;
    for (path, group) in &all {
        let destructive =
            Vec::from_iter(group.get_subcommands().filter(|it| is_destructive(it)).map(Command::get_name));
        if destructive.is_empty() {
            continue;
        }
        let misspelt = destructive.iter().flat_map(|name| typos(name));
        for guess in misspelt.chain(vocabulary.iter().map(|word| (*word).to_owned())) {
            let Some(said) = advice(&mut root, &format!("{path} {guess}")) else { continue };
            assert!(!destructive.iter().any(|name| names(&said, name)), "{path} {guess}: {said}");
            tried += 1;
        }
    }
    assert!(tried > 2_000, "{tried}");
}

#[test]
fn no_wrong_flag_leads_to_a_destructive_one() {
    let (all, mut root) = (parser(), parser());
    let mut tried = 0;
    for (path, command) in tree(&all, String::new()) {
        let usage = command.clone().render_usage().to_string();
        let (group, name) = path.rsplit_once(' ').unwrap_or_default();
        for long in command.get_arguments().filter(|flag| is_destructive_flag(flag)).filter_map(Arg::get_long) {
            for typo in typos(long) {
                for line in
                    [format!("{path} --{typo}"), format!("{path} --{typo}=1"), format!("{group} --{typo} {name}")]
                {
                    let Some(said) = advice(&mut root, &line) else { continue };
                    assert!(!names(&said.replace(&usage, ""), &format!("--{long}")), "{line}: {said}");
                    tried += 1;
                }
            }
        }
    }
    assert!(tried > 400, "{tried}");
}

/// Finds a forgotten mark by two signs: the name, and the question that `--yes` answers.
#[test]
fn what_destroys_is_marked() {
    const WORDS: [&str; 10] =
        ["remove", "revoke", "purge", "prune", "discard", "forget", "disable", "off", "force", "yes"];
    // These delete nothing by themselves, and ask about particular values or side effects.
    const ASK_SOMETIMES: [&str; 5] =
        [" settings set", " backup set", " account rename", " domain rename", " group add"];

    let mut unmarked = Vec::new();
    for (path, command) in tree(&parser(), String::new()) {
        let (marked, other): (Vec<_>, Vec<_>) = command.get_arguments().partition(|flag| is_destructive_flag(flag));
        let forgotten = other.iter().filter_map(|flag| flag.get_long()).filter(|long| WORDS.contains(long));
        unmarked.extend(forgotten.map(|long| format!("{path} --{long}")));

        let asks = matches!(marked[..], [only] if only.get_long() == Some("yes")) && !ASK_SOMETIMES.contains(&&*path);
        if (asks || WORDS.contains(&command.get_name())) && !is_destructive(command) {
            unmarked.push(path);
        }
    }
    assert!(unmarked.is_empty(), "{unmarked:?}");
}

#[test]
fn words_of_other_programs_lead_to_the_right_command() {
    let mut root = parser();
    for (line, expected) in [
        ("account restore ann@example.org", "mailnode restore TARGET --account ADDRESS"),
        ("account undelete ann@example.org", "mailnode undelete ADDRESS"),
        ("--data account user restore", "mailnode undelete ADDRESS"),
        ("account delete ann@example.org", "mailnode account remove\n"),
        ("user add ann@example.org", "mailnode account add\n"),
        ("user create list", "mailnode account add\n"),
        ("users", "mailnode account\n"),
        ("account move a b", "mailnode account rename\n"),
        ("domain move a b", "mailnode domain rename\n"),
        ("token delete 1", "mailnode token revoke\n"),
        ("api-token add ci", "mailnode api-token create\n"),
        ("backup restore /mnt", "mailnode restore\n"),
        ("queue flush", "mailnode queue retry\n"),
        ("acount list", "'account'"),
        ("undelte", "'undelete'"),
        ("account remove ann@example.org --wiat", "'--wait'"),
        ("--watch status", "'status --watch' exists"),
    ] {
        let said = advice(&mut root, line).unwrap_or_else(|| panic!("{line} is no wrong guess"));
        assert!(said.contains(expected), "{line}: {said}");
    }
}

#[test]
fn every_word_that_is_offered_exists() {
    let root = parser();
    let all = BTreeSet::from_iter(tree(&root, String::new()).into_iter().map(|(_, command)| command.get_name()));
    assert!(SYNONYMS.iter().flat_map(|(_, ours)| *ours).all(|name| all.contains(name)));

    for tip in RETURN_TIPS {
        let line = tip.split_once(": ").unwrap().1.replace("TARGET", "/backup");
        assert!(parser().try_get_matches_from(line.split(' ')).is_ok(), "{line}");
    }
}
