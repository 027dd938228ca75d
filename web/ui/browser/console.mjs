// What every screen of the console must satisfy.
import assert from "node:assert/strict";
import { join } from "node:path";
import axe from "axe-core";

/** Text for names, subjects and replies. `inspect` fails if it has become an element. */
export const MARKUP = "<img src=x data-canary><b data-canary>bold</b>";
const errors = new WeakMap();

/** Collects script errors and violations of the Content-Security-Policy. Call it before the page loads. */
export function watch(page) {
  const found = [];
  errors.set(page, found);
  page.on("pageerror", (error) => found.push(error.stack ?? error.message));
  page.on("console", (message) => {
    if (message.type() === "error" && !message.text().startsWith("Failed to load resource"))
      found.push(message.text());
  });
}

/** Checks what is on screen, and saves it as `$MAILNODE_SCREENSHOTS/name.png` if that variable is set. */
export async function inspect(page, name) {
  await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  const folder = process.env.MAILNODE_SCREENSHOTS;
  // Sticky parts would be drawn in the middle.
  if (folder) await page.evaluate(() => scrollTo(0, 0));
  if (folder) await page.screenshot({ path: join(folder, `${name}.png`), fullPage: true, caret: "initial" });
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  const problems = await page.evaluate(async () => {
    const { violations } = await window.axe.run({ resultTypes: ["violations"], preload: false });
    const boxes = [...document.querySelectorAll("html, main, dialog .body")];
    return [
      ...violations.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`),
      ...[...document.querySelectorAll("[data-canary]")].map(
        (node) => `markup in ${node.parentNode.outerHTML}`,
      ),
      ...boxes
        .filter((box) => box.scrollWidth > box.clientWidth + 1)
        .map((box) => `${box.tagName} is too wide`),
    ];
  });
  problems.push(...(errors.get(page)?.splice(0) ?? []));
  assert.ok(problems.length === 0, `${name}:\n${problems.join("\n")}`);
}

/** Serves the console in `$MAILNODE_PAGE_DIST`, if that is set, instead of the binary's: it saves a Rust build. */
export async function useBuiltConsole(page) {
  const dist = process.env.MAILNODE_PAGE_DIST;
  if (!dist) return;
  await page.route("**/a/admin/*", (route) =>
    route.fulfill({ path: join(dist, new URL(route.request().url()).pathname) }),
  );
  await page.route("**/admin", async (route) => {
    const webmail = await fetch(new URL("/", route.request().url()));
    const headers = { "content-security-policy": webmail.headers.get("content-security-policy") };
    await route.fulfill({ path: join(dist, "admin.html"), headers });
  });
}
