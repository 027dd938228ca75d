// Who gets into the console and how, and how much it loads.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { gzipSync } from "node:zlib";
import { inspect, watch } from "./console.mjs";
import { start, untilEqual } from "./harness.mjs";

const FIRST_LOAD_BYTES_MAX = 150_000;
let site, page;

before(async () => {
  site = await start();
  page = await (await site.context()).newPage();
  watch(page);
});
after(() => site?.stop());

test("the navigation follows the role", async () => {
  await page.goto(`${site.base}/admin#/cluster`);
  await page.getByText("no administrative role").waitFor();
  await inspect(page, "no-role");
  site.run("account", "role", "ann@example.org", "help-desk");
  await page.getByRole("button", { name: "Try again" }).click();
  await page.getByText("your role does not include it").waitFor();
  const links = await page.getByRole("navigation").getByRole("link").allInnerTexts();
  assert.deepEqual(links, ["Accounts", "Aliases and lists", "Domains", "Trace", "Queue", "Spam"]);
});

test("the webmail's settings lead to the console, which loads only then", async () => {
  site.run("account", "role", "ann@example.org", "admin");
  const files = [];
  page.on("request", (request) => files.push(...(request.url().match(/\/a\/admin\/.*/) ?? [])));
  await page.goto(`${site.base}/#/settings/general`);
  const link = page.getByRole("link", { name: "Administration" });
  await link.waitFor();
  assert.deepEqual(files, []);
  assert.doesNotMatch(readFileSync("dist/sw.js", "utf8"), /a\/admin/);
  await link.click();
  await page.getByText("Mail is running on a single node").waitFor();
  await page.getByText("Mail per minute").waitFor();
  const bytes = files.reduce((sum, file) => sum + gzipSync(readFileSync(`dist${file}`)).length, 0);
  assert.ok(bytes > 0 && bytes < FIRST_LOAD_BYTES_MAX, `${bytes} bytes`);
});

test("logging out ends the session, and forgets the mail that the webmail kept", async () => {
  const kept = () => page.evaluate(() => localStorage.getItem("last-seen"));
  await page.goto(site.base);
  await page.getByRole("button", { name: "New message" }).waitFor();
  await page.goto(`${site.base}/admin#/cluster`);
  await untilEqual(async () => (await kept()) !== null, true);
  await page.getByRole("button", { name: "Your account" }).click();
  await page.getByRole("menuitem", { name: "Log out" }).click();
  await page.getByLabel("Password").waitFor();
  await inspect(page, "login");
  assert.equal(await kept(), null);
});
