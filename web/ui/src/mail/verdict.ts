// What the node that took a message found out about its sender, from the header section. Only results that this cluster wrote count.
import { jmap, type Id } from "../jmap/client";
import type { FullEmail } from "./conversation.svelte";

export interface HeaderField {
  name: string;
  value: string;
}

/** `verified`: the domain answers for the message; `forged`: it does not; `open`: it does not say; `unknown`: the DNS gave no answer. */
export interface Verdict {
  kind: "verified" | "forged" | "open" | "unknown";
  domain: string;
}

const KINDS: Record<string, Verdict["kind"]> = { pass: "verified", fail: "forged", none: "open" };

/**
 * The node's results (RFC 8601), each as its words. They stand above its own Received field, which is the first: a sender can put
 * nothing above that. The names of nodes are not asked for, since those of removed nodes count too.
 */
export function resultsOf(fields: HeaderField[]): string[][] {
  const trace = fields.findIndex(({ name }) => is(name, "Received"));
  if (trace < 0) return [];
  const results = fields.slice(0, trace).find(({ name }) => is(name, "Authentication-Results"));
  if (!results) return [];
  const [server, ...parts] = unquoted(results.value)
    .split(";")
    .map((part) => part.replace(/\s+/g, " ").trim());
  const receiver = /\sby (\S+)/.exec(fields[trace].value)?.[1];
  if (!receiver || server.toLowerCase() !== receiver.toLowerCase()) return [];
  return parts.map((part) => part.split(" "));
}

/** The verdict, if the node wrote one. */
export function verdictOf(fields: HeaderField[]): Verdict | null {
  const words = resultsOf(fields).find(([result]) => result.startsWith("dmarc=")) ?? [];
  const domain = words.find((word) => word.startsWith("header.from="))?.slice("header.from=".length);
  if (!domain) return null;
  return { kind: KINDS[words[0].slice("dmarc=".length)] ?? "unknown", domain };
}

/** Without quoted strings but those of a name: a sender chooses what is in some of them. */
const unquoted = (value: string) =>
  value.replace(/"((?:[^"\\]|\\.)*)"/gs, (_, text: string) => (/^[\w.-]*$/.test(text) ? text : "?"));

/** Header sections of messages that were opened; they never change. */
const known = new Map<Id, Promise<HeaderField[]>>();

/** `null` without a request for messages that have no results at all. */
export function readVerdict(email: FullEmail): Promise<Verdict | null> {
  if (email.offline) return Promise.resolve(email.offline.verdict);
  if (email["header:Authentication-Results:asRaw"] === null) return Promise.resolve(null);
  return readFields(email.id).then(verdictOf);
}

export function readFields(id: Id): Promise<HeaderField[]> {
  let fields = known.get(id);
  if (!fields) {
    const read = jmap.call<{ list: { headers: HeaderField[] }[] }>("Email/get", {
      ids: [id],
      properties: ["headers"],
    });
    fields = read.then(({ list }) => list[0]?.headers ?? []);
    known.set(id, fields);
    fields.catch(() => known.delete(id));
  }
  return fields;
}

const is = (name: string, other: string) => name.toLowerCase() === other.toLowerCase();
