// Single sign-on and access tokens with a real provider and three nodes. Every flow ends on another node than it began.
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { after, afterEach, before, test } from "node:test";
import { preview } from "vite";
import { byJmap, bySasl, SASL_SERVICES } from "./bearer.mjs";
import { Cluster } from "./cluster.mjs";
import { inspect, watch } from "./console.mjs";
import { caller, IS_FULL, launch, until, untilEqual } from "./harness.mjs";
import { CLIENT, OpenIdProvider } from "./openIdProvider.mjs";
import { BASE, MANAGER, startSlapd } from "./slapd.mjs";
import { code } from "./totp.mjs";

const cluster = new Cluster();
const provider = new OpenIdProvider();
/** The node that gets the page's requests. */
let node = 0;
const forwarder = createServer((socket) =>
  pipeline(socket, connect(cluster.port(node, "https"), "127.0.0.1"), socket, () => {}),
);
let browser, server, base;

const run = (command, ...more) => cluster.run(0, ...command.split(" "), ...more);
const button = (page, name) => page.getByRole("button", { name, exact: true });
const alert = (page, text) => page.getByRole("alert").filter({ hasText: text }).waitFor();
const inbox = (page) => button(page, "New message").waitFor();
const imap = (user, token) =>
  bySasl(cluster.port(0, "imaps"), "imaps", "OAUTHBEARER", `${user}@example.org`, token);
/** Only for `.ci/full`. */
const longTest = IS_FULL ? test : () => {};

before(async () => {
  [browser] = await Promise.all([launch("--ignore-certificate-errors"), cluster.start()]);
  await once(forwarder.listen(0, "127.0.0.1"), "listening");
  process.env.MAILNODE = `https://127.0.0.1:${forwarder.address().port}`;
  server = await preview({ logLevel: "error", preview: { port: 0, host: "127.0.0.1" } });
  base = `http://127.0.0.1:${server.httpServer.address().port}`;
  await provider.start(`${base}/login/sso/callback`);
  const client = `--issuer ${provider.issuer} --client-id ${CLIENT}`;
  const files = ["--client-secret-file", provider.secretFile, "--ca-file", provider.caFile];
  await run(`auth add oidc --domain example.org --create-accounts --label Acme ${client}`, ...files);
});
afterEach(async () => {
  provider.fail(null);
  await Promise.all(browser.contexts().map((context) => context.close()));
});
after(async () => {
  await browser?.close();
  await server?.close();
  forwarder.close();
  provider.stop();
  await cluster.stop();
});

async function open(path = "/", serviceWorkers = "block") {
  const page = await (await browser.newContext({ locale: "en-GB", serviceWorkers })).newPage();
  watch(page);
  await page.goto(base + path);
  return page;
}

async function atProvider(page, subject) {
  await page.getByLabel("Subject").fill(subject);
  node = (node + 1) % 3;
  await button(page, "Continue").click({ noWaitAfter: true });
}

async function signOn(page, subject) {
  await page.context().clearCookies({ domain: "localhost" });
  await button(page, "Log in with Acme").click();
  await atProvider(page, subject);
  return page;
}

async function confirm(page, subject) {
  const [popup] = await Promise.all([page.waitForEvent("popup"), button(page, "Confirm with Acme").click()]);
  await Promise.all([popup.waitForEvent("close"), atProvider(popup, subject)]);
}

/** A browser without a page, which is faster. `authorize` returns the provider's response. */
async function visitor() {
  const { request } = await browser.newContext({ ignoreHTTPSErrors: true });
  const post = async (path, data) => {
    node = (node + 1) % 3;
    const headers = { origin: base, "sec-fetch-site": "same-origin" };
    return (await request.post(base + path, { data, headers })).json();
  };
  const authorize = async (subject, confirm = false, change = (url) => url) => {
    const begin = () => post("/login/sso", { step: "begin", provider: "oidc", confirm });
    // A node remembers the outage of an earlier test for a second.
    const url = await until("a flow begins", async () => (await begin()).url);
    let at = (await request.get(change(url))).url();
    if (!at.startsWith(base)) at = (await request.get(at, { params: { subject } })).url();
    return Object.fromEntries(new URL(at).searchParams);
  };
  const finish = (response) => post("/login/sso", { step: "finish", ...response });
  const name = async () => (await (await request.get(`${base}/account`)).json()).name;
  return { post, authorize, finish, name };
}

