// A user's day on a cluster of three nodes behind a balancer, and the death of the node that serves the page.
// `npm run test:browser` runs this file alone: nodes that get too little processor time keep losing their leaders.
import assert from "node:assert/strict";
import { after, afterEach, before, beforeEach, test } from "node:test";
import { balance, HAPROXY } from "./balancer.mjs";
import { Cluster, deliver } from "./cluster.mjs";
import { caller, IS_FIREFOX, launch, LONG, PASSWORD, until, untilEqual } from "./harness.mjs";
import { code } from "./totp.mjs";

assert.ok(HAPROXY, "needs haproxy");

const WAIT_MS_MAX = 60_000;
const ANN = "ann@example.org";
const BOB = "bob@example.org";
let cluster, balancer, browser, context, page, secret, appPassword;
let cookies = [];
/** The start of the node that was killed last. */
let restarted;

before(async () => {
  cluster = new Cluster();
  await cluster.start();
  for (const address of [ANN, BOB]) await cluster.run(0, "account", "add", address, "--password-stdin");
  appPassword = (await cluster.run(0, "app-password", "add", ANN, "tests")).match(/\S+-\S+-\S+-\S+/)[0];
  secret = (await cluster.run(0, "second-factor", "on", ANN)).match(/secret=(\w+)/)[1];
  balancer = await balance([0, 1, 2].map(portsOf));
  browser = await launch();
});
after(async () => {
  await restarted?.catch(() => undefined);
  await browser?.close();
  await balancer?.stop();
  await cluster?.stop();
});
// Each test has a browser of its own with the login of the first: messages that are being written stay in the others.
beforeEach(async () => {
  // Not later: "Undo" and an upload would be over before the next node can be killed.
  await restarted;
  const more = { viewport: { width: 1280, height: 850 }, storageState: { cookies, origins: [] } };
  context = await browser.newContext({ locale: "en-GB", ignoreHTTPSErrors: true, ...more });
  context.setDefaultTimeout(WAIT_MS_MAX);
  await context.addInitScript(noteErrors);
  page = await context.newPage();
  await page.goto(balancer.url);
  await page.evaluate(() => (window.isFirstDocument = true));
});
afterEach(() => context.close());

/** Runs in the page: keeps the errors that its user sees. */
function noteErrors() {
  window.errors = [];
  const look = () =>
    document.querySelectorAll(".toast.error, [role=alert], [type=password]").forEach((element) => {
      window.errors.push(element.textContent || element.type);
    });
  new MutationObserver(look).observe(document, { childList: true, subtree: true });
}

/** Calls a node that runs, as a mail program does; waits while the cluster elects leaders. */
function call(name, ...calls) {
  const password = name === "ann" ? appPassword : PASSWORD;
  return until(`${name}'s ${calls[0][0]}`, async () => {
    const port = cluster.ports("https").findLast((each) => each !== null);
    const results = await caller(`https://127.0.0.1:${port}`, name, password)(...calls).catch(() => null);
    return results?.every(({ type }) => type !== "serverUnavailable") && results;
  });
}

/** The Emails with a subject in the folder with a role. */
async function emails(name, role, subject) {
  const [{ list }] = await call(name, ["Mailbox/get", {}]);
  const inMailbox = list.find((mailbox) => mailbox.role === role).id;
  const ids = { resultOf: "0", name: "Email/query", path: "/ids" };
  const properties = ["subject", "textBody", "attachments", "bodyValues"];
  const [, { list: found }] = await call(
    name,
    ["Email/query", { filter: { inMailbox } }],
    ["Email/get", { "#ids": ids, properties, fetchTextBodyValues: true }],
  );
  return found.filter((email) => email.subject === subject);
}
const textOf = (email) => email.bodyValues[email.textBody[0].partId].value;

const portsOf = (index) => ({ https: cluster.port(index, "https"), http: cluster.port(index, "http") });
const button = (name, on = page) => on.getByRole("button", { name, exact: true });
const row = (subject, on = page) => on.locator(".list-pane li", { hasText: subject });
const folder = (name) => page.getByRole("link", { name: new RegExp(`^${name}`) });
const receive = (subject, index = 0, text = "Hello") =>
  deliver(cluster.port(index, "smtp"), { from: "carol@example.net", to: ANN, subject, text });

