// Invitations, winmail.dat and missing folders in Bob's account, as Ann sees them in a real browser.
// long: .ci/full browser
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { caller, PASSWORD, start, until, untilEqual } from "./harness.mjs";
import { emails, MESSAGES } from "./messages.mjs";

const READ = { mayReadItems: true, maySetSeen: true };
const WRITE = { ...READ, mayAddItems: true, mayRemoveItems: true, maySetKeywords: true };
let world, context, page, url, bob, accountId, folders;

before(async () => {
  world = await start();
  url = `https://${world.listeners.find(({ name }) => name === "https").address}`;
  bob = caller(url, "bob");
  const create = { read: { name: "Read" }, write: { name: "Write" } };
  [{ accountId, created: folders }] = await bob(["Mailbox/set", { create }]);
  for (const [{ id }, rights] of [
    [folders.read, READ],
    [folders.write, WRITE],
  ])
    await bob(["Mailbox/set", { update: { [id]: { "shareWith/ann@example.org": rights } } }]);
});
after(() => world?.stop());

const button = (name) => page.getByRole("button", { name, exact: true });
const shows = (text) => page.getByText(text).waitFor();
const keywords = async (id) => Object.keys((await bob(["Email/get", { ids: [id] }]))[0].list[0].keywords);
const sent = (subject) =>
  until("the message is sent", async () => (await emails(world, { subject, notKeyword: "$draft" }))[0]);

/** Gives Bob a message, and opens it in a new browser. Returns its id. */
async function open(folder, body, list = `mail/${folder.id}`) {
  const email = encodeURIComponent(JSON.stringify({ mailboxIds: { [folder.id]: true } }));
  const headers = {
    authorization: `Basic ${btoa(`bob@example.org:${PASSWORD}`)}`,
    "content-type": "message/rfc822",
  };
  const response = await fetch(`${url}/import/${accountId}?email=${email}`, {
    method: "POST",
    headers,
    body,
  });
  const { id } = await response.json();
  // The same browser would resume a send that the last test cut off, with an Undo of its own.
  await context?.close();
  context = await world.context();
  page = await context.newPage();
  await page.goto(`${world.base}/?account=${accountId}#/${list}/${id}`);
  await page.locator("[data-reader] article").first().waitFor();
  return id;
}

const invitation = (title, organiser = "bob+organiser@example.org") =>
  String(MESSAGES.get("outlook-invitation"))
    .replaceAll(/Budget.*/g, title)
    .replace(/^Message-ID: .*/im, `Message-ID: <${title}@example.org>`)
    .replaceAll("ann@example.org", "bob@example.org")
    .replaceAll("bob@partner.example", organiser);

/** Returns the attendee that the answer names. */
async function accept(title) {
  await button("Accept").click();
  await button("Undo").waitFor();
  const texts = Object.values((await sent(title)).bodyValues).map(({ value }) => value);
  return /PARTSTAT=ACCEPTED.*mailto:(\S+)/.exec(texts.join("\n"))[1];
}

test("a reader sees, downloads and forwards the content of winmail.dat", async () => {
  const name = "Quartalsübersicht für das Büro.pdf";
  await open(folders.read, MESSAGES.get("outlook-winmail"));
  const chart = page.locator("article iframe").first().contentFrame().getByAltText("Chart");
  await until("the picture", () => chart.evaluate(({ naturalWidth }) => naturalWidth));
  await shows("Café Да");
  const pdf = await page.getByTitle(name).evaluate(async ({ href }) => (await fetch(href)).text());
  assert.match(pdf, /^%PDF/);
  await button("Forward").click();
  await page.getByRole("combobox", { name: "To", exact: true }).fill("bob@example.org");
  await page.keyboard.press("Enter");
  await button("Send").click();
  const { leaves } = await sent("Figures");
  const files = leaves.filter(({ type }) => !type.startsWith("text/"));
  assert.deepEqual(files.map((file) => file.name ?? file.type).sort(), [
    name,
    "image001.png",
    "message/rfc822",
  ]);
  const [{ accountId: own }] = await world.ann(["Email/get", { ids: [] }]);
  const copy = `/jmap/download/${own}/${files.find((file) => file.name === name).blobId}/file`;
  assert.equal(await page.evaluate(async (path) => (await fetch(path)).text(), copy), pdf);
});

test("an answer in the guest's own name says so, and does not count as the owner's", async () => {
  const id = await open(folders.write, invitation("Picnic"));
  const [attendee] = await Promise.all([accept("Picnic"), shows("You may not send as bob@example.org")]);
  assert.equal(attendee, "ann@example.org");
  assert.deepEqual(await keywords(id), []);
});

test("an answer as the shared address is remembered until it is undone", async () => {
  world.run("account", "send-as", "add", "ann@example.org", "bob@example.org");
  const id = await open(folders.write, invitation("Audit"));
  assert.equal(await accept("Audit"), "bob@example.org");
  assert.deepEqual(await keywords(id), ["rsvp-accepted"]);
  await button("Undo").click();
  await untilEqual(() => keywords(id), []);
});

test("a search result from a read-only folder is answered without a mark", async () => {
  const id = await open(folders.read, invitation("Review"), "search/Review");
  assert.equal(await accept("Review"), "bob@example.org");
  assert.deepEqual(await keywords(id), []);
});

test("the owner's own invitation offers no answers", async () => {
  await open(folders.write, invitation("Party", "bob@example.org"));
  await page.getByRole("region", { name: "Event" }).waitFor();
  assert.equal(await button("Accept").count(), 0);
});

test("keys for a folder that is not shared say so", async () => {
  await open(folders.write, "Subject: Keys\r\n\r\nHello\r\n");
  for (const [keys, folder] of Object.entries({ e: "Archive", "!": "Junk", gt: "Sent" })) {
    await page.keyboard.type(keys);
    await shows(`The folder “${folder}” is not shared with you.`);
  }
});
