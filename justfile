# The tasks of every day. CONTRIBUTING.md explains them and says how long each takes.
# Recipes call `cargo`; CARGO=... names another one.

cargo := env("CARGO", "cargo")
as_root := if `id -u` == "0" { "" } else { "sudo" }

# One for all recipes, so that dependencies are compiled once.
export CARGO_TARGET_DIR := env("CARGO_TARGET_DIR", justfile_directory() / "target")

# Lists the recipes
_default:
    @just --list --unsorted

# Formatting, lints, dependencies, licences; changes no file
check:
    .ci/check

# Formats, and applies what clippy can fix
fix:
    {{cargo}} fmt --all
    {{cargo}} fmt --manifest-path fuzz/Cargo.toml
    {{cargo}} clippy --workspace --all-targets --fix --allow-dirty --allow-staged

# All tests, or those that the arguments choose: `just test -p protocols-base --lib scram`
test *ARGUMENTS="--workspace":
    {{cargo}} test {{ARGUMENTS}}

# One seed of the simulation
sim SEED *ARGUMENTS:
    {{cargo}} run --release -p sim -- --seed {{SEED}} {{ARGUMENTS}}

# Fuzzes every target, or some: `just fuzz 60 mime`
fuzz *ARGUMENTS:
    .ci/fuzz {{ARGUMENTS}}

# The manual as a searchable site
site:
    .ci/site

# Faults on three real nodes, by default for a minute; needs root
jepsen *ARGUMENTS="--workload set,flags,bank,uids,rights --nemesis kill-leader,kill-all,partition-halves,pause-one,slow --minutes 1 --clients 2 --rate 3":
    {{cargo}} build --release -p node -p jepsen
    {{as_root}} env MAILNODE_BINARY={{CARGO_TARGET_DIR}}/release/mailnode \
      {{CARGO_TARGET_DIR}}/release/jepsen run --store {{CARGO_TARGET_DIR}}/jepsen-store {{ARGUMENTS}}

# Runs a benchmark, or lists them
bench *ARGUMENTS:
    bench/run {{ARGUMENTS}}
