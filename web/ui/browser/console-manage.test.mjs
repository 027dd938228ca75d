// Changes that are made in the console, checked on the command line. Bob is the administrator.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { logoFile, pageAt, unreadableColors } from "./brand.mjs";
import { inspect, MARKUP } from "./console.mjs";
import { LONG, PASSWORD, start, until } from "./harness.mjs";
import { operator } from "./operator.mjs";

const [ANN, BOB] = ["ann@example.org", "bob@example.org"];
let world;
before(async () => {
  world = await start();
  world.run("account", "role", BOB, "admin");
});
after(() => world?.stop());

const json = (...command) => JSON.parse(world.run(...command, "--json").stdout);
const setting = (wanted) => json("settings", "list").find(({ name }) => name === wanted).cluster;
const messageCount = async () => (await world.ann(["Email/query", {}]))[0].ids.length;
const deliver = (subject) =>
  world.imap(["INBOX", `From: j@example.net\r\nSubject: ${subject}\r\n\r\ntext\r\n`]);
async function logsIn(name, password) {
  const headers = { authorization: `Basic ${btoa(`${name}:${password}`)}` };
  return (await fetch(`${world.base}/jmap/session`, { headers })).ok;
}
function staff(t, role, ...flags) {
  const address = `${role}@example.org`;
  world.run("account", "add", address, "--password-stdin");
  world.run("account", "role", address, role, ...flags);
  return operator(t, world, address);
}

test("accounts are created in a new domain, removed and restored", async (t) => {
  const { page, dialog, field, visit, press, sees, submit, save, secret, refusal, choose, download, look } =
    await operator(t, world, BOB);
  const cleo = "cleo@shop.example";
  await visit("domains");
  await press("Add domain");
  await submit({ Domain: MARKUP });
  assert.match(await refusal(), /domain/i);
  assert.equal(await field("Domain").inputValue(), MARKUP);
  await look("domain-refused");
  await save({ Domain: "Shop.example" });
  assert.equal(
    readFileSync(await download("Download zone file"), "utf8"),
    world.run("dns", "shop.example").stdout,
  );

  await page.getByRole("link", { name: "0 accounts" }).click();
  await press("Add account");
  await field("First login").selectOption("byGenerated");
  await look("account-add");
  await submit({ Address: "cleo", Name: MARKUP });
  assert.ok(await logsIn(cleo, await secret()));
  await sees(MARKUP);
  await inspect(page, "account-new");

  await press("Remove: Remove account");
  assert.ok(await dialog.locator("[type=submit]").isDisabled());
  await look("account-remove");
  await save({ [`Type ${cleo} to confirm`]: cleo });
  world.run("account", "add", cleo, "--generate");
  await visit("accounts/removed");
  await choose(`Actions: ${cleo}`, "Restore");
  await submit();
  assert.match(await refusal(), /has an account/);
  await look("account-recreate");
  await submit({ "Restore as": "old@shop.example" });
  assert.ok(await logsIn("old@shop.example", await secret()));
});

test("a restore into a namesake's account says what it has left out", LONG, async (t) => {
  const gus = "gus@example.org";
  world.run("account", "add", gus, "--generate");
  world.run("account", "vacation", gus, "--text", "Away");
  world.run("account", "remove", gus, "--yes");
  world.run("account", "add", gus, "--generate");
  const { dialog, visit, sees, submit, save, refusal, choose, look } = await operator(t, world, BOB);
  await visit("accounts/removed");
  await choose(`Actions: ${gus}`, "Restore");
  await submit();
  assert.match(await refusal(), /has an account/);
  await dialog.getByRole("checkbox").check();
  await save();
  await sees("the account may be another person's");
  await look("account-merged");
});

test("help desk restores mail without seeing its subject", LONG, async (t) => {
  await deliver("Salary");
  await world.clear("Email");
  const { page, visit, press, sees } = await staff(t, "help-desk");
  await visit(`accounts/${ANN}/deleted`);
  await sees("Subject hidden");
  assert.doesNotMatch(await page.locator("main").innerText(), /Salary|Erase/);
  await press("Restore all");
  await sees("1 message restored");
  assert.equal(await messageCount(), 1);
});

