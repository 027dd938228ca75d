// What hangs on accounts and domains, and how the console sees a leaver out. Bob is the administrator.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { inspect, MARKUP } from "./console.mjs";
import { caller, LONG, PASSWORD, start, untilEqual } from "./harness.mjs";
import { operator } from "./operator.mjs";

const [ANN, BOB] = ["ann@example.org", "bob@example.org"];
const CANCEL = "Cancel the future meetings that it organises";
const HOME = "me@home.example";
const PHONE = { locale: "de-DE", colorScheme: "dark", viewport: { width: 360, height: 740 } };
let world;
before(async () => {
  world = await start();
  world.run("account", "role", BOB, "admin");
});
after(() => world?.stop());

const json = (...command) => JSON.parse(world.run(...command, "--json").stdout);
const add = (address) => world.run("account", "add", address, "--password-stdin");
const basic = (address) => ({ authorization: `Basic ${btoa(`${address}:${PASSWORD}`)}` });
const hasActiveScript = async ({ page }, address) => {
  const response = await page.request.get(`${world.base}/api/v1/accounts/${address}/sieve-scripts`);
  return (await response.json()).items.some(({ active }) => active);
};

/** Activates the script "home" as the user, who so gets a copy of all mail. */
async function sendHome(user) {
  const call = caller(world.base, user);
  const [{ accountId }] = await call(["Mailbox/get", { ids: [] }]);
  const body = `require "copy";\n# ${MARKUP}\nredirect :copy "${HOME}";\n`;
  const upload = { method: "POST", headers: basic(`${user}@example.org`), body };
  const { blobId } = await (await fetch(`${world.base}/jmap/upload/${accountId}`, upload)).json();
  const [set] = await call([
    "SieveScript/set",
    { create: { s: { name: "home", blobId } }, onSuccessActivateScript: "#s" },
  ]);
  assert.ok(set.created?.s, JSON.stringify(set));
}

/** Changes the node's answer to a reading request, for states that take it long to reach. */
const amend = (page, path, change) =>
  page.route(
    (url) => url.pathname === `/api/v1/${path}`,
    async (route) => {
      const json = await (await route.fetch()).json();
      change(json);
      await route.fulfill({ json });
    },
  );

test("one dialog sees a leaver out, after a preview that changes nothing", async (t) => {
  await sendHome("ann");
  const bob = await operator(t, world, BOB);
  const { page, dialog, field, visit, press, sees, submit, refusal, look } = bob;
  await visit(`accounts/${ANN}/mail`);
  await sees("Forwarding by filters");
  await sees(HOME);
  await look("leaver-forwarding");

  await page.getByRole("link", { name: "General" }).click();
  await press("Start: Offboarding");
  await submit({ "Hand the mailbox to": ANN });
  assert.match(await refusal(), /the account that leaves/);
  await submit({ "Hand the mailbox to": BOB });
  await sees(`which sends to ${HOME}`);
  await field("Automatic reply (optional)").fill("Ann has left.");
  await field(CANCEL).check();
  const asked = page.waitForRequest(/\/leave$/);
  await press("Preview");
  assert.equal((await asked).postDataJSON().cancel_meetings, true);
  await sees("set the automatic reply");
  await sees(`mail for ${ANN} no longer goes to ${HOME}`);
  await inspect(page, "leaver-preview");
  assert.deepEqual([json("account", "show", ANN).enabled, await hasActiveScript(bob, ANN)], [true, true]);

  await press("Offboard");
  await sees("Steps taken");
  assert.match(await dialog.innerText(), /share \d+ folders with bob@example\.org/);
  await look("leaver-done");
  await press("Done");
  await sees("This account is disabled.");
  assert.equal(await hasActiveScript(bob, ANN), false);
  assert.equal(json("account", "vacation", ANN).text, "Ann has left.");
  assert.equal((await fetch(`${world.base}/jmap/session`, { headers: basic(ANN) })).ok, false);

  await press("Enable");
  await dialog.getByText(`${BOB} can no longer read the folders`).waitFor();
  await dialog.getByText(`${ANN} can now log in`).waitFor();
  await look("leaver-enable");
  assert.equal(json("account", "show", ANN).enabled, false);
});