/** The account that a subject gets, or the error. */
async function outcomeOf(subject) {
  const { authorize, finish, name } = await visitor();
  return (await finish(await authorize(subject))).error ?? name();
}

async function assertEverywhere(user, token, expected) {
  const logins = SASL_SERVICES.flatMap((service, index) =>
    ["OAUTHBEARER", "XOAUTH2"].map((mechanism) =>
      bySasl(cluster.port(index, service), service, mechanism, `${user}@example.org`, token),
    ),
  );
  assert.deepEqual(
    await Promise.all([...logins, byJmap(cluster.port(1, "https"), token)]),
    Array(7).fill(expected),
  );
}

test("a new user gets an account, an app password and a second factor, all without a password", async () => {
  const page = await signOn(await open("/#/settings/security"), "");
  await alert(page, "cancelled or refused");
  await inspect(page, "sign-on-login");
  await signOn(page, "ann");
  await page.getByText("Managed by your organisation").waitFor();
  await button(page, "New app password").click();
  await page.getByLabel("Name").fill("Phone");
  await inspect(page, "sign-on-app-password");
  await confirm(page, "ann");
  await button(page, "Create").click();
  const secret = () => page.getByRole("dialog").locator("code").innerText();
  const [{ list }] = await caller(process.env.MAILNODE, "ann", await secret())(["Mailbox/get", {}]);
  assert.ok(list.length > 0);
  await button(page, "Done").click();

  await button(page, "Turn on").click();
  await confirm(page, "ann");
  await button(page, "Continue").click();
  const seed = await secret();
  await page.getByLabel("Code", { exact: true }).fill(code(seed));
  await button(page.getByRole("dialog"), "Turn on").click();
  await button(page, "Done").waitFor();

  const second = await signOn(await open(), "ann");
  await second.getByLabel("Code").fill("wrong");
  await button(second, "Log in").click();
  await second.locator(".error").waitFor();
  await inspect(second, "sign-on-code");
  assert.equal((await second.request.get(`${base}/account`)).status(), 401);
  await second.getByLabel("Code").fill(code(seed, Date.now() + 30_000));
  await button(second, "Log in").click();
  await inbox(second);
  assert.equal(await imap("ann", await provider.token("ann")), "rejected");
});

test("an administrator signs on to the console, and again for a dangerous action", async () => {
  await outcomeOf("eve");
  await run("account role eve@example.org admin");
  const page = await signOn(await open("/admin#/cluster"), "eve");
  await button(page, "Add a node").click();
  await button(page, "Create the join command").click();
  await button(page, "Confirm with Acme").waitFor();
  await inspect(page, "sign-on-console");
  await confirm(page, "cat");
  await alert(page, "another user");
  await confirm(page, "eve");
  await page.getByText("mailnode --join").waitFor();

  await page.goto(`${base}/admin#/sources`);
  await button(page, "Add: OpenID Connect").click();
  assert.equal(
    await page.getByRole("textbox", { name: "Redirect URI" }).inputValue(),
    `${base}/login/sso/callback`,
  );
  await button(page, "Cancel").click();
  await button(page, "Edit: oidc").click();
  await page.getByLabel("Issuer").fill("localhost");
  await page.getByLabel("Client secret").fill("another");
  await button(page, "Save").click();
  await alert(page, "“Issuer” must be");
});

