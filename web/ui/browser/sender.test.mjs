// The sender and recipients of replies, answered marks, images in the text, `mailto:` links and the time to undo.
import assert from "node:assert/strict";
import { after, before, beforeEach, test } from "node:test";
import { inspect, watch } from "./console.mjs";
import { caller, LONG, start, until, untilEqual } from "./harness.mjs";

let world, context, page;
before(async () => {
  world = await start();
  world.run("account", "add", "eve@example.org", "--password-stdin");
  world.run("alias", "add", "shop@example.org", "ann@example.org");
});
after(() => world?.stop());
beforeEach(async () => {
  await context?.close();
  context = await world.context();
  await world.clear("Email");
  page = await world.open(context);
  watch(page);
});

const button = (name) => page.getByRole("button", { name, exact: true }).last();
const folder = (name) => page.getByRole("navigation").getByRole("link", { name });
const row = () => page.locator(".list-pane li a").first();
const text = () => page.getByLabel("Message text");
const from = () => page.locator(".window").getByLabel("From", { exact: true });
const shownSender = () => from().evaluate((select) => select.selectedOptions[0]?.text.match(/[\w+]+@/)?.[0]);
const addresses = (list) => (list ?? []).map(({ email }) => email.replace("@example.org", ""));
const LETTER = "From: eve@example.org\r\nSubject: Plan\r\nMessage-ID: <plan@example.org>\r\n";

async function mailbox(name, call = world.ann) {
  const [{ list }] = await call(["Mailbox/get", {}]);
  return list.find((each) => each.name === name).id;
}

async function emails(name) {
  const [, { list }] = await world.ann(
    ["Email/query", { filter: { inMailbox: await mailbox(name) } }],
    ["Email/get", { "#ids": { resultOf: "0", name: "Email/query", path: "/ids" }, fetchAllBodyValues: true }],
  );
  return list;
}

async function send() {
  await button("Send").click();
  return until("it is sent", async () => (await emails("Sent"))[0]);
}

/** Eve sends through the node, so that delivery records the envelope. */
async function deliver(recipient, fields) {
  const eve = caller(process.env.MAILNODE, "eve");
  const draft = {
    mailboxIds: { [await mailbox("Drafts", eve)]: true },
    from: [{ email: "eve@example.org" }],
    subject: "Plan",
    textBody: [{ partId: "text", type: "text/plain" }],
    bodyValues: { text: { value: "Hello" } },
    ...fields,
  };
  const envelope = { mailFrom: { email: "eve@example.org" }, rcptTo: [{ email: recipient }] };
  await eve(
    ["Email/set", { create: { draft } }],
    ["EmailSubmission/set", { create: { send: { emailId: "#draft", identityId: "own", envelope } } }],
  );
}

const picture = async (width, height) => ({
  name: "picture.png",
  mimeType: "image/png",
  buffer: Buffer.from(
    await page.evaluate(
      (size) => Object.assign(document.createElement("canvas"), size).toDataURL().split(",")[1],
      { width, height },
    ),
    "base64",
  ),
});

test("a list's mail to an alias is answered from the alias, also after the draft was closed", async () => {
  await deliver("shop@example.org", {
    to: [{ email: "dev@example.net" }],
    "header:List-Post:asURLs": ["mailto:dev@example.net"],
    "header:Delivered-To:asText": "ann+forged@example.org",
  });
  await row().click();
  await button("Reply to list").click();
  await untilEqual(shownSender, "shop@");
  await text().fill("Yes");
  await until("it is saved", async () => (await emails("Drafts"))[0]);
  await text().press("Escape");
  await page.getByText("Draft saved").first().waitFor();
  await button("Continue writing").click();
  await untilEqual(shownSender, "shop@");
  await from().selectOption({ label: "Another address…" });
  const address = page.getByRole("dialog", { name: "Send from another address" }).getByRole("textbox");
  await address.fill("eve@example.org");
  await button("Apply").click();
  await page.getByText("does not belong to your account").waitFor();
  await inspect(page, "sender-other");
  await address.fill("shop+dev@example.org");
  await button("Apply").click();
  await untilEqual(shownSender, "shop+dev@");
  const sent = await send();
  assert.deepEqual([sent.from, sent.to, sent.cc].map(addresses), [["shop+dev"], ["dev@example.net"], []]);
});

