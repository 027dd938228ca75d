// A masked address from its creation to its deletion.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { inspect, MARKUP, watch } from "./console.mjs";
import { caller, start, until, untilEqual } from "./harness.mjs";

let world;
before(async () => {
  world = await start();
  world.run("account", "add", "eve@example.org", "--password-stdin");
});
after(() => world?.stop());

async function mailbox(role, call = world.ann) {
  const [{ list }] = await call(["Mailbox/get", {}]);
  return list.find((each) => each.role === role);
}

/** Eve sends a blind copy. Returns whether the node took it. */
async function send(email, subject) {
  const eve = caller(process.env.MAILNODE, "eve");
  const mailboxIds = { [(await mailbox("drafts", eve)).id]: true };
  const draft = { mailboxIds, from: [{ email: "eve@example.org" }], bcc: [{ email }], subject };
  const [, { created }] = await eve(
    ["Email/set", { create: { draft } }],
    ["EmailSubmission/set", { create: { send: { emailId: "#draft", identityId: "own" } } }],
  );
  return Boolean(created);
}

test("a mask is made, shows its mail, is switched off, deleted and restored", async () => {
  const page = await world.open(await world.context());
  watch(page);
  const button = (name) => page.getByRole("button", { name, exact: true });
  const openSettings = () => page.evaluate(() => (location.hash = "#/settings/masked"));
  const saved = () =>
    page.waitForResponse((response) => response.request().postData()?.includes("MaskedEmail/set") ?? false);

  await openSettings();
  await button("New masked address").click();
  await page.getByLabel("Note", { exact: true }).fill(MARKUP);
  await page.keyboard.press("Enter");
  const address = await page.getByRole("dialog").locator("code").innerText();
  await button("Done").click();
  await page.getByText(`${MARKUP} · No mail yet`).waitFor();
  await inspect(page, "masked-addresses");
  const choose = async (name) => {
    await button(`More for ${address}`).click();
    await page.getByRole("menuitem", { name }).click();
  };

  await send(address, "Welcome");
  await send("ann@example.org", "Unrelated");
  await untilEqual(async () => (await mailbox("inbox")).totalEmails, 2);
  await Promise.all([saved(), page.getByRole("switch", { name: `Receive mail at ${address}` }).uncheck()]);
  await send(address, "Offer");
  await until("it is in Trash", async () => (await mailbox("trash")).totalEmails === 1);

  await choose("Show its mail");
  const subjects = async () =>
    (await page.locator(".list-pane li a").allInnerTexts()).map(
      (row) => /Offer|Welcome|Unrelated/.exec(row)?.[0],
    );
  await untilEqual(async () => (await subjects()).sort(), ["Offer", "Welcome"]);

  await openSettings();
  await Promise.all([saved(), choose("Delete")]);
  assert.equal(await send(address, "Refused"), false);
  await page.getByText("Deleted addresses (1)").click();
  await Promise.all([saved(), choose("Restore")]);
  assert.equal(await send(address, "Back"), true);

  world.run("settings", "set", "masked-addresses", "0");
  await page.reload();
  await page.getByText("This account cannot make masked addresses.").waitFor();
  assert.equal(await button("New masked address").count(), 0);
});
