// From the link that a new node prints on a terminal to a second node, with the page that is embedded in the binary.
// The tests are the steps of one run. With MAILNODE_FULL=1 the node also gets a certificate.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { inspect, MARKUP, useBuiltConsole, watch } from "./console.mjs";
import { IS_FULL, launch, PASSWORD, until, untilEqual } from "./harness.mjs";
import { KNOT, ownAddress, PEBBLE, startCa, startDns, startRelay } from "./internet.mjs";
import { BINARY, ENVIRONMENT, NodeProcess } from "./process.mjs";
import { findProgram } from "./programs.mjs";
import { code } from "./totp.mjs";

assert.ok(KNOT && PEBBLE && findProgram("script"), "needs knot, pebble and script");

/** The ports must outlast the node's restart. */
const PORT_OFFSET = 22_000;
const folder = mkdtempSync(join(tmpdir(), "first-run-"));
const [data, ip] = [join(folder, "data"), ownAddress()];
let browser, page, dns, ca, relay, first, second, link, recoveryCodes;
let output = "";

const run = (...command) =>
  spawnSync(BINARY, ["--data", data, ...command], { encoding: "utf8", env: ENVIRONMENT });
const json = (...command) => JSON.parse(run(...command, "--json").stdout);
const field = (label) => page.getByLabel(label, { exact: true });
const press = (name) => page.getByRole("button", { name, exact: true }).click();
const sees = (text) => page.getByText(text).first().waitFor();
const reaches = (name) => page.getByRole("heading", { name, exact: true, level: 1 }).waitFor();
const follow = (name) => page.getByRole("link", { name }).first().click();
/** The fields of the first DNS record of a type. */
const record = (kind) =>
  page
    .locator("li", { has: page.getByText(kind, { exact: true }) })
    .first()
    .locator("dd");

async function submit(values) {
  for (const [label, value] of Object.entries(values)) await field(label).fill(value);
  await page.keyboard.press("Enter");
}

/** Answers the question for the second factor if it comes before `text`: a confirmation lasts only minutes. */
async function confirmUntil(text) {
  const input = page.getByRole("dialog").getByRole("textbox");
  await input.or(page.getByText(text)).first().waitFor();
  if (await input.isVisible()) await input.fill(recoveryCodes.pop()).then(() => input.press("Enter"));
  await sees(text);
}

async function newPage(options) {
  const opened = await browser.newPage({ locale: "en-GB", ignoreHTTPSErrors: true, ...options });
  opened.setDefaultTimeout(60_000);
  watch(opened);
  await useBuiltConsole(opened);
  return opened;
}

function startOnTerminal() {
  const flags = `--bind ${ip} --port-offset ${PORT_OFFSET} --dns ${dns.address} --user $(id -u):$(id -g)`;
  const env = {
    ...ENVIRONMENT,
    SHELL: "/bin/sh",
    BINARY,
    MAILNODE_DATA: data,
    SSL_CERT_FILE: ca?.certificate,
  };
  const child = spawn("script", ["-qfc", `echo $$; exec "$BINARY" ${flags}`, "/dev/null"], { env });
  child.stdout.on("data", (text) => (output += text));
  const closed = once(child, "close");
  return { stop: () => (child.exitCode === null && process.kill(parseInt(output), "SIGKILL"), closed) };
}

before(async () => {
  [dns, relay] = [await startDns(folder), await startRelay(MARKUP)];
  if (IS_FULL) ca = startCa(folder, dns.address, PORT_OFFSET);
  first = startOnTerminal();
  browser = await launch(`--host-resolver-rules=MAP mail.example.org ${ip}`, "--no-proxy-server");
  page = await newPage({ viewport: { width: 1180, height: 760 } });
  link = await until("the link is printed", () => /(https:\S+token=\w+)\s/.exec(output)?.[1]);
});

after(async () => {
  await Promise.all([
    browser?.close(),
    ...[second, first, dns, ca, relay].map((server) => server?.stop("SIGKILL")),
  ]);
  rmSync(folder, { recursive: true });
  assert.doesNotMatch(output, /panicked at/);
});

test("a visitor without the link gets nothing", async () => {
  await page.goto(link.slice(0, -1));
  await reaches("This link is not valid");
  await inspect(page, "setup-invalid");
  assert.equal((await fetch(new URL("/api/v1/setup", link))).status, 401);
});

