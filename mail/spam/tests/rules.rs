//! How often the rules match real mail: the SpamAssassin corpus in `MAILNODE_CORPUS`.

use spam::rules::imitation::{is_variation, name_key, shows_address_in, skeleton};
use spam::rules::{of_message, with_parents};
use spam::{Author, Excerpt};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{env, fs};

/// The keys of the authors' names, by domain.
type Domains<'a> = BTreeMap<&'a str, BTreeSet<String>>;

fn read(corpus: &Path, folders: &[&str]) -> Vec<Excerpt> {
    let files =
        folders.iter().flat_map(|name| fs::read_dir(corpus.join(name)).unwrap()).map(|file| file.unwrap().path());
    let excerpt = |path: PathBuf| {
        let bytes = fs::read(path).unwrap();
        let lines = bytes.split(|byte| *byte == b'\n').skip(usize::from(bytes.starts_with(b"From ")));
        Excerpt::of(&lines.collect::<Vec<_>>().join(&b"\r\n"[..]))
    };
    files.filter(|path| path.extension().is_some_and(|extension| extension == "txt")).map(excerpt).collect()
}

fn domain(author: &Author) -> &str {
    author.address.rsplit('@').next().unwrap_or_default()
}

/// The corpus has no directory. So each domain plays the local one in turn, with its authors as users, and receives all
/// of the mail. Returns the matches of `impersonation` and of `lookalike-domain` for each.
fn imitations(messages: &[Excerpt], domains: &Domains) -> [Vec<usize>; 2] {
    let mut authors = BTreeMap::new();
    for author in messages.iter().filter_map(|message| message.authors.first()) {
        let host = domain(author);
        *authors.entry((author.name.as_str(), name_key(&author.name), host, skeleton(host))).or_insert(0) += 1;
    }
    let matches = domains.iter().map(|(local, users)| {
        let (shape, mut names, mut hosts) = (skeleton(local), 0, 0);
        for ((name, key, host, host_shape), count) in &authors {
            if with_parents(host).all(|parent| parent != *local) {
                let is_user = key.as_ref().is_some_and(|key| users.contains(key)) || shows_address_in(name, local);
                let is_alike = is_variation(host, local) || with_parents(host_shape).any(|parent| parent == shape);
                names += if is_user { *count } else { 0 };
                hosts += if is_alike { *count } else { 0 };
            }
        }
        (names, hosts)
    });
    let (names, hosts) = matches.unzip();
    [names, hosts]
}

#[test]
#[ignore = "long: .ci/full runs it; needs MAILNODE_CORPUS"]
fn rules_rarely_match_good_mail() {
    let corpus = PathBuf::from(env::var_os("MAILNODE_CORPUS").expect("MAILNODE_CORPUS is set"));
    let good = read(&corpus, &["easy-ham-1", "easy-ham-2", "hard-ham-1"]);
    let spam = read(&corpus, &["spam-1", "spam-2"]);
    for rule in ["gtube", "deceptive-link", "executable"] {
        let matches = |message: &&Excerpt| of_message(message).iter().any(|reason| reason.name() == rule);
        let (wrong, right) = (good.iter().filter(matches).count(), spam.iter().filter(matches).count());
        println!("{rule}: {wrong} of {} good, {right} of {} spam", good.len(), spam.len());
        assert!(wrong * 200 < good.len(), "{rule}");
    }
    let mut domains = Domains::new();
    for author in good.iter().flat_map(|message| &message.authors) {
        domains.entry(domain(author)).or_default().extend(name_key(&author.name));
    }
    for (rule, counts) in ["impersonation", "lookalike-domain"].into_iter().zip(imitations(&good, &domains)) {
        let (sum, most) = (counts.iter().sum::<usize>(), counts.iter().max().unwrap());
        println!(
            "{rule}: {:.2} good on average over {} domains, {most} at most",
            sum as f64 / counts.len() as f64,
            counts.len()
        );
        assert!(sum * 200 < good.len() * counts.len(), "{rule}");
    }
}
