import { beforeEach, expect, test } from "vitest";
import { JmapError, type Invocation } from "../jmap/client";
import { discardDraft, removeCopies, saveDraft, type Requests } from "./drafts";
import type { Content, Identity, Versions } from "./types";

const identity = { id: "own", name: "Ann", email: "ann@example.org" } as Identity;
const content: Content = {
  identityId: "own",
  to: [],
  cc: [],
  bcc: [],
  subject: "Hi",
  isRich: false,
  body: "text",
  quote: null,
  attachments: [],
  inReplyTo: null,
  references: null,
  original: null,
};

/** Emails as far as saving needs them; `losing` drops the next responses after the request was carried out. */
class Server implements Requests {
  emails = new Map<string, any>();
  losing = 0;
  #next = 1;

  async batch(calls: Invocation<object>[]): Promise<Invocation[]> {
    const responses: Invocation[] = [];
    for (const [name, args, id] of calls as Invocation[])
      responses.push([name, this.#call(name, args, responses), id]);
    if (calls[0][0] === "Email/set" && this.losing-- > 0) throw new JmapError("unreachable");
    return responses;
  }

  #call(name: string, args: any, before: Invocation[]) {
    if (name === "Email/query") return this.#query(args);
    if (name === "Email/set") return this.#set(args, before);
    if (name === "Core/echo") return args;
    const known = args.ids.filter((id: string) => this.emails.has(id));
    return { list: known.map((id: string) => ({ ...this.emails.get(id), id })) };
  }

  #query({ filter }: any) {
    const [{ inMailbox }, { conditions }] = filter.conditions;
    const ids = conditions.map(({ header }: any) => header[1]);
    const found = [...this.emails].filter(
      ([, email]) => email.mailboxIds[inMailbox] && ids.includes(email.messageId[0]),
    );
    return { ids: found.map(([id]) => id) };
  }

  #set(args: any, before: Invocation[]) {
    const destroyed: string[] = args["#destroy"] ? before.at(-1)![1].ids : (args.destroy ?? []);
    destroyed.forEach((id) => this.emails.delete(id));
    if (!args.create) return { destroyed };
    const id = `e${this.#next++}`;
    this.emails.set(id, args.create.draft);
    return { created: { draft: { id } } };
  }
}

let server: Server;
let versions: Versions;
const save = async (body: string, of = versions) => {
  const saved = await saveDraft(server, { ...content, body }, identity, of, "drafts");
  Object.assign(of, saved.versions);
  return saved;
};
const texts = () => [...server.emails.values()].map((email) => email.bodyValues.text.value).sort();

beforeEach(() => {
  server = new Server();
  versions = { emailId: null, messageIds: [] };
});

test("a version replaces the one before", async () => {
  await save("one");
  expect((await save("two")).isChangedElsewhere).toBe(false);
  expect(texts()).toEqual(["two"]);
});

test("a version whose response was lost leaves no copy", async () => {
  await save("one");
  server.losing = 2;
  await expect(save("two")).rejects.toThrow("unreachable");
  await expect(save("three")).rejects.toThrow("unreachable");
  expect((await save("four")).isChangedElsewhere).toBe(false);
  expect(texts()).toEqual(["four"]);
});

test("two tabs that edit one draft keep both texts", async () => {
  await save("start");
  const other = structuredClone(versions);
  await save("mine");
  expect((await save("theirs", other)).isChangedElsewhere).toBe(true);
  expect(texts()).toEqual(["mine", "theirs"]);
  await save("mine too");
  expect(texts()).toEqual(["mine too", "theirs"]);
});

test("a draft that was sent from elsewhere is not deleted", async () => {
  await save("sent");
  server.emails.get(versions.emailId!)!.mailboxIds = { sent: true };
  expect((await save("later")).isChangedElsewhere).toBe(true);
  expect(texts()).toEqual(["later", "sent"]);
});

test("a copy that a repeated request has made is deleted, and the message that was sent stays", async () => {
  await save("once");
  const [email] = server.emails.values();
  server.emails.set("copy", { ...email });
  await removeCopies(server, versions, "drafts");
  expect([...server.emails.keys()]).toEqual([versions.emailId]);
  server.emails.set("copy", { ...email });
  server.emails.get(versions.emailId!)!.mailboxIds = { sent: true };
  await removeCopies(server, versions, "drafts");
  expect([...server.emails.keys()]).toEqual([versions.emailId]);
});

test("discarding deletes the draft and nothing else", async () => {
  await discardDraft(server, versions, "drafts");
  await save("one");
  await save("other", { emailId: null, messageIds: [] });
  await discardDraft(server, versions, "drafts");
  expect(texts()).toEqual(["other"]);
});

test("a changed copy with the same Message-ID survives saving, closing and discarding", async () => {
  await save("text");
  const [email] = server.emails.values();
  server.emails.set("theirs", { ...email, bodyValues: { text: { value: "Text" } } });
  await removeCopies(server, versions, "drafts");
  await save("more", structuredClone(versions));
  await discardDraft(server, versions, "drafts");
  expect(texts()).toEqual(["Text", "more"]);
});
