// Measures the admin console on a large node against a small one:
//   (cd web/ui && npm ci); MAILNODE_BINARY=target/release/mailnode node bench/web/console.mjs --old OLDER_BINARY
//     [--size 100000] [--seconds 30]
// Prints one line of JSON for each figure; exits with 1 when one is too high. Without `--old` the webmail's first load
// is not compared. `--seconds` is the length of each of the nine periods in which CPU time is measured; 0 skips them.
// Requests alternate between the nodes. An open console costs the large node's CPU time, less the mean of the periods
// before and after. Each period is the median of its 10-second windows, which leaves out rarer work.
import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Agent, get } from "node:https";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { lines, PASSWORD, startNode, USER } from "./node.mjs";

const { chromium } = createRequire(
  new URL("../../web/ui/package.json", import.meta.url),
)("playwright-core");
const { values: given } = parseArgs({
  options: {
    old: { type: "string" },
    size: { type: "string", default: "100000" },
    seconds: { type: "string", default: "30" },
  },
});
const SMALL = 100;
const SESSIONS = 20;
const ROUNDS = 200;
// Each window has several polls, but few have a burst of the node's background work.
const WINDOW_SECONDS = 10;
// An SMTP client waits five minutes for a reply (RFC 5321 section 4.5.3.2).
const STALL_MS = 280_000;
const NAMES = ["ada.berg", "jonas.weber", "sofia.ruiz", "tom.baker", "yuki"];
const agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
const directory = mkdtempSync(join(tmpdir(), "mailnode-console-"));

const digest = (value, encoding) =>
  createHash("sha256").update(`${value}`).digest(encoding);
const person = (number) =>
  `${NAMES[number % NAMES.length]}.${digest(number, "hex").slice(0, 10)}`;
const round = (value) => Math.round(value * 1000) / 1000;
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

function report(figure, value, unit, max, more = {}) {
  const met = max && value <= max;
  if (met === false) process.exitCode = 1;
  console.log(
    JSON.stringify({ figure, value: round(value), unit, max, met, ...more }),
  );
}

function command(node, ...words) {
  const { status, stdout, stderr } = node.run(...words);
  if (status !== 0) throw new Error(`${words.join(" ")}: ${stderr}`);
  return stdout.trim();
}

/** Replies just before the node would time out: deferring the whole queue would hide the console's work. */
function stall(socket) {
  const reply = (line) =>
    setTimeout(() => socket.write(line), STALL_MS).unref();
  reply("220 relay.test\r\n");
  socket.on("data", () => reply("250 OK\r\n"));
  socket.on("error", () => {}).unref();
}

/** A name server and a relay that keep the queue still. */
async function silentHosts() {
  const dns = createSocket("udp4").bind(0, "127.0.0.1").unref();
  const relay = createServer(stall);
  relay.listen(0, "127.0.0.1").unref();
  await Promise.all([once(dns, "listening"), once(relay, "listening")]);
  return {
    dns: `127.0.0.1:${dns.address().port}`,
    relay: `127.0.0.1:${relay.address().port}`,
  };
}

async function submit(node, session, size) {
  const from = `${person(session)}@bench.test`;
  const smtp = await lines(node.submission, (line) => /^\d{3} /.test(line));
  await smtp.send("", "220");
  await smtp.send("EHLO x.test\r\n", "250");
  await smtp.send(`AUTH PLAIN ${btoa(`\0${from}\0${PASSWORD}`)}\r\n`, "235");
  for (let number = session; number < size; number += SESSIONS) {
    const to = `${person(number)}@host${number % 1000}.test`;
    await smtp.send(
      `MAIL FROM:<${from}>\r\nRCPT TO:<${to}>\r\nDATA\r\n`,
      "250",
    );
    await smtp.send("", "250");
    await smtp.send("", "354");
    await smtp.send(
      `From: ${from}\r\nSubject: Hello\r\n\r\nText\r\n.\r\n`,
      "250",
    );
  }
  smtp.close();
}

/** Adds `size` accounts, aliases and queued messages. */
async function fill(node, size) {
  const exported = command(node, "account", "export", "--format", "jsonl");
  const { hash } = JSON.parse(
    exported.split("\n").find((line) => line.includes(USER)),
  );
  const account = (_, number) =>
    JSON.stringify({
      address: `${person(number)}@bench.test`,
      name: `Customer ${number}`,
      aliases: [`desk${number}@bench.test`],
      hash,
    });
  const file = join(directory, "accounts.jsonl");
  writeFileSync(file, Array.from({ length: size }, account).join("\n"));
  command(node, "account", "import", file);
  command(node, "account", "role", USER, "admin");
  command(node, "settings", "set", "recipients-per-hour", "1000000");
  node.token = command(node, "api-token", "create", "bench", "--role", "admin");
  await Promise.all(
    Array.from({ length: SESSIONS }, (_, session) =>
      submit(node, session, size),
    ),
  );
}

