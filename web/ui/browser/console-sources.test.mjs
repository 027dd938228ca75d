// Login sources in the console, against slapd. Bob is the administrator.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { inspect, MARKUP } from "./console.mjs";
import { LONG, PASSWORD, start } from "./harness.mjs";
import { operator } from "./operator.mjs";
import { BASE, MANAGER, startSlapd } from "./slapd.mjs";

const [ANN, BOB, CLEO] = ["ann", "bob", "cleo"].map((name) => `${name}@example.org`);
let world;
before(async () => {
  world = await start();
  world.run("account", "role", BOB, "admin");
});
after(() => world?.stop());

const json = (...command) => JSON.parse(world.run(...command, "--json").stdout);
const account = (wanted) => json("account", "list").find(({ address }) => address === wanted);

test("an LDAP source is added, synchronised, tested, changed and removed", async (t) => {
  const slapd = await startSlapd(t);
  for (const name of ["ann", "cleo"]) slapd.add(name);
  slapd.add("markup", `${MARKUP}@example.org`);
  const { page, dialog, field, visit, press, sees, submit, save, refusal, look } = await operator(
    t,
    world,
    BOB,
  );
  await visit("sources");
  await press("Add: LDAP or Active Directory");
  await look("sources-add");
  await dialog.getByText("More options").click();
  await field("No TLS on ldap://").check();
  await submit({
    Servers: slapd.url,
    "Base DN": BASE,
    "Bind DN": MANAGER.dn,
    "Bind password": "wrong",
    Domains: "example.org",
    "Seconds between synchronisations": "0",
  });
  assert.match(await refusal(), /Nothing was stored/);
  await look("sources-refused");
  await save({ "Bind password": MANAGER.password });

  await press("Dry run: ldap");
  await sees(/not applied: \d created/);
  assert.equal(account(CLEO), undefined);
  await press("Synchronise: ldap");
  await sees(/Done: \d created/);
  await sees(MARKUP);
  await inspect(page, "sources-report");
  assert.deepEqual(account(CLEO).sources, ["ldap"]);

  await press("Test a login");
  await submit({ Address: CLEO, Password: PASSWORD });
  await sees("The password is accepted.");
  await submit({ Password: "wrong" });
  assert.match(await refusal(), /rejected/);
  await look("sources-test");
  await press("Cancel");

  await visit(`accounts/${ANN}`);
  await press("Link: Login source ldap");
  await save();
  await sees("are changed there");
  await look("sources-account");
  await press("Unlink: Login source ldap");
  await save();
  assert.deepEqual(account(ANN).sources, []);

  // The probe passes only if the mask stands for the stored password.
  await visit("sources");
  await press("Edit: ldap");
  assert.notEqual(await field("Bind password").inputValue(), MANAGER.password);
  await dialog.getByText("More options").click();
  await save({ "User filter": "(uid=ann)" });
  await press("Synchronise: ldap");
  await sees("Too many users, aliases or groups have vanished");
  await look("sources-stopped");
  assert.equal(account(CLEO).enabled, true);
  await press("Apply anyway");
  await save();
  assert.equal(account(CLEO).enabled, false);

  await slapd.stop();
  await press("Synchronise: ldap");
  await sees("deferred until a run succeeds");
  await visit("overview");
  await page.getByRole("link", { name: "Open login sources" }).click();
  await press("Remove: ldap");
  await save();
  assert.deepEqual(json("auth", "list"), []);
});

test("PAM and OpenID options survive an edit, and show on a German phone", LONG, async (t) => {
  const { dialog, field, visit, press, save } = await operator(t, world, BOB);
  await visit("sources");
  async function store(button, fields) {
    await press(button);
    await dialog.getByText("More options").click();
    await field("Store the source without trying it").check();
    await save(fields);
    return json("auth", "list").map(({ source }) => source);
  }
  const Domains = "example.org";
  await store("Add: System users (PAM)", {
    Domains,
    "Lowest uid": "2000",
    "Seconds between synchronisations": "0",
  });
  const provider = { Domains, Issuer: "https://127.0.0.1:9", "Client ID": "mail", "Client secret": "hush" };
  const stored = await store("Add: OpenID Connect", { ...provider, Scopes: "email groups" });
  assert.deepEqual(
    [stored[0].options.oidc.scopes, stored[1].options.pam.min_uid],
    [["email", "groups"], 2000],
  );
  for (const name of ["pam", "oidc"]) assert.deepEqual(await store(`Edit: ${name}`), stored);

  const phone = await operator(t, world, BOB, {
    locale: "de-DE",
    colorScheme: "dark",
    viewport: { width: 360, height: 740 },
  });
  await phone.visit("sources");
  await phone.sees(`${world.base}/login/sso/callback`);
  await inspect(phone.page, "sources-phone");
  await phone.press("Bearbeiten: oidc");
  await inspect(phone.page, "sources-phone-edit");
});