test("scripts are read and deactivated, and dialogs say what stays and goes", LONG, async (t) => {
  const cleo = "cleo@example.org";
  add(cleo);
  await sendHome("cleo");
  world.run("account", "role", cleo, "admin");
  world.run("alias", "add", "team@example.org", cleo, BOB);
  const owner = await operator(t, world, cleo);
  await owner.visit("tokens");
  await owner.press("Create token");
  await owner.submit({ Name: "deploy" });
  await owner.secret();

  const phone = await operator(t, world, BOB, PHONE);
  for (const tab of ["mail", "inventory"]) {
    await phone.visit(`accounts/${cleo}/${tab}`);
    await phone.sees(tab === "mail" ? "Weiterleitung durch Filter" : "Nach außen");
    await phone.look(`leaver-phone-${tab}`);
  }

  const bob = await operator(t, world, BOB);
  const { page, dialog, visit, press, sees, save, look } = bob;
  const names = (...texts) => Promise.all(texts.map((text) => dialog.getByText(text).waitFor()));
  await visit(`accounts/${cleo}/inventory`);
  await sees("the list team@example.org");
  assert.match(await page.locator("tbody tr").first().innerText(), /sends to me@home\.example/);
  await look("account-inventory");

  await visit(`accounts/${cleo}/general`);
  await press("Disable: Disable account");
  await names("the API token deploy", HOME);
  await look("account-disable");
  await press("Cancel");
  await press("Edit: Role");
  await dialog.getByLabel("Help desk").check();
  await names("the API token deploy");
  await look("account-demote");
  await save();
  await visit("overview");
  await sees("The creator of the API token deploy has lost their rights");

  await visit(`accounts/${cleo}/mail`);
  await press("Show: home");
  await names(MARKUP);
  await look("account-script");
  await page.keyboard.press("Escape");
  await press("Deactivate: home");
  await save();
  await sees("Inactive");
  assert.equal(await hasActiveScript(bob, cleo), false);
  assert.equal(await page.getByText("Forwarding by filters").count(), 0);

  await visit(`accounts/${cleo}/general`);
  await press("Remove: Remove account");
  await names("Taken out of", "the list team@example.org", "administer as help-desk");
  await names("stop the API token deploy");
  await bob.field(CANCEL).check();
  await names("disable the account");
  await bob.field(CANCEL).uncheck();
  await look("account-remove-inventory");
  await save({ [`Type ${cleo} to confirm`]: cleo });
  await sees(/was removed, also from: .*team@example\.org/);
});

test("a new account names the lists that had its address before", LONG, async (t) => {
  world.run("alias", "add", "board@example.org", BOB, "dan@example.org");
  const { visit, press, sees, submit, secret, look } = await operator(t, world, BOB);
  await visit("accounts");
  await press("Add account");
  await submit({ Address: "dan@example.org" });
  await secret();
  await sees(/before the account was created.*board@example\.org/);
  await look("account-namesake");
});

