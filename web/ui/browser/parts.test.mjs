// Nothing in a message is hidden or destroyed (I17): mail as other programs write it is read, answered, forwarded and edited.
import assert from "node:assert/strict";
import { after, before, beforeEach, test } from "node:test";
import { message } from "../../../tests/mail/generator.mjs";
import { IS_FULL, LONG, start, until, untilEqual } from "./harness.mjs";

let world, context, page;
before(async () => (world = await start()));
after(() => world?.stop());
beforeEach(async () => {
  await context?.close();
  context = await world.context();
  await world.clear("Email");
  page = await world.open(context);
});

const PIXEL =
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
const text = (value, subtype = "plain") => `Content-Type: text/${subtype}\r\n\r\n${value}`;
const file = (name, type, { cid, disposition = "inline" } = {}) =>
  `Content-Type: ${type}\r\nContent-Disposition: ${disposition}; filename=${name}\r\n` +
  `${cid ? `Content-ID: <${cid}>\r\n` : ""}Content-Transfer-Encoding: base64\r\n\r\n${PIXEL}`;
const multipart = (subtype, ...parts) =>
  `Content-Type: multipart/${subtype}; boundary=${subtype}\r\n\r\n` +
  `${parts.map((part) => `--${subtype}\r\n${part}\r\n`).join("")}--${subtype}--\r\n`;
const letter = (body, from = "bob") =>
  `From: ${from}@example.org\r\nTo: bob@example.org\r\nSubject: Letter\r\nMessage-ID: <same@example.org>\r\n${body}`;

const button = (name) => page.getByRole("button", { name, exact: true }).last();
const row = () => page.locator(".list-pane li a").first();
const folder = (name) => page.getByRole("navigation").getByRole("link", { name });
const tiles = () => page.locator("article section li bdi");

async function read(message) {
  await world.imap(["INBOX", message]);
  await row().click();
  await button("Forward").waitFor();
}

async function emails(role) {
  const [{ list }] = await world.ann(["Mailbox/get", {}]);
  const inMailbox = list.find((mailbox) => mailbox.role === role).id;
  const ids = { resultOf: "0", name: "Email/query", path: "/ids" };
  const [, result] = await world.ann(
    ["Email/query", { filter: { inMailbox } }],
    ["Email/get", { "#ids": ids, fetchAllBodyValues: true }],
  );
  return result.list;
}
const textOf = (email) => email.textBody.map(({ partId }) => email.bodyValues[partId]?.value).join("");
const filesOf = (email) => email.attachments.map(({ name, disposition }) => `${disposition} ${name}`).sort();

async function forward(prepare = async () => {}) {
  await button("Forward").click();
  await page.getByRole("combobox", { name: "To" }).fill("bob@example.org,");
  await prepare();
  await button("Send").click();
  return until("it is sent", async () => (await emails("sent"))[0]);
}

test("a photo between texts is shown in its place, offered and forwarded", async () => {
  const parts = [text("Look:"), file("wall.png", "image/png"), file("memo.m4a", "audio/mp4"), text("Bye")];
  await read(letter(multipart("mixed", ...parts)));
  await row().getByLabel("Has attachments").waitFor();
  const photo = page.locator("article .text p:has-text('Look:') + img:has(+ p:has-text('Bye'))");
  await until("the photo is shown", () => photo.evaluate((image) => image.naturalWidth === 1));
  await untilEqual(() => tiles().allTextContents(), ["wall.png", "memo.m4a"]);
  const all = await page.getByRole("link", { name: "Download all" }).evaluate((link) => link.href);
  assert.match(await page.evaluate(async (url) => (await fetch(url)).text(), all), /wall\.png[^]*memo\.m4a/);
  assert.deepEqual(filesOf(await forward()), ["attachment memo.m4a", "attachment wall.png"]);
});

const RELATED = multipart(
  "related",
  text('<p>Invoice <img src="cid:logo%20&amp;@x2"></p>', "html"),
  file("logo.png", "image/png", { cid: "logo &@x2" }),
  file("unused.png", "image/png", { cid: "logo &@x" }),
  file("invoice.pdf", "application/pdf", { cid: "pdf@x" }),
);

test("of parts with a Content-ID only an image that the HTML shows is not offered", LONG, async () => {
  await read(letter(RELATED));
  // While the frame is slow to report what it shows, all are offered.
  await untilEqual(() => tiles().allTextContents(), ["unused.png", "invoice.pdf"]);
  const sent = await forward();
  assert.deepEqual(filesOf(sent), ["attachment invoice.pdf", "attachment unused.png", "inline logo.png"]);
  const { cid } = sent.attachments.find(({ name }) => name === "logo.png");
  assert.ok(sent.bodyValues[sent.htmlBody[0].partId].value.includes(`src="cid:${cid}"`));
});

