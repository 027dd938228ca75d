//! Measures the index alone: `speed FOLDER [MESSAGES] [BYTES] [TEXTS]` indexes messages of random words, as frequent as those of a
//! language, or of pieces of the files in a folder of texts, and prints time, size and memory.

use model::AccountId;
use model::mailbox::email::EmailId;
use search::{Condition, Field, Phrase, Progress, Question, Texts, open};
use std::fs;
use std::path::Path;
use std::time::Instant;
use words::{Scope, Substring};

const ANN: AccountId = AccountId(7);
/// Words of the language.
const WORDS: u64 = 100_000;

/// Random numbers that are the same each time (SplitMix64).
struct Random(u64);

impl Random {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// The word of rank n is as frequent as 1/n (Zipf).
    fn word(&mut self) -> String {
        let uniform = (self.next() >> 11) as f64 / (1_u64 << 53) as f64;
        let mut rest = (WORDS as f64).powf(uniform) as u64;
        let mut word = String::new();
        while rest > 0 || word.len() < 2 {
            let syllables = ["ta", "ri", "no", "se", "lu", "ka", "me", "ing", "or", "da", "est", "vi", "po"];
            word.push_str(syllables[(rest % 13) as usize]);
            rest /= 13;
        }
        word
    }
}

/// A message of so many bytes.
fn body(random: &mut Random, texts: &str, bytes: u64) -> String {
    if !texts.is_empty() {
        let start = texts.floor_char_boundary((random.next() % texts.len() as u64) as usize);
        return texts[start..texts.floor_char_boundary(start + bytes as usize)].to_owned();
    }
    let mut body = String::new();
    while (body.len() as u64) < bytes {
        body.push_str(&random.word());
        body.push(if random.next().is_multiple_of(12) { '\n' } else { ' ' });
    }
    body
}

fn size(folder: &Path) -> u64 {
    let entries = fs::read_dir(folder).expect("the folder can be read").flatten();
    entries
        .map(
            |entry| {
                if entry.path().is_dir() { size(&entry.path()) } else { entry.metadata().map_or(0, |file| file.len()) }
            },
        )
        .sum()
}

fn memory() -> String {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    status.lines().filter(|line| line.starts_with("RssAnon") || line.starts_with("VmHWM")).collect::<Vec<_>>().join(" ")
}

fn main() {
    let mut arguments = std::env::args().filter(|argument| argument != "--bench").skip(1);
    let folder = arguments.next().expect("speed FOLDER [MESSAGES] [BYTES] [TEXTS]");
    let mut number = |usual: u64| arguments.next().map_or(usual, |number| number.parse().expect("a number"));
    let (messages, bytes) = (number(100_000), number(4_096));
    let files = arguments.next().map(|folder| fs::read_dir(folder).expect("the texts can be read").flatten());
    let source: String = files.into_iter().flatten().filter_map(|file| fs::read_to_string(file.path()).ok()).collect();
    let (mut writer, reader) = open(Path::new(&folder)).expect("the index opens");
    let (mut random, started, mut total) = (Random(1), Instant::now(), 0);
    for message in 0..messages {
        let body = body(&mut random, &source, bytes);
        total += body.len() as u64;
        let mut texts = Texts::default();
        texts.add(Field::Subject, &body[..body.floor_char_boundary(30)]);
        texts.add(Field::From, &format!("{} <{}@example.org>", random.word(), random.next() % 1000));
        texts.add(Field::Body, &body);
        texts.strings.push(Scope::Body, &body.to_lowercase());
        let mut id = [0; 20];
        id[..8].copy_from_slice(&random.next().to_be_bytes());
        id[8..16].copy_from_slice(&message.to_be_bytes());
        writer.add(ANN, EmailId(id), &texts).expect("a message is indexed");
        if message % 20_000 == 19_999 {
            writer.commit().expect("it commits");
        }
    }
    writer.record(ANN, Progress { state: 1, covered: 1 }).expect("progress is recorded");
    writer.commit().expect("it commits");
    let took = started.elapsed();
    println!("{messages} messages, {} MB of text in {:.1} s; {}", total / 1_000_000, took.as_secs_f64(), memory());
    writer.rest();
    let size = size(Path::new(&folder));
    println!("index: {} MB, {} % of the text", size / 1_000_000, size * 100 / total);
    let words = |text: &str| Question::Words(Condition { field: None, phrase: Phrase::parse(text).remove(0) });
    let string =
        |text: &str| Question::String(Substring::new(&[Scope::Body], text.as_bytes()).expect("it is not empty"));
    for (search, question) in [
        ("riri", words("riri")),
        ("tari", words("tari")),
        ("\"ta ri\"", words("\"ta ri\"")),
        ("ta", words("ta")),
        ("the string poviest", string("poviest")),
        ("the string rinose", string("rinose")),
        ("the string zebra", string("zebra")),
        ("the string hamburg", string("hamburg")),
    ] {
        let started = Instant::now();
        let found = reader.find(ANN, &question).expect("it searches").unwrap_or_default();
        println!("{search}: {} found in {:.1} ms", found.len(), started.elapsed().as_secs_f64() * 1000.0);
    }
}