test("the link sets the password, and typos can be corrected", async () => {
  await page.goto(link);
  const passwords = (text) => ({ "New password": text, "New password again": text });
  await field("Your name").fill("Ann Ångström");
  assert.doesNotMatch(await page.getByRole("main").innerText(), /localhost|alias/);
  await submit({ "Mail domain": "example org", "User name": "ann", ...passwords("password") });
  await sees("This password is too common");
  await inspect(page, "setup-account");
  await submit(passwords(PASSWORD));
  await sees('"ann@example org"');
  assert.doesNotMatch(page.url(), /token/);
  await submit({ "Mail domain": "typo.example" });
  await reaches("Server");
  await page.reload();
  await page.getByRole("link", { name: "Back" }).click();
  await untilEqual(() => field("Your name").inputValue(), "Ann Ångström");
  await submit({ "Mail domain": "example.org" });
  await reaches("Server");
  assert.deepEqual(
    json("domain", "list").map(({ name }) => name),
    ["example.org"],
  );
  assert.deepEqual(
    json("account", "list").map(({ name, address }) => `${name} <${address}>`),
    ["Ann Ångström <ann@example.org>"],
  );
});

test("the node restarts under its new name", async () => {
  await submit({ "Host name": "mail", "Public IP addresses": ip });
  await sees("expected a full host name");
  await inspect(page, "setup-host");
  await submit({ "Host name": "mail.example.org" });
  await reaches("Second factor");
  const { hostname, pid } = json("status");
  assert.deepEqual([hostname, pid], ["mail.example.org", parseInt(output)]);
  assert.equal(output.match(/token=/g).length, 1);
});

test("an example host name is questioned under another domain", async () => {
  async function useDomain(domain) {
    await follow("Domain and account");
    await submit({ "Mail domain": domain });
    await reaches("Server");
  }
  await useDomain("firm.test");
  assert.equal(await field("Host name").inputValue(), "mail.firm.test");
  await field("Host name").fill("mail.example.org");
  await sees("Mail for firm.test cannot arrive");
  await follow("DNS records");
  await sees("Do not publish this record: mail.example.org is an example name");
  await useDomain("example.org");
  await follow("Second factor");
});

test("second factor, relay and certificate authority", async () => {
  await inspect(page, "setup-security");
  await press("Set up a second factor");
  await submit({ "Current password": PASSWORD });
  const secret = page.getByRole("dialog").locator("code");
  await page
    .getByRole("dialog")
    .getByRole("textbox", { name: /code/i })
    .fill(code(await secret.innerText()));
  await press("Turn on");
  await page.getByRole("button", { name: "Done" }).waitFor();
  recoveryCodes = (await secret.innerText()).split("\n");
  await press("Done");
  await sees("The second factor is on");
  await press("Continue");

  await page.getByLabel("Send through a relay").check();
  await field("Provider").selectOption("ses");
  await sees("production access");
  await inspect(page, "setup-outgoing");
  await press("Continue");
  await sees("Replace REGION in the host name");
  await field("Provider").selectOption("");
  await submit({
    "Host and port": relay.address,
    "User name at the relay": "ann",
    "Password at the relay": "sesame",
  });
  await confirmUntil("Certificate authority");
  assert.equal(await field("Certificate authority").inputValue(), "noCa");
  assert.doesNotMatch(await field("Certificate authority").innerText(), /Encrypt/);
  await field("Certificate authority").selectOption("otherCa");
  await inspect(page, "setup-certificates");
  await submit({ "URL of the ACME directory": ca?.directory ?? "https://127.0.0.1:9/dir" });
  await reaches("DNS records");
});

test("the records turn green once they are published", async () => {
  await sees("Waiting for 6 records");
  await inspect(page, "setup-dns-missing");
  const values = async (kind) => (await record(kind).allInnerTexts()).map((text) => text.trim());
  assert.deepEqual(await values("MX"), ["@", "10", "mail.example.org"]);
  assert.match((await values("TXT"))[1], /^v=spf1 .*all$/);
  await field("DNS provider").first().selectOption("zone");
  assert.deepEqual(await values("MX"), ["Leave empty", "10 mail.example.org."]);
  await follow("Checks");
  await sees("Publish them at your DNS provider");
  assert.doesNotMatch(await page.getByRole("main").innerText(), /mailnode (dns|settings|doctor)/);
  await follow("Show the records");
  const zone = await page.getByText(";; Needed").textContent();
  if (IS_FULL) {
    dns.publish(zone.replace(/^.* IN MX .*$/m, ""));
    await sees("Waiting for 1 record");
    await inspect(page, "setup-dns-partly");
  }
  dns.publish(zone);
  await sees("The needed records are published");
  await sees(ca ? "mail.example.org has its certificate" : "No certificate for mail.example.org yet");
  await inspect(page, "setup-dns");
  await press("Continue");
});