longTest("the subject decides, and an address counts only if it is verified, ours and free", async () => {
  provider.users["a*(\\"] = { email: "odd@example.org", email_verified: false };
  assert.equal(await outcomeOf("a*(\\"), "unverified");
  provider.users["a*(\\"].email_verified = true;
  assert.equal(await outcomeOf("a*(\\"), "odd@example.org");
  await run("account add bob@example.org --password-stdin");
  assert.equal(await outcomeOf("bob"), "no-account");
  await run("auth set oidc --adopt --create-accounts false");
  assert.equal(await outcomeOf("bob"), "bob@example.org");
  assert.equal(await outcomeOf("newcomer"), "no-account");
  await run("auth set oidc --create-accounts");
  provider.users.bob = { email: "robert@example.org" };
  assert.equal(await outcomeOf("bob"), "bob@example.org");
  for (const email of ["bob@example.org", "x@example.net", "a\0b@example.org"]) {
    provider.users.other = { email };
    assert.equal(await outcomeOf("other"), "no-account", email);
  }
  await run("account add chief@example.org --password-stdin --admin");
  assert.equal(await outcomeOf("chief"), "no-account");
  await run("auth link chief@example.org --subject chief");
  assert.equal(await outcomeOf("chief"), "chief@example.org");
  await run("account disable bob@example.org");
  assert.equal(await outcomeOf("bob"), "disabled");
  await assertEverywhere("bob", await provider.token("bob"), "rejected");
});

longTest("the audit log names the issuer that is trusted", async () => {
  assert.match(
    JSON.stringify(await run("audit")),
    new RegExp(`--issuer ${provider.issuer} --create-accounts`),
  );
});

longTest("a first login diverts no mail of another account", async () => {
  for (const subject of ["ann+shop", "Postmaster", "abuse"])
    assert.equal(await outcomeOf(subject), "no-account", subject);
});

longTest("a refused user can log in as another, and a new subject ends that session", async () => {
  provider.users.private = { email: "kim@example.net" };
  const page = await signOn(await open(), "private");
  await alert(page, "No mail account");
  await button(page, "Log in with Acme").click();
  await atProvider(page, "kim");
  await inbox(page);
  await run("auth link kim@example.org --subject successor");
  await untilEqual(async () => (await page.request.get(`${base}/account`)).status(), 401);
  assert.equal(await outcomeOf("successor"), "kim@example.org");
});

longTest("a user who signs on before LDAP is synchronised belongs to LDAP", async (t) => {
  const slapd = await startSlapd(t);
  slapd.add("leo");
  const passwordFile = `${provider.secretFile}.ldap`;
  await writeFile(passwordFile, MANAGER.password);
  await run("auth set oidc --adopt");
  await run(
    `auth add ldap --domain example.org --url ${slapd.url} --plaintext --base-dn ${BASE} --sync-interval 0`,
    ...["--bind-dn", MANAGER.dn, "--bind-password-file", passwordFile],
  );
  t.after(() => run("auth remove ldap"));
  assert.equal(await outcomeOf("leo"), "leo@example.org");
  await assert.rejects(run("account rename leo@example.org leon@example.org"), /login source ldap/);
  assert.equal(await outcomeOf("guest"), "guest@example.org");

  // Until the next run, only LDAP knows that an address has changed hands.
  for (const uid of ["mia", "ned"]) slapd.add(uid);
  await run("auth sync");
  slapd.remove("mia");
  assert.equal(await outcomeOf("mia"), "no-account");
  slapd.add("successor", "mia@example.org");
  assert.equal(await outcomeOf("mia"), "no-account");
  await slapd.stop();
  assert.equal(await outcomeOf("ned"), "unavailable");
});

