"""Opens every kind of connection on three nodes, revokes their credential, and reads how each ends."""

import base64
import hashlib
import hmac
import http.client
import imaplib
import json
import poplib
import re
import smtplib
import socket
import ssl
import subprocess
import sys
import time

PLACE = json.loads(sys.argv[1])
NODES, PASSWORD = PLACE["nodes"], PLACE["password"]
NEW_PASSWORD = "harbour over seven lamps"
USING = [f"urn:ietf:params:jmap:{name}" for name in ["core", "mail", "submission"]]
# Each node has a self-signed certificate for other names.
TLS = ssl.create_default_context()
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
# Less than the interval at which a node checks logins without a change of the directory.
PATIENCE = 20
socket.setdefaulttimeout(PATIENCE)


def cli(*arguments, typed=""):
    command = [PLACE["binary"], "--data", NODES[0]["data"], *arguments]
    done = subprocess.run(command, input=typed + "\n", text=True, capture_output=True, check=False)
    assert done.returncode == 0, (arguments, done.stderr)
    return done.stdout


def until(what, check):
    end = time.monotonic() + PATIENCE
    while not check():
        assert time.monotonic() < end, what
        time.sleep(0.02)


def b64(text):
    return base64.b64encode(text.encode()).decode()


def request(node, method, path, headers, body=None):
    connection = http.client.HTTPSConnection(node["host"], node["ports"]["https"], context=TLS)
    body = json.dumps(body) if isinstance(body, dict) else body
    connection.request(method, path, body, {"Content-Type": "application/json", **headers})
    return connection.getresponse()


def status(node, path, headers):
    return request(node, "GET", path, headers).status


def call(node, headers, *calls):
    body = {"using": USING, "methodCalls": [[name, arguments, "c"] for name, arguments in calls]}
    return [result for _, result, _ in json.load(request(node, "POST", "/jmap/api", headers, body))["methodResponses"]]


class Login:
    """A password or a token, as SASL and HTTP send it."""

    def __init__(self, user, secret, is_token=False):
        self.user, self.secret = user, secret
        self.mechanism = "OAUTHBEARER" if is_token else "PLAIN"
        self.sasl = f"n,a={user},\1auth=Bearer {secret}\1\1" if is_token else f"\0{user}\0{secret}"
        self.headers = {"Authorization": f"Bearer {secret}" if is_token else f"Basic {b64(f'{user}:{secret}')}"}


def account(name):
    user = f"{name}@example.org"
    cli("account", "add", user, "--password-stdin", typed=PASSWORD)
    return Login(user, PASSWORD)


def app_password(own):
    return Login(own.user, cli("app-password", "add", own.user, "telephone").strip())


def token(own):
    form = {"name": own.user, "password": own.secret, "bearer": True}
    return Login(own.user, json.load(request(NODES[1], "POST", "/login", {}, form))["token"], is_token=True)


def cookie_of(response):
    assert response.status == 204, response.read()
    return {"Cookie": response.getheader("Set-Cookie").split(";")[0]}


def page(own):
    return cookie_of(request(NODES[2], "POST", "/login", {}, {"name": own.user, "password": own.secret}))


def account_id(headers):
    return json.load(request(NODES[0], "GET", "/jmap/session", headers))["primaryAccounts"][USING[1]]


# Each of these opens a connection, and returns a function that reads it to its end and the form of its last words.


def imap_client(node, login):
    client = imaplib.IMAP4_SSL(node["host"], node["ports"]["imaps"], ssl_context=TLS)
    client.authenticate(login.mechanism, lambda _: login.sasl.encode())
    assert client.select("INBOX")[0] == "OK"
    return client


def imap(node, login, command=b""):
    client = imap_client(node, login)
    if command:
        client.send(command)
        assert client.readline().startswith(b"+")
    return client.sock.makefile("rb").read, rb"\* BYE \[(EXPIRED|CONTACTADMIN)\] %s.*\r\n$"


def imap_in_idle(node, login):
    return imap(node, login, b"a IDLE\r\n")


def imap_in_append(node, login):
    return imap(node, login, b"a APPEND INBOX {100}\r\n")


def pop3(node, login):
    client = poplib.POP3_SSL(node["host"], node["ports"]["pop3s"], context=TLS)
    client._shortcmd(f"AUTH {login.mechanism} {b64(login.sasl)}")
    return client.file.read, rb"^-ERR \[AUTH\] %s.*\r\n$"


def submission(node, login, in_data=False):
    client = smtplib.SMTP_SSL(node["host"], node["ports"]["submissions"], "client.example.org", context=TLS)
    client.ehlo()
    client.auth(login.mechanism, lambda challenge=None: login.sasl)
    if in_data:
        assert [client.mail(login.user)[0], client.rcpt(login.user)[0], client.docmd("DATA")[0]] == [250, 250, 354]
    return client.file.read, rb"^421 4\.7\.0 %s.*\r\n$"


def submission_in_data(node, login):
    return submission(node, login, in_data=True)