test("DNS lists are off until they are chosen, and the test says that they do not answer", async () => {
  await reaches("Spam lists");
  await sees("Free below 1,000 users");
  assert.equal(await page.getByRole("checkbox", { checked: true }).count(), 0);
  await field("Spamhaus ZEN").check();
  await submit({ "Spamhaus key (optional)": "short" });
  await sees("a Spamhaus key of 26");
  await submit({ "Spamhaus key (optional)": "k".repeat(26) });
  await sees("zen.dq.spamhaus.net is ignored");
  await inspect(page, "setup-lists");
  assert.equal(json("spam", "dns-lists", "show").has_spamhaus_key, true);

  await field("Spamhaus ZEN").uncheck();
  await press("Continue");
  await sees("the spam filter asks no DNS list");
  await sees("example.org has its MX, SPF, DKIM and DMARC records");
  assert.doesNotMatch(await page.getByRole("main").innerText(), /mailnode certificate/);
  await inspect(page, "setup-checks");
  await press("Continue");
});

test("the test message is signed, relayed and traced", async () => {
  await submit({ Recipient: "nobody@example.org" });
  await sees("no such local address");
  await submit({ Recipient: "bob@example.net" });
  await sees("test message created for bob@example.net");
  await page.reload();
  await sees(MARKUP);
  await inspect(page, "setup-test");
  assert.ok(relay.lines.includes(`AUTH PLAIN ${btoa("\0ann\0sesame")}`));
  assert.match(
    relay.lines.join("\n"),
    /DKIM-Signature:.*d=example\.org.*Test message from mail\.example\.org/s,
  );
  await press("Continue");
});

test("a phone can go on, in German and in the dark", async () => {
  const [storageState, viewport] = [await page.context().storageState(), { width: 360, height: 740 }];
  const phone = await newPage({ storageState, viewport, locale: "de-DE", colorScheme: "dark" });
  await phone.goto(link);
  for (const number of IS_FULL ? [1, 2, 3, 4, 5, 6, 7, 8, 9, 10] : [6]) {
    const step = phone
      .getByRole("navigation", { name: "mailnode einrichten" })
      .getByRole("link", { name: new RegExp(`^${number}\\b`) });
    await step.click();
    await step.and(phone.locator("[aria-current]")).waitFor();
    await inspect(phone, `setup-phone-${number}`);
  }
  await phone.close();
});

if (IS_FULL) {
  test("a browser that rejects the new certificate goes on under the host name", async () => {
    const isByAddress = ({ hostname }) => hostname === ip;
    await page.route(isByAddress, (route) => route.abort());
    await sees("or has a new certificate");
    await inspect(page, "setup-offline");
    await page.getByRole("link", { name: "Log in at mail.example.org" }).click();
    await page.locator("[autocomplete=username]").fill("ann@example.org");
    await submit({ Password: PASSWORD });
    await page.locator("[autocomplete=one-time-code]").fill(recoveryCodes.pop());
    await page.keyboard.press("Enter");
    await reaches("More nodes");
    await page.unroute(isByAddress);
  });
}

test("the join command adds a node, and the end of setup is final", async () => {
  await press("Create the join command");
  await confirmUntil("mailnode --join");
  await inspect(page, "setup-nodes");
  const [, ...flags] = (await page.getByText("mailnode --join").innerText()).split(" ");
  second = new NodeProcess(join(folder, "second"), [...flags, "--hostname", "mail2.example.org"]);
  await sees("The cluster has 2 nodes: mail, mail2");
  await follow("Server");
  await sees("set MAIL_HOSTNAME in the file .env");
  await follow("More nodes");
  await press("Finish setup");
  await follow("Add people");
  await page.getByRole("dialog").waitFor();
  await page.goto(link);
  await reaches("This server is set up");
  await inspect(page, "setup-finished");
  await follow("Open your mail");
  await page.getByRole("button", { name: "New message" }).waitFor();
  assert.match(run("setup", "--link").stderr, /already set up/);
  const audit = run("audit").stdout;
  const steps = [
    "--link",
    "administrator ann@example.org",
    "--hostname",
    "relay",
    "certificate on",
    "bob@",
    "finish",
  ];
  for (const step of steps) assert.ok(audit.includes(step), `${step} is not in:\n${audit}`);
  assert.doesNotMatch(audit + output, new RegExp(`sesame|${PASSWORD}`));
});
