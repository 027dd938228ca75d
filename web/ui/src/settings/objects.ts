// Changes of one JMAP object, with a text for the reader when the server refuses one.
import { jmap, JmapError, type Id, type SetError, type SetResponse } from "../jmap/client";
import { t, type Key } from "../text";

interface Change {
  create?: object;
  update?: [Id, object];
  destroy?: Id;
}

const KNOWN = [
  "forbiddenFrom",
  "invalidProperties",
  "mailboxHasChild",
  "mailboxHasEmail",
  "overQuota",
  "unreachable",
];

export function reason(type: string): string {
  return t(`settings.error.${KNOWN.includes(type) ? type : "other"}` as Key);
}

export const reasonOf = (error: unknown) => reason(error instanceof JmapError ? error.type : "other");

/** Carries out one change; returns why it failed, or `null`. */
export async function change(
  method: string,
  { create, update, destroy }: Change,
  more = {},
): Promise<string | null> {
  const args = {
    ...(create && { create: { one: create } }),
    ...(update && { update: { [update[0]]: update[1] } }),
    ...(destroy && { destroy: [destroy] }),
    ...more,
  };
  try {
    // What an object is set to, or that it is gone, holds after a repetition too.
    const set = await jmap.call<SetResponse>(method, args, [], { repeatable: !create });
    const refused = { ...set.notCreated, ...set.notUpdated, ...set.notDestroyed };
    const [error] = Object.values(refused) as SetError[];
    const isGone = destroy !== undefined && error?.type === "notFound";
    return error && !isGone ? reason(error.type) : null;
  } catch (error) {
    return reasonOf(error);
  }
}
