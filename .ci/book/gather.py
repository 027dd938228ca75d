"""Copies the manual, and every file that it links to, into mdBook's source folder, and writes the table of contents.

    gather.py FOLDER

Files keep their paths, so that relative links hold. The order is that of docs/README.md.
"""

import os
import re
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
HOME = Path("README.md")
INDEX = Path("docs/README.md")
PROJECT = [Path(name) for name in ("CHANGELOG.md", "SECURITY.md", "CONTRIBUTING.md", "ARCHITECTURE.md")]
# Code comes first, so that what looks like a link in it is passed over.
CODE_OR_LINK = re.compile(r"^ *```(?s:.*?)^ *```|`[^`]*`|\]\((?P<file>[^):#]+)(?P<anchor>#[^)]*)?\)", re.MULTILINE)


def read(page: Path) -> str:
    return (ROOT / page).read_text(encoding="utf-8")


def linked(page: Path, text: str) -> list[Path]:
    """The files that a text on this page links to."""
    files = (match["file"] for match in CODE_OR_LINK.finditer(text))
    return [Path(os.path.normpath(page.parent / file)) for file in files if file]


def reachable(start: list[Path]) -> list[Path]:
    found = list(start)
    for file in found:
        for target in linked(file, read(file)) if file.suffix == ".md" else []:
            if target.parts[:1] == ("..",) or not (ROOT / target).is_file():
                sys.exit(f"{file} links to {target}, which is not a file of the repository")
            if target not in found:
                found.append(target)
    return found


def in_book(file: Path | str) -> str:
    """A folder's README is its index. mdBook can rename the page, but not the links to it."""
    return re.sub(r"(^|/)README\.md$", r"\1index.md", str(file))


def with_book_links(text: str) -> str:
    def replace(match: re.Match[str]) -> str:
        return f"]({in_book(match['file'])}{match['anchor'] or ''})" if match["file"] else match[0]

    return CODE_OR_LINK.sub(replace, text)


def chapter(page: Path) -> str:
    title = re.search(r"^# (.+)", read(page), re.MULTILINE)
    if not title:
        sys.exit(f"{page} has no title")
    return f"[{title[1]}]({in_book(page)})"


def contents(pages: list[Path]) -> Iterator[str]:
    """A heading of the index begins a part. A row whose first cell has no link is a group of the pages beside it."""
    unlisted = [page for page in pages if page not in (HOME, INDEX)]
    yield f"[Overview]({in_book(HOME)})"
    yield f"[Contents]({in_book(INDEX)})"
    for line in read(INDEX).splitlines():
        if line.startswith("##"):
            yield f"\n# {line.lstrip('# ')}\n"
        first, _, rest = line.strip("| ").partition("|")
        is_group = not linked(INDEX, first)
        row = [page for page in dict.fromkeys(linked(INDEX, rest if is_group else first)) if page in unlisted]
        if not line.startswith("|") or not row:
            continue
        if is_group:
            yield f"- [{first.strip()}]()"
        for page in row:
            unlisted.remove(page)
            yield f"{'  ' if is_group else ''}- {chapter(page)}"
    if missing := [str(page) for page in unlisted if page.is_relative_to(INDEX.parent)]:
        sys.exit(f"{INDEX} has no row for {', '.join(missing)}")
    yield "\n# The project\n"
    yield from (f"- {chapter(page)}" for page in unlisted)


def main(folder: Path) -> None:
    manual = sorted(page.relative_to(ROOT) for page in (ROOT / INDEX.parent).rglob("*.md"))
    files = reachable([HOME, *PROJECT, *manual])
    pages = [file for file in files if file.suffix == ".md"]
    for file in files:
        copy = folder / in_book(file)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file in pages:
            copy.write_text(with_book_links(read(file)), encoding="utf-8")
        else:
            shutil.copyfile(ROOT / file, copy)
    (folder / "SUMMARY.md").write_text("\n".join(contents(pages)) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
