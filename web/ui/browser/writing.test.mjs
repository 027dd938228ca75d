// Replies inside a conversation, pasting, forwards, formatting, templates and scheduled mail.
import assert from "node:assert/strict";
import { after, before, beforeEach, test } from "node:test";
import { TABLES } from "./clipboards.mjs";
import { inspect, watch } from "./console.mjs";
import { IS_FULL, LONG, start, until, untilEqual } from "./harness.mjs";

let world, context, page;
before(async () => (world = await start()));
after(() => world?.stop());
beforeEach(async () => {
  await context?.close();
  context = await world.context();
  await world.clear("Email");
  page = await world.open(context);
  watch(page);
});

const PIXEL =
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
const PHONE = { width: 390, height: 844 };
const button = (name) => page.getByRole("button", { name, exact: true }).last();
const folder = (name) => page.getByRole("navigation").getByRole("link", { name });
const row = () => page.locator(".list-pane li a").first();
const to = () => page.getByRole("combobox", { name: "To" });
const text = () => page.getByLabel("Message text");
const inline = () => page.locator("[data-reader] .window");
const focused = () => text().and(page.locator(":focus")).waitFor();
const look = (name) => IS_FULL && inspect(page, `writing-${name}`);
const body = (email, kind) => email.bodyValues[email[`${kind}Body`][0].partId].value;
const letter = (from, html, more = "") =>
  `From: ${from}@example.org\r\nTo: ann@example.org\r\nSubject: Plan\r\nMessage-ID: <${from}@example.org>\r\n${more}` +
  `Content-Type: text/html; charset=utf-8\r\n\r\n${html}`;

async function emails(name) {
  const [{ list }] = await world.ann(["Mailbox/get", {}]);
  const [, result] = await world.ann(
    ["Email/query", { filter: { inMailbox: list.find((mailbox) => mailbox.name === name).id } }],
    ["Email/get", { "#ids": { resultOf: "0", name: "Email/query", path: "/ids" }, fetchAllBodyValues: true }],
  );
  return result.list;
}

async function write() {
  await button("New message").click();
  await to().fill("bob@example.org,");
  await page.getByLabel("Subject").fill("Offer");
  await text().focus();
}

async function send() {
  await button("Send").click();
  return until("it is sent", async () => (await emails("Sent"))[0]);
}

async function choose(menu, item) {
  await button(menu).click();
  await page.getByRole("menu").getByText(item, { exact: true }).click();
}

/** Pastes through the browser's clipboard. An image is given in base64. */
async function paste(forms, keys = "Control+V") {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.evaluate((forms) => {
    const bytes = (value) => Uint8Array.from(atob(value), (byte) => byte.charCodeAt(0));
    const blob = ([type, value]) => [type, new Blob([type === "image/png" ? bytes(value) : value], { type })];
    return navigator.clipboard.write([
      new ClipboardItem(Object.fromEntries(Object.entries(forms).map(blob))),
    ]);
  }, forms);
  await page.keyboard.press(keys);
}

test("a reply is written below the last message, and survives leaving, reloading and popping out", async () => {
  world.run("account", "add", "eve@example.org", "--password-stdin");
  const later = letter("eve", "Or Friday?", "References: <bob@example.org>\r\n");
  await world.imap(['INBOX "01-Jan-2026 10:00:00 +0000"', letter("bob", "Monday?")], ["Archive", later]);
  await row().click();
  await button("Reply").click();
  await inline().getByText("eve@example.org").waitFor();
  // An unused reply does not follow the user around.
  await folder("Sent").click();
  await page.locator(".window").waitFor({ state: "detached" });
  await page.goBack();
  await button("Forward").waitFor();
  await page.keyboard.press("r");
  await focused();
  await page.keyboard.type("Friday is");
  await folder("Sent").click();
  await button("Re: Plan").waitFor();
  await page.goBack();
  await inline().getByText("Draft saved").waitFor();
  await page.reload();
  await inline().getByText("Friday is").click();
  assert.equal(await page.locator("[data-reader] article:not(.folded)").count(), 2);
  await look("reply");
  await button("Open in a window").click();
  await page.getByRole("dialog").waitFor();
  await page.keyboard.type(" fine");
  await button("Close and keep the draft").click();
  await page.locator("[data-reader] article").getByText("Friday is fine").waitFor();
  await button("Continue writing").click();
  await inline().waitFor();
  const sent = await send();
  assert.match(body(sent, "text"), /^Friday is fine\n[^]*> Or Friday\?$/);
  assert.deepEqual([sent.to[0].email, await emails("Drafts")], ["eve@example.org", []]);
});