test("accounts are sorted by usage and by last login", LONG, async (t) => {
  const [abe, zoe] = ["abe@example.org", "zoe@example.org"];
  for (const address of [abe, zoe]) add(address);
  const call = caller(world.base, "zoe");
  const [{ list }] = await call(["Mailbox/get", {}]);
  const bodyValues = { 1: { value: "text\n".repeat(2000) } };
  const large = { mailboxIds: { [list[0].id]: true }, bodyValues, textBody: [{ partId: "1" }] };
  assert.ok((await call(["Email/set", { create: { large } }]))[0].created?.large);
  world.run("quota", "set", abe, "1G");
  world.run("quota", "set", zoe, "1G");

  const { page, dialog, field, visit, press, look } = await operator(t, world, BOB);
  const first = () => page.locator("tbody tr a").first().innerText();
  await visit("accounts");
  await page.getByLabel("Order").selectOption("size");
  await untilEqual(first, zoe);
  assert.match(await page.locator("tbody tr").first().innerText(), /\d KiB/);
  await look("accounts-by-size");
  await page.getByLabel("Order").selectOption("last-login");
  await untilEqual(first, abe);
  assert.match(await page.locator("tbody tr").first().innerText(), /None recorded/);
  await page.locator("tbody tr", { hasText: BOB }).locator("time[datetime]:not([title])").waitFor();

  await visit("accounts/quotas?sort=size");
  await untilEqual(first, zoe);
  await look("quotas-by-size");
  await press(`Edit: ${abe}`);
  await field("Storage").fill("0.0001");
  await dialog.getByText("Is the unit right?").waitFor();
  await look("quota-tiny");
});

test("a domain gets a tenant and a cap, and its removal says what goes", LONG, async (t) => {
  const shop = "shop.example";
  world.run("domain", "add", shop);
  world.run("quota", "set", shop, "1G");
  add(`eve@${shop}`);
  const { page, dialog, visit, press, sees, submit, save, refusal, look } = await operator(t, world, BOB);
  await visit(`domains/${shop}/options`);
  await press("Edit: Tenant");
  await save({ Name: "shop" });
  await press("Edit: Cap");
  await look("domain-cap");
  await save({ Accounts: "1", "Sum of the quotas": "10" });
  await sees("Accounts: 1 of 1 · Quotas: 1 GiB of 10 GiB");
  await sees("no room for another account");
  await look("domain-tenancy");
  const { tenant, accounts_max, bytes_max } = json("domain", "cap", shop);
  assert.deepEqual([tenant, accounts_max, bytes_max], ["shop", 1, 10 * 1024 ** 3]);

  await visit("accounts");
  await press("Add account");
  await submit({ Address: `fred@${shop}` });
  assert.match(await refusal(), /cap/);
  await press("Cancel");
  await visit(`domains/${shop}/inventory`);
  await sees("Must go first");
  await look("domain-inventory");

  world.run("account", "remove", `eve@${shop}`, "--yes");
  await visit(`domains/${shop}/options`);
  await page.reload();
  await press("Remove: Remove domain");
  await dialog.getByText("a place in a tenant").waitFor();
  await look("domain-remove");
  await save({ [`Type ${shop} to confirm`]: shop });
  assert.ok(json("domain", "list").every(({ name }) => name !== shop));
});

test("DNS faults and findings lead to their remedies", LONG, async (t) => {
  const { page, visit, sees, look } = await operator(t, world, BOB);
  const links = {
    records: "#/domains/example.org",
    "dead-alias": "#/aliases?q=example.org",
    "no-administrator": "#/accounts",
    "orphaned-token": "#/tokens",
    "dns-list": "#/settings?q=bl",
  };
  const finding = (kind) => ({ kind, level: "warning", subject: "example.org", detail: MARKUP });
  await amend(
    page,
    "overview",
    (all) => (all.attention = [...Object.keys(links), "erased-early"].map(finding)),
  );
  await amend(page, "domains", ({ items }) => (items[0].dns_faults = `MX is missing ${MARKUP}`));
  await visit("overview");
  await sees("Deleted mail was erased early");
  const remedies = page.locator("section", { hasText: "Needs attention" }).getByRole("link");
  assert.deepEqual(await remedies.evaluateAll((all) => all.map(({ hash }) => hash)), Object.values(links));
  // The button replaces the command in this finding's detail.
  const records = page.getByRole("listitem").filter({ hasText: "DNS records of example.org are missing" });
  assert.equal(await records.getByText(MARKUP).count(), 0);
  await look("overview-findings");
  await visit("domains");
  await sees("DNS faults");
  await sees(`MX is missing ${MARKUP}`);
  await look("domains-dns-faults");
  await page.unrouteAll({ behavior: "ignoreErrors" });
});
