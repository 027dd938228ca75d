"""Goes up to the node's limits and just past them. Arguments: the node as JSON, a scenario, the node's pid."""

import base64
import http.client
import imaplib
import json
import re
import resource
import smtplib
import ssl
import subprocess
import sys
from pathlib import Path

NODE, PID = json.loads(sys.argv[1]), int(sys.argv[3])
USER, PASSWORD, PORTS = NODE["user"], NODE["password"], NODE["ports"]
TLS = ssl.create_default_context(cafile=NODE["certificate"])
BASIC = "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()
JSON = "application/json"
MIB = 1 << 20
MEMORY_GROWTH_MAX = 96 * MIB
# The cap also counts what is only reserved, such as the stacks of new threads.
RESERVED_GROWTH_MAX = 256 * MIB
connection = http.client.HTTPSConnection("localhost", PORTS["https"], context=TLS)


def request(path, body=None):
    connection.request("GET" if body is None else "POST", path, body, {"Authorization": BASIC, "Content-Type": JSON})
    response = connection.getresponse()
    return response, response.read()


SESSION = json.loads(request("/jmap/session")[1])
ACCOUNT = SESSION["primaryAccounts"]["urn:ietf:params:jmap:mail"]
CAPABILITIES = [*SESSION["capabilities"].values(), *SESSION["accounts"][ACCOUNT]["accountCapabilities"].values()]
LIMITS = {name: value for capability in CAPABILITIES for name, value in capability.items()}
MESSAGE_SIZE = int(LIMITS["submissionExtensions"]["SIZE"][0])
UPLOAD = f"/jmap/upload/{ACCOUNT}"


def api(calls, size=0):
    body = json.dumps({"using": list(SESSION["capabilities"]), "methodCalls": calls})
    return json.loads(request("/jmap/api", body.ljust(size))[1])


def call(method, **arguments):
    return api([[method, {"accountId": ACCOUNT, **arguments}, "c"]])["methodResponses"][0][1]


INBOX = {call("Mailbox/query", filter={"role": "inbox"})["ids"][0]: True}


def create(method, *objects):
    argument = "emails" if method == "Email/import" else "create"
    return call(method, **{argument: {f"n{number}": new for number, new in enumerate(objects)}})


def created(method, *objects):
    reply = create(method, *objects)
    assert len(reply.get("created") or {}) == len(objects), (method, str(reply)[:500])
    return [reply["created"][f"n{number}"]["id"] for number in range(len(objects))]


def upload(content):
    response, body = request(UPLOAD, content)
    assert response.status == 201, body
    return json.loads(body)["blobId"]


def download(blob):
    return request(f"/jmap/download/{ACCOUNT}/{blob}/file")


def message(subject, size):
    header = f"From: <{USER}>\r\nTo: <{USER}>\r\nSubject: {subject}\r\n\r\n".encode()
    lines, rest = divmod(size - len(header) - 2, 500)
    return header + (b"x" * 498 + b"\r\n") * lines + b"x" * rest + b"\r\n"


def import_blobs(*blobs):
    return created("Email/import", *({"blobId": blob, "mailboxIds": INBOX} for blob in blobs))


def assert_names(limit, refusal):
    assert re.search(rf"\b{limit}\b", str(refusal)), (limit, str(refusal)[:500])


def announced():
    largest = upload(message("largest", MESSAGE_SIZE))
    created("Blob/upload", {"data": [{"blobId": largest, "length": LIMITS["maxSizeBlobSet"]}]})
    created("Blob/upload", {"data": [{"data:asText": "x"}] * LIMITS["maxDataSources"]})
    draft = {
        "mailboxIds": INBOX,
        "from": [{"email": USER}],
        "to": [{"email": USER}],
        "textBody": [{"partId": "1", "type": "text/plain"}],
        "bodyValues": {"1": {"value": "Here it is.\n" * 400}},
        "attachments": [{"blobId": upload(b"\xff" * LIMITS["maxSizeAttachmentsPerEmail"]), "type": "video/mp4"}],
    }
    for email in import_blobs(largest) + created("Email/set", draft):
        created("EmailSubmission/set", {"emailId": email, "identityId": "own"})
    created("Mailbox/set", {"name": "m" * LIMITS["maxSizeMailboxName"]})
    rule = b'if header :contains "subject" "minutes of the weekly meeting" {\r\n\tkeep;\r\n}\r\n'
    script = (rule * 5_000).ljust(LIMITS["maxSizeScript"])
    created("SieveScript/set", {"name": "s" * LIMITS["maxSizeScriptName"], "blobId": upload(script)})
    calls = [["Core/echo", {}, "c"]] * LIMITS["maxCallsInRequest"]
    assert api(calls, LIMITS["maxSizeRequest"])["methodResponses"] == calls
    ids = [f"M{number}" for number in range(LIMITS["maxObjectsInGet"])]
    assert len(call("Email/get", ids=ids)["notFound"]) == len(ids)
    # More uploads than releases before 0.11.0 took in a day.
    for _ in range(4):
        created("Blob/upload", *[{"data": [{"data:asText": "x"}]}] * LIMITS["maxObjectsInSet"])


def curl(path, size, *options):
    """Sends `size` bytes, and fails unless curl receives the whole response."""
    file = Path.home() / "body"
    with file.open("wb") as body:
        body.truncate(size)
    command = ["curl", "-sS", "--noproxy", "*", "--cacert", NODE["certificate"], "-w", "%{http_code}", "-X", "POST"]
    command += ["-T", file, *options, f"https://localhost:{PORTS['https']}{path}"]
    output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
    return int(output[-3:]), output[:-3]


