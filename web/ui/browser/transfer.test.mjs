// Import and export of mail in a real browser against a real node.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, before, test } from "node:test";
import { arrive, LONG, start } from "./harness.mjs";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
let world, page;
before(async () => {
  world = await start();
  page = await world.open(await world.context());
});
after(() => world?.stop());

const press = (name) => page.getByRole("button", { name, exact: true }).click();
const dialog = () => page.getByRole("dialog");
const file = (name, lines) => ({ name, mimeType: "", buffer: Buffer.from(lines.join("\n")) });

/** Chooses files for a folder and returns what the dialog says in the end. */
async function importInto(folder, ...files) {
  await press(`Import and export: ${folder}`);
  const choosing = page.waitForEvent("filechooser");
  await page.getByRole("menuitem", { name: "Import mail files" }).click();
  await (await choosing).setFiles(files);
  await dialog().getByRole("button", { name: "Done" }).waitFor();
  const text = await dialog().getByRole("status").innerText();
  await page.evaluate(axe);
  const { violations } = await page.evaluate(() => window.axe.run(document));
  assert.deepEqual(
    violations.map(({ id }) => id),
    [],
  );
  await dialog().getByRole("button", { name: "Done" }).click();
  return text;
}

async function emailsOf(role) {
  const [{ list }] = await world.ann(["Mailbox/get", {}]);
  const inMailbox = list.find((mailbox) => (mailbox.role ?? mailbox.name) === role).id;
  const [, emails] = await world.ann(
    ["Email/query", { filter: { inMailbox }, sort: [{ property: "receivedAt" }] }],
    ["Email/get", { "#ids": { resultOf: "0", name: "Email/query", path: "/ids" } }],
  );
  return emails.list;
}

test("a folder of another program is imported, exported, and imported elsewhere without doubles", async () => {
  const mbox = file("Old mail", [
    "From bob@mail.example Sun Dec 20 19:01:02 2020",
    ...[
      "Status: RO",
      "X-Status: F",
      "From: bob@mail.example",
      "Subject: First",
      "",
      "",
      ">From me to you",
      "",
    ],
    "From - Mon Dec 21 19:01:02 2020",
    ...["X-Mozilla-Status: 0009", "Subject: Deleted", "", "Gone", ""],
    "From - Tue Dec 22 19:01:02 2020",
    ...["X-Mozilla-Status: 0000", "From: eve@mail.example", "Subject: <img src=x>", "", "New", ""],
  ]);
  await page.evaluate(() => (location.hash = "#/settings/folders"));
  // The response to the first attempt is lost.
  let isLost = false;
  await page.route("**/import/**", async (route) => {
    if (isLost) return route.continue();
    isLost = true;
    await arrive(route);
    await route.fulfill({ status: 502 });
  });
  const first = await importInto("Archive", mbox);
  assert.match(first, /1 message imported\s+1 message was in the folder already/);
  assert.match(first, /1 message was left out:\s+Line 10: deleted in Thunderbird$/);
  const archived = await emailsOf("archive");
  assert.deepEqual(
    archived.map(({ subject, receivedAt, keywords }) => [subject, receivedAt, Object.keys(keywords).sort()]),
    [
      ["First", "2020-12-20T19:01:02Z", ["$flagged", "$seen"]],
      ["<img src=x>", "2020-12-22T19:01:02Z", []],
    ],
  );

  await press("Import and export: Archive");
  const downloading = page.waitForEvent("download");
  await page.getByRole("menuitem", { name: "Export as mbox file" }).click();
  const download = await downloading;
  assert.equal(download.suggestedFilename(), "Archive.mbox");
  const exported = readFileSync(await download.path(), "utf8");
  assert.match(exported, /^From bob@mail\.example Sun Dec 20 19:01:02 2020\nStatus: RO\nX-Status: F\n/);
  assert.match(exported, /\n\n>From me to you\n\nFrom eve@/);

  const eml = file("letter.eml", ["From: bob@mail.example", "Subject: Letter", "", "Hello"]);
  const again = file("Archive.mbox", [exported]);
  assert.match(await importInto("Inbox", again, eml), /^3 messages imported$/);
  assert.match(await importInto("Inbox", again), /2 messages were in the folder already/);
  const ids = (emails) => emails.map(({ id }) => id);
  assert.deepEqual(ids(await emailsOf("archive")), ids(archived));
  assert.equal((await emailsOf("inbox")).length, 3);
});

const takeout = (labels, subject, body = "Text") => [
  "From 1669160939957813740@xxx Thu Jun 11 00:38:38 +0000 2020",
  ...["X-GM-THRID: 1", `X-Gmail-Labels: ${labels}`, `Subject: ${subject}`, "", body, ""],
];
const LONG_TEXT = "a line of text\n".repeat(150_000);

test("Gmail's labels become folders, in a file of several windows", LONG, async () => {
  const mbox = file("All mail.mbox", [
    ...takeout('Opened,Starred,Important,"Work/Plans, old"', "Plan", `${LONG_TEXT}\nFrom 9:30 on I am in.`),
    ...takeout("Spam,Unread,IMAP_<b>a b</b>", "Offer"),
  ]);
  const text = await importInto("Inbox", mbox, file("takeout.zip", ["PK\x03\x04"]));
  assert.match(text, /^2 messages imported\s+2 problems:/);
  assert.match(text, /line 150009: the keyword \W?<b>a b<\/b>/);
  assert.match(text, /this is an archive/);
  const state = async (folder) =>
    (await emailsOf(folder)).map(({ subject, size, keywords }) => [
      subject,
      size,
      Object.keys(keywords).sort(),
    ]);
  assert.deepEqual(await state("Plans, old"), [["Plan", 2_400_042, ["$flagged", "$important", "$seen"]]]);
  assert.deepEqual(await state("junk"), [["Offer", 24, []]]);
});

test("an import shows its progress, is cancelled, and is completed later", LONG, async () => {
  const mbox = file("Sent.mbox", [...takeout("Sent", "Short"), ...takeout("Sent", "Long", LONG_TEXT)]);
  let hold;
  const held = new Promise((done) => (hold = done));
  let windows = 0;
  await page.route("**/mbox/scan*", (route) => (++windows === 2 ? hold() : route.continue()));
  await press("Import and export: Inbox");
  const choosing = page.waitForEvent("filechooser");
  await page.getByRole("menuitem", { name: "Import mail files" }).click();
  await (await choosing).setFiles(mbox);
  await held;
  const share = await page.locator("dialog progress").evaluate((bar) => bar.value);
  assert.ok(share > 0 && share < 1, String(share));
  const aborted = page.waitForEvent("requestfailed", (request) => request.url().includes("/mbox/scan"));
  await press("Cancel");
  await aborted;
  assert.match(
    await importInto("Inbox", mbox),
    /^1 message imported\s+1 message was in the folder already.$/,
  );
});
