"""Headless Thunderbird finds the first calendar and address book, and syncs changes of its own and of another device.

It accepts any certificate and resolves no names, so the URL must name `localhost`.
"""

import contextlib
import json
import os
import subprocess
import tempfile
from pathlib import Path

from common import TIMEOUT_S, Server, card, event, options, title, wait_for
from marionette_driver.marionette import Marionette

PREFERENCES = {
    # It writes the port that it gets into the profile.
    "marionette.port": 0,
    # These keep it from reaching anything but the server.
    "network.dns.disabled": True,
    "network.proxy.type": 0,
    "network.connectivity-service.enabled": False,
    "network.captive-portal-service.enabled": False,
    "mailnews.start_page.enabled": False,
    # It would stop syncing on a machine without a network.
    "network.manage-offline-status": False,
    "offline.autoDetect": False,
    # Marionette turns this off, and a calendar then asks for its password.
    "signon.rememberSignons": True,
    "mail.provider.suppress_dialog_on_startup": True,
    "mail.shell.checkDefaultClient": False,
}
CALL = """
const [folder, name, values, done] = arguments;
const resources = Services.io.getProtocolHandler("resource").QueryInterface(Ci.nsIResProtocolHandler);
resources.setSubstitution("dav-tests", Services.io.newURI(folder));
ChromeUtils.importESModule("resource://dav-tests/in_thunderbird.mjs")[name](...values).then(
  (value) => done({ value }),
  (error) => done({ error: `${error}\\n${error?.stack}` }),
);
"""


@contextlib.contextmanager
def thunderbird():
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        lines = (f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in PREFERENCES.items())
        Path(folder, "user.js").write_text("".join(lines))
        command = ["thunderbird", "--headless", "--marionette", "--remote-allow-system-access", "--profile", folder]
        process = subprocess.Popen(command, env=os.environ | {"HOME": folder})
        try:
            port = Path(folder, "MarionetteActivePort")
            wait_for(lambda: port.exists() and port.stat().st_size > 0, True)
            marionette = Marionette(port=int(port.read_text()))
            marionette.start_session({"acceptInsecureCerts": True})
            marionette.set_context("chrome")
            marionette.timeout.script = TIMEOUT_S
            yield marionette
        finally:
            process.kill()
            process.wait()


def check(marionette, given):
    def call(name, *values):
        folder = Path(__file__).resolve().parent.as_uri() + "/"
        result = marionette.execute_async_script(CALL, [folder, name, values])
        assert "error" not in result, result["error"]
        return result.get("value")

    def everywhere(*titles):
        wait_for(lambda: call("titles"), [list(titles)] * 2)
        wait_for(lambda: [stored(url) for url in (calendar, book)], [list(titles)] * 2)

    def stored(url):
        return sorted(title(server.request("GET", member)) for member in server.members(url))

    def put(name):
        server.put(f"{calendar}other.ics", event("other", name, "RRULE:FREQ=WEEKLY"))
        server.put(f"{book}other.vcf", card("other", name))

    server = Server(given.user, given.password)
    # The certificate is for the name.
    found = call("connect", given.url.replace("//localhost:", "//127.0.0.1:"), given.user, given.password)
    calendar, book = (url.replace("//127.0.0.1:", "//localhost:") for url in found)
    put("Other")
    everywhere("Other")
    call("add", event("own", "Own"), "Own")
    everywhere("Other", "Own")
    call("rename", "Own", "Renamed")
    everywhere("Other", "Renamed")
    put("Changed")
    everywhere("Changed", "Renamed")
    call("remove", "Renamed")
    everywhere("Changed")
    for member in server.members(calendar) + server.members(book):
        server.request("DELETE", member)
    everywhere()


def main():
    given = options(__doc__).parse_args()
    with thunderbird() as marionette:
        check(marionette, given)


if __name__ == "__main__":
    main()