test(
  "a forward as plain text has the images as files, though the original is deleted meanwhile",
  LONG,
  async () => {
    await read(letter(RELATED));
    let downloads = 0;
    page.on("requestfinished", (request) => (downloads += request.url().endsWith("octet-stream")));
    const sent = await forward(async () => {
      await until("the files are in the browser", () => downloads === 3);
      await button("More").click();
      await page.getByRole("menuitemradio", { name: "Plain text" }).click();
      await world.imap("SELECT INBOX", "STORE 1:* +FLAGS (\\Deleted)", "EXPUNGE");
    });
    assert.deepEqual(filesOf(sent), [
      "attachment invoice.pdf",
      "attachment logo.png",
      "attachment unused.png",
    ]);
  },
);

test("a calendar that is no invitation is offered as a file", LONG, async () => {
  await read(letter(multipart("mixed", text("Dates"), file("dates.ics", "text/calendar"))));
  await tiles().getByText("dates.ics").waitFor();
});

test("a calendar with a card is a file too, and empty HTML gives way to the text", LONG, async () => {
  const event = (day) =>
    `BEGIN:VEVENT\r\nDTSTART:2027010${day}T100000Z\r\nSUMMARY:Trip ${day}\r\nEND:VEVENT\r\n`;
  const calendar = text(`BEGIN:VCALENDAR\r\n${event(1)}${event(2)}END:VCALENDAR`, "calendar");
  const texts = multipart("alternative", text("Real text"), text("<html><body></body></html>", "html"));
  await read(letter(multipart("mixed", texts, calendar)));
  await page.getByRole("heading", { name: "Trip 1" }).waitFor();
  await tiles().getByText(".ics").waitFor();
  await page.locator("article .text p").getByText("Real text").waitFor();
  const sent = await forward();
  assert.match(sent.bodyValues[sent.htmlBody[0].partId].value, /Real text/);
});

test("an empty plain alternative gives way to the HTML in a forward", LONG, async () => {
  await read(letter(multipart("alternative", text(" "), text("<p>Real text</p>", "html"))));
  assert.match(textOf(await forward()), /Real text/);
});

test("a reply reaches a quoted local part", LONG, async () => {
  await read(letter(text("Hello")).replace(/From: .*/, 'From: Müller, Hans <"hans m"@example.net>'));
  await button("Reply").click();
  await button("Send").click();
  const sent = await until("it is sent", async () => (await emails("sent"))[0]);
  assert.deepEqual(sent.to, [{ name: "Müller, Hans", email: "hans m@example.net" }]);
  assert.match(textOf(sent), /Müller, Hans wrote/);
});

test("a draft keeps fields and charsets that the composer does not edit", LONG, async () => {
  const list = file("list.csv", "text/csv; charset=iso-8859-1", { disposition: "attachment" });
  const header = "Reply-To: other@example.net\r\nX-Priority: 1\r\n";
  await world.imap(["Drafts (\\Draft)", letter(header + multipart("mixed", text("start"), list), "ann")]);
  await folder("Drafts").click();
  await row().click();
  await button("Send").click();
  const { id, replyTo, attachments } = await until("it is sent", async () => (await emails("sent"))[0]);
  const priority = "header:X-Priority:asText";
  const [got] = await world.ann(["Email/get", { ids: [id], properties: [priority] }]);
  assert.deepEqual(
    [replyTo?.[0].email, got.list[0][priority], attachments[0].charset],
    ["other@example.net", "1", "iso-8859-1"],
  );
});

test("folders open without an error on a phone", LONG, async () => {
  const errors = [];
  page.on("pageerror", ({ message }) => errors.push(message));
  await world.imap(["INBOX", letter(text("in"))], ["Sent", letter(text("outgoing"), "ann")]);
  await page.setViewportSize({ width: 360, height: 740 });
  await row().waitFor();
  await page.evaluate(() => (location.hash = "#/mail/sent"));
  await row().getByText("outgoing").click();
  await page.locator("article .text p").getByText("outgoing").waitFor();
  assert.deepEqual(errors, []);
});

test("all of 1,100 attachments are listed and forwarded", LONG, async () => {
  const files = Array.from({ length: 1_100 }, (_, number) => file(`${number}.bin`, "application/x-data"));
  await read(letter(multipart("mixed", text("Many"), ...files)));
  await button("Show 1,000 more").click();
  await tiles().getByText("1099.bin").waitFor();
  const [whole] = (await forward()).attachments;
  assert.deepEqual([whole.type, whole.size], ["message/rfc822", (await emails("inbox"))[0].size]);
});

async function openDraft(...parts) {
  await world.imap(["Drafts (\\Draft)", letter(multipart("mixed", ...parts), "ann")]);
  await folder("Drafts").click();
  await row().click();
  await page.getByLabel("Message text").click();
}

/** As an IMAP client saves: a changed copy with the same Message-ID, and the one before is expunged. */
async function changeByImap() {
  const [{ messageId }] = await emails("drafts");
  const changed = letter(text("theirs"), "ann").replace("same@example.org", messageId[0]);
  await world.imap("SELECT Drafts", "STORE 1:* +FLAGS (\\Deleted)", ["Drafts (\\Draft)", changed], "EXPUNGE");
}

