#!/usr/bin/env bash
# What .cargo/c++ makes of RocksDB, without compiling it: every source file of the crate is compiled exactly once, and a
# library of the groups' objects has the functions of all files. Takes seconds.
set -euo pipefail
wrapper=$(realpath "$(dirname "$0")/../.cargo/c++")
cd "$(dirname "$0")/.."
crate=$(cargo metadata --locked --format-version 1 | grep -o '[^"]*/librocksdb-sys-[^"]*/Cargo.toml' | head -n 1)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
version=$(basename "$(dirname "$crate")")
export CARGO_PKG_NAME=librocksdb-sys CARGO_PKG_VERSION=${version#librocksdb-sys-}
export PROFILE=debug OUT_DIR=$folder/target/debug/build/crate/first/out
mkdir -p "$OUT_DIR" "${OUT_DIR%/first/out}/second/out"

# A compiler that prints what it is given. With a version that the wrapper does not know, it is not called.
mkdir "$folder/bin"
printf '#!/bin/sh\ntee "$2"\n' > "$folder/bin/clang++"
chmod +x "$folder/bin/clang++"
cd "$(dirname "$crate")"
sources=$(grep '\.cc' rocksdb_lib_sources.txt | grep -v util/build_version.cc | sort)
compile() { for source; do PATH=$folder/bin:$PATH "$wrapper" -o "$OUT_DIR/object" -c "rocksdb/$source"; done; }
# shellcheck disable=SC2086
compiled=$(compile $sources)
diff <(echo "$sources") <(sed 's/#include "\(.*\)"/\1/' <<<"$compiled" | grep . | sort)

# Another build of the crate gets the same object without the compiler.
first=$(grep -m 1 '\.cc' rocksdb_lib_sources.txt)
OUT_DIR=${OUT_DIR%/first/out}/second/out
[ -z "$(compile "$first")" ]
grep -q "$first" "$OUT_DIR/object"

# A release build gives its arguments to the system's compiler as they are.
printf '#!/bin/sh\necho "$@"\n' > "$folder/bin/c++"
chmod +x "$folder/bin/c++"
[ "$(PROFILE=release compile "$first")" = "-o $OUT_DIR/object -c rocksdb/$first" ]

# The same by the real compiler, with files that share a static name only across groups.
cd "$folder"
mkdir rocksdb
for i in {1..56}; do
  echo "$i.cc" >> rocksdb_lib_sources.txt
  echo "static int own$((i % 2))() { return $i; } int number$i() { return own$((i % 2))(); }" > "rocksdb/$i.cc"
done
for i in {1..56}; do "$wrapper" -Irocksdb/ -o "$i.o" -c "rocksdb/$i.cc"; done
ar crs library.a ./*.o
{
  printf 'int number%d();\n' {1..56}
  printf 'int main() { return 0'
  printf ' + number%d()' {1..56}
  printf ' != 1596; }\n'
} > main.cc
"$wrapper" main.cc library.a -o main
./main
echo "every source file is compiled once"