test("a response works once and in its own browser, and a ticket in its own session", async () => {
  const [one, other] = [await visitor(), await visitor()];
  const [response, otherResponse] = [await one.authorize("dan"), await other.authorize("dan")];
  const wrong = [
    other.finish(response),
    one.finish({ ...response, iss: "https://id.example.net" }),
    one.finish({ ...response, iss: undefined }),
    one.finish({ ...response, code: "guessed" }),
    one.post("/login/sso", { step: "second-factor", code: "1" }),
  ];
  const errors = (await Promise.all(wrong)).map(({ error }) => error);
  assert.deepEqual(errors, ["expired", "refused", "refused", "refused", "expired"]);
  assert.deepEqual([await one.finish(response), await other.finish(otherResponse)], [{}, {}]);
  assert.equal((await one.finish(response)).error, "expired");
  const { ticket } = await one.finish(await one.authorize("dan", true));
  const add = ({ post }) => post("/account/app-passwords", { name: "Phone", password: ticket });
  assert.ok((await add(one)).password);
  const silent = await one.authorize("dan", true, (url) => url.replace(/&prompt=.*/, ""));
  const refusals = (await Promise.all([add(other), one.finish(silent)])).map(({ error }) => error);
  assert.deepEqual(refusals, ["wrong", "refused"]);
});

test("opaque and signed access tokens work on every protocol, and no other token does", async () => {
  await assertEverywhere("fay", await provider.token("fay"), "accepted");
  await assertEverywhere("fay", await provider.token("fay", { alg: "RS256" }), "accepted");
  for (const alg of ["RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "EdDSA"])
    assert.equal(await imap("fay", await provider.token("fay", { alg })), "accepted", alg);
  const others = await Promise.all([
    provider.idToken("fay"),
    provider.token("fay", { kind: "RefreshToken" }),
    provider.token("fay", { clientId: "wiki" }),
    provider.token("fay", { clientId: "wiki", alg: "RS256" }),
    provider.token("dan"),
    "guessed",
  ]);
  assert.deepEqual(await Promise.all(others.map((token) => imap("fay", token))), Array(6).fill("rejected"));
});

longTest("a new key works at once, and logins share the fetch", async () => {
  await outcomeOf("gus");
  const signed = () => provider.token("gus", { alg: "RS256" });
  const old = await signed();
  provider.rotateKeys();
  provider.requests = [];
  const tokens = await Promise.all(Array.from({ length: 4 }, signed));
  assert.deepEqual(await Promise.all(tokens.map((token) => imap("gus", token))), Array(4).fill("accepted"));
  // Those that arrive during the first fetch share a second one.
  assert.ok(provider.requests.filter((path) => path === "/jwks").length <= 2);
  assert.deepEqual(await Promise.all([imap("gus", old), outcomeOf("gus")]), ["rejected", "gus@example.org"]);
});

longTest("signing on works under the service worker", async () => {
  const page = await signOn(await open("/", "allow"), "ida");
  await inbox(page);
  await untilEqual(() => page.evaluate(() => navigator.serviceWorker.controller !== null), true);
  await page.context().clearCookies();
  await page.reload();
  await signOn(page, "ida");
  await untilEqual(async () => (await page.request.get(`${base}/account`)).status(), 200);
  await inbox(page);
});

for (const [fault, cause, define] of [
  ["down", /discovery/, test],
  ["wrong certificate", /unknown issuer/, longTest],
  ["slow", /within/, longTest],
])
  define(`a failing provider is a temporary failure: ${fault}`, async () => {
    await outcomeOf("hal");
    const signed = async () => imap("hal", await provider.token("hal", { alg: "ES256" }));
    assert.equal(await signed(), "accepted");
    const { authorize, finish, post } = await visitor();
    const response = await authorize("hal");
    provider.fail(fault);
    const [{ error }] = await Promise.all([
      finish(response),
      assertEverywhere("hal", await provider.token("hal"), "temporary"),
      assert.rejects(run("auth set oidc --label Other"), cause),
    ]);
    assert.equal(error, "provider-down");
    await untilEqual(
      async () => (await post("/login/sso", { step: "begin", provider: "oidc" })).error,
      error,
    );
    assert.equal(await signed(), "accepted");
    provider.fail(null);
    assert.equal(await imap("hal", await provider.token("hal")), "accepted");
  });
