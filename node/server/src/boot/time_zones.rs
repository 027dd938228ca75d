//! Installs the system's time zones if they are newer than the bundled ones, so that a change of law needs no release.

use protocols_ical::zone;
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};

/// Of a name such as `America/Argentina/Buenos_Aires`.
const NAME_PARTS: usize = 3;

pub async fn load() {
    let named = std::env::var_os("TZDIR").filter(|folder| !folder.is_empty());
    let folder = named.map_or_else(|| PathBuf::from("/usr/share/zoneinfo"), PathBuf::from);
    let install = move || {
        let version = version(&folder).filter(|version| is_newer(version, zone::bundled_version()))?;
        (zone::install(files(&folder, NAME_PARTS)) > 0).then_some(version)
    };
    match tokio::task::spawn_blocking(install).await {
        Ok(Some(version)) => tracing::info!(%version, "using the system's time zone data"),
        Ok(None) | Err(_) => tracing::info!(version = %zone::bundled_version(), "using the bundled time zone data"),
    }
}

fn version(folder: &Path) -> Option<String> {
    let first_line = |name: &str| BufReader::new(File::open(folder.join(name)).ok()?).lines().next()?.ok();
    let stated = first_line("tzdata.zi").and_then(|line| line.strip_prefix("# version ").map(str::to_owned));
    stated.or_else(|| first_line("+VERSION")).map(|version| version.trim().to_owned())
}

/// A version is a year and letters, where `za` follows `z`. Distributions append more, as in `2026f-rearguard`.
fn is_newer(version: &str, than: &str) -> bool {
    let order = |version: &str| {
        let (year, rest) = version.split_at_checked(4)?;
        Some((year.parse::<u16>().ok()?, rest.chars().take_while(char::is_ascii_lowercase).collect::<String>()))
    };
    order(version) > order(than)
}

/// By the zones' names. Those begin with a capital, unlike `posix`, `right` and `localtime`.
fn files(folder: &Path, parts: usize) -> Vec<(String, Vec<u8>)> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let (path, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
        if !name.starts_with(|first: char| first.is_ascii_uppercase()) {
            continue;
        }
        if path.is_file() {
            found.extend(fs::read(&path).ok().map(|file| (name, file)));
        } else if parts > 1 {
            found.extend(files(&path, parts - 1).into_iter().map(|(rest, file)| (format!("{name}/{rest}"), file)));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_later_release_is_newer() {
        for version in ["2026g", "2026za", "2027a", "2026g-rearguard"] {
            assert!(is_newer(version, "2026f"), "{version}");
        }
        for version in ["2026f", "2026f-dirty", "2025z", "unknown", ""] {
            assert!(!is_newer(version, "2026f"), "{version}");
        }
        assert!(is_newer(zone::bundled_version(), "2026e"));
    }

    #[test]
    fn the_version_and_the_zones_are_found() {
        let folder = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        };
        assert_eq!(version(folder.path()), None);
        write("+VERSION", "2030a\n");
        assert_eq!(version(folder.path()).as_deref(), Some("2030a"));
        write("tzdata.zi", "# version 2030b\nR d 1916 o - Jun 14 23s 1 S\n");
        assert_eq!(version(folder.path()).as_deref(), Some("2030b"));
        for name in ["UTC", "America/Argentina/Salta", "right/UTC", "localtime"] {
            write(name, "TZif");
        }
        let mut names: Vec<String> = files(folder.path(), NAME_PARTS).into_iter().map(|(name, _)| name).collect();
        names.sort();
        assert_eq!(names, ["America/Argentina/Salta", "UTC"]);
    }
}