test("a draft that an IMAP client has changed stays, and so do the composer's files", async () => {
  const copied = page.waitForEvent("requestfinished", (request) => request.url().endsWith("octet-stream"));
  await openDraft(text("start"), file("plan.pdf", "application/pdf", { disposition: "attachment" }));
  await copied;
  await changeByImap();
  await page.keyboard.type(" mine");
  await page.getByText("Both versions are kept").waitFor();
  const drafts = (await emails("drafts")).map((email) => [textOf(email), ...filesOf(email)]);
  assert.deepEqual(drafts.sort(), [["start mine", "attachment plan.pdf"], ["theirs"]]);
});

test("discarding leaves what an IMAP client has made of the page's own version", LONG, async () => {
  await openDraft(text("start"));
  await page.keyboard.type(" mine");
  await page.getByText("Draft saved").first().waitFor();
  await changeByImap();
  await page.keyboard.type(" again");
  await page.getByText("Both versions are kept").waitFor();
  await button("Discard draft").click();
  await until("one is left", async () => (await emails("drafts")).map(textOf).join() === "theirs");
});

test("a draft with a photo between texts keeps all three, also when discarding is undone", LONG, async () => {
  await openDraft(text("before"), file("wall.png", "image/png"), text("behind"));
  await button("Discard draft").click();
  await until("it is gone", async () => (await emails("drafts")).length === 0);
  await button("Undo").click();
  const draft = await until("it is back", async () => (await emails("drafts"))[0]);
  assert.deepEqual([textOf(draft), ...filesOf(draft)], ["before\n\nbehind", "attachment wall.png"]);
});

test("a draft stays when its next version is refused", LONG, async () => {
  await context.route("**/jmap/api", (route) =>
    route.continue({ postData: route.request().postData().replace('"subject":"Letter"', '"refused":1') }),
  );
  await openDraft(text("start"));
  await page.keyboard.type(" more");
  await page.getByText("The server did not accept this draft").waitFor();
  assert.deepEqual((await emails("drafts")).map(textOf), ["start"]);
});

test("a message that is sent later is marked as waiting, and as not to be sent in Trash", LONG, async () => {
  await openDraft(text("later"));
  await button("Send later").click();
  await page.getByRole("button", { name: "Tomorrow morning" }).click();
  await folder("Sent").click();
  await row().getByLabel("Waiting to be sent").waitFor();
  await row().click();
  await page.getByText("Deleting it cancels the sending").waitFor();
  const [{ list }] = await world.ann(["EmailSubmission/get", { ids: null }]);
  const [sent] = await emails("sent");
  assert.equal(Date.parse(sent.sentAt), Date.parse(list.find(({ emailId }) => emailId === sent.id).sendAt));
  await button("Delete").click();
  await row().waitFor({ state: "detached" });
  await folder("Trash").click();
  await row().click();
  await page.getByText("This message will not be sent").waitFor();
});

test("a reply to broken fields is sent without them", LONG, async () => {
  const header = [
    "From: Bob <bob@example.org>\r\nReply-To: Bob <\r\nTo: ann@example.org, undisclosed\r\nCc: <cut@",
    "Date: Mon, 1 Jan 99999 10:00:00 +9999\r\nMessage-ID: <d@x.test>\r\nReferences: <a@x.test> <b@x\r\n <c@x.test>",
  ];
  await read(`${header.join("\r\n")}\r\n\r\ntext`);
  await page.keyboard.press("a");
  await button("Send").click();
  const sent = await until("it is sent", async () => (await emails("sent"))[0]);
  assert.deepEqual(sent.references, ["a@x.test", "c@x.test", "d@x.test"]);
  assert.deepEqual([sent.to, sent.cc], [[{ name: "Bob", email: "bob@example.org" }], null]);
});

/** With `MAIL_SEEDS=66` or more, every pair of a field and its form is among them. */
const SEEDS = Number(process.env.MAIL_SEEDS ?? (IS_FULL ? 66 : 6));

test("generated messages are answered and forwarded, whatever their fields are", async () => {
  for (let seed = 0; seed < 5 * SEEDS; seed += 5) {
    const key = "raf"[seed % 3];
    await world.imap(["INBOX", message(seed)]);
    const [original] = await emails("inbox");
    await page.locator(`.list-pane li a[href*="${original.id}"]`).click();
    await button("Forward").waitFor();
    await page.keyboard.press(key);
    const to = page.getByRole("combobox", { name: "To" });
    await to.waitFor();
    const sender = [original.replyTo, original.from]
      .flat()
      .find((each) => /^\w+@sender\.example$/.test(each?.email));
    if (key === "f" || !sender) await to.fill("bob@example.org,");
    await button("Send").click();
    const sent = await until(`seed ${seed} is sent`, async () => {
      assert.deepEqual(await page.locator(".refusal").allTextContents(), [], `seed ${seed}`);
      return (await emails("sent"))[0];
    });
    assert.equal(
      textOf(sent).includes(`seed${seed}`),
      textOf(original).includes(`seed${seed}`),
      `seed ${seed}`,
    );
    if (key === "f") assert.ok(sent.hasAttachment || !original.hasAttachment, `seed ${seed}`);
    await button("Close").click();
    await world.ann(["Email/set", { destroy: [original.id, sent.id] }]);
    await button("Forward").waitFor({ state: "detached" });
  }
});