test(
  "an Arabic reply has a direction and a signature separator, and its notice leaves Send free",
  LONG,
  async (t) => {
    const [{ list }] = await world.ann(["Identity/get", {}]);
    const sign = (textSignature) =>
      world.ann(["Identity/set", { update: { [list[0].id]: { textSignature } } }]);
    await sign("Ann");
    t.after(() => sign(""));
    await world.imap(["INBOX", letter("bob", "<p>Well?</p>".repeat(30))]);
    await row().click();
    // The button moves when the frame grows to its content, and a click in that moment would miss it.
    const frame = page.locator("[data-reader] iframe");
    await until("the frame has grown", () => frame.evaluate(({ clientHeight }) => clientHeight > 500));
    await button("Reply").click();
    await focused();
    await page.keyboard.insertText("شكرا!");
    // The notice stays however slow the machine is.
    await page.evaluate(() => {
      const later = setTimeout;
      window.setTimeout = (run, ms) => (ms === 15_000 ? 0 : later(run, ms));
    });
    const sent = await send();
    assert.match(body(sent, "html"), /^<div dir="rtl">شكرا!/);
    assert.match(body(sent, "text"), /\n-- \nAnn\n/);
    await untilEqual(() => page.locator("[data-reader] article").count(), 2);
    await button("Forward").waitFor();
    for (const next of ["Reply", "Open in a window"]) {
      await button(next).click();
      for (const width of [1440, 780, PHONE.width]) {
        await page.setViewportSize({ ...PHONE, width });
        await button("Send").scrollIntoViewIfNeeded();
        const free = await button("Send").boundingBox();
        const notice = await page.locator(".toast", { hasText: "Message sent" }).boundingBox();
        assert.ok(
          notice.y + notice.height <= free.y || notice.x + notice.width <= free.x,
          `${next} at ${width}`,
        );
      }
      await look(`phone-${next.split(" ")[0]}`);
    }
  },
);

test("writing goes on below a pasted table, and its cells take typed and pasted lines", LONG, async () => {
  await write();
  await paste({ "text/html": '<table><tr><td>A</td><td width="50"></td><td>C</td></tr></table>' });
  const cells = text().locator("td");
  await cells.first().waitFor();
  await page.keyboard.type("Below\n");
  await paste({ "text/html": '<ol start="3"><li>Third</li></ol>' });
  await cells.first().click();
  await page.keyboard.press("End");
  await page.keyboard.type("\na");
  await cells.nth(1).click();
  await paste({ "text/html": "<p>B</p><p>b</p>" });
  await paste({ "text/plain": "1\n2" });
  await page.keyboard.type("!");
  assert.deepEqual(
    (await cells.allInnerTexts()).map((cell) => cell.trim()),
    ["A\na", "B\nb1\n2!", "C"],
  );
  assert.match(body(await send(), "text"), /C\nBelow\n3\. Third$/);
});

test(
  "a paste is complete before the next key, is plain with Shift, and links selected text",
  LONG,
  async () => {
    await write();
    await text().evaluate((root) => {
      window.pasted = [];
      root.addEventListener("paste", () => window.pasted.push(root.textContent));
    });
    await paste({ "text/plain": "a" });
    await paste({ "text/html": "<b>B</b>", "text/plain": "b" }, "Control+Shift+V");
    await paste({ "text/html": "<b>C</b>", "text/plain": "c" });
    assert.deepEqual(await page.evaluate(() => window.pasted.map((all, at) => all.slice(0, at + 1))), [
      "a",
      "ab",
      "abC",
    ]);
    await page.keyboard.press("Shift+Home");
    await paste({ "text/plain": "https://example.org/plan" });
    const linked = await text().locator('a[href="https://example.org/plan"]').allInnerTexts();
    assert.equal(linked.join(""), "abC");
  },
);

test(
  "typing goes on after a link that is pasted over words, and an address replaces an address",
  LONG,
  async () => {
    await write();
    await paste({ "text/plain": "https://example.org/old" });
    await page.keyboard.press("Shift+Home");
    await paste({ "text/plain": "https://example.org/new" });
    await page.keyboard.type(" or here");
    await page.keyboard.press("Control+Shift+ArrowLeft");
    await paste({ "text/plain": "https://example.net/" });
    await page.keyboard.type(".");
    assert.equal(body(await send(), "text"), "https://example.org/new or here <https://example.net/>.");
  },
);