def http_refusals():
    login, _ = request("/login", json.dumps({"name": USER, "password": PASSWORD}))
    cookie = ["-b", login.getheader("Set-Cookie").split(";")[0]]
    email = json.dumps({"mailboxIds": INBOX}).encode().hex("%")
    routes = [
        ("POST", "/jmap/api", JSON, LIMITS["maxSizeRequest"]),
        ("POST", UPLOAD, "image/png", LIMITS["maxSizeUpload"]),
        ("POST", f"/import/{ACCOUNT}?email=%{email}", "message/rfc822", MESSAGE_SIZE),
        ("POST", "/mbox/scan?size=1", "application/octet-stream", 3 * MIB),
        ("POST", "/contacts.vcf", "text/vcard", 10_000_000),
        ("POST", "/login", JSON, 4_096),
        ("POST", "/login/passkey", JSON, 4_096),
        ("POST", "/login/sso", JSON, 16_384),
        ("POST", "/account/password", JSON, 4_096),
        ("POST", "/account/passkeys", JSON, 4_096),
        ("PUT", "/account/preferences", JSON, 16_384),
        ("POST", "/password-link/redeem", JSON, 4_096),
        ("POST", "/autodiscover/autodiscover.xml", "text/xml", 16_384),
        ("POST", "/api/v1/session/emergency", JSON, 4_096),
    ]
    for method, path, media_type, limit in routes:
        for version, excess in [("--http1.1", 1), ("--http2", 2 * MIB)]:
            options = [version, *cookie, "-X", method, "-H", f"Content-Type: {media_type}"]
            status, body = curl(path, limit + excess, *options)
            assert status == 413, (path, status, body)
            assert_names(limit, json.loads(body)["detail"])
    for options in [["--http1.1", "-H", "Transfer-Encoding: chunked"], ["--http2", "--limit-rate", "200K"]]:
        assert json.loads(curl(UPLOAD, MESSAGE_SIZE + 1, *cookie, *options)[1])["limit"] == "maxSizeUpload"
    assert curl(UPLOAD, 3 * MIB, "--http2")[0] == 401
    assert curl("/contacts.vcf", 3 * MIB, "--http2", *cookie)[0] == 415
    # http.client reads only after it has sent everything, here more than the node may hold.
    assert json.loads(request("/jmap/api", bytes(MEMORY_GROWTH_MAX))[1])["limit"] == "maxSizeRequest"


def jmap_refusals():
    def ids(count):
        return [f"M{number}" for number in range(count)]

    def blob(size):
        return {"data": [{"blobId": upload(bytes(size - 1))}, {"data:asText": "x"}]}

    attempts = {
        "maxCallsInRequest": lambda count: api([["Core/echo", {}, "c"]] * count),
        "maxObjectsInGet": lambda count: call("Email/get", ids=ids(count)),
        "maxObjectsInSet": lambda count: call("Email/set", destroy=ids(count)),
        "maxDataSources": lambda count: create("Blob/upload", {"data": [{"data:asText": "x"}] * count}),
        "maxSizeBlobSet": lambda size: create("Blob/upload", blob(size)),
        "maxSizeMailboxName": lambda size: create("Mailbox/set", {"name": "m" * size}),
        "maxSizeScript": lambda size: create("SieveScript/set", {"blobId": upload(b" " * size)}),
        "maxSizeScriptName": lambda size: create("SieveScript/set", {"name": "s" * size, "blobId": upload(b"keep;")}),
    }
    for name, attempt in attempts.items():
        assert_names(LIMITS[name], attempt(LIMITS[name] + 1))


def mail_refusals():
    too_large = message("too large", MESSAGE_SIZE + 1)
    with smtplib.SMTP_SSL("localhost", PORTS["submissions"], "client.test", context=TLS) as smtp:
        smtp.login(USER, PASSWORD)
        declared = smtp.mail(USER, [f"SIZE={len(too_large)}"])
        smtp.mail(USER)
        smtp.rcpt(USER)
        for code, text in [declared, smtp.data(too_large)]:
            assert code == 552, text
            assert_names(MESSAGE_SIZE, text)
    with imaplib.IMAP4_SSL("localhost", PORTS["imaps"], ssl_context=TLS) as imap:
        imap.login(USER, PASSWORD)
        assert_names(MESSAGE_SIZE, imap.append("INBOX", None, None, too_large))
        assert_names(LIMITS["maxSizeMailboxName"], imap.create("m" * (LIMITS["maxSizeMailboxName"] + 1)))


def memory(field):
    return 1024 * int(re.search(rf"{field}:\s*(\d+)", Path(f"/proc/{PID}/status").read_text())[1])


def refusals():
    cap, before = memory("VmData") + RESERVED_GROWTH_MAX, memory("VmHWM")
    resource.prlimit(PID, resource.RLIMIT_DATA, (cap, cap))
    http_refusals()
    jmap_refusals()
    mail_refusals()
    assert memory("VmHWM") - before < MEMORY_GROWTH_MAX, (before, memory("VmHWM"))


def migration():
    # The large ones first: behind 10,000 small ones, their eviction would be spread over ten more uploads.
    for batches, batch_size, size in [(14, 1, MESSAGE_SIZE), (41, 250, 200)]:
        blobs, emails = [], []
        for _ in range(batches):
            batch = [upload(message(len(blobs) + number, size)) for number in range(batch_size)]
            blobs += batch
            emails += import_blobs(*batch)
        assert [download(blob)[0].status for blob in (blobs[0], blobs[-2])] == [404, 200], size
        [first] = call("Email/get", ids=emails[:1], properties=["blobId"])["list"]
        assert download(first["blobId"])[1] == message(0, size)


{"announced": announced, "refusals": refusals, "migration": migration}[sys.argv[2]]()
