"""Runs caldav-server-tester with two accounts, and fails if a feature is broken or too few are fully supported."""

import ast
import sys
from collections import Counter

import caldav
from caldav_server_tester.checker import ServerQuirkChecker
from common import CERTIFICATE, options


def main():
    parser = options(__doc__)
    parser.add_argument("--attendee", required=True, help="a second account with the same password")
    parser.add_argument("--full", type=int, default=92, help="features that must be full; Xandikos 0.4.11 has 91")
    given = parser.parse_args()
    login = {"password": given.password, "ssl_verify_cert": CERTIFICATE or True, "enable_rfc6764": False}
    with (
        caldav.DAVClient(given.url, username=given.user, **login) as organizer,
        caldav.DAVClient(given.url, username=given.attendee, **login) as attendee,
    ):
        checker = ServerQuirkChecker(organizer, extra_clients=[attendee])
        assert checker.extra_principals, f"{given.attendee} cannot log in"
        try:
            checker.check_all()
        finally:
            checker.cleanup(force=True)
    features = ast.literal_eval(checker.report(return_what="hints"))
    for name, found in features.items():
        if found.get("support") != "full":
            print(f"{name}: {found}")
    levels = Counter(found["support"] for found in features.values() if "support" in found)
    print(", ".join(f"{count} {level}" for level, count in levels.most_common()))
    if levels["broken"] or levels["full"] < given.full:
        sys.exit(f"expected at least {given.full} features full, and none broken")


if __name__ == "__main__":
    main()