async function drag(source, target) {
  if (!IS_FIREFOX) return source.dragTo(target);
  // Firefox's automated mouse drops nothing.
  const dataTransfer = await page.evaluateHandle(() => new DataTransfer());
  await source.getByRole("link").dispatchEvent("dragstart", { dataTransfer });
  for (const type of ["dragover", "drop"]) await target.dispatchEvent(type, { dataTransfer });
}

async function write(subject, text) {
  await button("New message").click();
  await page.getByRole("combobox", { name: "To" }).fill(`${BOB},`);
  await page.getByLabel("Subject").fill(subject);
  await page.getByLabel("Message text").click();
  await page.keyboard.type(text);
}
const attach = (name, buffer) =>
  page.locator(".actions input[type=file]").setInputFiles({ name, mimeType: "text/plain", buffer });

/** Kills the node that serves the page; `use` waits until the page works again. The node starts again afterwards. */
async function withoutNode(report, use) {
  const index = await balancer.serving();
  const start = Date.now();
  await cluster.kill(index);
  await use();
  report.diagnostic(`usable ${Date.now() - start} ms after the death of n${index + 1}`);
  await page.getByText("Reconnecting").waitFor({ state: "detached" });
  assert.deepEqual(await page.evaluate(() => [window.isFirstDocument, window.errors]), [true, []]);
  restarted = cluster.restart(index).then(() => balancer.move(index, portsOf(index)));
  // The next test that waits for it fails.
  restarted.catch(() => undefined);
}

test("a user logs in with a one-time password", async () => {
  await page.getByLabel("Email address").fill(ANN);
  await page.getByLabel("Password").fill(PASSWORD);
  await button("Log in").click();
  await page.getByLabel("Code").waitFor();
  await page.getByLabel("Code").fill(code(secret));
  await button("Log in").click();
  await button("New message").waitFor();
  ({ cookies } = await context.storageState());
});

test("mail that any node accepts appears in all tabs", async () => {
  const other = await context.newPage();
  await other.goto(balancer.url);
  await button("New message", other).waitFor();
  for (const index of [0, 1, 2]) {
    await receive(`Through node ${index}`, index);
    await Promise.all([page, other].map((tab) => row(`Through node ${index}`, tab).waitFor()));
  }
  await other.close();
});

test("mail is found, read, and dragged to a folder and back", async () => {
  await receive("Boat", 1, "The harbour opens at nine.");
  await page.getByLabel("Search mail").fill("harbour");
  // The inbox has that row too, and the search begins after a pause in typing.
  await page.waitForURL(/harbour/);
  await row("Through node 0").waitFor({ state: "detached" });
  await row("Boat").getByRole("link").click();
  await page.getByText("The harbour opens at nine.").last().waitFor();
  await folder("Inbox").click();
  await row("Through node 0").waitFor();
  await drag(row("Boat"), folder("Archive"));
  await row("Boat").waitFor({ state: "detached" });
  await button("Undo").click();
  await row("Boat").waitFor();
  await untilEqual(async () => (await emails("ann", "inbox", "Boat")).length, 1);
});

test("a message with an attachment is sent", async () => {
  await write("Plan", "As discussed.");
  await attach("plan.txt", Buffer.from("plan"));
  await button("Remove plan.txt").waitFor();
  await button("Send").click();
  await page.getByText("Message sent").waitFor();
});

test("the node dies while a user writes", LONG, async (report) => {
  await write("Letter", "Before");
  await withoutNode(report, async () => {
    await page.keyboard.type(" and after");
    await until("the draft has all of it", async () => {
      const drafts = await emails("ann", "drafts", "Letter");
      return drafts.map(textOf).join() === "Before and after";
    });
    await page.getByText("Draft saved").first().waitFor();
  });
  assert.equal((await emails("ann", "drafts", "Letter")).length, 1);
});

test("the node dies in the middle of an upload", LONG, async (report) => {
  if (IS_FIREFOX) return report.skip("only Chromium can be made to upload slowly");
  const content = Buffer.alloc(6_000_000, "0123456789\n");
  await write("Large", "With a file");
  const wire = await context.newCDPSession(page);
  const throttle = (uploadThroughput) =>
    wire.send("Network.emulateNetworkConditions", {
      ...{ offline: false, latency: 0, downloadThroughput: -1 },
      uploadThroughput,
    });
  await throttle(1_000_000);
  await attach("large.txt", content);
  await page.waitForFunction(() => document.querySelector("progress")?.value > 2_000_000);
  await withoutNode(report, async () => {
    await throttle(-1);
    await button("Remove large.txt").waitFor();
  });
  const [{ attachments }] = await until("the draft has the file", async () => {
    const drafts = await emails("ann", "drafts", "Large");
    return drafts[0]?.attachments.length > 0 && drafts;
  });
  assert.deepEqual([attachments.length, attachments[0].size], [1, content.length]);
});

