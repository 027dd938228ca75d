// What sending does to the Email that a message was started from. The message is sent even if that fails.
import { jmap } from "../jmap/client";
import type { Content } from "./types";

const inAccount = ({ shared }: Content) => ({
  account: shared?.account ?? jmap.ownAccount,
  repeatable: true,
});

/** Marks the original as answered or forwarded. Returns what takes a new mark back. */
export function markOriginal(content: Content): () => Promise<unknown> {
  if (!content.original) return async () => undefined;
  const { id, keyword } = content.original;
  const set = (value: true | null) => ({ update: { [id]: { [`keywords/${keyword}`]: value } } });
  const isNew = jmap
    .batch(
      [
        ["Email/get", { ids: [id], properties: ["keywords"] }, "before"],
        ["Email/set", set(true), "mark"],
      ],
      inAccount(content),
    )
    .then(([[, before]]) => !before.list[0].keywords[keyword])
    .catch(() => false);
  return async () =>
    (await isNew) && jmap.call("Email/set", set(null), [], inAccount(content)).catch(() => undefined);
}

/** A draft that stayed in a shared folder would be sent again by a colleague. */
export async function removeSharedDraft(content: Content): Promise<void> {
  const draft = content.shared?.draft;
  if (draft)
    await jmap.call("Email/set", { destroy: [draft] }, [], inAccount(content)).catch(() => undefined);
}
