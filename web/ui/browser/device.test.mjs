// Web Push and offline reading, and their end with the login.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { inspect } from "./console.mjs";
import { IS_FULL, LONG, PASSWORD, start, until, untilEqual } from "./harness.mjs";
import { MESSAGES } from "./messages.mjs";
import { ENVIRONMENT } from "./process.mjs";
import { pushService } from "./pushService.mjs";

const PIXEL = "R0lGODlhAQABAIAAAP8AAAAAACwAAAAAAQABAAACAkQBADs=";
const TICKET = [
  "Authentication-Results: mx.example.org; dmarc=fail header.from=example.net",
  "Received: from example.net by mx.example.org with ESMTP; Sun, 20 Dec 2026 12:00:00 +0000",
  "From: rail@example.net\r\nSubject: Ticket\r\nContent-Type: multipart/related; boundary=b\r\n",
  '--b\r\nContent-Type: text/html\r\n\r\n<p>Seat 42 <img alt="code" src="cid:c@x"></p>',
  `--b\r\nContent-Type: image/gif\r\nContent-ID: <c@x>\r\nContent-Transfer-Encoding: base64\r\n\r\n${PIXEL}\r\n--b--`,
].join("\r\n");
const note = (subject) => `From: Mia <mia@example.net>\r\nSubject: ${subject}\r\n\r\nHello\r\n`;