test("the node dies while a message is sent", async (report) => {
  await write("Once", "Only once");
  await button("Send").click();
  await withoutNode(report, () => page.getByText("Message sent").waitFor());
  assert.equal((await emails("ann", "drafts", "Once")).length, 0);
  assert.equal((await emails("ann", "sent", "Once")).length, 1);
});

test("the node dies while a message is taken back", LONG, async (report) => {
  await write("Too early", "Not yet");
  await button("Send").click();
  await page.getByText("Message sent").waitFor();
  await withoutNode(report, async () => {
    await button("Undo").click();
    await page.getByLabel("Message text").getByText("Not yet").waitFor();
  });
  const [drafts, sent] = await Promise.all(
    ["drafts", "sent"].map((role) => emails("ann", role, "Too early")),
  );
  assert.deepEqual([drafts.length, sent.length], [1, 0]);
  const [{ list }] = await call("ann", ["EmailSubmission/get", { ids: null }]);
  const submissions = list.filter(({ emailId }) => emailId === drafts[0].id);
  assert.deepEqual(
    submissions.map(({ undoStatus }) => undoStatus),
    ["canceled"],
  );
});

test("the node dies while a user reads", LONG, async (report) => {
  const html = (text) => `<p>${text}</p>`;
  await put([1, 2].map((number) => ({ subject: `Page ${number}.`, html: html(`Text of page ${number}`) })));
  await row("Page 1.").getByRole("link").click();
  await page.frameLocator("iframe").getByText("Text of page 1").waitFor();
  await withoutNode(report, async () => {
    // The composer is a file of the page that was not needed so far.
    await button("New message").click();
    await page.getByLabel("Message text").waitFor();
    await row("Page 2.").getByRole("link").click();
    await page.frameLocator("iframe").getByText("Text of page 2").waitFor();
  });
});

test("the node dies while a user scrolls through 2,000 messages", LONG, async (report) => {
  for (let start = 0; start < 2_000; start += 250) {
    await put(Array.from({ length: 250 }, (_, index) => ({ subject: `Note ${start + index}.` })));
  }
  await page.getByText(/2,0\d\d conversations/).waitFor();
  const scrollTo = async (first) => {
    await page.locator(".list-pane li").first().hover();
    await page.mouse.wheel(0, 46 * 500);
    await until(`the rows from ${first} are there`, () => page.evaluate(isListShown, first));
  };
  await scrollTo(400);
  await withoutNode(report, () => scrollTo(900));
});

// At the end, because the server holds each message for the time of "Undo".
test("another user has each message once", async () => {
  const received = (subject) => emails("bob", "inbox", subject);
  for (const subject of ["Plan", "Once"])
    await until(subject, async () => (await received(subject)).length > 0);
  const [[plan, ...more], once] = await Promise.all(["Plan", "Once"].map(received));
  assert.deepEqual([textOf(plan), plan.attachments[0].name, more.length], ["As discussed.", "plan.txt", 0]);
  assert.deepEqual(once.map(textOf), ["Only once"]);
  assert.deepEqual(await received("Too early"), []);
});

/** Puts messages into Ann's inbox. */
async function put(messages) {
  const [{ list }] = await call("ann", ["Mailbox/get", {}]);
  const mailboxIds = { [list.find((mailbox) => mailbox.role === "inbox").id]: true };
  const create = Object.fromEntries(
    messages.map(({ subject, html }, index) => [
      `m${index}`,
      {
        ...{ mailboxIds, subject, from: [{ email: "carol@example.net" }] },
        ...(html ? { htmlBody: [{ partId: "1", type: "text/html" }] } : { textBody: [{ partId: "1" }] }),
        bodyValues: { 1: { value: html ?? "Hello" } },
      },
    ]),
  );
  const [set] = await call("ann", ["Email/set", { create }]);
  assert.equal(Object.keys(set.created ?? {}).length, messages.length, JSON.stringify(set.notCreated));
}

/** Runs in the page: whether the rows on screen are beyond `first`, and have been loaded. */
function isListShown(first) {
  const rows = [...document.querySelectorAll(".list-pane li")];
  return rows.every((row) => row.ariaPosInSet > first && row.textContent.includes("Note "));
}
