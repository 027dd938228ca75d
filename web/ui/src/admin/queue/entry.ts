// How a queued message is named, and what can be done with it.
import { visible } from "../../text";
import { act, api, confirmDanger, hasRole, type MenuItem, type Schema } from "../kit";
import { t } from "./text";

type Entry = Schema["QueueEntry"];

export const STATE_TONES = {
  waiting: "info",
  scheduled: "plain",
  held: "warning",
  quarantined: "bad",
} as const;

export const senderOf = ({ sender }: Entry) => visible(sender) || t("nullSender");
export const firstPending = ({ recipients }: Entry) =>
  recipients.find(({ state }) => state === "pending") ?? recipients.at(0);

export function recipientsOf(entry: Entry): string {
  const first = visible(firstPending(entry)?.address ?? entry.id);
  return entry.recipients.length > 1 ? t("more", { first, count: entry.recipients.length - 1 }) : first;
}

export function actionsOf(entry: Entry): MenuItem[] {
  if (!hasRole("admin")) return [];
  const path = { id: entry.id };
  const change = (name: "retry" | "hold" | "release") => ({
    label: t(name),
    run: () => act(() => api.post(`/queue/{id}/${name}`, { path }), t(`${name}-done`)),
  });
  const remove = () =>
    confirmDanger({
      title: t("removeTitle"),
      text: t("removeText", { sender: senderOf(entry), recipients: recipientsOf(entry) }),
      submit: t("remove"),
      run: () => api.delete("/queue/{id}", { path }),
    });
  const changes = entry.held ? [change("release")] : [change("retry"), change("hold")];
  return [...changes, { label: t("remove"), danger: true, separated: true, run: remove }];
}