test("a link that is pasted over a sentence with an address keeps the sentence", LONG, async () => {
  await write();
  await page.keyboard.type("Ask bob@example.org first");
  await page.keyboard.press("Shift+Home");
  await paste({ "text/plain": "https://example.net/" });
  assert.match(body(await send(), "text"), /^Ask bob@example.org first <https:/);
});

test("undoing a pasted image keeps the text before it", LONG, async () => {
  await write();
  await page.keyboard.type("Look:");
  await paste({ "image/png": PIXEL });
  await text().locator("img").waitFor();
  await page.keyboard.press("Control+Z");
  await text().locator("img").waitFor({ state: "detached" });
  assert.equal(await text().textContent(), "Look:");
});

test("pasted text keeps its indentation, lines and bullets", LONG, async () => {
  await write();
  await paste({ "text/plain": " a\n\tb\n  c\n" });
  await paste({
    "text/html":
      '<div style="white-space:pre"><div><span> d</span></div><div><span>  e</span><span> f</span></div></div>' +
      '<div style="white-space:pre-wrap">g\n  h</div>' +
      '<p><span style="font-family:Wingdings"><span style="mso-list:Ignore">§</span></span>i</p>',
  });
  assert.equal(body(await send(), "text"), " a\n    b\n  c\n d\n  e f\ng\n  h\n• i");
});

test("text from a dark page stays light only on a background of its own", LONG, async () => {
  await write();
  const source = await context.newPage();
  await source.setContent(
    '<body style="background:#111;color:#eee"><p>one</p><p>a <code style="background:navy">two</code></p>' +
      '<p style="color:red">three</p><p>b <mark>c</mark></p><table><td bgcolor=black><font color=white>four</table>',
  );
  await source.keyboard.press("Control+A");
  await source.keyboard.press("Control+C");
  await source.close();
  await page.keyboard.press("Control+V");
  const color = (locator) => locator.evaluate((element) => getComputedStyle(element).color);
  const colors = await Promise.all(["one", "two", "three"].map((word) => color(text().getByText(word))));
  assert.deepEqual(colors, [await color(text()), "rgb(238, 238, 238)", "rgb(255, 0, 0)"]);
  assert.match(await text().textContent(), /b\sc/);
  await text().getByText("four").click();
  await page.keyboard.press("End");
  await paste({ "text/html": '<span style="color:white">five</span>' });
  for (const word of ["four", "five"])
    assert.equal(await color(text().getByText(word)), "rgb(255, 255, 255)");
});

