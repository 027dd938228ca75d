"""Checks a list of components against CycloneDX's schema, and that it has each kind of component.

components.py FILE
"""

import json
import sys
from pathlib import Path

from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator

SHIPPED = {"tokio", "cssparser", "svelte", "uplot", "RocksDB", "Public Suffix List", "Rust standard library"}
# For tests and for the build.
NOT_SHIPPED = {"proptest", "cc", "syn", "vitest"}


def main(text: str) -> None:
    if error := JsonStrictValidator(SchemaVersion.V1_6).validate_str(text):
        sys.exit(f"not valid CycloneDX: {error}")
    document = json.loads(text)
    names = {component["name"] for component in document["components"]}
    if wrong := (SHIPPED - names) | (NOT_SHIPPED & names):
        sys.exit(f"wrongly missing or listed: {sorted(wrong)}")
    needed = {ref for entry in document["dependencies"] for ref in entry["dependsOn"]}
    if loose := needed ^ {component["bom-ref"] for component in document["components"]}:
        sys.exit(f"components and dependencies differ in {sorted(loose)}")


if __name__ == "__main__":
    main(Path(sys.argv[1]).read_text(encoding="utf-8"))
