"""Uses Roundcube as a browser does: logs in, reads the first message of INBOX, and sends one.

    roundcube.py USER TEXT_OF_FIRST_MESSAGE RECIPIENTS SUBJECT
"""

import re
import sys
from urllib.parse import urlencode
from urllib.request import HTTPCookieProcessor, build_opener

user, text, recipients, subject = sys.argv[1:]
browser = build_opener(HTTPCookieProcessor())


def load(query, **form):
    body = urlencode({f"_{name}": value for name, value in form.items()}).encode() or None
    with browser.open(f"http://127.0.0.1/roundcube/?{query}", body, timeout=60) as response:
        return response.read().decode()


def find(pattern, page):
    found = re.search(pattern, page, re.DOTALL)
    assert found, f"no {pattern} in\n{page[-3000:]}"
    return found[found.lastindex or 0]


def token(page):
    return find(r'"request_token":"(\w+)"', page)


load("_task=login", token=token(load("")), action="login", user=user, **{"pass": f"password of {user}"})
find(r"add_message_row\(1,", load("_task=mail&_action=list&_mbox=INBOX&_remote=1"))
find(text, load("_task=mail&_action=show&_mbox=INBOX&_uid=1"))
page = load("_task=mail&_action=compose")
fields = {"id": find(r'"compose_id":"(\w+)"', page), "from": find(r'name="_from".*?<option value="(\d+)"', page)}
fields |= {"token": token(page), "to": recipients, "subject": subject, "message": "Hi"}
sent = load("_task=mail&_action=send&_framed=1", **fields)
find(r'sent_successfully\("confirmation"', sent)
