// Measures the webmail page with a large mailbox in a browser on this machine:
//   (cd web/ui && npm ci); MAILNODE_BINARY=target/release/mailnode node bench/web/page.mjs [--emails 100000] [--dir DIR]
// Prints one line of JSON for each figure; exits with 1 when one is too high.
// The data of the node go to DIR, which must be empty.
// `--page web/ui/dist` takes all but the loads with that page instead of the one in the binary.
// `--old BINARY` adds list, search and opening as ratios to that release.
// The machine must do nothing else: `pressure` is the percentage of the last 10 s in which tasks waited for a processor.
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { fillCalendar, timeMonths } from "./calendar.mjs";
import { fill, PASSWORD, sender, startNode, USER } from "./node.mjs";
import { timeSteps } from "./steps.mjs";
import { tasksDuring } from "./trace.mjs";

const { chromium } = createRequire(
  new URL("../../web/ui/package.json", import.meta.url),
)("playwright-core");
const { values: given } = parseArgs({
  options: {
    emails: { type: "string", default: "100000" },
    dir: { type: "string" },
    page: { type: "string" },
    old: { type: "string" },
  },
});
const LOADS = 7;
const CONVERSATIONS = Array.from({ length: 7 }, (_, index) => ({
  subject: `Thirty ${index}.`,
  length: 30,
}));
const NEW_MAILS = 40;
const SCROLL = { pixelsPerMs: 8, ms: 8_000 };
const ROW = ".list-pane li article";

function report(figure, unit, values, max, more = {}) {
  const sorted = values.toSorted((a, b) => a - b);
  const round = (value) => Math.round(value * 1000) / 1000;
  const value = round(sorted[Math.floor(sorted.length / 2)]);
  const isMet = value <= max;
  if (!isMet) process.exitCode = 1;
  const worst =
    values.length > 1
      ? { worst: round(sorted.at(-1)), count: values.length }
      : {};
  console.log(
    JSON.stringify({ figure, value, unit, max, met: isMet, ...worst, ...more }),
  );
}

const pressure = () =>
  Number(
    /some avg10=(\S+)/.exec(readFileSync("/proc/pressure/cpu", "utf8"))[1],
  );

/** Notes in the page itself when the list was painted, and how much the layout shifted. */
function observe(row) {
  window.shift = 0;
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries())
      if (!entry.hadRecentInput) window.shift += entry.value;
  }).observe({ type: "layout-shift", buffered: true });
  new MutationObserver((_, observer) => {
    if (!document.querySelector(row)) return;
    observer.disconnect();
    window.listMade = Date.now();
    // The task after a frame begins when the frame is done.
    requestAnimationFrame(() =>
      setTimeout(() => (window.listShown = performance.now())),
    );
  }).observe(document, { childList: true, subtree: true });
}

async function newContext(browser, url) {
  const context = await browser.newContext({
    ignoreHTTPSErrors: true,
    locale: "en-GB",
    timezoneId: "Europe/Berlin",
    // It would answer requests for which `--page` has other files.
    serviceWorkers: "block",
    viewport: { width: 1360, height: 850 },
  });
  await context.addInitScript(observe, ROW);
  const response = await context.request.post(`${url}/login`, {
    data: { name: USER, password: PASSWORD },
  });
  if (response.status() !== 204) throw new Error(`login: ${response.status()}`);
  return context;
}

/** Serves the page's own files from a folder. */
async function replacePage(context, url, folder) {
  await context.route(
    ({ origin, pathname }) => origin === url && /^\/(a\/.*)?$/.test(pathname),
    (route) =>
      route.fulfill({
        path: join(
          folder,
          new URL(route.request().url()).pathname.slice(1) || "index.html",
        ),
      }),
  );
}

