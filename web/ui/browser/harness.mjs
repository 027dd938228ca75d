// A node of its own with two accounts, the built page in front of it, and a browser: for tests of the whole page.
//   npm run build && MAILNODE_BINARY=../../target/release/mailnode npm run test:browser
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterEach } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { connect } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import { chromium } from "playwright-core";
import { preview } from "vite";
import { assertNoCrash, NodeProcess, PASSWORD, until, WAIT_MS_MAX } from "./process.mjs";
import { findProgram } from "./programs.mjs";

export { PASSWORD, until };

/** Whether the long variants of tests run. */
export const IS_FULL = process.env.MAILNODE_FULL === "1";
/** Options of a test that only `.ci/full browser` runs. */
export const LONG = { skip: !IS_FULL && "long: .ci/full browser" };
export const IS_FIREFOX = process.env.MAILNODE_BROWSER === "firefox";
const USING = ["core", "mail", "submission", "contacts", "sieve", "calendars"].map(
  (name) => `urn:ietf:params:jmap:${name}`,
);

// The node has a self-signed certificate.
process.env.NODE_TLS_REJECT_UNAUTHORIZED = "0";

afterEach(assertNoCrash);

/** Waits until `read` returns `expected`: for what page and node reach a moment apart. */
export async function untilEqual(read, expected) {
  const end = Date.now() + WAIT_MS_MAX;
  let actual;
  while (!isDeepStrictEqual((actual = await read()), expected) && Date.now() < end) await pause(100);
  assert.deepEqual(actual, expected);
}

/** A node with the accounts of Ann and Bob; `run` calls its command line. */
export async function startNode(...flags) {
  const data = mkdtempSync(join(tmpdir(), "webmail-"));
  const node = new NodeProcess(data, flags);
  const run = (...command) => {
    const result = node.commandSync(...command);
    assert.equal(result.status, 0, `${command.join(" ")}: ${result.stderr}`);
    return result;
  };
  const stop = () => node.stop("SIGTERM").finally(() => rmSync(data, { recursive: true }));
  try {
    await node.ready();
    for (const name of ["ann", "bob"]) run("account", "add", `${name}@example.org`, "--password-stdin");
  } catch (error) {
    await stop();
    throw error;
  }
  return { url: `https://${node.address("https")}`, run, stop, listeners: node.listeners, data };
}

/** Calls the node as `name`, beside the browser; returns the arguments of the responses. */
export function caller(url, name, password = PASSWORD) {
  const authorization = `Basic ${btoa(`${name}@example.org:${password}`)}`;
  const headers = { authorization, "content-type": "application/json" };
  let session;
  return async (...calls) => {
    session ??= await (await fetch(`${url}/jmap/session`, { headers })).json();
    const accountId = session.primaryAccounts[USING[1]];
    const methodCalls = calls.map(([method, args], id) => [method, { accountId, ...args }, String(id)]);
    const body = JSON.stringify({ using: USING, methodCalls });
    const response = await (await fetch(`${url}/jmap/api`, { method: "POST", headers, body })).json();
    return response.methodResponses.map(([, result]) => result);
  };
}

/** Runs IMAP commands as Ann; one that is `[mailbox, message]` is an APPEND. */
async function imap({ listeners }, commands) {
  const [host, port] = listeners.find(({ name }) => name === "imaps").address.split(":");
  const socket = connect({ host, port: Number(port) });
  const lines = createInterface({ input: socket })[Symbol.asyncIterator]();
  const next = async (start) => {
    for (;;) {
      const { value = "a connection closed" } = await lines.next();
      if (value.startsWith(start)) return;
      if (value.startsWith("a ")) throw new Error(value);
    }
  };
  for (const command of [`LOGIN ann@example.org "${PASSWORD}"`, ...commands]) {
    if (Array.isArray(command)) {
      const [mailbox, message] = command;
      socket.write(`a APPEND ${mailbox} {${Buffer.byteLength(message)}}\r\n`);
      await next("+");
      socket.write(message);
      socket.write("\r\n");
    } else socket.write(`a ${command}\r\n`);
    await next("a OK");
  }
  socket.destroy();
}

export function launch(...args) {
  if (IS_FIREFOX) return launchFirefox();
  // The shell builds no browser window for each test, which halves the processor time.
  const executablePath = process.env.CHROMIUM ?? findProgram("chromium-headless-shell", "chromium");
  assert.ok(executablePath, "install chromium-headless-shell or chromium, or set CHROMIUM");
  return chromium.launch({ executablePath, args: ["--no-sandbox", ...args] });
}

/** An unpatched Firefox, driven by WebDriver BiDi. A dead proxy keeps its own traffic on this machine. */
async function launchFirefox() {
  const { firefox } = await import("playwright-for-firefox");
  const executablePath = findProgram("firefox-esr", "firefox");
  assert.ok(executablePath, "install firefox-esr");
  const firefoxUserPrefs = {
    "network.proxy.type": 1,
    "network.proxy.socks": "127.0.0.1",
    "network.proxy.socks_port": 9,
    "network.proxy.failover_direct": false,
    "network.proxy.allow_bypass": false,
  };
  return firefox.launch({ channel: "moz-firefox", executablePath, firefoxUserPrefs });
}

/** Lets a request of the page arrive at the node, whose response the test withholds. */
export async function arrive(route) {
  // The node would take it for one of another site: it hears another name than the browser says.
  const { origin, ...headers } = await route.request().allHeaders();
  const response = await route.fetch({ headers });
  if (!response.ok()) throw new Error(`${response.status()} for a request from ${origin}`);
}

export async function start({ nodeFlags = [], browserFlags = [] } = {}) {
  const browser = await launch(...browserFlags);
  const node = await startNode(...nodeFlags).catch((error) =>
    browser.close().then(() => Promise.reject(error)),
  );
  // vite.config.ts passes requests on to it, and sets the page's policy.
  process.env.MAILNODE = node.url;
  const server = await preview({
    logLevel: "error",
    preview: { port: 0, host: "127.0.0.1" },
  });
  const base = `http://127.0.0.1:${server.httpServer.address().port}`;
  const ann = caller(node.url, "ann");
  return {
    ann,
    data: node.data,
    base,
    browser,
    listeners: node.listeners,
    run: node.run,
    /** Destroys Ann's objects of a type, including one that a request of the last test's page creates meanwhile. */
    clear: (type) =>
      until(`no ${type} is left`, async () => {
        const [{ ids }] = await ann([`${type}/query`, {}]);
        if (ids.length > 0) await ann([`${type}/set`, { destroy: ids }]);
        return ids.length === 0;
      }),
    imap: (...commands) => imap(node, commands),
    /** A new browser in which Ann is logged in. Its service worker would keep requests from tests that answer them. */
    async context(serviceWorkers = "block") {
      const viewport = { width: 1280, height: 850 };
      // The frame of a message loads its images from the node itself.
      const options = { locale: "en-GB", viewport, serviceWorkers, ignoreHTTPSErrors: true };
      const context = await browser.newContext(options);
      context.setDefaultTimeout(WAIT_MS_MAX);
      const data = { name: "ann@example.org", password: PASSWORD };
      await context.request.post(`${base}/login`, { data, failOnStatusCode: true });
      return context;
    },
    async open(context) {
      const page = await context.newPage();
      await page.goto(base);
      await page.getByRole("button", { name: "New message" }).waitFor();
      return page;
    },
    async stop() {
      await browser.close();
      await server.close();
      await node.stop();
    },
  };
}
