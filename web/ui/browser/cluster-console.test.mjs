// An administrator's day in the console, on three nodes behind a balancer. Each test builds on the ones before it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { balance, HAPROXY } from "./balancer.mjs";
import { Cluster, deliver } from "./cluster.mjs";
import { inspect, MARKUP, useBuiltConsole, watch } from "./console.mjs";
import { IS_FULL, launch, PASSWORD, until, untilEqual } from "./harness.mjs";
import { dmarcReport, mailServer, milter, tlsReport } from "./peers.mjs";
import { code } from "./totp.mjs";

assert.ok(HAPROXY, "needs haproxy");

const ANN = "ann@example.org";
const DESKTOP = { width: 1280, height: 850 };
const longTest = IS_FULL ? test : () => {};
let cluster, balancer, browser, page, secret, recoveryCodes;
/** The node that takes the test's commands. */
let alive = 0;

const run = (...command) => cluster.run(alive, ...command);
const json = async (...command) => JSON.parse(await run(...command, "--json"));
const portsOf = (index) => ({ https: cluster.port(index, "https"), http: cluster.port(index, "http") });
const mail = (message) =>
  deliver(cluster.port(1, "smtp"), {
    from: "eve@example.com",
    to: ANN,
    subject: MARKUP,
    text: "Hello",
    ...message,
  });
const open = (path) => page.goto(`${balancer.url}/admin#/${path}`);
const see = (text) => page.getByText(text).first().waitFor();
const click = (name, role = "button") => page.getByRole(role, { name, exact: true }).last().click();
const fill = (label, text) => page.getByLabel(label, { exact: true }).fill(text);
const closed = () => untilEqual(() => page.getByRole("dialog").allTextContents(), []);
const rowOf = (text) => page.getByRole("row").filter({ hasText: text }).first();

async function choose(row, action) {
  await click(`Actions for ${row}`);
  await click(action, "menuitem");
}

async function logIn(name, secondFactor) {
  await fill("Email address", name);
  await fill("Password", PASSWORD);
  await page.keyboard.press("Enter");
  if (!secondFactor) return;
  await fill("Code", secondFactor());
  await page.keyboard.press("Enter");
}

/** Inspects the screen, and in the long run also on a dark phone. */
async function look(name) {
  await inspect(page, name);
  if (!IS_FULL) return;
  await page.setViewportSize({ width: 375, height: 740 });
  await page.emulateMedia({ colorScheme: "dark" });
  await page.locator("[data-theme=dark]").waitFor();
  await inspect(page, `${name}-phone`);
  await page.setViewportSize(DESKTOP);
  await page.emulateMedia({ colorScheme: "light" });
}

/** Clicks the button of a dangerous action after the last confirmation has expired. */
async function clickAndConfirm(name) {
  await page.context().clearCookies({ name: /confirm/ });
  await click(name);
  await fill("Code", recoveryCodes.pop());
  await click("Confirm");
}

before(async () => {
  cluster = new Cluster();
  await cluster.start();
  await run("account", "add", ANN, "--password-stdin", "--admin");
  const factor = await run("second-factor", "on", ANN);
  secret = factor.match(/secret=(\w+)/)[1];
  recoveryCodes = factor.match(/(?<=^\s*)\w+(-\w+)+$/gm);
  await run("account", "add", "bob@example.org", "--password-stdin");
  await run("alias", "add", "sales@example.org", "sam@example.net");
  await run("settings", "set", "route", `example.net=${await mailServer(() => `451 4.7.1 ${MARKUP}`)}`);
  await run("settings", "set", "milter", await milter("virus@", MARKUP));
  await run("settings", "set", "report-address", ANN);
  balancer = await balance([0, 1, 2].map(portsOf));
  browser = await launch();
  page = await browser.newPage({
    locale: "en-GB",
    ignoreHTTPSErrors: true,
    viewport: DESKTOP,
    reducedMotion: "reduce",
  });
  page.setDefaultTimeout(60_000);
  watch(page);
  await useBuiltConsole(page);
});
after(async () => {
  await browser?.close();
  await balancer?.stop();
  await cluster?.stop();
});

test("a deep link survives the login with a second factor", async () => {
  await open("cluster");
  await logIn(ANN, () => code(secret));
  await see("All 3 nodes are up, and any one of them can fail.");
  assert.equal(await page.locator(":focus").textContent(), "Cluster");
  await untilEqual(() => page.locator(".matrix .leader").count(), 33);
  await look("cluster");
});

longTest("empty screens say why they are empty", async () => {
  const texts = {
    queue: "The queue is empty",
    trace: "Enter a sender",
    reports: "No report has",
    nowhere: "No such page",
  };
  for (const [screen, text] of Object.entries(texts)) {
    await open(screen);
    await see(text);
    await look(`${screen}-empty`);
  }
});

