"""Folders with awkward names through export and import, the zip of attachments, and contacts in pages."""

import base64
import http.client
import imaplib
import io
import json
import mailbox
import shutil
import ssl
import subprocess
import sys
import zipfile
from email.message import EmailMessage
from pathlib import Path

PLACE, BINARY, DATA, HOME = json.loads(sys.argv[1]), sys.argv[2], sys.argv[3], Path(sys.argv[4])
CONTEXT = ssl.create_default_context(cafile=PLACE["certificate"])
USING = [f"urn:ietf:params:jmap:{name}" for name in ["core", "mail", "contacts"]]
NAMES = ["v1.2", "v1_2", "v1.2/a", "v1_2/a", ".x", "_.x", "a", "A", "a.mbox/b", "R&-D", "R&D", "x\\y", "a/inbox"]
NAMES += ["100% done", "ü" * 200, "ü" * 201, "INBOX/below", "Spam", "Mail/Local Folders/x", "mailnode-folders.json/x"]


def cli(*arguments, code=0):
    command = [BINARY, "--data", DATA, *arguments]
    done = subprocess.run(command, input=PLACE["password"], capture_output=True, text=True, check=False)
    assert done.returncode == code, done
    return done.stdout + done.stderr


class User:
    def __init__(self, name):
        self.address = f"{name}@example.org"
        cli("account", "add", self.address, "--password-stdin")
        self.connection = http.client.HTTPSConnection("localhost", PLACE["ports"]["https"], context=CONTEXT)
        self.id = json.loads(self.http("/jmap/session")[1])["primaryAccounts"][USING[1]]

    def http(self, path, body=None, media_type="application/json"):
        login = base64.b64encode(f"{self.address}:{PLACE['password']}".encode()).decode()
        headers = {"Authorization": f"Basic {login}", "Content-Type": media_type}
        self.connection.request("POST" if body else "GET", path, body, headers)
        response = self.connection.getresponse()
        return response.status, response.read()

    def call(self, method, **arguments):
        request = {"using": USING, "methodCalls": [[method, {"accountId": self.id, **arguments}, "0"]]}
        return json.loads(self.http("/jmap/api", json.dumps(request))[1])["methodResponses"][0][1]

    def imap(self):
        imap = imaplib.IMAP4_SSL("localhost", PLACE["ports"]["imaps"], ssl_context=CONTEXT)
        imap.login(self.address, PLACE["password"])
        imap.enable("UTF8=ACCEPT")
        return imap

    def store(self, folder, message):
        email = json.dumps({"mailboxIds": {self.folders()[folder]: True}}, separators=",:").replace('"', "%22")
        return json.loads(self.http(f"/import/{self.id}?email={email}", message, "message/rfc822")[1])["id"]

    def folders(self):
        by_id = {folder["id"]: folder for folder in self.call("Mailbox/get")["list"]}

        def path(folder):
            name = "INBOX" if folder["role"] == "inbox" else folder["name"]
            return f"{path(by_id[folder['parentId']])}/{name}" if folder["parentId"] else name

        return {path(folder): key for key, folder in by_id.items()}

    def subjects(self):
        emails = self.call("Email/get", ids=self.call("Email/query")["ids"])["list"]
        folders = self.folders().items()
        return {name: [email["subject"] for email in emails if key in email["mailboxIds"]] for name, key in folders}


def create(user, names):
    with user.imap() as imap:
        for name in names:
            assert imap.create(json.dumps(name, ensure_ascii=False))[0] == "OK", name
            user.store(name, f"Subject: {NAMES.index(name)}\r\nX-Gmail-Labels: Other\r\n\r\ntext\r\n")


def folders_come_back(user):
    create(user, NAMES[:1])
    assert "written as .v1_2" in cli("export", user.address, HOME / "maildir")
    create(user, NAMES[1:])
    with user.imap() as imap:
        assert imap.rename("Junk", "Unwanted")[0] == "OK"
    for form in ["maildir", "mbox"]:
        cli("export", user.address, HOME / form, "--format", form)
        paths = [str(path).lower() for path in (HOME / form).rglob("*")]
        assert len(set(paths)) == len(paths)
    assert [message["subject"] for message in mailbox.Maildir(HOME / "maildir").get_folder("v1_2")] == ["0"]
    archive = shutil.make_archive(HOME / "archive", "zip", HOME, "mbox")
    expected = {**user.subjects(), "Junk": []}
    for number, (form, path) in enumerate([("maildir", HOME / "maildir"), ("mbox", HOME / "mbox"), ("mbox", archive)]):
        copy = User(f"copy{number}")
        cli("import", form, copy.address, path)
        assert copy.subjects() == expected, (path, copy.subjects())
    (HOME / "mbox/mailnode-folders.json").write_text('{"../out.mbox": "a"}')
    assert "not a path within" in cli("export", user.address, HOME / "mbox", "--format", "mbox", code=2)


def a_missing_folder_is_not_an_empty_one(user):
    assert user.http(f"/export/{user.id}/{user.folders()['Trash']}/x") == (200, b"")
    assert [user.http(f"/export/{user.id}/{folder}/x")[0] for folder in ["Fffff", "nonsense"]] == [404, 404]


def attachments_of_a_message_and_of_an_attached_one(user):
    files = {f"{number}.bin": bytes([number]) * number * 999 for number in range(12)}
    inner, outer = EmailMessage(), EmailMessage()
    for message in [inner, outer]:
        message["Subject"] = "files"
        for name, content in files.items():
            message.add_attachment(content, "application", "octet-stream", filename=name)
    outer.add_attachment(inner)
    email = user.store("INBOX", outer.as_bytes())
    for key in [email, user.call("Email/get", ids=[email])["list"][0]["attachments"][-1]["blobId"]]:
        archive = zipfile.ZipFile(io.BytesIO(user.http(f"/message/{user.id}/{key}/attachments.zip")[1]))
        assert {name: archive.read(name) for name in files} == files


def pages_of_contacts_follow_account_order_and_state():
    def add(user, *names):
        cards = {name: {"uid": name, "name": {"components": [{"kind": "given", "value": name}]}} for name in names}
        user.call("ContactCard/set", create=cards)

    def page(user, ascending=True, **more):
        sort = [{"property": "name/given", "isAscending": ascending}]
        ids = user.call("ContactCard/query", sort=sort, limit=2, **more)["ids"]
        return "".join(card["uid"] for card in user.call("ContactCard/get", ids=ids)["list"])

    one, other = User("one"), User("other")
    add(one, *"bcd")
    add(other, *"xyz")
    pages = [page(one), page(one, position=2), page(one, False), page(one, filter={"uid": "c"}), page(other)]
    assert pages == ["bc", "d", "dc", "c", "xy"], pages
    add(one, "a")
    assert page(one) == "ab"
    status, text = one.http("/contacts.vcf", "BEGIN:VCARD\nEND:VCARD\n" * 20_001, "text/vcard")
    assert (status, b"20000 contacts" in text) == (413, True), text


OWNER = User("owner")
folders_come_back(OWNER)
a_missing_folder_is_not_an_empty_one(OWNER)
attachments_of_a_message_and_of_an_attached_one(OWNER)
pages_of_contacts_follow_account_order_and_state()
print("done")
