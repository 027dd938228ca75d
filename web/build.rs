//! Builds the webmail page (`ui/`) and writes a list of its files, compressed, for `src/site/page.rs` to embed. Needs Node and npm; without
//! them, or without the page, the list is empty and says why. `MAILNODE_PAGE_DIST` names a folder with a page that was built elsewhere;
//! with it, a missing page fails the build.
//!
//! Everything happens in `OUT_DIR`: cargo locks it, and `ui/` has no generated files that would make it look changed.

use std::collections::hash_map::DefaultHasher;
use std::env;
use std::fs;
use std::hash::{Hash, Hasher};
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

/// As in `ui/package.json`.
const NODE_MIN: u32 = 26;
/// What npm and the page's own tests write into `ui/`.
const GENERATED: [&str; 5] = ["node_modules", "dist", "coverage", "test-results", ".svelte-kit"];
/// Only the PDF viewer has larger files, for which the best quality would slow down every release build.
const BEST_BROTLI_BYTES_MAX: usize = 400_000;
const BUILT_ELSEWHERE: &str = "MAILNODE_PAGE_DIST";

type Result<T> = std::result::Result<T, String>;

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed={BUILT_ELSEWHERE}");
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default());
    let page = match env::var_os(BUILT_ELSEWHERE) {
        Some(dist) => {
            println!("cargo::rerun-if-changed={}", Path::new(&dist).display());
            files(Path::new(&dist), &[]).map(|files| (PathBuf::from(dist), files))
        }
        None => build(Path::new("ui"), &out.join("ui")).and_then(|dist| Ok((dist.clone(), files(&dist, &[])?))),
    };
    let list = match page.and_then(|(dist, files)| embed(&dist, &files, &out.join("page"))) {
        Ok(list) => list,
        Err(reason) if env::var_os(BUILT_ELSEWHERE).is_some() => {
            println!("cargo::error={BUILT_ELSEWHERE} does not hold the webmail page: {reason}");
            return Ok(());
        }
        Err(reason) => {
            warn_of_missing_page(&reason);
            format!("pub const MISSING: &str = {reason:?};\npub static FILES: [page_file::File; 0] = [];\n")
        }
    };
    fs::write(out.join("page.rs"), list)
}

/// Framed, so that it stands out among hundreds of lines of "Compiling".
fn warn_of_missing_page(reason: &str) {
    let frame = "*".repeat(72);
    for line in [
        &frame,
        "THE WEBMAIL PAGE IS MISSING FROM THIS BUILD. Mail clients will work; browsers get an error page.",
        &format!("Reason: {reason}"),
        &format!("Install Node {NODE_MIN} or later with npm. Then repeat `cargo install` with --force,"),
        "or in a checkout: touch web/build.rs, and build again.",
        &frame,
    ] {
        println!("cargo::warning={line}");
    }
}

/// Builds the page in `work` and returns the folder of the result.
fn build(source: &Path, work: &Path) -> Result<PathBuf> {
    if !source.join("package.json").exists() {
        // The folder around it: a path that does not exist would make cargo run this each time.
        println!("cargo::rerun-if-changed=.");
        return Err("this source tree has no web/ui/package.json".to_owned());
    }
    let sources = files(source, &GENERATED)?;
    for entry in fs::read_dir(source).map_err(in_file("ui"))?.flatten() {
        if !GENERATED.iter().any(|name| entry.file_name() == *name) {
            println!("cargo::rerun-if-changed={}", entry.path().display());
        }
    }
    let (dist, stamp) = (work.join("dist"), work.with_extension("built"));
    let state = hash(source, &sources)?;
    if dist.join("index.html").exists() && fs::read_to_string(&stamp).is_ok_and(|built| built == state) {
        return Ok(dist);
    }
    check_node()?;
    copy(source, &sources, work)?;
    let (lock, installed) = (work.join("package-lock.json"), work.with_extension("installed"));
    let wanted = fs::read_to_string(&lock).map_err(in_file("web/ui/package-lock.json"))?;
    if fs::read_to_string(&installed).ok().as_ref() != Some(&wanted) || !work.join("node_modules").exists() {
        npm(work, &["ci", "--no-audit", "--no-fund"])?;
        fs::write(&installed, wanted).map_err(in_file("installed"))?;
    }
    drop(fs::remove_dir_all(&dist));
    npm(work, &["run", "build"])?;
    fs::write(&stamp, state).map_err(in_file("built"))?;
    Ok(dist)
}

fn in_file(what: &str) -> impl Fn(io::Error) -> String {
    move |error| format!("{what}: {error}")
}

