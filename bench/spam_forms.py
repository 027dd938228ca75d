"""The forms that written mail takes: a letter's HTML as from webmail, and the MIME and HTML of bulk mailers."""

import email
import email.message
import html
import random
import re

BULK_HEAD = "Date: \nFrom: \nTo: \nMessage-ID: \nSubject: \nMIME-Version: 1.0\n"
BULK_BOUNDARIES = ["----=_Part_123456_123456789.1234567891234", "_----------=_MCPart_123456789", "b1_123456789abcdef"]
BULK_PAGE = """\
<!DOCTYPE html>
<html><head><meta name="viewport" content="width=device-width, initial-scale=1"></head>
<body style="margin:0;background-color:#f4f4f4"><table role="presentation" width="600" align="center">
<tr><td><img src="https://{domain}/logo.png" alt="" width="120"></td></tr>
{rows}
</table></body></html>
"""
BULK_ROW = '<tr><td style="padding:12px;font-family:Arial,sans-serif;font-size:15px"><p>{}</p></td></tr>'


def marked_up(text: str) -> str:
    linked = re.sub(r"https?://[^\s<]+[\w/]", r'<a href="\g<0>">\g<0></a>', html.escape(text, quote=False))
    linked = re.sub(r"(?<![\w/=.+-])[\w.+-]+@[\w.-]+\w", r'<a href="mailto:\g<0>">\g<0></a>', linked)
    return linked.replace("\n", "<br>")


def letter_html(text: str) -> str:
    return f'<div dir="ltr">{marked_up(text)}</div>\n'


def bulk_html(text: str, domain: str) -> str:
    return BULK_PAGE.format(domain=domain, rows="\n".join(map(BULK_ROW.format, map(marked_up, text.split("\n\n")))))


def bulk_form(has_html: bool, has_attachment: bool, dice: random.Random) -> email.message.Message:
    """Its fields and parts are empty."""

    def text(subtype: str) -> str:
        encoding = dice.choice(["quoted-printable", "quoted-printable", "7bit", "base64"])
        return f"Content-Type: text/{subtype}; charset=utf-8\nContent-Transfer-Encoding: {encoding}\n\n"

    def multipart(subtype: str, *parts: str) -> str:
        boundary = dice.choice(BULK_BOUNDARIES) + str(dice.randrange(10**8, 10**9))
        body = "".join(f"--{boundary}\n{part}\n" for part in parts)
        return f'Content-Type: multipart/{subtype}; boundary="{boundary}"\n\n{body}--{boundary}--\n'

    body = multipart("alternative", text("plain"), text("html")) if has_html else text("plain")
    if has_attachment:
        body = multipart("mixed", body, "Content-Type: application/octet-stream\n\n")
    return email.message_from_string(BULK_HEAD + body)
