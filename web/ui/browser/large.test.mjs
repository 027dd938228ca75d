// A conversation beyond one request, a thousand filter rules, and folders that another client has configured.
// long: .ci/full browser
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { runnerImport } from "vite";
import { deliver } from "./cluster.mjs";
import { inspect, watch } from "./console.mjs";
import { IS_FULL, start, untilEqual } from "./harness.mjs";

let world, page, folders, account;
before(async () => {
  world = await start();
  page = await world.open(await world.context());
  watch(page);
  const [{ list, accountId }] = await world.ann(["Mailbox/get", {}]);
  [folders, account] = [Object.fromEntries(list.map(({ role, id }) => [role, id])), accountId];
});
after(() => world?.stop());

const go = (path) => page.evaluate((hash) => (location.hash = hash), `#/${path}`);
const query = async (filter, more) =>
  (await world.ann(["Email/query", { filter, calculateTotal: true, ...more }]))[0];
const total = (filter, expected) => untilEqual(async () => (await query(filter)).total, expected);
const look = (name) => IS_FULL && inspect(page, name);
const long = { skip: !IS_FULL && "long: .ci/full browser" };

function append(first, count, flags) {
  const literals = Array.from({ length: count }, (_, at) => {
    const ids = `Message-ID: <${first + at}@x>\r\nReferences: <0@x>`;
    const text = `From: bob@example.net\r\nSubject: Re: Long\r\n${ids}\r\n\r\nText ${first + at}.\r\n`;
    const time = new Date((first + at) * 1000).toISOString().slice(11, 19);
    return `(${flags}) "01-Jan-2026 ${time} +0000" {${text.length}+}\r\n${text}`;
  });
  return `APPEND INBOX ${literals.join(" ")}`;
}

test("a long conversation is moved and marked whole, and read in parts", long, async () => {
  await go("mail/trash");
  await world.imap(
    ...[0, 250, 500, 750].map((first) => append(first, 250, first ? "\\Seen" : "")),
    append(1000, 1, ""),
  );
  await go("mail/inbox");
  const row = page.locator(".list-pane li a", { has: page.getByText("1001", { exact: true }) });
  await row.click({ button: "right" });
  await page.getByRole("menuitem", { name: "Archive" }).click();
  await total({ inMailbox: folders.archive }, 1001);
  await go("mail/archive");
  await row.click();
  await page.locator(".reader article").getByText("Text 1000.").waitFor();
  await total({ notKeyword: "$seen" }, 0);
  await look("long");
  await page.locator(".older").click();
  await page.getByText("901 older messages").click();
  await page.getByText("801 older messages").waitFor();
  assert.equal(await page.locator(".reader article").count(), 200);
});

test("a link opens an old message of it, and replies still arrive", long, async () => {
  const { ids } = await query({ header: ["Message-ID", "<0@x>"] });
  await go(`mail/trash/${ids[0]}`);
  await page.reload();
  await page.locator(".reader article").first().getByText("Text 0.").waitFor();
  await page.getByText("900 older messages").waitFor();
  await look("gap");
  await world.imap(append(1001, 1, ""));
  await page.locator(".reader article").getByText("Text 1001.").waitFor();
});

test("a folder with an unusual role is an ordinary one", async () => {
  const create = {
    a: { name: "Zebra", role: "important", sortOrder: 0 },
    b: { name: "Vorlagen", role: "templates" },
  };
  const [{ created }] = await world.ann(["Mailbox/set", { create }]);
  await go("mail/trash");
  const link = page.getByRole("link", { name: "Zebra" });
  assert.equal(await link.getAttribute("href"), `#/mail/${created.a.id}`);
  await link.click({ button: "right" });
  await page.getByRole("menuitem", { name: "Rename or move" }).waitFor();
  await look("roles");
  await page.keyboard.press("Escape");
});

test("a thousand rules are edited and run, and a refusal names the limit", long, async () => {
  const { writeScript } = (await runnerImport("./src/filters/script.ts")).module;
  const rules = Array.from({ length: 1000 }, (_, at) => ({
    name: `Newsletter ${at}`,
    match: "all",
    conditions: [
      { field: "from", test: "contains", value: `sender${at}@example.net` },
      { field: "subject", test: "contains", value: "Weekly" },
    ],
    actions: [
      { action: "move", value: "Trash", folder: folders.trash },
      { action: "seen", value: "" },
    ],
    stop: true,
  }));
  const upload = [`/jmap/upload/${account}`, { method: "POST", body: writeScript(rules) }];
  const { blobId } = await page.evaluate(async (args) => (await fetch(...args)).json(), upload);
  const [set] = await world.ann([
    "SieveScript/set",
    { create: { s: { name: "rules", blobId } }, onSuccessActivateScript: "#s" },
  ]);
  assert.ok(set.created?.s, JSON.stringify(set));
  await go("settings/filters");
  await page.locator('[aria-label="Edit Newsletter 999"]').click();
  const dialog = page.locator("dialog[open]");
  const save = async (text) => {
    await dialog.getByRole("textbox").last().fill(text);
    await dialog.getByRole("button", { name: "Save" }).click();
  };
  await save("x".repeat(200_000));
  const refusal = await dialog.getByText("The filters exceed the limit of 786 kB.").boundingBox();
  assert.ok(
    refusal.y < (await dialog.getByRole("button", { name: "Save" }).boundingBox()).y - refusal.height,
  );
  await look("rules");
  await save("Monthly");
  await dialog.waitFor({ state: "detached" });
  const port = Number(world.listeners.find(({ name }) => name === "smtp").address.split(":")[1]);
  await deliver(port, {
    from: "sender999@example.net",
    to: "ann@example.org",
    subject: "Monthly",
    text: "Hello",
  });
  await total({ inMailbox: folders.trash }, 1);
});
