// Writing in a real browser against a real node: what is typed is never lost, and nothing is sent twice.
import assert from "node:assert/strict";
import { after, before, beforeEach, test } from "node:test";
import { arrive, LONG, start, until } from "./harness.mjs";

let world, context, page;
before(async () => (world = await start()));
after(() => world?.stop());
beforeEach(async () => {
  await context?.close();
  context = await world.context();
  await world.clear("Email");
  page = await world.open(context);
});

const PIXEL = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==",
  "base64",
);

async function write(on, { to = "bob@example.org", subject = "Lunch", text = "At noon?" } = {}) {
  await on.getByRole("button", { name: "New message" }).click();
  await on.getByRole("combobox", { name: "To" }).fill(`${to},`);
  await on.getByLabel("Subject").fill(subject);
  await on.getByLabel("Message text").click();
  await on.keyboard.type(text);
}
const saved = (on) => on.getByText("Draft saved").first().waitFor();
const send = () => page.getByRole("button", { name: "Send", exact: true }).click();

/** The Emails in the folder with a role. */
async function emails(role) {
  const [{ list }] = await world.ann(["Mailbox/get", {}]);
  const inMailbox = list.find((mailbox) => mailbox.role === role).id;
  const ids = { resultOf: "0", name: "Email/query", path: "/ids" };
  const properties = [
    "subject",
    "textBody",
    "htmlBody",
    "attachments",
    "bodyValues",
    "references",
    "keywords",
  ];
  const [, result] = await world.ann(
    ["Email/query", { filter: { inMailbox } }],
    ["Email/get", { "#ids": ids, properties, fetchAllBodyValues: true }],
  );
  return result.list;
}
const textOf = (email) => email.bodyValues[email.textBody[0].partId].value;

async function isSentOnce() {
  const sent = await emails("sent");
  const [{ list }] = await world.ann(["EmailSubmission/get", { ids: null }]);
  const submissions = list.filter(
    ({ emailId, undoStatus }) => emailId === sent[0]?.id && undoStatus !== "canceled",
  );
  assert.deepEqual([submissions.length, sent.length, (await emails("drafts")).length], [1, 1, 0]);
}

/** Puts a message into Ann's inbox. */
async function receive(html, more = {}) {
  const [{ list }] = await world.ann(["Mailbox/get", {}]);
  const inbox = list.find((mailbox) => mailbox.role === "inbox").id;
  const email = {
    mailboxIds: { [inbox]: true },
    from: [{ name: "Bob", email: "bob@example.org" }],
    to: [{ name: "Ann", email: "ann@example.org" }],
    subject: "Question",
    messageId: ["question@example.org"],
    htmlBody: [{ partId: "html", type: "text/html" }],
    bodyValues: { html: { value: html } },
    ...more,
  };
  const [set] = await world.ann(["Email/set", { create: { email } }]);
  assert.ok(set.created?.email, JSON.stringify(set));
}

async function reply() {
  await page.locator(".list-pane li a", { hasText: "Question" }).click();
  await page.getByRole("button", { name: "Reply", exact: true }).last().click();
  await page.getByLabel("Message text").and(page.locator(":focus")).waitFor();
}

/** Lets the next request with `method` reach the node, and loses its response. */
async function loseResponse(method) {
  let isLost = false;
  await page.route("**/jmap/api", async (route) => {
    if (isLost || !route.request().postData()?.includes(`"${method}"`)) return route.continue();
    isLost = true;
    await arrive(route);
    await route.abort();
  });
  return () => isLost;
}

/** Runs in the page: the number of files that `src/compose/files.ts` has stored. */
function countKeptFiles() {
  return new Promise((done) => {
    indexedDB.open("compose").onsuccess = ({ target }) => {
      const count = target.result.transaction("files").objectStore("files").count();
      count.onsuccess = () => done(count.result);
      target.result.close();
    };
  });
}

test("what was typed survives a reload at once", async () => {
  await write(page, { text: "Typed just now" });
  await page.reload();
  await page.getByLabel("Message text").getByText("Typed just now").waitFor();
  await saved(page);
  assert.deepEqual((await emails("drafts")).map(textOf), ["Typed just now"]);
});

