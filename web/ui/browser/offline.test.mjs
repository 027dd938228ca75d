// The page without a node: what the service worker and the browser's storage keep.
// long: .ci/full browser
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { start } from "./harness.mjs";

let world;
before(async () => (world = await start()));
after(() => world?.stop());

test("a reload without a connection shows the last list and what is being written", async () => {
  const [{ list }] = await world.ann(["Mailbox/get", {}]);
  const mailboxIds = { [list.find(({ role }) => role === "inbox").id]: true };
  const more = { textBody: [{ partId: "1" }], bodyValues: { 1: { value: "Hello" } } };
  await world.ann(["Email/set", { create: { m: { mailboxIds, subject: "Seen before", ...more } } }]);
  const context = await world.context("allow");
  const page = await world.open(context);
  const row = page.locator(".list-pane li", { hasText: "Seen before" });
  await row.waitFor();
  await page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await page.getByRole("button", { name: "New message" }).click();
  await page.getByLabel("Subject").fill("Half a letter");
  await page.getByText("Draft saved").first().waitFor();
  await context.setOffline(true);
  await page.getByLabel("Message text").click();
  await page.keyboard.type("Not on the server");
  await page.waitForFunction(() => JSON.stringify(localStorage).includes("Not on the server"));
  await page.reload();
  await page.getByText("You are offline").waitFor();
  await row.waitFor();
  await page.getByLabel("Message text").getByText("Not on the server").waitFor();
  await context.setOffline(false);
  await page.getByText("You are offline").waitFor({ state: "detached" });
  await page.getByText("Draft saved").first().waitFor();
  await page.getByRole("button", { name: "Account" }).click();
  const loaded = page.waitForEvent("load");
  await page.getByRole("menuitem", { name: "Log out" }).click();
  await loaded;
  assert.equal(await page.evaluate(() => localStorage.getItem("last-seen")), null);
  await context.close();
});