/** Loads the page and returns its times, and the bytes of its own files on the wire. */
async function load(page, url) {
  const wire = await page.context().newCDPSession(page);
  const own = new Map();
  await wire.send("Network.enable");
  wire.on("Network.requestWillBeSent", ({ requestId, request, wallTime }) => {
    if (!/\/(jmap|account)\b/.test(new URL(request.url).pathname))
      own.set(requestId, { askedMs: wallTime * 1000, bytes: 0 });
  });
  wire.on("Network.loadingFinished", ({ requestId, encodedDataLength }) => {
    if (own.has(requestId)) own.get(requestId).bytes = encodedDataLength;
  });
  await page.goto(url);
  await page.waitForFunction(() => window.listShown);
  // It ends before the page loads its reminders, two seconds after its start.
  await page
    .waitForLoadState("networkidle", { timeout: 1_000 })
    .catch(() => null);
  const times = await page.evaluate(() => ({
    paint: performance.getEntriesByName("first-contentful-paint")[0].startTime,
    list: window.listShown,
    shift: window.shift,
    listMade: window.listMade,
  }));
  await wire.detach();

  // Once the list is shown, the page fetches ahead what the first click will need.
  const sum = (files) => files.reduce((total, { bytes }) => total + bytes, 0);
  const files = [...own.values()];
  const isForList = ({ askedMs }) => askedMs < times.listMade;
  return {
    ...times,
    bytes: sum(files.filter(isForList)),
    allBytes: sum(files),
  };
}

async function loads(browser, url) {
  const [cold, warm] = [[], []];
  for (let turn = 0; turn < LOADS; turn++) {
    const context = await newContext(browser, url);
    const page = await context.newPage();
    cold.push(await load(page, url));
    await page.goto("about:blank");
    warm.push(await load(page, url));
    await context.close();
  }
  const of = (list, name) => list.map((times) => times[name]);
  report(
    "first load",
    "kB",
    of(cold, "bytes").map((bytes) => bytes / 1000),
    100,
    { with_fetched_ahead: Math.round(cold[0].allBytes / 1000) },
  );
  report("first contentful paint", "ms", of(cold, "paint"), 1_000);
  report("layout shift", "", of(cold, "shift"), 0.1);
  report("list on screen, warm load", "ms", of(warm, "list"), 1_000, {
    pressure: pressure(),
  });
}

async function scrolling(browser, page) {
  const tasks = await tasksDuring(browser, page, () =>
    page.evaluate(async ({ pixelsPerMs, ms }) => {
      const scroller = document.querySelector(".list-pane .scroller");
      const begun = performance.now();
      for (
        let now = begun;
        now < begun + ms;
        now = await new Promise(requestAnimationFrame)
      ) {
        scroller.scrollTop = (now - begun) * pixelsPerMs;
      }
    }, SCROLL),
  );
  const [longest] = tasks;
  const cpu = Math.max(...tasks.map(({ cpuMs }) => cpuMs));
  const more = {
    longest_cpu_ms: Math.round(cpu),
    over_50_ms: tasks.filter(({ ms }) => ms > 50).length,
  };
  report("longest task while scrolling", "ms", [longest.ms], 50, {
    ...more,
    pressure: pressure(),
  });
}

/** Memory that only this tab's process has. */
async function memory(browser) {
  const { processInfo } = await (
    await browser.newBrowserCDPSession()
  ).send("SystemInfo.getProcessInfo");
  const renderers = processInfo.filter(({ type }) => type === "renderer");
  const privateKb = ({ id }) => {
    const lines = readFileSync(`/proc/${id}/smaps_rollup`, "utf8").matchAll(
      /^Private_\w+:\s+(\d+)/gm,
    );
    return [...lines].reduce((sum, [, kb]) => sum + Number(kb), 0);
  };
  report(
    "memory of the tab",
    "MB",
    [Math.max(...renderers.map(privateKb)) / 1000],
    150,
  );
}

