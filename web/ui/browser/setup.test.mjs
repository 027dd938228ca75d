// The page of a password link and the details for mail programs, in a real browser against a real node.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, before, test } from "node:test";
import { LONG, PASSWORD, start } from "./harness.mjs";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
const NEW = "lanterns by the quay";

let world;
before(async () => (world = await start()));
after(() => world?.stop());

async function assertAccessible(page) {
  await page.evaluate(axe);
  const { violations } = await page.evaluate(() => window.axe.run(document));
  assert.deepEqual(
    violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`),
    [],
  );
}

const newLink = () =>
  `${world.base}/${new URL(world.run("account", "password-link", "bob@example.org").stdout).hash}`;

async function choose(page, password, again = password) {
  const fields = page.locator("[autocomplete=new-password]");
  await fields.first().fill(password);
  await fields.last().fill(again);
  await page.locator("[type=submit]").click();
}

test("a link survives reloads and mistakes, sets the password once, and is in no URL or header", async () => {
  const link = newLink();
  const page = await world.browser.newPage({ locale: "en-GB", serviceWorkers: "block" });
  const sent = [];
  page.on("request", (request) => sent.push(request.url(), ...Object.values(request.headers())));
  await page.goto(link);
  assert.equal(await page.getByLabel("Email address").inputValue(), "bob@example.org");
  await page.reload();
  await choose(page, NEW, "something else");
  await page.getByText("The new passwords are not the same.").waitFor();
  await choose(page, "password");
  await page.getByText("This password is too common.").waitFor();
  await assertAccessible(page);
  await choose(page, NEW);
  await page.getByRole("heading", { name: "Password saved" }).waitFor();
  await assertAccessible(page);

  await page.getByRole("button", { name: "Go to login" }).click();
  await page.getByLabel("Email address").fill("bob@example.org");
  await page.getByLabel("Password").fill(NEW);
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "New message" }).waitFor();
  await page.goto(link);
  await page.getByRole("heading", { name: "This link is not valid" }).waitFor();
  await assertAccessible(page);
  assert.deepEqual(
    sent.filter((text) => text.includes(link.split("/").at(-1))),
    [],
  );
});

test("the page is German on a dark phone, and recovers from a node that does not answer", LONG, async () => {
  const viewport = { width: 360, height: 740 };
  const page = await world.browser.newPage({
    locale: "de-DE",
    colorScheme: "dark",
    viewport,
    serviceWorkers: "block",
  });
  await page.route("**/password-link/check", (route) => route.abort(), { times: 1 });
  await page.goto(`${newLink()}.`);
  await page.getByText("Der Link kann gerade nicht geprüft werden.").waitFor();
  await page.getByRole("button").click();
  await choose(page, "kurz");
  await page.getByText("Dieses Passwort ist zu kurz.").waitFor();
  await assertAccessible(page);
});

test("a device gets the node's addresses, one app password for all, and the profile", async () => {
  const page = await world.open(await world.context());
  await page.goto(`${world.base}/#/settings/security`);
  await page.getByRole("button", { name: "Connect a device" }).click();
  await page.getByText(/^https:\/\/.*\/dav\/$/).waitFor();
  await page.getByRole("button", { name: "New app password" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill("Phone");
  await dialog.locator("[type=password]").fill(PASSWORD);
  await dialog.getByRole("button", { name: "Create" }).click();
  const authorization = `Basic ${btoa(`ann@example.org:${await dialog.locator("code").textContent()}`)}`;
  await dialog.getByRole("button", { name: "Done" }).click();
  const node = `https://${world.listeners.find(({ name }) => name === "https").address}`;
  const dav = ["calendars/ann@example.org/calendar/", "addressbooks/ann@example.org/contacts/"];
  for (const path of ["/jmap/session", ...dav.map((collection) => `/dav/${collection}`)])
    assert.equal((await fetch(node + path, { headers: { authorization } })).status, 200, path);
  for (const [listener, tls] of Object.entries({ imaps: "SSL/TLS", submission: "STARTTLS" })) {
    const port = world.listeners.find(({ name }) => name === listener).address.split(":")[1];
    await page.getByText(`port ${port} with ${tls}`).waitFor();
  }
  await assertAccessible(page);
  const downloaded = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download profile" }).click();
  const profile = await downloaded;
  assert.equal(profile.suggestedFilename(), "mail.mobileconfig");
  assert.match(readFileSync(await profile.path(), "utf8"), /EmailAddress<\/key><string>ann@example.org</);
});
