"""What the scripts beside this one share: their options, sample data, and plain requests that check a client's work."""

import argparse
import base64
import contextlib
import http.client
import os
import time
from urllib.parse import urljoin, urlsplit
from xml.etree import ElementTree

TIMEOUT_S = 90
# The certificate to trust. Python's own clients read the variable themselves.
CERTIFICATE = os.environ.get("SSL_CERT_FILE")


def options(description):
    parser = argparse.ArgumentParser(description=description, epilog="SSL_CERT_FILE names a certificate to trust.")
    parser.add_argument("--url", required=True, help="the server, such as https://localhost:8443/")
    parser.add_argument("--user", required=True, help="an account for tests, without events or cards")
    parser.add_argument("--password", required=True)
    return parser


def event(uid, summary, *more):
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//mailnode//tests//EN", "BEGIN:VEVENT", f"UID:{uid}"]
    lines += ["DTSTAMP:20270101T000000Z", "DTSTART:20270104T100000Z", "DTEND:20270104T110000Z", f"SUMMARY:{summary}"]
    return "\r\n".join([*lines, *more, "END:VEVENT", "END:VCALENDAR", ""])


def card(uid, name, *more):
    lines = ["BEGIN:VCARD", "VERSION:3.0", f"UID:{uid}", f"FN:{name}", f"N:{name};;;;"]
    return "\r\n".join([*lines, *more, "END:VCARD", ""])


def wait_for(look, expected):
    end = time.monotonic() + TIMEOUT_S
    while (found := look()) != expected:
        assert time.monotonic() < end, f"expected {expected}, found {found}"
        time.sleep(0.2)


class Server:
    def __init__(self, user, password):
        self.authorization = "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()

    def request(self, method, url, body="", headers=None):
        parts = urlsplit(url)
        connect = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
        headers = {"Authorization": self.authorization, **(headers or {})}
        with contextlib.closing(connect(parts.netloc, timeout=TIMEOUT_S)) as connection:
            connection.request(method, parts.path, body.encode(), headers)
            response = connection.getresponse()
            text = response.read().decode()
        assert response.status < 300, f"{method} {url}: {response.status} {text}"
        return text

    def put(self, url, text):
        self.request("PUT", url, text, {"Content-Type": "text/vcard" if url.endswith(".vcf") else "text/calendar"})

    def members(self, url):
        """The members' URLs."""
        asked = '<propfind xmlns="DAV:"><prop><getetag/></prop></propfind>'
        listing = self.request("PROPFIND", url, asked, {"Content-Type": "application/xml", "Depth": "1"})
        hrefs = [href.text for href in ElementTree.fromstring(listing).findall("{DAV:}response/{DAV:}href")]
        return [urljoin(url, href) for href in hrefs if not href.endswith("/")]


def title(text):
    """The summary of an event, or the name on a card."""
    return next(line.split(":", 1)[1] for line in text.splitlines() if line.startswith(("SUMMARY:", "FN:")))