/** Unread conversations, so that all their messages are unfolded. */
async function conversations(page) {
  const times = [];
  await page.evaluate(
    () => (document.querySelector(".list-pane .scroller").scrollTop = 0),
  );
  for (const { subject, length } of CONVERSATIONS) {
    const link = page.locator(`${ROW} a`, { hasText: subject });
    await link.waitFor();
    const time = await link.evaluate(
      async (link, { subject, length }) => {
        const begun = performance.now();
        link.click();
        const isShown = () =>
          document.querySelector("#subject")?.textContent.includes(subject) &&
          document.querySelector(".reader").textContent.split("lazy dog")
            .length > length;
        while (!isShown()) await new Promise(requestAnimationFrame);
        await new Promise((done) =>
          requestAnimationFrame(() => setTimeout(done)),
        );
        return performance.now() - begun;
      },
      { subject, length },
    );
    times.push(time);
  }
  report("a conversation of 30 opened", "ms", times, 300, {
    pressure: pressure(),
  });
}

async function newMail(node, page) {
  const send = await sender(node);
  const times = [];
  for (let number = 0; number < NEW_MAILS; number++) {
    const subject = `Live ${number}.`;
    const shown = page.evaluate(
      async ([row, subject]) => {
        // Messages of one second may be in any order.
        const isShown = () =>
          [...document.querySelectorAll(row)].some((it) =>
            it.textContent.includes(subject),
          );
        while (!isShown()) await new Promise(requestAnimationFrame);
        return Date.now();
      },
      [ROW, subject],
    );
    const accepted = await send(subject);
    times.push(Math.max(0, (await shown) - accepted));
  }
  report("new mail, from its acceptance to the page", "ms", times, 150, {
    pressure: pressure(),
  });
}

/** As ratios to opening the inbox in the same round. */
async function calendar(browser, page, url) {
  await fillCalendar(browser, url);
  for (const [name, rounds] of Object.entries(await timeMonths(page, url))) {
    const median = (side) =>
      Math.round(
        rounds.map((times) => times[side]).sort((a, b) => a - b)[
          rounds.length >> 1
        ],
      );
    const ratios = rounds.map(([ms, inboxMs]) => ms / inboxMs);
    report(name, "ratio", ratios, 2, { ms: median(0), inboxMs: median(1) });
  }
}

/** A ratio may exceed 1 by its noise: half the 95 % confidence interval of the median. */
async function compare(browser, page, old) {
  await fill(old, Number(given.emails), CONVERSATIONS);
  const oldPage = await (await newContext(browser, old.url)).newPage();
  await load(oldPage, old.url);
  const quantile = (values, share) =>
    values.toSorted((a, b) => a - b)[Math.floor(values.length * share)];
  for (const [name, rounds] of Object.entries(await timeSteps(page, oldPage))) {
    const ratios = rounds.map(([ms, oldMs]) => ms / oldMs);
    const reach = 1 / Math.sqrt(ratios.length);
    const noise =
      (quantile(ratios, 0.5 + reach) - quantile(ratios, 0.5 - reach)) / 2;
    const [ms, oldMs] = [0, 1].map((side) =>
      Math.round(
        quantile(
          rounds.map((times) => times[side]),
          0.5,
        ),
      ),
    );
    report(name, "ratio", ratios, 1 + noise, { ms, oldMs });
  }
}

const directory = given.dir ?? mkdtempSync(join(tmpdir(), "page-bench-"));
mkdirSync(directory, { recursive: true });
const node = await startNode(
  process.env.MAILNODE_BINARY ?? "target/release/mailnode",
  directory,
);
const executablePath = process.env.CHROMIUM ?? "/usr/bin/chromium";
const browser = await chromium.launch({
  executablePath,
  args: ["--no-sandbox"],
});
let old;
try {
  await fill(node, Number(given.emails), CONVERSATIONS);
  await loads(browser, node.url);
  const context = await newContext(browser, node.url);
  if (given.page) await replacePage(context, node.url, given.page);
  const page = await context.newPage();
  await load(page, node.url);
  await scrolling(browser, page);
  await memory(browser);
  await conversations(page);
  if (given.old) {
    old = await startNode(given.old, join(directory, "old"));
    await compare(browser, page, old);
    await load(page, node.url);
  }
  await newMail(node, page);
  await calendar(browser, page, node.url);
} finally {
  await browser.close();
  await Promise.all([node.stop(), old?.stop()]);
  if (!given.dir) rmSync(directory, { recursive: true });
}