def managesieve(node, login):
    def finish(lines):
        while not (line := lines.readline()).startswith(b"OK"):
            assert line and not line.startswith(b"NO"), line

    plain = socket.create_connection((node["host"], node["ports"]["managesieve"]))
    finish(plain.makefile("rb"))
    plain.sendall(b"STARTTLS\r\n")
    finish(plain.makefile("rb"))
    secured = TLS.wrap_socket(plain)
    lines = secured.makefile("rb")
    finish(lines)
    secured.sendall(f'AUTHENTICATE "{login.mechanism}" "{b64(login.sasl)}"\r\n'.encode())
    finish(lines)
    return lines.read, rb'^BYE "%s.*"\r\n$'


def begin_http(node, line, headers):
    secured = TLS.wrap_socket(socket.create_connection((node["host"], node["ports"]["https"])))
    fields = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    secured.sendall(f"{line} HTTP/1.1\r\nHost: localhost\r\n{fields}\r\n".encode())
    return secured, secured.makefile("rb")


def expect_status(lines, code):
    assert (line := lines.readline()).split()[1] == code, line
    while lines.readline().strip():
        pass


def websocket(node, login):
    upgrade = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Protocol": "jmap"}
    upgrade |= {"Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": b64("sixteen bytes...")}
    _, lines = begin_http(node, "GET /jmap/ws", upgrade | login.headers)
    expect_status(lines, b"101")
    # A close frame with the code 1008.
    return lines.read, rb"(?s)\x88.\x03\xf0%s"


def events(node, login):
    response = request(node, "GET", "/jmap/events?types=*&closeafter=no&ping=0", login.headers)
    assert response.status == 200
    return response.read, rb": %s.*\n\n$"


def upload(node, login):
    headers = {"Content-Length": "100", "Expect": "100-continue", "Connection": "close", **login.headers}
    _, lines = begin_http(node, f"POST /jmap/upload/{account_id(login.headers)}", headers)
    expect_status(lines, b"100")
    return lines.read, rb"(?s)^HTTP/1.1 401 .*%s"


KINDS = [imap, imap_in_idle, imap_in_append, pop3, submission, submission_in_data, managesieve, websocket, events, upload]


def connect(login):
    """Every kind on every node."""
    for node in NODES:
        until("the node knows the credential", lambda node=node: status(node, "/jmap/session", login.headers) == 200)
    return [(kind.__name__, *kind(node, login)) for node in NODES for kind in KINDS]


def expect_end(connections, reason):
    began = time.monotonic()
    # A response waits a moment for the rest of its request's body.
    for name, read, form in sorted(connections, key=lambda connection: connection[0] == "upload"):
        said = read()
        assert re.search(form % reason.encode(), said), (name, reason, said)
    print(f"{reason}: {len(connections)} ended after {time.monotonic() - began:.2f} s")


def expect_refusal(headers):
    for node in NODES:
        until("the token is refused", lambda node=node: status(node, "/jmap/session", headers) == 401)


def is_closed(client):
    try:
        client.send(b"b NOOP\r\n")
    except (ConnectionError, ssl.SSLError):
        return True
    return False


