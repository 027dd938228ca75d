"""Prints the addresses that Python's and Roundcube's parsers find in From.

Reads a JSON list of header sections, and writes a list of addresses for each. The argument is rcube_mime.php.
"""

import email
import email.policy
import email.utils
import inspect
import json
import subprocess
import sys
from pathlib import Path

ROUNDCUBE = """
foreach (['rcube_utils', 'rcube_charset', 'rcube_mime'] as $class) require "$argv[1]/$class.php";
define('RCUBE_CHARSET', 'UTF-8');
$read = fn($values) => array_values(rcube_mime::decode_address_list($values, null, true, 'UTF-8', true));
echo json_encode(array_map($read, json_decode(file_get_contents('php://stdin'))), JSON_INVALID_UTF8_SUBSTITUTE);
"""


def values_of(header: str) -> list[str]:
    return email.message_from_string(header).get_all("From", [])


def by_python(header: str) -> list[str]:
    # The strict mode of newer releases only gives up more often.
    lenient = {"strict": False} if "strict" in inspect.signature(email.utils.getaddresses).parameters else {}
    found = [address for _, address in email.utils.getaddresses(values_of(header), **lenient)]
    try:
        fields = email.message_from_string(header, policy=email.policy.default).get_all("From", [])
    except (AttributeError, IndexError, TypeError, ValueError):
        # It raises these on some broken fields, and then shows nobody.
        return found
    return found + [address.addr_spec for field in fields for address in field.addresses]


def by_roundcube(headers: list[str], library: Path) -> list[list[str]]:
    command = ["php", "-d", "display_errors=stderr", "-r", ROUNDCUBE, str(library)]
    values = json.dumps([values_of(header) for header in headers])
    return json.loads(subprocess.run(command, input=values, stdout=subprocess.PIPE, text=True, check=True).stdout)


def main() -> None:
    headers = json.load(sys.stdin)
    theirs = by_roundcube(headers, Path(sys.argv[1]).parent)
    shown = [by_python(header) + more for header, more in zip(headers, theirs, strict=True)]
    json.dump([[address.encode(errors="replace").decode() for address in each] for each in shown], sys.stdout)


if __name__ == "__main__":
    main()
