"""Sends a mail with a Word document to a node on loopback, and searches for a word that only the document has.

    document.py send SUBMISSION_PORT USER
    document.py find HTTPS_PORT USER

The password is in MAIL_PASSWORD. `find` exits with 1 while the word is not found.
"""

import base64
import io
import json
import os
import smtplib
import sys
import urllib.request
import zipfile
from email.message import EmailMessage
from typing import Any

from mail import PATIENCE_SECONDS, trust_anything

WORD = "lighthouse"
CAPABILITIES = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"]


def send(port: int, user: str) -> int:
    document = io.BytesIO()
    with zipfile.ZipFile(document, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("word/document.xml", f"<document><body><p><r><t>{WORD}</t></r></p></body></document>")
    message = EmailMessage()
    message["From"], message["To"], message["Subject"] = user, user, "document"
    message.set_content("It is attached.")
    message.add_attachment(document.getvalue(), maintype="application", subtype="octet-stream", filename="a.docx")
    with smtplib.SMTP("127.0.0.1", port, timeout=PATIENCE_SECONDS) as client:
        client.starttls(context=trust_anything())
        client.login(user, os.environ["MAIL_PASSWORD"])
        client.send_message(message)
    return 0


def find(port: int, user: str) -> int:
    credentials = base64.b64encode(f"{user}:{os.environ['MAIL_PASSWORD']}".encode()).decode()
    headers = {"Authorization": f"Basic {credentials}", "Content-Type": "application/json"}

    def ask(path: str, body: bytes | None = None) -> Any:
        request = urllib.request.Request(f"https://127.0.0.1:{port}{path}", body, headers)
        with urllib.request.urlopen(request, timeout=PATIENCE_SECONDS, context=trust_anything()) as response:
            return json.load(response)

    account = ask("/jmap/session")["primaryAccounts"][CAPABILITIES[1]]
    call = ["Email/query", {"accountId": account, "filter": {"text": WORD}}, "0"]
    response = ask("/jmap/api", json.dumps({"using": CAPABILITIES, "methodCalls": [call]}).encode())
    return 0 if response["methodResponses"][0][1]["ids"] else 1


if __name__ == "__main__":
    sys.exit({"send": send, "find": find}[sys.argv[1]](int(sys.argv[2]), sys.argv[3]))