test("owners learn that an administrator has opened their mailbox", LONG, async (t) => {
  const bob = await operator(t, world, BOB);
  await bob.visit(`accounts/${ANN}/security`);
  await bob.press("Open: Mailbox access");
  await bob.submit();
  await bob.secret();

  const { page, press, sees, look } = await operator(t, world, ANN);
  await page.goto(world.base);
  await sees("An administrator got access to your mail.");
  await press("Show");
  await sees("Opened your mailbox");
  await sees(`${BOB} ·`);
  await look("webmail-openings");
  await until(
    "it is marked as seen",
    async () => (await (await page.request.get(`${world.base}/account/preferences`)).json()).seenOpening,
  );
});

test("a domain gets its own name, logo and colour", async (t) => {
  const { page, visit, press, sees, submit, save, refusal, look } = await operator(t, world, BOB);
  const name = "<b data-canary>Firm</b>";
  t.after(() => ["--site", "example.org"].forEach((owner) => world.run("domain", "brand", owner, "--off")));
  world.run("domain", "brand", "--site", "--name", "Hosting", "--color", "123456");

  await visit("domains/example.org/brand");
  await press("Edit: Name");
  await save({ Name: name });
  await press("Edit: Colour");
  await submit({ Colour: "red; color: blue" });
  assert.match(await refusal(), /six hex digits/);
  await save({ Colour: "#FFEE00" });
  const file = page.locator("input[type=file]");
  await file.setInputFiles({ name: "logo.png", mimeType: "image/png", buffer: Buffer.from("<svg></svg>") });
  await sees("cannot be SVG");
  await file.setInputFiles(await logoFile(page));
  const logo = await page.getByRole("img", { name: "Logo" }).getAttribute("src");
  await look("brand");

  assert.match(await pageAt(world, "mail.example.org"), /<title>&lt;b data-canary&gt;Firm.*#ffee00/);
  assert.match(await pageAt(world, "mail.elsewhere.example"), /<title>Hosting<.*#123456/);

  await page.goto(world.base);
  await page
    .getByRole("link", { name })
    .locator("img")
    .evaluate((image) => image.decode());
  await until("the tab has the name", async () => (await page.title()).endsWith(`Inbox · ${name}`));
  assert.equal(await page.locator("link[rel=icon]").getAttribute("href"), logo);
  assert.match(await page.locator("html").getAttribute("style"), /--brand: #ffee00/);
  assert.deepEqual(await page.evaluate(unreadableColors), []);
});

test("a brand follows a rename, and ends with its domain", LONG, async () => {
  const name = (domain) => json("domain", "brand", domain).own.name;
  world.run("domain", "add", "before.example");
  world.run("domain", "brand", "before.example", "--name", "Firm");
  world.run("domain", "rename", "before.example", "after.example");
  assert.deepEqual([name("before.example"), name("after.example")], [null, "Firm"]);
  assert.match(await pageAt(world, "mail.before.example"), /<title>Firm</);

  for (const domain of ["before.example", "after.example"]) world.run("domain", "remove", domain);
  world.run("domain", "add", "after.example");
  assert.equal(name("after.example"), null);
  world.run("domain", "remove", "after.example");
});

test("settings are checked, reverted, and confirmed where they erase mail", async (t) => {
  const { field, visit, press, submit, save, refusal, look } = await operator(t, world, BOB);
  await visit("settings?q=largest");
  await press("Edit: Largest message");
  await submit({ Value: "huge" });
  assert.match(await refusal(), /expected/);
  await save({ Value: "25M" });
  assert.deepEqual(setting("message-size"), ["25M"]);
  await visit("settings/history");
  await press("Revert revision 1");
  await look("settings-revert");
  await save();
  assert.deepEqual(setting("message-size"), []);

  await visit("settings?q=retention");
  await press("Edit: Keep deleted mail");
  await submit({ Value: "7d" });
  assert.match(await refusal(), /erases/);
  assert.deepEqual(setting("undelete-retention"), []);
  await field("Change it anyway").check();
  await look("settings-confirm");
  await save();
  assert.deepEqual(setting("undelete-retention"), ["7d"]);
});

test("a route is added, explained and removed", async (t) => {
  const { page, field, visit, press, sees, submit, save, refusal, look } = await operator(t, world, BOB);
  const rule = "relay:lists.example.org=lmtp:127.0.0.1:9";
  await visit("routing");
  await press("Add rule");
  await field("Kind").selectOption("relay");
  await submit({ "Applies to": "lists.example.org", "Next hop": "nowhere" });
  assert.match(await refusal(), /HOST:PORT/);
  await save({ "Next hop": "lmtp:127.0.0.1:9" });
  await sees("Send to lmtp:127.0.0.1:9");
  assert.deepEqual(setting("route"), [rule]);

  await page.getByLabel("Recipient", { exact: true }).fill("dev@lists.example.org");
  await press("Explain");
  await sees("is sent to lmtp:127.0.0.1:9");
  await inspect(page, "routing");

  await press(`Remove: ${rule}`);
  await save();
  await sees("Relaying denied");
  assert.deepEqual(setting("route"), []);

  const [wider, exception] = [["archive:*=vault@far.example", "far.example=discard"], "vault@far.example=mx"];
  world.run("route", "add", ...wider, exception);
  await page.reload();
  await press(`Remove: ${exception}`);
  await submit();
  assert.match(await refusal(), /would reach nobody/);
  await field("Change it anyway").check();
  await look("route-remove-confirm");
  await save();
  assert.deepEqual(setting("route"), wider);
  world.run("route", "remove", ...wider);
});

test("a German staff list without passwords is imported on request, and yields links", async (t) => {
  const { page, visit, press, sees, download, look } = await operator(t, world, BOB);
  await visit("accounts/import");
  await page
    .getByLabel("Or paste")
    .fill(
      `Name;E-Mail-Adresse;Passwort\nJürgen;JM@example.org;\nEva;eva@example.org;${PASSWORD}\nAnn;${ANN};`,
    );
  await press("Preview");
  await sees("a password or a hash is required");
  await press("Change the table");
  await page.getByLabel("Accept rows without a password").check();
  await press("Preview");
  await press("Import 2 accounts");
  const links = async () => readFileSync(await download("Download password links"), "utf8");
  const file = await links();
  assert.match(file, /^\ufeffaddress,link\r\n"JM@example.org",\S+\r\n$/);
  assert.equal(await links(), file);
  await look("import-links");
  await page.goto(`${world.base}/#${file.trim().split("#")[1]}`);
  await page.getByLabel("New password", { exact: true }).fill(PASSWORD);
  await page.getByLabel("New password again").fill(PASSWORD);
  await page.keyboard.press("Enter");
  await sees("Password saved");
  for (const name of ["jm@example.org", "eva@example.org", ANN])
    assert.ok(await logsIn(name, PASSWORD), name);
});

test("imports of a domain administrator are previewed, and confined to its domains", LONG, async (t) => {
  world.run("domain", "add", "club.example");
  const { page, visit, press, sees, look } = await staff(t, "domain-admin", "--domain", "club.example");
  const rows = Array.from(
    { length: 51 },
    (_, index) => `m${index + 10}@club.example;Jürgen ${MARKUP};{SHA}${"A".repeat(27)}=`,
  );
  const table = ["\ufeffE-Mail;Name;Password", ...rows, `eve@example.org;;${PASSWORD}`].join("\r\n");
  await visit("accounts/import");
  await page
    .locator("[type=file]")
    .setInputFiles({ name: "a.csv", mimeType: "text/csv", buffer: Buffer.from(table, "utf16le") });
  await sees("Invalid: 1");
  await sees(`Jürgen ${MARKUP}`);
  await look("import-preview");
  assert.doesNotMatch(world.run("account", "list").stdout, /m10@/);
  await press("Import 51 accounts");
  await sees("51 accounts were created.");
  await visit("accounts");
  await press("Next");
  await sees("m60@club.example");
  assert.equal(await page.locator("tbody tr").count(), 1);
  await page.getByRole("searchbox").fill("m33");
  await sees("m33@club.example");
  await visit(`accounts/${ANN}`);
  await sees("not in one of your domains");
});

test("details of an account are changed", LONG, async (t) => {
  const { page, dialog, field, visit, press, sees, submit, save, secret, look } = await operator(
    t,
    world,
    BOB,
  );
  const dan = "dan@example.org";
  await visit("accounts");
  await press("Add account");
  await submit({ Address: "daniel@example.org" });
  assert.match(await secret(), /^https:.*#/);
  await press("Rename: Address");
  await submit({ "New address": dan });
  await sees(`mail for ${dan} now goes to ${dan}`);
  await look("account-rename");
  await save();
  await page.getByRole("heading", { name: dan }).waitFor();
  await press("Edit: Name");
  await page.keyboard.type("Dan\n");
  await press("Edit: Storage");
  await look("account-quota");
  await save({ Storage: "1.5" });
  await sees("Quota: 1.5 GiB");
  await press("Edit: Role");
  await dialog.getByLabel("Domain administrator").check();
  await look("account-role");
  await save({ "Domains, one on each line": "example.org" });

  await visit(`accounts/${dan}/mail`);
  await press("Edit: Forwarding");
  await save({ "Forward to, one address on each line": `Ann <${ANN}>` });
  for (const sender of ["a@example.org", "@example.net"]) {
    await press("Edit: Send as");
    await save({ "Addresses and @domains, one on each line": sender });
    await sees(sender);
  }
  await press("Edit: Vacation reply");
  await look("account-vacation");
  await save({ Text: "Away", "Last day": "2099-01-31" });
  await sees("until 31 Jan 2099");
  await press("Edit: Vacation reply");
  await save({ "Last day": "" });
  const { enabled, until, text } = json("account", "vacation", dan);
  assert.deepEqual([enabled, until, text], [true, null, "Away"]);
  const { name, role, forward, send_as } = json("account", "show", dan);
  assert.deepEqual(
    [name, role.domains, forward.targets, send_as],
    ["Dan", ["example.org"], [ANN], ["@example.net"]],
  );

  world.run("second-factor", "on", dan);
  await visit(`accounts/${dan}/security`);
  await press("Reset: Password");
  await submit();
  const password = await secret();
  await press("Reset: Second factor");
  await save();
  assert.ok(await logsIn(dan, password));
  await press("Add app password");
  await field("Allows").selectOption("sending");
  await submit({ Name: "Printer" });
  await secret();
  await sees("submission");
  await press("Revoke: Printer");
  await save();
  await sees("No app passwords.");
  await page.getByRole("link", { name: "General" }).click();
  await press("Disable: Disable account");
  await save();
  assert.ok(!(await logsIn(dan, password)));
});

test("lists and groups are edited, and none is replaced by accident", LONG, async (t) => {
  const { field, visit, press, sees, submit, save, refusal, choose, look } = await operator(t, world, BOB);
  const [Address, targets] = ["team@example.org", "Delivers to, one address on each line"];
  const team = () => json("alias", "list").find(({ address }) => address === Address);
  await visit("aliases");
  await press("Add alias");
  await field("Who may write").selectOption("restricted");
  await field("Its members").check();
  await look("alias-add");
  await save({ Address, [targets]: `${ANN}; ${BOB}` });
  await press("Add alias");
  await submit({ Address: "Team@example.org", [targets]: BOB });
  assert.match(await refusal(), /exists/);
  await press("Cancel");
  assert.deepEqual(team().targets, [ANN, BOB]);
  await choose(`Actions: ${Address}`, "Edit");
  await save({ [targets]: ANN });
  assert.deepEqual([team().targets, team().senders], [[ANN], ["members"]]);
  await choose(`Actions: ${Address}`, "Remove");
  await save();
  assert.equal(team(), undefined);

  await visit("accounts/groups");
  await press("Add group");
  await save({ Name: "sales", "Members, one account on each line": ANN });
  await choose("Actions: sales", "Edit");
  await save({ "Members, one account on each line": BOB });
  assert.deepEqual(json("group", "list"), [{ name: "sales", members: [BOB] }]);
  await choose("Actions: sales", "Remove");
  await save();
  await sees("No groups yet.");
});

test("domains get new keys and options, also under an international name", LONG, async (t) => {
  const { dialog, visit, press, sees, save, look } = await operator(t, world, BOB);
  const count = json("domain", "list").length;
  await visit("domains");
  await press("Add domain");
  await save({ Domain: "bücher.example" });
  await visit("domains/bücher.example/dkim");
  await press("Rotate keys");
  await save();
  await sees("Not published");
  await look("domain-rotated");
  await visit("domains/bücher.example/options");
  await press("Edit: Catch-all");
  await save({ "Deliver to": ANN });
  await press("Edit: Alias of");
  await save({ Domain: "example.org" });
  const { name, catch_all } = json("domain", "list").find(({ alias_of }) => alias_of === "example.org");
  assert.equal(catch_all, ANN);
  await press("Remove: Remove domain");
  await dialog.getByRole("textbox").fill(name);
  await save();
  assert.equal(json("domain", "list").length, count);
});

test("logins, global scripts and ACME are set", LONG, async (t) => {
  const { field, visit, press, sees, submit, save, refusal, look } = await operator(t, world, BOB);
  world.run("settings", "set", "route", "a.example=127.0.0.1:9");
  await visit("settings?q=login");
  await press("Edit: Route logins");
  await look("settings-login");
  await save({ "Host and port": "127.0.0.1:9", "User name": "me", Password: PASSWORD });
  assert.deepEqual(setting("route-login"), ["127.0.0.1:9=(secret)"]);
  await visit("settings/sieve");
  await press("Add script");
  await submit({ Script: "keep;\nnonsense;" });
  assert.match(await refusal(), /nonsense/);
  await look("sieve-refused");
  await save({ Script: "keep;" });
  assert.match(world.run("sieve", "global", "list").stdout, /before/);

  const directory = "https://127.0.0.1:9/directory";
  await visit("certificates");
  await press("Turn on");
  await field("I accept the CA's terms of service").check();
  await look("acme");
  await save({ "Directory URL of the CA": directory });
  await sees(directory);
  await press("Turn off");
  await save();
  assert.equal(json("certificate", "list").acme, null);
});

test("backups are set up and verified, and restore erased mail", LONG, async (t) => {
  const { page, visit, press, sees, submit, save, choose, download, look } = await operator(t, world, BOB);
  const Directory = mkdtempSync(join(tmpdir(), "console-backup-"));
  t.after(() => rmSync(Directory, { recursive: true }));
  await deliver("Contract");
  const count = await messageCount();
  await visit("backup");
  await press("Set up backup");
  await look("backup-target");
  await save({ Directory });
  await press("Back up now");
  await sees("The backup is up to date.");
  await press("Verify");
  await sees("The backup is sound.");
  await look("backup-key");

  await world.clear("Email");
  await visit(`accounts/${ANN}/deleted`);
  await press("Erase permanently");
  await save({ [`Type ${ANN} to confirm`]: ANN });
  await sees("There is nothing to restore.");
  await page.goBack();
  world.run("backup", "verify", Directory, "--key-file", await download("Download key"));
  await press("I have saved it");
  await press("Restore: From the backup");
  await submit({ Account: ANN });
  await sees("would be restored");
  await look("backup-restore");
  assert.equal(await messageCount(), 0);
  await save();
  await sees(`Restored. Messages: ${count},`);
  assert.equal(await messageCount(), count);
  await choose("Actions", "Turn off backup");
  await save();
  await sees("There is no backup.");
});

test("tokens work until they are revoked, and the audit log has both changes", LONG, async (t) => {
  const { page, visit, press, sees, submit, save, secret, look } = await operator(t, world, BOB);
  await visit("tokens");
  await press("Create token");
  await submit({ Name: "monitoring" });
  await sees("Send it with each request");
  await look("token-secret");
  const headers = { authorization: `Bearer ${await secret()}` };
  const status = async () => (await fetch(`${world.base}/api/v1/me`, { headers })).status;
  assert.equal(await status(), 200);
  await press("Revoke: monitoring");
  await save();
  assert.equal(await status(), 401);
  await visit("audit?q=monitoring");
  await sees("api-token revoke monitoring");
  assert.deepEqual(await page.locator("td:nth-child(2)").allInnerTexts(), [BOB, BOB]);
});
