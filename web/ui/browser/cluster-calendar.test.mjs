// A series is edited in the page and by CalDAV in turn, and the node that serves the page dies in between.
// long: .ci/full browser
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { balance, HAPROXY } from "./balancer.mjs";
import { calDav, chooseRange, entries, icalendar, MONDAY, NOW, timesOf, ZONE } from "./calendar.mjs";
import { Cluster } from "./cluster.mjs";
import { launch, PASSWORD, until, untilEqual } from "./harness.mjs";

assert.ok(HAPROXY, "needs haproxy");

const ANN = "ann@example.org";
/** Lines that the page does not know. */
const UNKNOWN = ["X-PHONE-TRAVEL;X-MODE=bike:PT20M", "CATEGORIES:Music", "URL:https://choir.example.net/"];
let cluster, balancer, browser, page;

const portsOf = (index) => ({ https: cluster.port(index, "https"), http: cluster.port(index, "http") });
const dav = calDav(() => `https://127.0.0.1:${cluster.ports("https").findLast((port) => port !== null)}`);

before(async () => {
  cluster = new Cluster();
  await cluster.start();
  await cluster.run(0, "account", "add", ANN, "--password-stdin");
  balancer = await balance([0, 1, 2].map(portsOf));
  browser = await launch();
  const viewport = { width: 1280, height: 850 };
  page = await browser.newPage({ locale: "en-GB", timezoneId: ZONE, viewport, ignoreHTTPSErrors: true });
  page.setDefaultTimeout(60_000);
  await page.clock.setFixedTime(NOW);
});
after(async () => {
  await browser?.close();
  await balancer?.stop();
  await cluster?.stop();
});

/** Repeats a CalDAV request while the cluster elects leaders. */
const persist = (what, request) => until(what, () => request().catch(() => null));
const stored = () => persist("the series is read", () => dav.find("SUMMARY:Choir"));
const put = (path, text) => persist("the series is stored", () => dav.put(path, text).then(() => true));
const expect = (title, ...times) => untilEqual(() => timesOf(page, title), times);

/** Kills the serving node between typing and saving; returns its index. */
async function editWithoutNode(entry, [label, value], range) {
  await entry.press("e");
  await page.getByRole("dialog").getByLabel(label, { exact: true }).fill(value);
  await page.getByRole("button", { name: "Save", exact: true }).click();
  const index = await balancer.serving();
  await cluster.kill(index);
  await chooseRange(page, range);
  await untilEqual(() => page.getByRole("dialog").count(), 0);
  return index;
}

test("edits in the page and by CalDAV all survive, with the lines that the page does not know", async () => {
  const series = { uid: "choir", day: MONDAY, time: "10:00", length: 60, title: "Choir" };
  await put("calendar/choir.ics", icalendar({ ...series, rule: "FREQ=DAILY;COUNT=4", lines: UNKNOWN }));
  await page.goto(`${balancer.url}/#/calendar/week/${MONDAY}`);
  await page.getByLabel("Email address").fill(ANN);
  await page.getByLabel("Password").fill(PASSWORD);
  await page.getByRole("button", { name: "Log in", exact: true }).click();
  await expect("Choir", "8 10:00–11:00", "9 10:00–11:00", "10 10:00–11:00", "11 10:00–11:00");
  await page.evaluate(() => (window.isFirstDocument = true));

  const killed = await editWithoutNode(entries(page, "Choir").nth(1), ["Start time", "12:00"], "All events");
  await expect("Choir", "8 12:00–13:00", "9 12:00–13:00", "10 12:00–13:00", "11 12:00–13:00");

  const [{ path, text }] = await stored();
  const added = `X-SECOND:kept\r\nEXDATE;TZID=${ZONE}:20270309T120000`;
  await put(path, text.replace("SUMMARY:Choir", `SUMMARY:Choir practice\r\n${added}`));
  await expect("Choir practice", "8 12:00–13:00", "10 12:00–13:00", "11 12:00–13:00");

  await cluster.restart(killed);
  await balancer.move(killed, portsOf(killed));
  await editWithoutNode(entries(page, "Choir").nth(1), ["End time", "14:00"], "This and following events");
  await expect("Choir practice", "8 12:00–13:00", "10 12:00–14:00", "11 12:00–14:00");

  const parts = await stored();
  assert.equal(parts.length, 2);
  for (const part of parts) {
    for (const line of [...UNKNOWN, "X-SECOND:kept"])
      assert.ok(part.text.includes(line), `${line} in ${part.text}`);
  }
  const later = parts.find((part) => part.path !== path);
  await put(later.path, later.text.replace("Choir practice", "Choir concert"));
  await expect("Choir concert", "10 12:00–14:00", "11 12:00–14:00");
  assert.ok(await page.evaluate(() => window.isFirstDocument));
});