let world, service, context, page, worker, deliverPush;
before(async () => {
  service = await pushService((data) => deliverPush(data));
  ENVIRONMENT.SSL_CERT_FILE = service.certificate;
  world = await start({
    nodeFlags: ["--push-networks", "127.0.0.1/32"],
    browserFlags: ["--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
  });
  await world.imap(["INBOX", TICKET]);
  context = await world.context("allow");
  // The real `subscribe` would contact the browser's push service. The headless shell has no notifications.
  await context.addInitScript((subscription) => {
    if (window !== top || !isSecureContext) return;
    const unsubscribe = async () => localStorage.removeItem("subscribed");
    const channel = { ...subscription, toJSON: () => subscription, unsubscribe };
    PushManager.prototype.subscribe = async () => (localStorage.setItem("subscribed", "1"), channel);
    PushManager.prototype.getSubscription = async () => channel;
    window.Notification = { permission: "granted", requestPermission: async () => "granted" };
  }, service.subscription);
  page = await world.open(context);
  worker = await until("a worker", () => context.serviceWorkers()[0]);
});
after(() => Promise.all([world?.stop(), service?.stop()]));

const stored = (prefix) =>
  worker.evaluate(async (prefix) => {
    const names = (await caches.keys()).filter((name) => name.startsWith(prefix));
    const requests = await Promise.all(names.map(async (name) => (await caches.open(name)).keys()));
    return requests.flat().map(({ url }) => new URL(url).pathname);
  }, prefix);
const hasCopies = async () => (await stored("mail:")).some((path) => path.startsWith("/offline/email/"));
const filesWith = (text) =>
  readdirSync("dist/a")
    .map((name) => `/a/${name}`)
    .filter((path) => path.endsWith(".js") && readFileSync(`dist${path}`, "utf8").includes(text));
const logIn = (name) =>
  context.request.post(`${world.base}/login`, { data: { name: `${name}@example.org`, password: PASSWORD } });
async function subscriptions(method = "get", args = {}) {
  const data = {
    using: ["urn:ietf:params:jmap:core"],
    methodCalls: [[`PushSubscription/${method}`, args, "0"]],
  };
  const init = {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(data),
  };
  return worker.evaluate(
    async (init) => (await (await fetch("/jmap/api", init)).json()).methodResponses[0][1].list,
    init,
  );
}

test("a message that was never opened is read offline, in a frame without an origin", async (t) => {
  t.after(() => context.setOffline(false));
  await until("mail is copied", hasCopies);
  // The editor is prefetched, and the German texts are not.
  const files = await stored("page");
  const isStored = (text) => filesWith(text).map((path) => files.includes(path));
  assert.deepEqual([isStored("Posteingang"), isStored("squire-selection-start")], [[false], [true]]);
  await page.goto(`${world.base}/#/mail/sent`);
  await context.setOffline(true);
  await page.reload();
  await page.getByRole("link", { name: "Inbox" }).click();
  await page.locator(".list-pane li", { hasText: "Ticket" }).getByRole("link").click();
  const image = page.frameLocator("article iframe").getByAltText("code");
  await untilEqual(() => image.evaluate(({ naturalWidth }) => [naturalWidth, origin]), [1, "null"]);
  await assert.rejects(
    image.evaluate(() => parent.document.title),
    /SecurityError/,
  );
  await page.getByText("example.net does not confirm").waitFor();
  await inspect(page, "offline");
  assert.equal(await page.getByText("1 attachment").count(), 0);
  await context.setOffline(false);
  await page.locator("article iframe:not([sandbox~=allow-same-origin])").waitFor();
  await untilEqual(
    async () => (await world.ann(["Email/query", { filter: { notKeyword: "$seen" } }]))[0].ids,
    [],
  );
});

test("signed text, invitations, bounces and winmail.dat are read offline", LONG, async (t) => {
  t.after(() => context.setOffline(false));
  const cases = [
    ["openssl-smime-opaque", "opaque signature", "The contract is ready."],
    ["outlook-invitation", "Budget meeting", "Room 4"],
    ["postfix-bounce", "Undelivered", "did not get the message"],
    ["outlook-winmail", "Figures of", "Büro.pdf"],
  ];
  await world.imap(...cases.map(([name]) => ["INBOX (\\Seen)", MESSAGES.get(name)]));
  const copies = async () => (await stored("mail:")).filter((path) => path.includes("/email/")).length;
  await untilEqual(copies, 1 + cases.length);
  await context.setOffline(true);
  await page.reload();
  for (const [, hasText, text] of cases) {
    await page.locator(".list-pane li", { hasText }).getByRole("link").click();
    await page.locator("[data-reader] article").getByText(text).waitFor();
  }
  const chart = page.frameLocator("article iframe").getByAltText("Chart");
  await until("the picture is shown", () => chart.evaluate(({ naturalWidth }) => naturalWidth > 0));
  await context.setOffline(false);
  await page.locator("details.attached").getByText("Café").waitFor();
});

test("with the page closed, new mail is announced and the subscription extended; a click opens the mail", async () => {
  const tools = await context.newCDPSession(page);
  const registered = new Promise((resolve) =>
    tools.on(
      "ServiceWorker.workerRegistrationUpdated",
      ({ registrations: [first] }) => first && resolve(first),
    ),
  );
  await tools.send("ServiceWorker.enable");
  const { registrationId } = await registered;
  deliverPush = (data) =>
    tools.send("ServiceWorker.deliverPushMessage", { origin: world.base, registrationId, data });
  await worker.evaluate((subscription) => {
    self.shown = [];
    self.registration.showNotification = async (title, options) => self.shown.push({ title, ...options });
    PushManager.prototype.getSubscription = async () => subscription;
  }, service.subscription);
  const shown = () => worker.evaluate(() => self.shown.map(({ title, body }) => `${title}: ${body}`));
  await world.imap(["INBOX", note("Earlier")]);
  await page.goto(`${world.base}/#/settings/general`);
  await page.getByRole("switch", { name: "Notify me when this page is closed" }).click();
  await untilEqual(shown, ["Notifications are on: "]);
  await page.getByText("Uses the browser’s push service").waitFor();
  await inspect(page, "device");
  await page.goto("about:blank");
  const [{ id }] = await subscriptions();
  const expires = new Date(Date.now() + 3_600_000).toISOString();
  await subscriptions("set", { update: { [id]: { expires } } });
  await world.imap(["Junk", note("Prize")], ["INBOX", note("Lunch")]);
  await until(
    "an extension",
    async () => Date.parse((await subscriptions())[0].expires) > Date.parse(expires),
  );
  await untilEqual(shown, ["Notifications are on: ", "Mia: Lunch"]);
  const click = () =>
    worker.evaluate(async () => {
      let done;
      self.clients.openWindow = async (url) => (self.opened = url);
      const event = { notification: { ...self.shown[1], close() {} }, waitUntil: (work) => (done = work) };
      self.dispatchEvent(Object.assign(new Event("notificationclick"), event));
      // Only a real click may focus a window.
      await done.catch(() => undefined);
      return self.opened;
    });
  await subscriptions("set", { destroy: [id] });
  await page.goto(world.base + (await click()));
  await page.getByRole("heading", { name: "Lunch" }).waitFor();
  await until("a new subscription", async () => (await subscriptions())[0]?.verificationCode);
  await page.goto(`${world.base}/#/contacts`);
  await page.getByText("No contacts yet").waitFor();
  await click();
  await page.getByRole("heading", { name: "Lunch" }).waitFor();
});

test("logging out erases the mail and ends the subscription", async () => {
  assert.ok(await hasCopies());
  await page.getByRole("button", { name: "Account" }).click();
  await Promise.all([page.waitForEvent("load"), page.getByRole("menuitem", { name: "Log out" }).click()]);
  assert.deepEqual([await stored("mail:"), await stored("push:")], [[], []]);
  assert.equal(await page.evaluate(() => localStorage.getItem("subscribed")), null);
});

test("a logout without a connection erases at once, and ends the login later", LONG, async (t) => {
  t.after(() => context.setOffline(false));
  await logIn("ann");
  await page.reload();
  await until("mail is copied", hasCopies);
  await context.setOffline(true);
  await page.getByRole("button", { name: "Account" }).click();
  await Promise.all([page.waitForEvent("load"), page.getByRole("menuitem", { name: "Log out" }).click()]);
  assert.deepEqual(
    [await stored("mail:"), await page.evaluate(() => localStorage.getItem("last-seen"))],
    [[], null],
  );
  await context.setOffline(false);
  await page.reload();
  await page.locator("input[type=password]").waitFor();
});

for (const [name, end] of [
  ["the login has ended", () => context.clearCookies()],
  ...(IS_FULL ? [["another user has logged in", () => logIn("bob")]] : []),
])
  test(`the mail is erased when ${name}`, async () => {
    await logIn("ann");
    await page.reload();
    await until("mail is copied", hasCopies);
    await page.goto("about:blank");
    await end();
    await page.goto(world.base, { waitUntil: "commit" });
    await untilEqual(hasCopies, false);
  });

if (IS_FULL)
  test("offline, a screen that was never loaded says so", async () => {
    await context.close();
    context = await world.context();
    page = await world.open(context);
    await context.setOffline(true);
    await page.getByRole("link", { name: "Contacts" }).click();
    await page.getByText("This needs a connection.").waitFor();
  });
