"""The deliveries of `real-mail` with default settings, the untrained spam filter included, against Postfix and Dovecot.
Exits with 1 if one node takes more than 0.45 of their CPU time, three take more than 1.6, or three deliver less than
1.8 times as fast."""

import sys
from statistics import median

import columns
from bars import Bars
from columns import positive
from mix import Mix
from real_mail import RATE, USERS, WHOLE_RUN, WITH_SEARCH, deliver
from table import Table

PEER = "dovecot"
CPU_MAX = {"new1": 0.45, "new3": 1.6}
RATE_MIN = {"new3": 1.8}


def judge(table: Table) -> int:
    bars = Bars()
    for column in table.columns:
        for row in (WITH_SEARCH, WHOLE_RUN) if column in CPU_MAX else ():
            bars.at_most(f"{column}/{PEER}, CPU, {row}", median(table.ratios(row, column, PEER)), CPU_MAX[column])
        if column in RATE_MIN:
            bars.at_least(f"{column}/{PEER}, {RATE}", median(table.ratios(RATE, column, PEER)), RATE_MIN[column])
    return bars.report()


def main() -> int:
    parser = columns.new_parser("three-copies", __doc__)
    parser.add_argument("--pairs", dest="rounds", type=positive, default=3, help="rounds for each server")
    parser.add_argument("--messages", type=positive, default=1500, help="in a round")
    parser.set_defaults(small=False, xapian_messages=10)
    options = columns.parse(parser, (PEER, "old1", "new1", "old3", "new3"))
    table = Table(options.columns)
    with columns.running(options, USERS, has_defaults=True) as servers:
        deliver(servers, Mix(options.corpus, USERS), options, table)
    table.print()
    if PEER not in options.columns:
        print(f"\nnot judged: the bars need the column {PEER}")
        return 0
    return judge(table)


if __name__ == "__main__":
    sys.exit(main())