test("the overview leads to the quarantine, and released mail is traced to its mailbox", async () => {
  await deliver(cluster.port(1, "submission"), {
    from: "bob@example.org",
    password: PASSWORD,
    to: ANN,
    subject: "Note",
    text: "Hello",
  });
  await mail({ from: "virus@example.com" });
  await mail({ to: "sales@example.org" });
  await click("Overview", "link");
  await see("One message is in quarantine");
  await look("overview");
  await click("Review", "link");
  await rowOf(MARKUP).getByRole("link").click();
  // The milter's reason, and the subject.
  await untilEqual(() => page.locator("dd", { hasText: MARKUP }).count(), 2);
  await look("quarantined");
  await click("Release");
  await see("not in the queue any more");
  await see(`in the mailbox of ${ANN}`);
});

test("a remote reply stays text, and deleting mail asks for the second factor", async () => {
  await open("queue");
  await rowOf(MARKUP).waitFor();
  await look("queue");
  await click("Trace", "link");
  await see("Enter a sender");
  await page.keyboard.type("/Eve <eve@example.com>\n");
  await see(MARKUP);
  await look("trace");
  await open("queue");
  await choose("sam@example.net", "Delete");
  await see("to sam@example.net is deleted permanently");
  await click("Delete");
  await fill("Code", "wrong");
  await click("Confirm");
  await page.getByRole("alert").waitFor();
  await look("confirmation");
  assert.match(await run("queue", "list"), /sam@example.net/);
  await fill("Code", recoveryCodes.pop());
  await click("Confirm");
  await see("The queue is empty");
  await closed();
});

test("what users submit is not charted as incoming mail", async () => {
  const totals = async () => {
    const { received, junk } = await page.evaluate(async () => (await fetch("/api/v1/history")).json());
    return [received, junk].map((values) => values.reduce((sum, value) => sum + value, 0));
  };
  await untilEqual(totals, [2, 1]);
});

longTest("a change of many spares the messages outside the tab and the search", async () => {
  await mail({ from: "virus@one.example" });
  await mail({ from: "virus@two.example" });
  await mail({ from: "eve@one.example", to: "sales@example.org" });
  const senders = async () => (await run("queue", "list")).match(/\bvirus@\w+|\bsam@/g);
  for (const [query, left] of [
    ["state=quarantined&q=ONE.ex", ["virus@two", "sam@"]],
    ["state=quarantined", ["sam@"]],
    ["", null],
  ]) {
    await open(`queue?${query}`);
    await click("Change many");
    await page.getByLabel("Action", { exact: true }).selectOption("remove");
    if (query.includes("q=")) await look("queue-bulk-delete");
    await click("Delete");
    await closed();
    assert.deepEqual(await senders(), left);
  }
});

longTest("reports add up by source and reporter", async () => {
  await mail(dmarcReport(MARKUP, 1, 60, 6));
  await mail(dmarcReport(MARKUP, 2, 30, 4));
  await mail(tlsReport("Company-X", 1, 5326, 303));
  await untilEqual(async () => (await json("reports", "list")).reports.length, 3);
  await open("reports");
  await see("90 % passed");
  assert.deepEqual(await rowOf(MARKUP).getByRole("cell").allTextContents(), [MARKUP, "90", "10"]);
  await look("reports");
  await click("Sessions per day: Show as a table");
  await page.getByRole("dialog").getByRole("cell", { name: "5,326" }).waitFor();
  await page.keyboard.press("Escape");
});

longTest("mail is held in bulk, redirected and limited", async () => {
  for (let count = 0; count < 2; count++) await mail({ to: "sales@example.org" });
  await open("queue");
  await untilEqual(() => page.getByText(MARKUP).count(), 2);
  await click("Change many");
  await page.getByLabel("Action", { exact: true }).selectOption("hold");
  await fill("Recipient", "example.net");
  await look("queue-bulk");
  await click("Hold");
  await see("On hold (2)");
  await click("sam@example.net", "link");
  await click("Redirect");
  await page.keyboard.type("kim@example.net\n");
  await rowOf("kim@example.net").waitFor();
  await open("queue/limits");
  await click("Add a limit");
  await fill("Destination", "example.net");
  await fill("Messages per minute", "77");
  await click("Save");
  await rowOf("example.net").getByText("77").waitFor();
  await look("limits");
});

longTest("doctor, a test alert and verification show their results", async () => {
  await open("overview?span=day");
  await click("Send a test");
  await see("A test was sent to");
  await click("Run the checks");
  await page.getByRole("img", { name: "Skipped" }).first().waitFor();
  await look("doctor");
  await open("cluster");
  await click("Verify now");
  await untilEqual(() => page.getByText("Intact").count(), 3);
  await click("Rebalance");
  await see("already spread evenly");
});