def one_time_password(secret):
    digest = hmac.digest(base64.b32decode(secret), int(time.time() // 30).to_bytes(8, "big"), "sha1")
    offset = digest[-1] & 15
    return f"{(int.from_bytes(digest[offset : offset + 4], 'big') & 0x7FFFFFFF) % 1_000_000:06}"


def the_operator_revokes_one_credential_after_the_other():
    """The password has an imported hash, which the first login renews. What is not revoked yet ends later, with its own reason."""
    digest = base64.b64encode(hashlib.sha256(PASSWORD.encode() + b"salt").digest() + b"salt").decode()
    with open("accounts.jsonl", "w") as file:
        json.dump({"address": "ann@example.org", "hash": "{SSHA256}" + digest}, file)
    cli("account", "import", "accounts.jsonl")
    own = Login("ann@example.org", PASSWORD)
    first = [("first", *imap(NODES[0], own))]
    until("the hash is renewed", lambda: "argon2" in cli("account", "export").lower())
    removed, kept, revoked = app_password(own), app_password(own), token(own)
    by_password, by_removed, by_kept, by_revoked = map(connect, [own, removed, kept, revoked])
    cli("session", "revoke", own.user, "--all")
    expect_end(by_revoked, "The session was revoked")
    expect_refusal(revoked.headers)
    cli("app-password", "remove", own.user, re.search(r"^\d+", cli("app-password", "list", own.user), re.MULTILINE)[0])
    expect_end(by_removed, "The app password was removed")
    by_token = connect(token(own))
    cli("account", "password", own.user, "--password-stdin", "--keep-credentials", typed=NEW_PASSWORD)
    expect_end(first + by_password + by_token, "The password was changed")
    own = Login(own.user, NEW_PASSWORD)
    earlier, cookie = token(own), page(own)
    by_password, by_token = connect(own), connect(earlier)
    cli("second-factor", "on", own.user)
    expect_end(by_password, "Two-factor authentication was enabled")
    expect_end(by_token, "The session was revoked")
    expect_refusal(earlier.headers)
    expect_refusal(cookie)
    cli("account", "disable", own.user)
    expect_end(by_kept, "This account is disabled")
    cli("account", "enable", own.user)
    by_kept = [(kind.__name__, *kind(NODES[0], kept)) for kind in KINDS]
    cli("app-password", "remove", own.user, "--all")
    expect_end(by_kept, "The app password was removed")


def the_owner_revokes_and_keeps_the_page():
    own = account("bob")
    app, program, cookie = app_password(own), token(own), page(own)
    for headers in [program.headers, {"Cookie": f"__Host-session={program.secret}"}]:
        assert status(NODES[1], "/account", headers) in (401, 403)
    by_app, by_token = connect(app), connect(program)
    secret = json.load(request(NODES[0], "POST", "/account/second-factor", cookie, {"password": PASSWORD}))["secret"]
    assert request(NODES[1], "PUT", "/account/second-factor", cookie, {"code": one_time_password(secret)}).status == 200
    expect_end(by_token, "The session was revoked")
    assert [status(node, "/account", cookie) for node in NODES] == [200] * 3
    form = {"password": PASSWORD, "new": NEW_PASSWORD, "revokeAppPasswords": True}
    renewed = cookie_of(request(NODES[2], "POST", "/account/password", cookie, form))
    expect_end(by_app, "The app password was removed")
    expect_refusal(cookie)
    assert [status(node, "/account", renewed) for node in NODES] == [200] * 3


def what_is_under_way_is_cut_off():
    own, node = account("eve"), NODES[0]
    picture = "Content-Type: image/gif\r\nContent-ID: <a@x>\r\n\r\nGIF89a and more"
    parts = f"--b\r\nContent-Type: text/html\r\n\r\n<img src=cid:a@x>\r\n--b\r\n{picture}\r\n--b--\r\n"
    reader = imap_client(node, own)
    reader.append("INBOX", None, None, f"Content-Type: multipart/related; boundary=b\r\n\r\n{parts}".encode())
    owner = account_id(own.headers)
    [found] = call(node, own.headers, ("Email/query", {"accountId": owner}))
    shown = request(node, "GET", f"/message/{owner}/{found['ids'][0]}", page(own)).read().decode()
    link = re.search(r'/inline/[^"]+', shown)[0]
    assert [status(node, link, {}) for node in NODES] == [200] * 3
    # Many times this is more than the buffers of a connection hold.
    large = b"Subject: large\r\n\r\n" + (b"x" * 98 + b"\r\n") * 10_000
    reader.append("INBOX", None, None, large)
    reader.send(b"a FETCH 2 BODY.PEEK[]\r\n" * 100)
    blob = json.load(request(node, "POST", f"/jmap/upload/{owner}", own.headers, large * 20))["blobId"]
    _, download = begin_http(node, f"GET /jmap/download/{owner}/{blob}/a", {"Connection": "close", **own.headers})
    expect_status(download, b"200")
    body = json.dumps({"using": USING, "methodCalls": [["Email/query", {"accountId": owner}, "c"]]}).encode()
    headers = {"Content-Type": "application/json", "Content-Length": len(body), "Expect": "100-continue"}
    late, lines = begin_http(node, "POST /jmap/api", headers | own.headers)
    expect_status(lines, b"100")
    cli("account", "password", own.user, "--password-stdin", typed=NEW_PASSWORD)
    late.sendall(body)
    expect_status(lines, b"401")
    for node in NODES:
        until("the link has ended", lambda node=node: status(node, link, {}) == 404)
    assert len(download.read()) < 20 * len(large)
    until("a client that does not read is cut off", lambda: is_closed(reader))
    connections = connect(Login(own.user, NEW_PASSWORD))
    cli("account", "remove", own.user, "--yes")
    # A client in IDLE may hear first that its mailbox is gone.
    expect_end([one for one in connections if one[0] != "imap_in_idle"], "This account was removed")


def jmap_counts_all_recipients_of_a_message():
    own, node = account("dan"), NODES[0]
    imap_client(node, own).append("INBOX", None, None, f"From: {own.user}\r\nSubject: news\r\n\r\ntext\r\n".encode())
    owner = {"accountId": account_id(own.headers)}
    found, identities = call(node, own.headers, ("Email/query", owner), ("Identity/get", owner))

    def refusal(recipients):
        # The messages are held, so none is delivered.
        sender = {"email": own.user, "parameters": {"HOLDFOR": "86400"}}
        envelope = {"mailFrom": sender, "rcptTo": [{"email": f"dan+{at}@example.org"} for at in range(recipients)]}
        new = {"emailId": found["ids"][0], "identityId": identities["list"][0]["id"], "envelope": envelope}
        [result] = call(node, own.headers, ("EmailSubmission/set", owner | {"create": {"s": new}}))
        return None if result.get("created") else result["notCreated"]["s"]["type"]

    assert (refusals := [refusal(count) for count in [900, 900, 900, 200]]) == [None, None, "rateLimit", None], refusals


the_operator_revokes_one_credential_after_the_other()
the_owner_revokes_and_keeps_the_page()
what_is_under_way_is_cut_off()
jmap_counts_all_recipients_of_a_message()
print("done")
