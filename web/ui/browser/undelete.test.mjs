// Recovering deleted mail in a real browser against a real node.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { LONG, start, untilEqual } from "./harness.mjs";

let world;
before(async () => (world = await start()));
after(() => world?.stop());

test("destroyed messages are listed, the latest first, and recovered one by one or all at once", async () => {
  const message = (subject) =>
    `From: =?utf-8?q?J=C3=BCrgen?= <j@example.net>\r\nSubject: ${subject}\r\n\r\ntext\r\n`;
  await world.imap(...Array.from({ length: 51 }, (_, number) => ["Archive", message(`Report ${number}`)]));
  await world.clear("Email");
  await world.imap(["INBOX (\\Flagged)", message("<b>Invoice</b>")]);
  await world.clear("Email");
  const count = async (filter) => (await world.ann(["Email/query", { filter }]))[0].ids.length;

  const page = await world.open(await world.context());
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const rows = page.getByRole("button", { name: /^Recover .*(Report|Invoice)/ });
  await page.getByRole("link", { name: "Trash" }).click();
  await page.getByRole("link", { name: "Recover deleted mail" }).click();
  await page.getByRole("heading", { name: "52 messages" }).waitFor();
  await page.getByText("Jürgen · Inbox").waitFor();
  assert.equal(await rows.first().getAttribute("aria-label"), "Recover <b>Invoice</b>");
  await press("Show more");
  await untilEqual(() => rows.count(), 52);

  await rows.first().click();
  await page.getByRole("heading", { name: "51 messages" }).waitFor();
  assert.deepEqual([await count({}), await count({ hasKeyword: "$flagged" })], [1, 1]);
  await page.getByLabel("Deleted", { exact: true }).selectOption("hour");
  await press("Recover all");
  await page.getByText("There is nothing to recover.").waitFor();
  assert.equal(await count({}), 52);
});

test("a destroyed contact is listed apart from mail, and recovered", LONG, async () => {
  const card = { addressBookIds: { contacts: true }, name: { full: "Zoe Berg" } };
  await world.ann(["ContactCard/set", { create: { card } }]);
  await world.clear("ContactCard");

  const page = await world.open(await world.context());
  await page.getByRole("link", { name: "Trash" }).click();
  await page.getByRole("link", { name: "Recover deleted mail" }).click();
  await page.getByText("There is nothing to recover.").waitFor();
  await page.getByLabel("Show", { exact: true }).selectOption("contacts");
  await page.getByRole("button", { name: "Recover Zoe Berg" }).click();
  await page.getByText("Recovered: 1").waitFor();
  assert.equal((await world.ann(["ContactCard/query", {}]))[0].ids.length, 1);
});
