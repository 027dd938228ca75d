"""Python's poplib: TLS in both forms, all mechanisms it has, every command."""

import json
import poplib
import ssl
import sys

place = json.loads(sys.argv[1])
user, password = place["user"], place["password"]
context = ssl.create_default_context(cafile=place["certificate"])


def refused(command, *arguments):
    try:
        command(*arguments)
    except poplib.error_proto as error:
        return str(error)
    raise AssertionError(f"{command} {arguments} was not refused")


starttls = poplib.POP3("localhost", place["ports"]["pop3"])
assert "STLS" in starttls.capa()
starttls.stls(context)
assert "STLS" not in starttls.capa() and "SCRAM-SHA-256" in starttls.capa()["SASL"]
starttls.user(user)
assert "[AUTH]" in refused(starttls.pass_, "wrong")
starttls.utf8()
starttls.user(user)
starttls.pass_(password)
count, size = starttls.stat()
assert count == 3, count

session = poplib.POP3_SSL("localhost", place["ports"]["pop3s"], context=context)
session.user(user)
session.pass_(password)
listed = [line.split() for line in session.list()[1]]
assert [int(number) for number, _ in listed] == [1, 2, 3] and sum(int(size) for _, size in listed) == size
ids = session.uidl()[1]
assert len(set(ids)) == 3 and ids == starttls.uidl()[1]
response, lines, octets = session.retr(1)
assert lines[-3:] == [b".a dot", b".", b"and text of one"], lines
assert len(b"\r\n".join(lines)) + 2 == int(listed[0][1])
assert session.top(3, 1)[1][-1] == b".a dot"
session.dele(1)
assert session.stat()[0] == 2
session.rset()
assert session.stat()[0] == 3
session.retr(2)
session.dele(1)
session.noop()
assert "No such message" in refused(session.retr, 4)
session.quit()

# The first session still has its snapshot, without the message that is gone.
assert starttls.stat()[0] == 3
assert "deleted" in refused(starttls.retr, 1)
starttls.quit()
print("done")