test("pasted tables keep their cells and looks, and pasted images become parts", async () => {
  await write();
  for (const [index, [program, html]] of Object.entries(TABLES).entries()) {
    await paste({ "text/html": html, "text/plain": "Item\tPrice", "image/png": PIXEL });
    const cell = text().locator("table").nth(index).locator("td").first();
    const looks = await cell.evaluate((cell) => {
      const { backgroundColor, borderTopStyle } = getComputedStyle(cell);
      return [backgroundColor, borderTopStyle, getComputedStyle(cell.querySelector("b") ?? cell).fontWeight];
    });
    assert.deepEqual(looks, ["rgb(255, 255, 0)", "solid", "700"], program);
    await page.keyboard.press("Control+End");
    await page.keyboard.press("Enter");
  }
  await paste({ "text/html": '<img src="https://photos.example/cat.png">', "image/png": PIXEL });
  await text().locator("img").waitFor();
  await paste({
    "text/html": `A <img alt="" src="data:image/png;base64,${PIXEL}"><img src="file:///C:/clip.png">`,
  });
  await page.getByText("The images were not pasted").waitFor();
  await page.emulateMedia({ colorScheme: "dark" });
  // Writing to the clipboard has made the browser report its style sheets.
  watch(page);
  await look("tables");
  const sent = await send();
  assert.equal(body(sent, "text").match(/Item\tPrice\nDesk\t1,499.00/g).length, 4);
  assert.doesNotMatch(body(sent, "html"), /accept less|formula|[ "]width: ?0px|x-small|data:|file:|photos/);
  assert.deepEqual(
    sent.attachments.map(({ disposition }) => disposition),
    ["inline", "inline"],
  );
});

test("an empty message is asked about, and a refusal names the recipient", LONG, async () => {
  await button("New message").click();
  await to().focus();
  await paste({ "text/plain": "Stone, Bob <bob@example.org>; Chen, Mia <mia@example.org>" });
  await button("Remove Stone, Bob").waitFor();
  await button("Send").click();
  await page.getByRole("heading", { name: "No subject and no text" }).waitFor();
  await button("Send anyway").click();
  await page.getByText("Not sent: mia@example.org does not exist").waitFor();
  assert.equal((await page.locator(".token.refused").innerText()).trim(), "Chen, Mia");
});

test(
  "a forward keeps the layout of a style sheet, which loads nothing and styles nothing else",
  LONG,
  async () => {
    const outside = [];
    page.on("request", (request) => request.url().includes("//shop.example") && outside.push(request.url()));
    const column = (name) =>
      `<div class="half" id="${name}" style="display:inline-block;width:100%">${name}</div>`;
    const html = `<style>@import "https://shop.example/a.css"; .window, button { display: none }
    #left { color: green } div.half { color: red; background: url(https://shop.example/b.png) }
    @media only screen and (min-width:480px) { .half { width: 50% !important } }
    @media (max-width:479px) { .half { display: none !important } }</style>
    <!--[if mso]><style>.half { width: 100% !important }</style><![endif]-->
    <body bgcolor="#eeeeee">${column("left")}${column("right")}<p class="window">Preview</p></body>`;
    await world.imap(["INBOX", letter("bob", html)]);
    await row().click();
    await button("Forward").click();
    await to().fill("bob@example.org,");
    await button("Show the quoted message").click();
    const [left, right] = await Promise.all(
      ["left", "right"].map((name) => text().getByText(name).boundingBox()),
    );
    assert.ok(left.y === right.y && left.x < right.x);
    const email = await send();
    assert.match(body(email, "text"), /left\nright$/);
    const sent = body(email, "html");
    for (const kept of [
      /width: 50%/,
      /green[^>]*>left/,
      /url\(&quot;https:..shop.example.b.png/,
      /238, 238, 238/,
    ])
      assert.match(sent, kept);
    assert.doesNotMatch(sent, /<style|a\.css|data-/);
    assert.deepEqual(outside, []);
  },
);

test("a message is forwarded as an attachment, with text in a colour, size and alignment", LONG, async () => {
  await world.imap(["INBOX", letter("bob", "Grüße\r\n")]);
  await row().click();
  await button("Forward").waitFor();
  await choose("More", "Forward as attachment");
  await to().fill("bob@example.org,");
  await text().pressSequentially("Look");
  await page.keyboard.press("Shift+Home");
  await choose("Text colour", "Red");
  await choose("Text size", "Large");
  await choose("Alignment", "Centre");
  await focused();
  const sent = await send();
  for (const style of [/color: ?rgb\(198.*Look/, /font-size: 20px.*Look/, /text-align: center.*Look/])
    assert.match(body(sent, "html"), style);
  const [{ name, type, size }] = sent.attachments;
  assert.deepEqual(
    [name, type, size],
    ["Plan.eml", "message/rfc822", Buffer.byteLength(letter("bob", "Grüße\r\n"))],
  );
});

test("a template is saved, edited, used and inserted, and outlasts its messages", async () => {
  await write();
  await page.keyboard.type("Prices");
  const file = { name: "list.txt", mimeType: "text/plain", buffer: Buffer.from("list") };
  await page.locator(".actions input[type=file]").setInputFiles(file);
  await choose("More", "Save as template");
  await page.getByText("Saved in the folder").waitFor();
  await button("Discard draft").click();
  await folder("Templates").click();
  await row().click();
  await button("Use template").click();
  await text().getByText("Prices").waitFor();
  await button("Discard draft").click();
  await button("Edit template").click();
  await focused();
  await page.keyboard.type("New");
  await button("Save template").click();
  const templates = async () => (await emails("Templates")).map((email) => body(email, "text"));
  await untilEqual(templates, ["NewPrices"]);
  await button("New message").click();
  await text().pressSequentially("Hi:");
  await choose("More", "Insert a template");
  await look("templates");
  await page.getByRole("button", { name: "Offer NewPrices" }).click();
  await button("Remove list.txt").waitFor();
  const sent = await send();
  assert.deepEqual(
    [sent.subject, body(sent, "text"), sent.attachments[0].name],
    ["Offer", "Hi:NewPrices", "list.txt"],
  );
  await untilEqual(async () => [await templates(), await emails("Drafts")], [["NewPrices"], []]);
});

test("scheduled mail has the sender's time zone, and is cancelled in its folder", async () => {
  const devTools = await context.newCDPSession(page);
  await devTools.send("Emulation.setTimezoneOverride", { timezoneId: "Asia/Kathmandu" });
  await write();
  await button("Send later").click();
  await page.getByRole("button", { name: "Tomorrow morning" }).click();
  await folder("Scheduled").click();
  const { id, sentAt } = await until("it waits in Sent", async () => (await emails("Sent"))[0]);
  assert.match(sentAt, /T0\d:00:00\+05:45$/);
  await button("Cancel sending").waitFor();
  await look("scheduled");
  await button("Cancel sending").click();
  await page.getByText("No message is waiting").waitFor();
  const [{ list }] = await world.ann(["EmailSubmission/get", { ids: null }]);
  assert.equal(list.find(({ emailId }) => emailId === id).undoStatus, "canceled");
  await folder("Drafts").click();
  await row().click();
  const sent = await send();
  assert.ok(sent.sentAt.endsWith("+05:45") && Date.parse(sent.sentAt) <= Date.now(), sent.sentAt);
});

/** Holds back the requests that `isHeld` chooses, until the returned function is called. */
async function hold(url, isHeld = () => true) {
  let release;
  const isReleased = new Promise((done) => (release = done));
  await page.route(url, async (route) => {
    if (isHeld(route.request().postData() ?? "")) await isReleased;
    await route.continue();
  });
  return release;
}

test("what is typed while the composer loads goes into it, and runs no shortcut", LONG, async () => {
  await world.imap(["INBOX", letter("bob", "Monday?")]);
  await row().click();
  for (const ask of ["c", "r", "f", "click"]) {
    await page.reload();
    await button("Forward").waitFor();
    const release = await hold("**/a/**");
    await (ask === "click" ? button("New message").click() : page.keyboard.press(ask));
    await page.keyboard.type("eva@example.net and");
    release();
    assert.equal((await emails("Archive")).length, 0, ask);
    await page.locator(".window :focus").waitFor();
    const typed = await page.locator(".window :focus").evaluate((field) => field.value ?? field.textContent);
    assert.match(typed.replaceAll("\u00a0", " "), /^eva@example\.net and/, ask);
    assert.equal(await page.locator("dialog[open]").count(), 0, ask);
    assert.equal(await page.locator(".window").count(), 1, ask);
    await button("Discard draft").click();
  }

  // Shortcuts work again when it cannot be loaded.
  await page.reload();
  await button("Forward").waitFor();
  await context.setOffline(true);
  await page.keyboard.press("c");
  await page.getByText("This needs a connection").waitFor();
  await page.keyboard.press("/");
  await page.locator("#search:focus").waitFor();
});

test("z takes a message back while an earlier action is under way", LONG, async () => {
  await world.imap(["INBOX", letter("bob", "Monday?")]);
  await row().waitFor();
  const [{ id }] = await emails("Inbox");
  const release = await hold("**/jmap/api", (sent) => sent.includes(`"update":{"${id}"`));
  await page.keyboard.type("*e");
  await write();
  await button("Send").click();
  await button("Undo").waitFor();
  await page.keyboard.press("z");
  await text().waitFor();
  assert.deepEqual([await emails("Sent"), await emails("Archive")], [[], []]);
  release();
  await until("it is archived", async () => (await emails("Archive")).length === 1);
});

test("above a phone's keyboard, the text has room and Send stays in sight", LONG, async () => {
  const isInSight = (locator) =>
    locator.evaluate((element) => {
      const { x, width, bottom } = element.getBoundingClientRect();
      return element.contains(document.elementFromPoint(x + width / 2, bottom - 24));
    });
  await world.imap(["Sent", letter("bob", "Monday?")]);
  await page.setViewportSize({ width: 375, height: 380 });
  await button("New message").click();
  await to().fill("person1@example.net, person2@example.net, person3@example.net,");
  await page.getByText("You have not written").waitFor();
  assert.ok(await isInSight(button("Send")));
  for (const kind of ["rich", "plain"]) {
    if (kind === "plain") await choose("More", "Plain text");
    await text().click();
    await page.keyboard.press("Control+End");
    assert.ok((await text().boundingBox()).height >= 90, kind);
    await page.keyboard.type("line\n".repeat(12) + "end");
    assert.ok(await isInSight(text()), kind);
    assert.ok(await isInSight(button("Send")), kind);
  }
});

test("on a phone, Back minimises the composer and closes the folders", LONG, async () => {
  await folder("Sent").click();
  await page.setViewportSize(PHONE);
  await write();
  await page.keyboard.type("Kept");
  await page.goBack();
  await text().waitFor({ state: "hidden" });
  await button("Offer").click();
  await text().getByText("Kept").waitFor();
  await button("Discard draft").click();
  await page.locator(".drawer button").click();
  await folder("Drafts").waitFor();
  await page.goBack();
  await folder("Drafts").waitFor({ state: "hidden" });
  assert.match(page.url(), /sent$/);
  await page.goBack();
  await page.waitForURL((url) => !url.hash.endsWith("sent"));
});