longTest("an upgrade begins with a drain, which the overview undoes", async () => {
  await open("cluster/upgrade");
  await click("Drain");
  await click("Drain");
  await see("apt install");
  await look("upgrade");
  await open("overview");
  await click("Undrain");
  await untilEqual(async () => (await json("status")).nodes[0].standing, "active");
});

longTest("German texts fit", async () => {
  await click("Your account");
  await page.getByText("Deutsch").click();
  const titles = {
    overview: "Übersicht",
    cluster: "Datenintegrität",
    queue: "Warteschlange",
    reports: "Berichte",
  };
  for (const [screen, name] of Object.entries(titles)) {
    await open(screen);
    await page.getByRole("heading", { name }).waitFor();
    await look(`${screen}-de`);
  }
  await click("Ihr Konto");
  await page.getByText("English").click();
});

test("a change is made once although its node dies before the response arrives", async () => {
  const count = async () =>
    (await run("audit")).split("\n").filter((line) => line.includes(ANN) && line.includes("token create"))
      .length;
  await open("cluster");
  await click("Add a node");
  const victim = await balancer.serving();
  alive = (victim + 1) % 3;
  let isDead = false;
  await page.route("**/join-tokens", async (route) => {
    if (isDead || route.request().method() !== "POST") return route.fallback();
    const origin = `https://127.0.0.1:${cluster.port(victim, "https")}`;
    const headers = { ...(await route.request().allHeaders()), origin };
    const response = await route.fetch({ url: `${origin}/api/v1/join-tokens`, headers });
    if (!response.ok()) return route.fulfill({ response });
    await cluster.kill(victim);
    isDead = true;
    await route.abort("connectionreset");
  });
  await clickAndConfirm("Create the join command");
  await see("The change was made, but the response with the secret was lost");
  assert.equal(await count(), 1);
  assert.equal((await run("token", "list")).match(/\bopen\b/g).length, 1);
  await page.keyboard.press("Escape");
  await rowOf(`n${victim + 1}`)
    .getByText("Unreachable")
    .waitFor();
  await see("now would block writes");
  await look("cluster-degraded");
  await choose(`n${alive + 1}`, "Drain");
  await see(`The cluster needs n${alive + 1} for its quorum`);
  await click("Cancel");
  await choose(`n${victim + 1}`, "Replace");
  await see("No node can take over");
  await click("Cancel");
});

longTest("a node joins by the command shown, and replaces the dead one", async () => {
  const dead = `n${cluster.ports("https").indexOf(null) + 1}`;
  await open("cluster");
  await click("Add a node");
  await click("Create the join command");
  const id = (await page.getByText("mailnode --join").textContent()).split(".").at(-2);
  await rowOf(id).getByRole("button", { name: "Revoke" }).click();
  await click("Create the join command");
  await cluster.join(3, ...(await page.getByText("mailnode --join").textContent()).split(" ").slice(1));
  await see("n4 has joined");
  await look("cluster-join");
  await page.keyboard.press("Escape");
  await choose(dead, "Replace");
  await page.getByLabel("New node").selectOption("n4");
  await see(`${dead} gives up its`);
  await clickAndConfirm("Replace");
  await closed();
  await see(`Removing ${dead}`);
  await inspect(page, "cluster-leaving");
  await until(
    "the node is replaced",
    () => page.getByText("All 3 nodes are up, and any").isVisible(),
    180_000,
  );
  await cluster.kill(3);
  await choose("n4", "Remove");
  await see("Fewer than three nodes remain");
  await page.keyboard.type("n4\n");
  await until("the node is removed", () => page.getByText("All 2 nodes are up").isVisible(), 180_000);
});

test("without a quorum the console opens, also for a new login, and says what to do", async () => {
  await cluster.kill((alive + 1) % 3);
  await untilEqual(balancer.hasReadyNode, false);
  await page.goto("about:blank");
  await balancer.disconnect(alive);
  await open("overview");
  await see("The quorum is lost");
  if (IS_FULL) await look("overview-no-quorum");
  await click("Restore the quorum", "link");
  await page.context().clearCookies();
  await page.reload();
  await logIn(ANN, () => code(secret, Date.now() + 30_000));
  await see("this session is read-only");
  await see(new RegExp(`Start mailnode on .*n${((alive + 1) % 3) + 1}`));
  await look("cluster-no-quorum");
});

longTest("without any node the picture is marked as out of date", async () => {
  await cluster.kill(alive);
  await see("The present state of the cluster is unknown");
  await look("cluster-stale");
});
