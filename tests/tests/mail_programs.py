"""Asks a node on loopback for its settings as Outlook, Apple's devices and Thunderbird do."""

import http.client
import json
import plistlib
import re
import ssl
import sys
import uuid
from urllib.parse import quote
from xml.etree import ElementTree
from xml.sax.saxutils import escape

HOST, HTTPS, IMAPS, SUBMISSIONS = sys.argv[1:]
SCHEMAS = "http://schemas.microsoft.com/exchange/autodiscover"
OUTLOOK = f"{SCHEMAS}/outlook/responseschema/2006a"
POX = "/autodiscover/autodiscover.xml"
KNOWN, UNKNOWN = "ann@example.org", "zoe@example.org"
ADDRESSES = [KNOWN, "o'neil&co+x@example.org", "jürgen@bücher.example", '"<b>"@example.org']


def fetch(path: str, body: bytes | None = None, status: int = 200) -> bytes:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection("127.0.0.1", int(HTTPS), context=context)
    # Outlook sends an empty bearer token to ask for OAuth.
    headers = {"Host": "autodiscover.example.org", "Content-Type": "text/xml", "Authorization": "Bearer"}
    connection.request("GET" if body is None else "POST", path, body, headers)
    response = connection.getresponse()
    assert response.status == status, (path, response.status)
    return response.read()


def request(address: str, schema: str = OUTLOOK) -> bytes:
    return f"""<?xml version="1.0"?><Autodiscover xmlns="{SCHEMAS}/outlook/requestschema/2006">
      <Request><EMailAddress>{escape(address)}</EMailAddress>
      <AcceptableResponseSchema>{schema}</AcceptableResponseSchema></Request></Autodiscover>""".encode()


def profile(address: str, status: int = 200) -> bytes:
    return fetch(f"/mail/profile.mobileconfig?emailaddress={quote(address)}", status=status)


def check_pox() -> None:
    for address in ADDRESSES:
        protocols = ElementTree.fromstring(fetch(POX, request(address))).iter(f"{{{OUTLOOK}}}Protocol")
        names = ["Type", "Server", "Port", "Encryption", "LoginName"]
        found = [[protocol.findtext(f"{{*}}{name}") for name in names] for protocol in protocols]
        assert found == [["IMAP", HOST, IMAPS, "SSL", address], ["SMTP", HOST, SUBMISSIONS, "SSL", address]], found
    usual = request(KNOWN)
    expected = fetch(POX, usual)
    assert fetch(POX, request(UNKNOWN)).replace(b"zoe@", b"ann@") == expected
    for path in ["/Autodiscover/Autodiscover.xml", "/AutoDiscover/AutoDiscover.xml"]:
        assert fetch(path, usual) == expected
    for body in [usual.replace(b"EMail", b"Email"), *map(usual.decode().encode, ["utf-8-sig", "utf-16"])]:
        assert fetch(POX, body) == expected, body
    active_sync = request(KNOWN, f"{SCHEMAS}/mobilesync/responseschema/2006")
    for body, code in [(None, "600"), (b"\xff<<", "600"), (request("ann"), "600"), (active_sync, "601")]:
        assert ElementTree.fromstring(fetch(POX, body)).findtext(".//{*}ErrorCode") == code, body


def check_json() -> None:
    path = "/autodiscover/autodiscover.json"
    expected = {"Protocol": "AutodiscoverV1", "Url": f"https://autodiscover.example.org{POX}"}
    assert json.loads(fetch(f"{path}/v1.0/{KNOWN}?Protocol=AutodiscoverV1")) == expected
    assert json.loads(fetch(f"{path}?Email={quote(UNKNOWN)}&Protocol=Autodiscoverv1&RedirectCount=1")) == expected
    assert json.loads(fetch(f"{path}/v1.0/{KNOWN}?protocol=ActiveSync", status=400))["ErrorCode"] == "InvalidProtocol"


def check_profile() -> None:
    ids = set()
    for address in ADDRESSES * 2:
        outer = plistlib.loads(profile(address))
        mail, *dav = outer["PayloadContent"]
        assert (outer["PayloadType"], mail["PayloadType"]) == ("Configuration", "com.apple.mail.managed")
        assert (mail["EmailAccountType"], mail["EmailAddress"]) == ("EmailTypeIMAP", address)
        for direction, port in [("Incoming", IMAPS), ("Outgoing", SUBMISSIONS)]:
            found = [mail[f"{direction}MailServer{key}"] for key in ["HostName", "PortNumber", "UseSSL", "Username"]]
            assert found == [HOST, int(port), True, address], found
        for protocol, payload in zip(["CalDAV", "CardDAV"], dav, strict=True):
            assert payload["PayloadType"] == f"com.apple.{protocol.lower()}.account"
            found = [payload[f"{protocol}{key}"] for key in ["HostName", "Port", "UseSSL", "Username"]]
            assert found == [HOST, int(HTTPS), True, address], found
        ids |= {uuid.UUID(payload["PayloadUUID"]) for payload in (outer, mail, *dav)}
    assert len(ids) == 4 * len(ADDRESSES), "the same in each download, and different for each payload"
    assert len({re.sub(rb"[0-9A-F-]{36}|\w+@", b"", profile(address)) for address in (KNOWN, UNKNOWN)}) == 1
    for address in ["", "ann", "a\x01b@example.org"]:
        profile(address, status=400)


def check_autoconfig() -> None:
    document = ElementTree.fromstring(fetch("/mail/config-v1.1.xml"))
    assert document.findtext(".//hostname") == HOST
    for server in ["addressBook[@type='carddav']", "calendar[@type='caldav']"]:
        assert document.findtext(f"{server}/serverURL") == f"https://{HOST}:{HTTPS}/dav/", server


check_pox()
check_json()
check_profile()
check_autoconfig()