test("a file survives a reload in the middle of its upload", LONG, async () => {
  await context.route("**/jmap/upload/**", (route) => route.abort());
  await write(page);
  const files = page.locator(".actions input[type=file]");
  await files.setInputFiles({ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("plan") });
  await page.getByText("Waiting for the connection").waitFor();
  await until("the browser has stored the file", () => page.evaluate(countKeptFiles));
  await page.reload();
  await page.getByText("Waiting for the connection").waitFor();
  await context.unroute("**/jmap/upload/**");
  await page.getByRole("button", { name: "Remove plan.txt" }).waitFor();
  await until(
    "the draft has the file",
    async () => (await emails("drafts"))[0]?.attachments[0]?.name === "plan.txt",
  );
});

test("typing goes on while no node answers", LONG, async () => {
  await write(page, { text: "First" });
  await context.route("**/jmap/**", (route) => route.abort());
  await page.keyboard.type(" and second");
  await page.getByText("Offline. Kept in this browser").waitFor();
  await context.unroute("**/jmap/**");
  await saved(page);
  await until(
    "the draft has all of it",
    async () => (await emails("drafts")).map(textOf).join() === "First and second",
  );
});

test("a draft whose response was lost is not saved twice", LONG, async () => {
  const isLost = await loseResponse("Email/set");
  await write(page);
  await saved(page);
  assert.ok(isLost());
  assert.equal((await emails("drafts")).length, 1);
});

test("a message whose response was lost is sent once", async () => {
  const isLost = await loseResponse("EmailSubmission/set");
  await write(page);
  await send();
  await page.getByText("Message sent").waitFor();
  assert.ok(isLost());
  await isSentOnce();
});

test("a message is sent once when the page is closed while it is sent", LONG, async () => {
  let arrived;
  const isSent = new Promise((resolve) => (arrived = resolve));
  await page.route("**/jmap/api", async (route) => {
    if (!route.request().postData()?.includes('"EmailSubmission/set"')) return route.continue();
    await arrive(route);
    arrived();
  });
  await write(page);
  await send();
  await isSent;
  await page.close();
  page = await world.open(context);
  await page.getByText("Message sent").waitFor();
  await isSentOnce();
});

test(
  "the page asks before it is closed with an unsent message, and notices leave Send free",
  LONG,
  async () => {
    let release;
    const isReleased = new Promise((resolve) => (release = resolve));
    await write(page);
    await page.route("**/jmap/api", (route) => isReleased.then(() => route.continue()));
    await send();
    await page.getByText("Sending…").waitFor();
    const asked = page.waitForEvent("dialog");
    await page.close({ runBeforeUnload: true });
    await (await asked).dismiss();
    release();
    await page.getByText("Message sent").waitFor();
    await isSentOnce();
    await page.getByRole("button", { name: "New message" }).click();
    const button = await page.getByRole("button", { name: "Send", exact: true }).boundingBox();
    const notice = await page.locator(".toast").boundingBox();
    assert.ok(notice.y + notice.height <= button.y);
  },
);

test("undo makes a sent message a draft again", async () => {
  await write(page, { text: "Too early" });
  await send();
  await page.getByRole("button", { name: "Undo" }).click();
  await page.getByLabel("Message text").getByText("Too early").waitFor();
  assert.deepEqual([(await emails("drafts")).length, (await emails("sent")).length], [1, 0]);
});

test("a message that is sent later can be taken back", LONG, async () => {
  await write(page, { subject: "Tomorrow" });
  await page.getByRole("button", { name: "Send later" }).click();
  await page.getByRole("button", { name: "Tomorrow morning" }).click();
  await page.getByText("The message will be sent on").waitFor();
  await page.reload();
  await page.getByRole("link", { name: "Scheduled" }).click();
  const waiting = page
    .getByRole("listitem")
    .filter({ hasText: "Tomorrow" })
    .filter({ hasText: "bob@example.org" });
  await waiting.getByRole("button", { name: "Edit" }).click();
  await page.getByLabel("Message text").getByText("At noon?").waitFor();
  assert.deepEqual([(await emails("drafts")).length, (await emails("sent")).length], [1, 0]);
});

test("plain text has no HTML, and quotes with signs", LONG, async () => {
  await receive("<p>Are you <b>coming</b>?</p>");
  await reply();
  await page.getByRole("button", { name: "More" }).last().click();
  await page.getByRole("menuitemradio", { name: "Plain text" }).click();
  await page.getByRole("textbox", { name: "Message text" }).fill("Yes.");
  await send();
  await page.getByText("Message sent").waitFor();
  const [sent] = await emails("sent");
  assert.equal(sent.htmlBody[0].type, "text/plain");
  assert.match(textOf(sent), /^Yes\.\n\nOn .*, Bob wrote:\n> Are you coming\?$/);
});