fn check_node() -> Result<()> {
    let version = Command::new("node").arg("--version").output().map_err(in_file("Node is needed (node --version)"))?;
    let text = String::from_utf8_lossy(&version.stdout).trim().trim_start_matches('v').to_owned();
    let found = text.split('.').next().and_then(|major| major.parse().ok()).unwrap_or(0);
    if found >= NODE_MIN { Ok(()) } else { Err(format!("Node {NODE_MIN} or later is needed, {text} is here")) }
}

fn npm(folder: &Path, arguments: &[&str]) -> Result<()> {
    let ran = Command::new("npm").args(arguments).current_dir(folder).env_remove("NODE_ENV").output();
    let ran = ran.map_err(in_file("npm"))?;
    if ran.status.success() {
        return Ok(());
    }
    let text = String::from_utf8_lossy(&ran.stdout).into_owned() + &String::from_utf8_lossy(&ran.stderr);
    let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
    let last = lines.get(lines.len().saturating_sub(12)..).unwrap_or_default().join(" | ");
    Err(format!("npm {} failed: {last}", arguments.join(" ")))
}

/// The files in a folder and below by their paths in it, sorted, without top entries of these names.
fn files(folder: &Path, without: &[&str]) -> Result<Vec<PathBuf>> {
    let (mut found, mut folders) = (Vec::new(), vec![PathBuf::new()]);
    while let Some(inner) = folders.pop() {
        let entries = fs::read_dir(folder.join(&inner)).map_err(|error| format!("{}: {error}", folder.display()))?;
        for entry in entries.flatten().filter(|entry| !without.iter().any(|name| entry.file_name() == *name)) {
            let path = inner.join(entry.file_name());
            if entry.path().is_dir() { folders.push(path) } else { found.push(path) }
        }
    }
    found.sort();
    Ok(found)
}

fn hash(source: &Path, sources: &[PathBuf]) -> Result<String> {
    let mut hasher = DefaultHasher::new();
    for path in sources {
        (path, fs::read(source.join(path)).map_err(in_file("ui"))?).hash(&mut hasher);
    }
    Ok(format!("{:016x}", hasher.finish()))
}

/// Makes `work` the same as the sources, but for what npm has installed there.
fn copy(source: &Path, sources: &[PathBuf], work: &Path) -> Result<()> {
    fs::create_dir_all(work).map_err(in_file("OUT_DIR"))?;
    for path in files(work, &GENERATED)?.iter().filter(|path| !sources.contains(path)) {
        fs::remove_file(work.join(path)).map_err(in_file("OUT_DIR"))?;
    }
    for path in sources {
        let target = work.join(path);
        target.parent().map_or(Ok(()), fs::create_dir_all).map_err(in_file("OUT_DIR"))?;
        fs::copy(source.join(path), target).map_err(in_file("ui"))?;
    }
    Ok(())
}

/// Compresses the files into a folder and lists them as Rust code.
fn embed(dist: &Path, files: &[PathBuf], into: &Path) -> Result<String> {
    if !files.iter().any(|path| path == Path::new("index.html")) {
        return Err(format!("{} has no index.html", dist.display()));
    }
    drop(fs::remove_dir_all(into));
    fs::create_dir_all(into).map_err(in_file("OUT_DIR"))?;
    let count = files.len();
    let mut list = format!("pub const MISSING: &str = \"\";\npub static FILES: [page_file::File; {count}] = [\n");
    for (number, path) in files.iter().enumerate() {
        let plain = fs::read(dist.join(path)).map_err(in_file("dist"))?;
        let packed = brotli(&plain).map_err(in_file("brotli"))?;
        // packaging/components reads the bundled npm packages from the binary's copy of these files.
        let lists_licenses = path.to_string_lossy().ends_with("licenses.txt");
        let (form, bytes) =
            if packed.len() < plain.len() && !lists_licenses { ("Brotli", packed) } else { ("Plain", plain) };

        let file = into.join(number.to_string());
        fs::write(&file, bytes).map_err(in_file("OUT_DIR"))?;

        let name = path.to_string_lossy().replace('\\', "/");
        list += &format!("page_file::File::new({name:?}, page_file::Embedded::{form}(include_bytes!({file:?}))),\n");
    }
    Ok(list + "];\n")
}

fn brotli(bytes: &[u8]) -> io::Result<Vec<u8>> {
    let mut packed = Vec::new();
    let is_release = env::var_os("PROFILE").is_some_and(|profile| profile == "release");
    let quality = if is_release && bytes.len() <= BEST_BROTLI_BYTES_MAX { 11 } else { 5 };
    let parameters = brotli::enc::BrotliEncoderParams { quality, ..Default::default() };
    brotli::BrotliCompress(&mut io::Cursor::new(bytes), &mut packed, &parameters)?;
    Ok(packed)
}
