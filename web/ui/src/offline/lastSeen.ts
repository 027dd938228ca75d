// What was on screen last: folders and the first rows of the list. The page begins with it until a node answers, and keeps it while
// none can be reached. It is forgotten with the login.
import {
  jmap,
  requestedAccount,
  type EmailSummary,
  type Id,
  type Mailbox,
  type Session,
} from "../jmap/client";
import { emails, MEMBERS_AT_ONCE } from "../mail/emails.svelte";
import { mailboxes } from "../mail/mailboxes.svelte";
import { route } from "../mail/route.svelte";
import { view } from "../mail/view.svelte";

interface LastSeen {
  session: Session;
  account: Id;
  mailboxes: Mailbox[];
  source: string;
  total: number;
  rows: { id: Id; members: EmailSummary[] }[];
}

const KEY = "last-seen";
const ROWS_MAX = 60;

export function keepLastSeen(): void {
  // A copy of shared mail would outlive the right to read it.
  if (jmap.isShared) return;
  // Even without a list, an offline start needs the session and the folders.
  const isReady = view.list.phase === "ready";
  if (!isReady && read()?.account === jmap.account) return;
  const ids = view.list.ids.slice(0, ROWS_MAX).filter((id) => id !== undefined);
  const kept: LastSeen = {
    session: jmap.session,
    account: jmap.account,
    mailboxes: mailboxes.all,
    source: isReady ? JSON.stringify(view.list.source) : "",
    total: view.list.total,
    rows: ids.map((id) => ({
      id,
      members: emails
        .conversation(id)
        .filter((email, at, all) => email.id === id || all.length - at <= MEMBERS_AT_ONCE),
    })),
  };
  try {
    localStorage.setItem(KEY, JSON.stringify(kept));
  } catch {
    forgetLastSeen();
  }
}

export const forgetLastSeen = () => localStorage.removeItem(KEY);

/** Shows it; false when there is nothing. */
export function showLastSeen(): boolean {
  const kept = read();
  if (!kept || requestedAccount()) return false;
  Object.assign(jmap, { session: kept.session, account: kept.account });
  mailboxes.all = kept.mailboxes;
  for (const { members } of kept.rows) {
    emails.put(members);
    if (members[0]) emails.putThreads([{ id: members[0].threadId, emailIds: members.map(({ id }) => id) }]);
  }
  view.open(route(), { ...kept, ids: kept.rows.map(({ id }) => id) });
  return true;
}

function read(): LastSeen | null {
  try {
    return JSON.parse(localStorage.getItem(KEY) ?? "null");
  } catch {
    return null;
  }
}
