// Takes pictures of every view and checks each with axe-core:
//   node dev/look.mjs http://localhost:4173 ann@example.org PASSWORD OUTPUT-DIRECTORY [VIEW…]
// The page must be served as the node does it: `npm run build && npx vite preview`. Ends with 1 when axe or the console has complaints.
import { mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { chromium } from "playwright-core";
import { views } from "./views.mjs";

const [base, user, password, directory, ...wanted] = process.argv.slice(2);
const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
const DESKTOP = { width: 1360, height: 850 };
const PHONE = { width: 390, height: 800 };
let complaints = 0;

function complain(name, text) {
  complaints++;
  console.log(`${name}: ${text}`);
}

/** The cookie of the first login serves all views. */
let storageState;

async function open(browser, view) {
  const context = await browser.newContext({
    // Images in messages have the address of the node itself, whose certificate may be self-signed.
    ignoreHTTPSErrors: true,
    storageState: view.login === false ? undefined : storageState,
    viewport: view.size ?? (view.phone ? PHONE : DESKTOP),
    locale: view.language ?? "en-GB",
    colorScheme: view.dark ? "dark" : "light",
    contrast: view.contrast ? "more" : "no-preference",
    hasTouch: Boolean(view.phone),
  });
  const page = await context.newPage();
  page.on("console", (message) => {
    // The browser reports the answers that mean "not logged in" and "no administrator".
    const isExpected = message.text().includes(message.location().url.includes("/api/v1/") ? "403" : "401");
    if (message.type() === "error" && !isExpected) complain(view.name, message.text());
  });
  page.on("pageerror", (error) => complain(view.name, error.message));
  await page.goto(base);
  if (view.login !== false) {
    if (!storageState) {
      await page.locator("input[inputmode=email]").fill(user);
      await page.locator("input[type=password]").fill(password);
      await page.keyboard.press("Enter");
    }
    await page.locator(".list-pane li a").first().waitFor();
    storageState ??= await context.storageState();
  }
  if (view.direction)
    await page.evaluate((direction) => (document.documentElement.dir = direction), view.direction);
  return page;
}

/** axe in the page itself: the policy of the page does not concern what the debugger evaluates. */
async function check(page, name) {
  await page.evaluate(axe);
  const { violations } = await page.evaluate(() => axe.run(document, { iframes: false }));
  for (const { id, impact, nodes } of violations) {
    complain(
      name,
      `axe ${impact} ${id}: ${nodes
        .map((node) => node.target.join(" "))
        .slice(0, 4)
        .join(" | ")}`,
    );
  }
}

mkdirSync(directory, { recursive: true });
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox"] });
/** A whole name means one view, a part of a name all that have it. */
const isWanted = ({ name }) =>
  wanted.length === 0 ||
  wanted.some((part) => (views.some((view) => view.name === part) ? name === part : name.includes(part)));
for (const view of views.filter(isWanted)) {
  const page = await open(browser, view);
  try {
    await view.show?.(page);
    await page.waitForFunction(() => [...document.images].every((image) => image.complete));
    // A frame reports its height after it was loaded; its first height is 120 px.
    const frames = page.locator("iframe:not([style*='height: 120px'])");
    if (await page.locator("iframe").count()) await frames.first().waitFor({ timeout: 3000 });
    await check(page, view.name);
  } catch (error) {
    complain(view.name, error.message);
  }
  await page.screenshot({ path: `${directory}/${view.name}.png` });
  await page.context().close();
}
await browser.close();
process.exitCode = complaints > 0 ? 1 : 0;
