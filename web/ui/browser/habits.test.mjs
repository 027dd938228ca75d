// Reminders, snoozing sent mail, and muted conversations.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { caller, start, until, untilEqual } from "./harness.mjs";

let world;
before(async () => {
  world = await start();
  world.run("account", "add", "eve@example.org", "--password-stdin");
});
after(() => world?.stop());

async function folders(call) {
  const [{ list }] = await call(["Mailbox/get", {}]);
  return Object.fromEntries(list.map(({ id, role }) => [role, id]));
}

async function emailsIn(role) {
  const [, { list }] = await world.ann(
    ["Email/query", { filter: { inMailbox: (await folders(world.ann))[role] } }],
    ["Email/get", { "#ids": { resultOf: "0", name: "Email/query", path: "/ids" } }],
  );
  return list;
}

const count = (role) => async () => (await emailsIn(role)).length;

async function answer({ messageId }, value) {
  const eve = caller(process.env.MAILNODE, "eve");
  const draft = {
    mailboxIds: { [(await folders(eve)).drafts]: true },
    from: [{ email: "eve@example.org" }],
    to: [{ email: "ann@example.org" }],
    subject: "Re: Offer",
    inReplyTo: messageId,
    textBody: [{ partId: "text", type: "text/plain" }],
    bodyValues: { text: { value } },
  };
  await eve(
    ["Email/set", { create: { draft } }],
    ["EmailSubmission/set", { create: { send: { emailId: "#draft", identityId: "own" } } }],
  );
}

test("a sent message is snoozed, comes as a reminder, and its conversation is muted", async () => {
  const page = await world.open(await world.context());
  const button = (name) => page.getByRole("button", { name, exact: true }).last();
  const row = page.locator(".list-pane li a").first();
  const open = async (name) => {
    await page.getByRole("navigation").getByRole("link", { name }).click();
    await page.waitForURL(new RegExp(name, "i"));
    await row.click();
  };
  const now = () => ({ until: new Date().toISOString().replace(/\.\d+/, "") });
  await button("New message").click();
  await page.locator(".window").getByLabel("To", { exact: true }).fill("eve@example.org");
  await page.locator(".window").getByLabel("Subject").fill("Offer");
  await page.getByLabel("Message text").fill("Well?");
  await page.locator(".window .actions").getByRole("button", { name: "More" }).click();
  await page.getByText("Remind me after 3 days without an answer").click();
  await button("Send").click();
  const sent = await until("it is sent", async () => (await emailsIn("sent"))[0]);
  await open("Sent");
  await button("Cancel reminder").waitFor();

  await button("Snooze").click();
  await page.getByRole("button", { name: "Tomorrow morning" }).click();
  await until("it is snoozed", async () => (await folders(world.ann)).snoozed && count("snoozed")());
  assert.equal(await count("sent")(), 1);

  await world.ann(["Email/set", { update: { [sent.id]: { remind: now() } } }]);
  await untilEqual(count("inbox"), 1);
  await open("Inbox");
  await button("Dismiss").waitFor();

  await page.keyboard.press("M");
  await untilEqual(count("inbox"), 0);
  await answer(sent, "First");
  await untilEqual(count("archive"), 2);
  assert.equal(await count("inbox")(), 0);
  await open("Archive");
  await button("Unmute").click();
  await until("it is unmuted", async () => !(await emailsIn("archive")).some((each) => each.keywords.$muted));
  await answer(sent, "Second");
  await untilEqual(count("inbox"), 1);
});