test("two tabs that edit one draft keep both texts", LONG, async () => {
  await write(page, { subject: "Shared", text: "start" });
  await saved(page);
  await page.getByRole("button", { name: "Close and keep the draft" }).click();
  const tabs = [page, await world.open(context)];
  for (const tab of tabs) {
    await tab.getByRole("link", { name: /Drafts/ }).click();
    await tab.locator(".list-pane li a", { hasText: "Shared" }).click();
    await tab.getByLabel("Message text").getByText("start").click();
  }
  await tabs[0].keyboard.type("one ");
  await until("the first is saved", async () =>
    (await emails("drafts")).some((email) => textOf(email).includes("one")),
  );
  await tabs[1].keyboard.type("two ");
  await tabs[1].getByText("Both versions are kept").waitFor();
  const texts = (await emails("drafts")).map(textOf);
  assert.ok(texts.length === 2 && texts.join().includes("one") && texts.join().includes("two"), texts.join());
});

test("files and images of a draft are there when it is opened again, and are sent", async () => {
  await write(page, { subject: "Files" });
  const images = page.locator("[role=toolbar] input[type=file]");
  await images.setInputFiles({ name: "pixel.png", mimeType: "image/png", buffer: PIXEL });
  const files = page.locator(".actions input[type=file]");
  await files.setInputFiles({ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("plan") });
  await page.getByRole("button", { name: "Remove plan.txt" }).waitFor();
  await page.getByRole("button", { name: "Close and keep the draft" }).click();
  await saved(page);
  await page.getByRole("link", { name: /Drafts/ }).click();
  await page.locator(".list-pane li a", { hasText: "Files" }).click();
  const image = page.getByLabel("Message text").locator("img");
  await until("the image is shown", () => image.evaluate((element) => element.naturalWidth === 1));
  await send();
  await page.getByText("Message sent").waitFor();
  const [email] = await emails("sent");
  const found = email.attachments.map(({ name, disposition }) => `${disposition} ${name}`).sort();
  assert.deepEqual(found, ["attachment plan.txt", "inline pixel.png"]);
  const cid = email.attachments.find((part) => part.disposition === "inline").cid;
  assert.ok(email.bodyValues[email.htmlBody[0].partId].value.includes(`src="cid:${cid}"`));
});

test("a reply belongs to its conversation and marks the original", async () => {
  await receive("<p>Are you coming?</p>");
  await reply();
  await page.keyboard.type("Yes.");
  await send();
  await page.getByText("Message sent").waitFor();
  const [sent] = await emails("sent");
  assert.deepEqual(sent.references, ["question@example.org"]);
  assert.match(textOf(sent), /^Yes\.\n\nOn .*, Bob wrote:\n> Are you coming\?$/);
  await until("the original is marked", async () => (await emails("inbox"))[0].keywords.$answered);
});

test("quoted mail runs nothing, loads nothing and stays in its place", async () => {
  const outside = [];
  context.on("request", (request) => request.url().includes("evil.example") && outside.push(request.url()));
  await receive(`<script>top.hacked = 1</script><img src=x onerror="top.hacked = 1"><svg onload="top.hacked = 1"></svg>
    <math><mtext><style><img src onerror="top.hacked = 1"></style></mtext></math><a href="javascript:top.hacked = 1">link</a>
    <img src="https://evil.example/1"><img srcset="https://evil.example/2 1x"><video poster="https://evil.example/3"></video>
    <div style="background: url(https://evil.example/4)">text</div>
    <div style="--a: url(https://evil.example/8); background: var(--a); list-style: \\75rl(https://evil.example/9)">text</div><link rel="stylesheet" href="https://evil.example/5">
    <style>@import "https://evil.example/6"; .window { display: none }</style><form action="https://evil.example/7"><button>go</button></form>
    <div style="position: fixed !important; inset: 0; z-index: 9999; background: red">over everything</div>`);
  await reply();
  await page.getByRole("button", { name: "Show the quoted message" }).click();
  const text = page.getByLabel("Message text");
  await text.getByText("link").waitFor();
  assert.equal(await page.evaluate(() => window.hacked), undefined);
  assert.equal(
    await text
      .locator("script, svg, math, style, form, button, video, link, [onerror], [href^=javascript]")
      .count(),
    0,
  );
  assert.deepEqual(outside, []);
  // The overlay covers nothing but the text.
  await page.getByRole("button", { name: "Open in a window" }).click();
  await page.getByRole("button", { name: "Minimise" }).click();
  await page.getByRole("button", { name: "Re: Question", exact: true }).waitFor();
});