const store = (header) => world.imap(["INBOX", `${header}\r\nHello\r\n`]);

test("a contact form is answered to the customer, and can be edited as new", LONG, async () => {
  await store(
    "From: Website <ann@example.org>\r\nTo: ann@example.org\r\nReply-To: eve@example.org\r\nSubject: Form\r\n",
  );
  await row().click();
  await button("Reply").click();
  await text().fill("Thanks");
  assert.deepEqual(addresses((await send()).to), ["eve"]);
  await page.locator("[data-reader] article").first().getByRole("button", { name: "More" }).click();
  await page.getByRole("menu").getByText("Edit as new").click();
  await untilEqual(() => page.getByRole("dialog").getByLabel("Subject").inputValue(), "Form");
});

test("the answered mark follows a reply that is sent from Drafts and taken back", LONG, async () => {
  const isAnswered = async () => (await emails("Inbox"))[0].keywords.$answered ?? false;
  await store(`${LETTER}To: ann@example.org\r\n`);
  const draft = {
    mailboxIds: { [await mailbox("Drafts")]: true },
    keywords: { $draft: true },
    ...{ from: [{ email: "ann@example.org" }], to: [{ email: "eve@example.org" }] },
    ...{ subject: "Re: Plan", inReplyTo: ["plan@example.org"], references: ["plan@example.org"] },
    textBody: [{ partId: "text", type: "text/plain" }],
    bodyValues: { text: { value: "Yes" } },
  };
  await world.ann(["Email/set", { create: { draft } }]);
  await folder("Drafts").click();
  await page.locator(".list-pane li a", { hasText: "Yes" }).click();
  await text().or(button("Continue writing")).first().click();
  await button("Send later").click();
  await page
    .getByRole("dialog")
    .getByRole("button", { name: /^Tomorrow/ })
    .first()
    .click();
  await untilEqual(isAnswered, true);
  await page.reload();
  await folder("Sent").click();
  await row().click();
  await button("Cancel sending").click();
  await untilEqual(isAnswered, false);
});

test("a mailto link opens a message; its logo leaves as a part, its photo as shown, and without a hold", async () => {
  await page.goto(`${world.base}/#/settings/general`);
  await page.getByLabel("Undo sending").selectOption("Off");
  await page.goto(`${world.base}/#/settings/identities`);
  await page.getByRole("button", { name: /^Edit.*ann@example.org/ }).click();
  await page
    .getByRole("dialog")
    .locator("input[type=file]")
    .setInputFiles(await picture(1200, 400));
  await page.getByRole("dialog").locator("img[width='300']").waitFor();
  await button("Save").click();
  await page.getByRole("dialog").waitFor({ state: "detached" });

  await page.goto("about:blank");
  await page.goto(`${world.base}/#/mailto/${encodeURIComponent("mailto:eve+a@example.org?subject=A%26B")}`);
  await text().locator(".signature img").waitFor();
  assert.equal(new URL(page.url()).hash, "#/mail/inbox");
  await page
    .getByRole("toolbar")
    .locator("input[type=file]")
    .setInputFiles(await picture(4000, 3000));
  const width = await text().locator("img[data-cid][width]").getAttribute("width");
  assert.ok(Number(width) < 1000);
  const sent = await send();
  const html = sent.bodyValues[sent.htmlBody[0].partId].value;
  assert.deepEqual([addresses(sent.to), sent.subject], [["eve+a"], "A&B"]);
  assert.doesNotMatch(html, /data:/);
  assert.ok(html.includes(`width="${width}"`));
  assert.deepEqual(
    sent.attachments.map(({ cid }) => html.includes(`cid:${cid}`)),
    [true, true],
  );
  const [, { list }] = await world.ann(
    ["EmailSubmission/query", { filter: { emailIds: [sent.id] } }],
    ["EmailSubmission/get", { "#ids": { resultOf: "0", name: "EmailSubmission/query", path: "/ids" } }],
  );
  assert.ok(!list[0].envelope.mailFrom.parameters?.HOLDFOR);
});