async function ask(node, path) {
  const headers = { authorization: `Bearer ${node.token}` };
  const start = performance.now();
  const [response] = await once(
    get(`${node.url}/api/v1/${path}`, { agent, headers }),
    "response",
  );
  const body = await text(response);
  const ms = performance.now() - start;
  if (response.statusCode !== 200) throw new Error(`${path}: ${body}`);
  return { ms, ...JSON.parse(body) };
}

async function lists(small, large) {
  for (const list of ["accounts", "queue"])
    report(`${list}: building the index`, (await ask(large, list)).ms, "ms");
  const { accounts, queued } = await ask(large, "overview");
  if (Math.min(accounts, queued) < given.size)
    throw new Error(`only ${accounts} accounts and ${queued} messages`);
  const hits = {
    domains: 1,
    "accounts?has_role=true": 2,
    "accounts?domain=bench.test": 50,
    "queue?state=held": 0,
  };
  for (const list of ["accounts", "aliases", "queue"])
    Object.assign(hits, {
      [list]: 50,
      [`${list}?q=yuki&limit=20`]: 20,
      [`${list}?q=${person(SMALL - 1)}`]: 1,
      [`${list}?q=${person(1e9)}`]: 0,
      [`${list}?q=zq`]: 0,
    });
  for (const [path, expected] of Object.entries(hits)) {
    const times = [[], []];
    for (let turn = 0; turn < 2 * ROUNDS; turn++) {
      const { ms, items } = await ask([small, large][turn % 2], path);
      if (items.length !== expected)
        throw new Error(`${path}: ${items.length} hits, not ${expected}`);
      times[turn % 2].push(ms);
    }
    const [smallMs, largeMs] = times.map(median).map(round);
    report(path, largeMs / smallMs, "ratio", 3, {
      hits: expected,
      smallMs,
      largeMs,
    });
  }
}

/** Signs in with an empty cache and loads a page; `kB` is its own files on the wire. */
async function open(browser, node, path, shown) {
  const page = await browser.newPage({
    ignoreHTTPSErrors: true,
    serviceWorkers: "block",
  });
  const login = await page.request.post(`${node.url}/login`, {
    data: { name: USER, password: PASSWORD },
  });
  if (!login.ok()) throw new Error(`login: ${login.status()}`);
  const sizes = [];
  page.on("requestfinished", (request) => {
    if (
      !/^\/(jmap|account|api|\.well-known)\b/.test(
        new URL(request.url()).pathname,
      )
    )
      sizes.push(request.sizes());
  });
  await page.goto(node.url + path);
  await page.waitForSelector(shown);
  // Includes what a page loads right after its first paint.
  await pause(2000);
  const bytes = (await Promise.all(sizes)).reduce(
    (sum, size) => sum + size.responseBodySize,
    0,
  );
  return { page, kB: bytes / 1000 };
}

async function firstLoads(browser, node, old) {
  const load = async (...what) => {
    const { page, kB } = await open(browser, ...what);
    await page.close();
    return kB;
  };
  report(
    "console: first load",
    await load(node, "/admin", "main h1"),
    "kB",
    150,
  );
  if (!old) return;
  const [kB, oldKB] = [
    await load(node, "/", ".list-pane"),
    await load(old, "/", ".list-pane"),
  ];
  report("webmail: first load", kB / oldKB, "ratio", 1, { kB, oldKB });
}

/** Percent of a core over one period; the kernel counts hundredths of a second. */
async function cpuPercent({ pid }) {
  const ticks = () => {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
      .split(") ")[1]
      .split(" ");
    return Number(fields[11]) + Number(fields[12]);
  };
  const windows = [];
  while (windows.length * WINDOW_SECONDS < given.seconds) {
    const before = ticks();
    await pause(WINDOW_SECONDS * 1000);
    windows.push((ticks() - before) / WINDOW_SECONDS);
  }
  return median(windows);
}

async function openConsole(browser, node) {
  let before = await cpuPercent(node);
  for (const screen of ["overview", "cluster", "queue", "accounts"]) {
    const { page } = await open(browser, node, `/admin#/${screen}`, "main h1");
    let requests = 0;
    page.on("response", (response) => (requests += Number(response.ok())));
    const busy = await cpuPercent(node);
    await page.close();
    const after = await cpuPercent(node);
    const idle = round((before + after) / 2);
    report(`open console: ${screen}`, busy - idle, "% of a core", 2, {
      idle,
      requests,
    });
    before = after;
  }
}

const hosts = await silentHosts();
const nodes = [];
let browser;
try {
  const binary = process.env.MAILNODE_BINARY;
  for (const file of [binary, binary, ...(given.old ? [given.old] : [])])
    nodes.push(
      await startNode(file, join(directory, `${nodes.length}`), hosts),
    );
  const [small, large, old] = nodes;
  await fill(small, SMALL);
  const start = performance.now();
  await fill(large, Number(given.size));
  report("filling", (performance.now() - start) / 1000, "s");
  await lists(small, large);
  browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
    args: ["--no-sandbox"],
  });
  await firstLoads(browser, small, old);
  if (given.seconds > 0) await openConsole(browser, large);
} finally {
  agent.destroy();
  await browser?.close();
  await Promise.all(nodes.map((node) => node.stop()));
  rmSync(directory, { recursive: true });
}
