// The wizard on a node that has been run from the command line.
// long: .ci/full browser
import assert from "node:assert/strict";
import { test } from "node:test";
import { PASSWORD, start } from "./harness.mjs";
import { operator } from "./operator.mjs";

test("an address that has had mail still receives it after the wizard", async (t) => {
  const world = await start();
  t.after(() => world.stop());
  const old = "admin@example.org";
  world.run("account", "password", old, "--password-stdin");
  const { page, visit, press, sees } = await operator(t, world, old);
  async function deliver(mailbox) {
    await visit("setup/test");
    await page.getByLabel("Recipient").fill(old);
    await press("Send");
    await sees(`in the mailbox of ${mailbox}`);
  }
  await deliver(old);

  // The relay's port is closed.
  await page.getByLabel("Recipient").fill("eve@example.net");
  await press("Send");
  await sees("451 4.4.1");

  await visit(world.run("setup", "--link").stdout.trim().split("#/")[1]);
  await sees(`This replaces the password of ${old}`);
  await page.getByLabel("Mail domain").fill("Firm.example");
  await page.getByLabel("User name").fill("boss@firm.example");
  for (const input of await page.getByLabel("New password").all()) await input.fill(PASSWORD);
  await press("Continue");
  await page.getByLabel("Host name").waitFor();
  assert.match(world.run("alias", "list").stdout, /admin@example.org +boss@firm.example/);
  await deliver("boss@firm.example");
});
