//! Packs the relocations of a release binary, which saves 5 MB.
//!
//! Only glibc 2.36 and later can load such a binary. So this applies only where the binary is built for this machine's
//! own glibc, and not where `packaging/portable` or a cross build names a linker.

use std::env;
use std::process::Command;

const GLIBC_MIN: (u32, u32) = (2, 36);

fn main() {
    println!("cargo::rerun-if-changed=build.rs");

    let variable = |name| env::var(name).unwrap_or_default();
    let names_linker = env::var_os("RUSTC_LINKER").is_some() || variable("CARGO_ENCODED_RUSTFLAGS").contains("link");
    let is_native = variable("HOST") == variable("TARGET") && !names_linker;

    if variable("PROFILE") == "release" && is_native && glibc().is_some_and(|version| version >= GLIBC_MIN) {
        println!("cargo::rustc-link-arg-bins=-Wl,-z,pack-relative-relocs");
    }
}

/// The major and minor version; `None` with another C library.
fn glibc() -> Option<(u32, u32)> {
    let output = Command::new("getconf").arg("GNU_LIBC_VERSION").output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    let mut numbers = text.trim().strip_prefix("glibc ")?.split('.').map(str::parse);
    Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
}
