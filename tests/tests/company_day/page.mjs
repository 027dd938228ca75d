// Ann opens every message in the webmail page, in Chromium, and answers and forwards a quarter of our own set there.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const { chromium } = createRequire(new URL("../../../web/ui/", import.meta.url))("playwright-core");
const [site, letters] = ["site", "letters"].map((name) => JSON.parse(readFileSync(`${name}.json`, "utf8")));
const WAIT_MS_MAX = 60_000;
/** Each failure may take the whole wait. */
const FAILURES_MAX = Math.ceil(letters.length / 100);
const failures = [];

async function logIn(browser, node) {
  const base = `https://${node.host}:${node.ports.https}`;
  const options = {
    ignoreHTTPSErrors: true,
    locale: "en-GB",
    serviceWorkers: "block",
    reducedMotion: "reduce",
  };
  const context = await browser.newContext({ ...options, viewport: { width: 1280, height: 850 } });
  context.setDefaultTimeout(WAIT_MS_MAX);
  await context.request.post(`${base}/login`, { data: { name: "ann@example.org", password: site.password } });
  await context.request.put(`${base}/account/preferences`, { data: { conversations: false } });
  const page = await context.newPage();
  page.on("pageerror", (error) => failures.push(`${page.url()}: ${error.stack}`));
  await page.goto(base);
  await page.getByRole("button", { name: "New message" }).waitFor();
  return page;
}

/** Runs in the page, and unfolds quotes. Signed and packed mail appears after a further request. */
function hasFrameOrWord(word) {
  const reader = document.querySelector("[data-reader]");
  reader.querySelectorAll("[aria-label='Show quoted text']").forEach((button) => button.click());
  return reader.querySelector("iframe") !== null || reader.textContent.includes(word);
}

async function open(page, letter) {
  const reader = page.locator("[data-reader]");
  await page.evaluate(() => (location.hash = "#/mail/inbox"));
  await reader.locator("#subject").waitFor({ state: "detached" });
  await page.evaluate((id) => (location.hash = `#/mail/inbox/${id}`), letter.id);
  await reader.getByRole("button", { name: "Forward", exact: true }).last().waitFor();
  const squeezed = (text) => text.replace(/[\s\p{C}]/gu, "");
  // The heading is without "Re:" and "Fwd:".
  const heading = await reader.locator("#subject").textContent();
  const isBare = /^\s*(\S+:\s*)*$/.test(letter.subject ?? "");
  assert.ok(
    isBare || squeezed(letter.subject).endsWith(squeezed(heading)),
    `its subject is shown as ${heading}`,
  );
  await page.waitForFunction(hasFrameOrWord, letter.word ?? "");
  const frame = reader.locator("iframe");
  // Below plain text, a frame is that of an attached message.
  const isPlain = letter.word && (await reader.locator("article", { hasText: letter.word }).count());
  if (!isPlain && (await frame.count())) {
    await frame
      .first()
      .contentFrame()
      .locator("html[data-blocked]", { hasText: letter.word ?? "" })
      .waitFor({ state: "attached" });
  }
}

async function send(page, action, text) {
  await page.locator("[data-reader]").getByRole("button", { name: action, exact: true }).last().click();
  const editor = page.getByLabel("Message text");
  await editor.focus();
  await page.keyboard.insertText(text);
  await page.getByRole("combobox", { name: "To" }).fill("archive@outside.example,");
  // The page repeats a submission that one of another tab has overtaken.
  const isSubmitted = async (response) =>
    response.request().postData()?.includes("EmailSubmission/set") &&
    (await response.json()).methodResponses.some(
      ([name, { created }]) => name === "EmailSubmission/set" && created,
    );
  await Promise.all([page.waitForResponse(isSubmitted), page.keyboard.press("Control+Enter")]);
  await editor.waitFor({ state: "detached" });
}

async function work(browser, node, pending) {
  const page = await logIn(browser, node);
  for (let letter; failures.length <= FAILURES_MAX && (letter = pending.shift());) {
    try {
      await open(page, letter);
      if (!letter.name.startsWith("own/") || letter.number % 4) continue;
      await send(page, "Reply", `answer-to-${letter.number} `);
      await send(page, "Forward", `forward-of-${letter.number} `);
    } catch (error) {
      failures.push(`${letter.number} ${letter.name}: ${error.message}`);
      await page.reload();
    }
  }
}

// The mail names real hosts.
const args = ["--no-sandbox", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*"];
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args });
try {
  const pending = [...letters];
  await Promise.all(site.nodes.map((node) => work(browser, node, pending)));
} finally {
  await browser.close();
}
assert.equal(failures.length, 0, failures.join("\n"));
