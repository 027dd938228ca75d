// The address book in a real browser against a real node.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, before, beforeEach, test } from "node:test";
import { VCARDS } from "../dev/vcards.mjs";
import { LONG, start, untilEqual } from "./harness.mjs";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
let world, context, page;
before(async () => (world = await start()));
after(() => world?.stop());
beforeEach(async () => {
  await context?.close();
  context = await world.context();
  await world.clear("ContactCard");
  page = await world.open(context);
});

const press = (name) => page.getByRole("button", { name, exact: true }).click();
const row = (name) => page.locator(".list-pane li", { hasText: name });
const openBook = () => page.getByRole("link", { name: "Contacts" }).click();
const cards = async () => (await world.ann(["ContactCard/get", { ids: null }]))[0].list;

async function violations() {
  await page.evaluate(axe);
  const { violations } = await page.evaluate(() => window.axe.run(document));
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0].target}`);
}

test("a contact is written, changed, found, deleted and brought back", async () => {
  await openBook();
  await page.getByText("No contacts yet").waitFor();
  assert.deepEqual(await violations(), []);
  await page.getByRole("button", { name: "New contact" }).first().click();
  await page.getByLabel("First name").fill("Ann");
  await page.getByLabel("Last name").fill("Lee");
  await page.getByRole("textbox", { name: "Email" }).fill("ann.lee@mail.example");
  await page.getByLabel("Day").fill("3");
  await page.getByLabel("Month").selectOption({ label: "May" });
  assert.deepEqual(await violations(), []);
  await press("Save");
  await page.getByRole("heading", { name: "Ann Lee" }).waitFor();
  await page.getByText("3 May").waitFor();
  assert.deepEqual(await violations(), []);
  await press("Edit contact");
  await page.getByLabel("Company").fill("Harbour");
  await press("Save");
  await page.locator("article").getByText("Harbour").waitFor();
  await page.getByRole("searchbox", { name: "Search contacts" }).fill("zebra");
  await page.getByText("Nothing found").waitFor();
  await page.getByRole("searchbox", { name: "Search contacts" }).fill("harb lee");
  await row("Ann Lee").waitFor();
  const [before] = await cards();
  await press("Delete contact");
  await row("Ann Lee").waitFor({ state: "detached" });
  await press("Undo");
  await page.getByRole("heading", { name: "Ann Lee" }).waitFor();
  await untilEqual(cards, [before]);
});

test("a contact that another program adds appears by itself", LONG, async () => {
  await openBook();
  await page.getByText("No contacts yet").waitFor();
  await world.ann(["ContactCard/set", { create: { card: { name: { full: "Live Wire" } } } }]);
  await row("Live Wire").waitFor();
});

test("a form that was left can be continued", LONG, async () => {
  await openBook();
  // An empty book offers it twice.
  await page.getByRole("button", { name: "New contact", exact: true }).first().click();
  await page.getByLabel("First name").fill("Half");
  await page.getByRole("navigation", { name: "Apps" }).getByRole("link", { name: "Mail" }).click();
  await press("Continue editing");
  await page.getByLabel("First name").waitFor();
  assert.equal(await page.getByLabel("First name").inputValue(), "Half");
});

test("a file is imported but for its broken cards, and exported", async () => {
  const hostile = '<img src=x onerror="document.title=1">';
  const file = [
    `BEGIN:VCARD\nVERSION:3.0\nFN:${hostile}\nEMAIL:bo@mail.example\nEND:VCARD`,
    "BEGIN:VCARD\nVERSION:3.0\nFN:Broken",
    "BEGIN:VCARD\nVERSION:3.0\nFN:Bea\nEND:VCARD\n",
  ].join("\n");
  const upload = { name: "people.vcf", mimeType: "text/vcard", buffer: Buffer.from(file) };
  await openBook();
  await page.locator("input[type=file]").setInputFiles(upload);
  await page.getByText("2 contacts added").waitFor();
  await page.getByText("Number 2 in the file: it is cut off").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Done" }).click();
  await row(hostile).click();
  await page.getByRole("heading", { name: hostile }).waitFor();
  assert.equal(await page.title(), "Contacts");
  const downloading = page.waitForEvent("download");
  await press("Import and export");
  await page.getByRole("menuitem", { name: "Export for other programs" }).click();
  const text = readFileSync(await (await downloading).path(), "utf8");
  assert.equal(text.match(/^END:VCARD/gm).length, 2);
});

test("a sender becomes a contact, whom the composer knows", LONG, async () => {
  const [{ list }] = await world.ann(["Mailbox/get", {}]);
  const email = {
    mailboxIds: { [list.find(({ role }) => role === "inbox").id]: true },
    from: [{ name: "Zoe Quill", email: "zoe@mail.example" }],
    subject: "Hello",
    textBody: [{ partId: "1", type: "text/plain" }],
    bodyValues: { 1: { value: "Hello" } },
  };
  await world.ann(["Email/set", { create: { email } }]);
  await row("Hello").getByRole("link").click();
  await page.getByRole("button", { name: "More" }).first().click();
  await page.getByRole("menuitem", { name: "Add sender to contacts" }).click();
  await page.getByText("Zoe Quill added to contacts").waitFor();
  await press("Show");
  await page.getByRole("heading", { name: "Zoe Quill" }).waitFor();
  await press("Write a message");
  await page.getByLabel("Message text").waitFor();
  await page.getByText("Zoe Quill").last().waitFor();
  assert.equal((await cards()).length, 1);
});

/** A message for Ann with a file of vCards. */
function withCards(header, cards) {
  const file = ["Content-Type: text/x-vcard; name=people.vcf", "Content-Transfer-Encoding: base64"];
  const parts = [
    "--b",
    "",
    "Hello",
    "--b",
    ...file,
    "",
    Buffer.from(cards, "latin1").toString("base64"),
    "--b--",
  ];
  return ["INBOX", [...header, "Content-Type: multipart/mixed; boundary=b", "", ...parts, ""].join("\r\n")];
}

test("a sender's card copies the address and adds the contact, whom an attached vCard does not repeat", async () => {
  const dialog = page.getByRole("dialog");
  const from = "From: Kate Bell <kate@mail.example>";
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await world.imap(
    ["INBOX", "From: mary.kate@mail.example\r\nSubject: Namesake\r\n\r\nHello"],
    ["INBOX", `${from}\r\nSubject: Regatta\r\n\r\nHello`],
    withCards(
      [from, "To: ann+club@example.org", "Subject: Crew"],
      `${Object.values(VCARDS).join("")}BEGIN:VCARD\r\nFN:Half`,
    ),
  );
  await row("Crew").getByRole("link").click();
  await page.getByRole("button", { name: "me (ann+club@example.org)" }).waitFor();
  await page.locator("article .address").click({ clickCount: 3 });
  assert.match(await page.evaluate(() => String(getSelection())), /kate@mail\.example/);

  await press("Kate Bell");
  await press("Copy address");
  await untilEqual(() => page.evaluate(() => navigator.clipboard.readText()), "kate@mail.example");
  await press("Add to contacts");
  await dialog.getByRole("button", { name: "Show contact" }).waitFor();
  await untilEqual(
    () =>
      dialog
        .locator("li bdi")
        .allInnerTexts()
        .then((all) => all.sort()),
    ["Crew", "Regatta"],
  );
  assert.deepEqual(await violations(), []);
  const url = page.url();
  await page.goBack();
  await dialog.waitFor({ state: "detached" });
  assert.equal(page.url(), url, "Back closes only the card");

  await page.getByRole("link", { name: "Add to contacts" }).click();
  await dialog.getByText("Seems to be in your contacts already: Kate Bell").waitFor();
  await dialog.getByText("Cannot be added: it is cut off").waitFor();
  await press("Add 4 contacts");
  await dialog.getByText("4 contacts added").waitFor();
  const written = ({ name }) => name.full ?? name.components.map(({ value }) => value).join(" ");
  const names = (await cards()).map(written).sort();
  assert.deepEqual(names, ["Bea Lund", "Jörg Müller", "Kate Bell", "René Roy", "Аня Смирнова"]);
});

test("aliases and masks are me, and a card leads to mail and to the composer", LONG, async () => {
  const dialog = page.getByRole("dialog");
  world.run("alias", "add", "shop@example.org", "ann@example.org");
  await page.evaluate(() => (location.hash = "#/settings/masked"));
  await press("New masked address");
  await page.getByLabel("Note", { exact: true }).fill("Shoes");
  await page.keyboard.press("Enter");
  const mask = await dialog.locator("code").innerText();
  const shoes = "Shoes <help@shoes.example>";
  const reply = (from) => [
    "INBOX",
    `From: ${from}\r\nTo: ${shoes}\r\nSubject: Re: Boots\r\nReferences: <b@x>\r\n\r\nYes`,
  ];
  await world.imap(
    ["INBOX", `Delivered-To: ${mask}\r\nFrom: ${shoes}\r\nSubject: Boots\r\nMessage-ID: <b@x>\r\n\r\nHello`],
    ...[mask, "Ann <ann+club@example.org>", "shop@example.org"].map(reply),
    withCards([`From: ${shoes}`, "To: shop@example.org", "Subject: Damaged"], "no card"),
  );
  page = await world.open(context);
  await untilEqual(() => row("Boots").locator(".names").innerText(), "Shoes, me");
  await row("Boots").getByRole("link").click();
  await press(`me (${mask})`);
  await page.getByRole("dialog").getByText("Your masked address").waitFor();
  await page.goBack();
  await page.getByRole("dialog").waitFor({ state: "detached" });

  await row("Damaged").getByRole("link").click();
  await page.getByRole("button", { name: "me (shop@example.org)" }).waitFor();
  await page.getByRole("link", { name: "Add to contacts" }).click();
  await page.getByRole("alert").getByText("This file has no contacts").waitFor();
  await page.keyboard.press("Escape");
  await press("Shoes");
  await page.getByRole("dialog").getByRole("link", { name: "Boots" }).click();
  await page.getByRole("heading", { name: "Boots" }).waitFor();
  await row("Damaged").getByRole("link").click();
  await page.getByRole("heading", { name: "Damaged" }).waitFor();
  await press("Shoes");
  await press("Write");
  await page.getByLabel("Message text").waitFor();
});

test("a card ends with the login", LONG, async () => {
  await world.imap(["INBOX", "From: Una <una@mail.example>\r\nSubject: Private\r\n\r\nHello"]);
  await row("Private").getByRole("link").click();
  await press("Una");
  await page.getByRole("dialog").getByRole("link", { name: "Private" }).waitFor();
  const add = await page.getByRole("dialog").getByRole("button", { name: "Add to contacts" }).elementHandle();
  await context.clearCookies();
  // A request in the background may notice the end first, and remove the button.
  await add.evaluate((button) => button.click());
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await page.getByLabel("Password").waitFor();
});

test("a CSV file and groups are imported, and what does not fit is named", LONG, async () => {
  const upload = (name, text) =>
    page
      .locator("input[type=file]")
      .setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
  const done = () => page.getByRole("dialog").getByRole("button", { name: "Done" }).click();
  await openBook();
  await upload("outlook.csv", "First Name,Birthday,Hobby,Categories\nCarla,1/2/1990,Chess,Rowing\n");
  await page.getByText("Number 1 in the file: Birthday: 1/2/1990 (Carla)").waitFor();
  await page.getByText("These columns were added to the notes: Hobby").waitFor();
  await done();
  const cards = [
    "FN:Choir\nUID:g\nX-ADDRESSBOOKSERVER-KIND:group\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:d",
    "FN:Dora\nUID:d\nCATEGORIES:Rowing",
  ];
  await upload("apple.vcf", cards.map((card) => `BEGIN:VCARD\nVERSION:3.0\n${card}\nEND:VCARD\n`).join(""));
  await done();
  await row("Choir").click();
  await page.getByRole("button", { name: "Dora" }).click();
  await page.getByText("Rowing, Choir").waitFor();
});

test("an address book is made, filled, exported, renamed and deleted", async () => {
  const dialog = page.getByRole("dialog");
  const picker = page.locator(".list-pane").getByLabel("Address book", { exact: true });
  const choose = async (menu, item) => {
    await press(menu);
    await page.getByRole("menuitem", { name: item }).click();
  };
  const name = async (item, text) => {
    await choose("Manage address books", item);
    await dialog.getByRole("textbox").fill(text);
    await press("Save");
    await dialog.waitFor({ state: "detached" });
  };
  await world.ann(["ContactCard/set", { create: { card: { name: { full: "Old Friend" } } } }]);
  await openBook();
  await row("Old Friend").waitFor();
  await name("New address book", "Club");
  await page.getByText("No contacts yet").waitFor();
  const vcards = ["Cox", "Stroke"].map((name) => `BEGIN:VCARD\nVERSION:3.0\nFN:${name}\nEND:VCARD\n`);
  const upload = { name: "club.vcf", mimeType: "text/vcard", buffer: Buffer.from(vcards.join("")) };
  await page.locator("input[type=file]").setInputFiles(upload);
  await page
    .getByRole("dialog", { name: "Import into “Club”" })
    .getByRole("button", { name: "Done" })
    .click();
  await row("Cox").click();
  assert.deepEqual(await violations(), []);
  await press("Edit contact");
  await page.locator("form").getByLabel("Address book").selectOption({ label: "Contacts" });
  await press("Save");
  await row("Old Friend").waitFor();
  await picker.selectOption({ label: "Club" });
  const downloading = page.waitForEvent("download");
  await choose("Import and export", "Export for other programs");
  assert.deepEqual(readFileSync(await (await downloading).path(), "utf8").match(/^FN:\w+/gm), ["FN:Stroke"]);
  await name("Rename address book", "Rowing");
  await choose("Manage address books", "Delete address book");
  await page.getByRole("dialog", { name: "Delete “Rowing”?" }).getByText("1 contact is deleted").waitFor();
  await press("Delete");
  await row("Old Friend").waitFor();
  assert.deepEqual((await cards()).map((card) => card.name.full).sort(), ["Cox", "Old Friend"]);
});
