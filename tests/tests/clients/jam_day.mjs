// A user's mail program by jmap-jam (npm): attachments, drafts, sending, threads and lists, again and again while nodes of the cluster
// die. Its arguments are the folder with `node_modules` and JSON as for `jmap_engine_day.py`, with which it shares the files `rounds` and
// `enough`. Events are not tried: the library hands their URL to the browser's EventSource, which Node.js has only behind a flag.
import assert from "node:assert/strict";
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { pathToFileURL } from "node:url";

const [modules, place] = process.argv.slice(2);
const { host, user, password, folder } = JSON.parse(place);
const library = createRequire(join(modules, "package.json")).resolve("jmap-jam");
const { JamClient } = await import(pathToFileURL(library));
const PATIENCE_MS = 60_000;
const PAUSE_MS = 100;
/** See `ARRIVAL_S` in `jmap_engine_day.py`. */
const ARRIVAL_MS = 10_000;
const late = new Set();
const ROUND = "X-Round";
/** Of one length: `header` finds what is contained (RFC 8621 section 4.4.1). */
const name = (round) => `${round}`.padStart(5, "0");

/** Repeats what a lost node, a node without a quorum or a change by somebody else has prevented. */
async function again(action, patience = PATIENCE_MS) {
  const end = Date.now() + patience;
  for (;;) {
    let reason = "nothing came";
    try {
      const result = await action();
      if (result !== undefined) return result;
    } catch (error) {
      reason = error;
      const causes = [error, error.cause].flat();
      const isTemporary = ({ status, type }) => status === 503 || ["stateMismatch", "serverUnavailable"].includes(type);
      // `fetch` throws a TypeError when the connection fails. With a wrong certificate another attempt would reach another node.
      const isTrusted = !causes.some((cause) => /CERT/.test(cause?.cause?.code ?? cause?.code));
      const mayPass = causes.some((cause) => cause instanceof TypeError || (cause && isTemporary(cause)));
      if (!isTrusted || !mayPass) throw error;
    }
    if (Date.now() > end) throw Object.assign(new Error("not in time", { cause: reason }), { isLate: true });
    await pause(PAUSE_MS);
  }
}

async function logIn() {
  const body = JSON.stringify({ name: user, password, bearer: true });
  const headers = { "Content-Type": "application/json" };
  const response = await fetch(`https://${host}/login`, { method: "POST", headers, body });
  if (!response.ok) throw Object.assign(new Error(await response.text()), { status: response.status });
  return (await response.json()).token;
}

const bearerToken = await again(logIn);
const jam = await again(async () => {
  const client = new JamClient({ bearerToken, sessionUrl: `https://${host}/.well-known/jmap` });
  await client.session;
  return client;
});
const accountId = await jam.getPrimaryAccount();
const call = async (promise) => (await promise)[0];
const boxes = (await again(() => call(jam.api.Mailbox.get({ accountId })))).list;
const box = Object.fromEntries(boxes.filter(({ role }) => role).map(({ role, id }) => [role, id]));

/** The Emails of a round in a mailbox with their threads, and the state in which they were there. */
function find(number, role) {
  const filter = { inMailbox: box[role], header: [ROUND, number] };
  return call(
    jam.requestMany((draft) => {
      const list = draft.Email.query({ accountId, filter, sort: [{ property: "receivedAt", isAscending: false }] });
      const properties = ["threadId", "keywords", "hasAttachment", "attachments"];
      const emails = draft.Email.get({ accountId, ids: list.$ref("/ids"), properties });
      const threads = draft.Thread.get({ accountId, ids: emails.$ref("/list/*/threadId") });
      return { list, emails, threads };
    }),
  );
}

/** `ifInState`: when an attempt is made after all, the next one does not make a second draft. */
async function write(number) {
  const { emails } = await find(number, "drafts");
  if (emails.list.length) return emails.list[0].id;
  const { blobId } = await jam.uploadBlob(accountId, new Blob([`picture ${number}`], { type: "image/png" }));
  const subParts = [
    { partId: "text", type: "text/plain" },
    { blobId, type: "image/png", name: "Größe.png", disposition: "attachment" },
  ];
  const draft = {
    mailboxIds: { [box.drafts]: true },
    keywords: { $draft: true },
    from: [{ email: user }],
    to: [{ email: user }],
    subject: `Bild ${number}`,
    [`header:${ROUND}`]: ` ${number}`,
    bodyStructure: { type: "multipart/mixed", subParts },
    bodyValues: { text: { value: "Anbei." } },
  };
  const set = await call(jam.api.Email.set({ accountId, ifInState: emails.state, create: { draft } }));
  return set.created.draft.id;
}

async function send(emailId) {
  const sent = await call(jam.api.EmailSubmission.get({ accountId, ids: null }));
  const moved = { "keywords/$draft": null, mailboxIds: { [box.sent]: true } };
  if (!sent.list.some((submission) => submission.emailId === emailId)) {
    const create = { send: { emailId, identityId: "own" } };
    const onSuccessUpdateEmail = { "#send": moved };
    await jam.api.EmailSubmission.set({ accountId, ifInState: sent.state, create, onSuccessUpdateEmail });
  }
  // The node may have died between sending and moving.
  return (await call(jam.api.Email.set({ accountId, update: { [emailId]: moved } }))).updated;
}

async function round(number) {
  const draft = await again(() => write(number));
  await again(() => send(draft));
  const arrival = async () => {
    const found = await find(number, "inbox");
    return found.emails.list.length ? found : undefined;
  };
  const arrived = await again(arrival, ARRIVAL_MS).catch((error) => {
    if (!error.isLate) throw error;
  });
  if (!arrived) return void late.add(number);
  const { emails, threads } = arrived;
  const [{ id, attachments }] = emails.list;
  assert.deepEqual(new Set(threads.list[0].emailIds), new Set([draft, id]));
  const { blobId, name: fileName } = attachments[0];
  const picture = await again(async () => {
    const blob = await jam.downloadBlob({ accountId, blobId, mimeType: "image/png", fileName });
    return blob.text();
  });
  assert.equal(picture, `picture ${number}`);

  const filter = { inMailbox: box.inbox, notKeyword: "$flagged" };
  const before = await again(() => call(jam.api.Email.query({ accountId, filter })));
  await again(() => call(jam.api.Email.set({ accountId, update: { [id]: { "keywords/$flagged": true } } })));
  const since = { accountId, filter, sinceQueryState: before.queryState };
  const changes = await again(() => call(jam.api.Email.queryChanges(since)));
  assert.ok(changes.removed.includes(id) && !changes.added.some((added) => added.id === id));
}

let rounds = 0;
while (!existsSync(join(folder, "enough"))) {
  await round(name(rounds++));
  writeFileSync(join(folder, "new"), `${rounds}`);
  renameSync(join(folder, "new"), join(folder, "rounds"));
}
for (let number = 0; number < rounds; number++) {
  const count = async (role) => (await again(() => find(name(number), role))).list.ids.length;
  assert.deepEqual([await count("drafts"), await count("sent")], [0, 1], `round ${number}`);
  const inbox = await count("inbox");
  assert.ok(inbox === 1 || (late.has(name(number)) && inbox === 0), `round ${number}: ${inbox} arrived`);
}
assert.ok(late.size <= 1, [...late].join());
console.log("done");
