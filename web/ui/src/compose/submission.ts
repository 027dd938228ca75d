// Sends Emails, each once: a request whose response was lost may have been carried out.
//
// Every attempt names the state of the submissions that was read before it looked for an earlier success (`ifInState`). If an
// earlier attempt succeeds later on, the state has changed and the new one is rejected.
import { JmapError, type Id, type Invocation, type SetResponse } from "../jmap/client";
import type { Requests } from "./drafts";
import type { Address } from "./types";

/** Seconds for which undo is offered, unless the user has chosen otherwise. */
export const UNDO_SECONDS = 15;
/** With the margin, each stays within the minute beyond which a hold counts as "Send later". */
export const UNDO_CHOICES = [0, 5, 10, UNDO_SECONDS, 30, 45];
/** The server waits this much longer, for slow networks. */
const MARGIN_SECONDS = 5;

export const undoSecondsOf = (chosen: number | undefined): number =>
  UNDO_CHOICES.find((seconds) => seconds === chosen) ?? UNDO_SECONDS;

export interface Submission {
  emailId: Id;
  identityId: Id;
  from: string;
  recipients: Address[];
  /** When to send; at once after the time for undo when `null`. */
  sendAt: Date | null;
  /** 0: the server does not hold it. */
  undoSeconds?: number;
  drafts: Id;
  sent: Id;
}

export class InvalidRecipients extends JmapError {
  constructor(readonly addresses: string[]) {
    super("invalidRecipients");
  }
}

type Pause = (attempt: number) => Promise<void>;

const backOff: Pause = (attempt) =>
  new Promise((done) => setTimeout(done, Math.min(10_000, 250 * 2 ** attempt)));

/** Errors after which the next attempt may succeed. */
export const PASSING = ["unreachable", "stateMismatch", "serverUnavailable", "rateLimit", "limit"];

const toSent = ({ drafts, sent }: Submission) => ({
  [`mailboxIds/${drafts}`]: null,
  [`mailboxIds/${sent}`]: true,
  "keywords/$draft": null,
  "keywords/$seen": true,
});

const toDrafts = ({ drafts, sent }: Submission) => ({
  [`mailboxIds/${sent}`]: null,
  [`mailboxIds/${drafts}`]: true,
  "keywords/$draft": true,
});

function result(responses: Invocation[], id: string): any {
  const found = responses.find(([, , call]) => call === id);
  if (!found || found[0] === "error")
    throw new JmapError(found?.[1].type ?? "serverFail", found?.[1].description);
  return found[1];
}

function envelope({ from, recipients, sendAt, undoSeconds = UNDO_SECONDS }: Submission) {
  const forUndo = undoSeconds > 0 ? { HOLDFOR: String(undoSeconds + MARGIN_SECONDS) } : null;
  const hold = sendAt ? { HOLDUNTIL: sendAt.toISOString() } : forUndo;
  return { mailFrom: { email: from, parameters: hold }, rcptTo: recipients.map(({ email }) => ({ email })) };
}

/** The submission of an Email that was not taken back. */
export async function findSubmission(requests: Requests, emailId: Id): Promise<Id | null> {
  const ids = { resultOf: "query", name: "EmailSubmission/query", path: "/ids" };
  const responses = await requests.batch([
    ["EmailSubmission/query", { filter: { emailIds: [emailId] } }, "query"],
    ["EmailSubmission/get", { "#ids": ids, properties: ["undoStatus"] }, "get"],
  ]);
  const list: { id: Id; undoStatus: string }[] = result(responses, "get").list;
  return list.find(({ undoStatus }) => undoStatus !== "canceled")?.id ?? null;
}

async function attempt(requests: Requests, submission: Submission): Promise<Id> {
  // The state is read first: see the top.
  const { state } = result(await requests.batch([["EmailSubmission/get", { ids: [] }, "state"]]), "state");
  const id = await findSubmission(requests, submission.emailId);
  if (id !== null) {
    // The move to Sent may be what was lost.
    await requests.batch([["Email/set", { update: { [submission.emailId]: toSent(submission) } }, "move"]], {
      repeatable: true,
    });
    return id;
  }
  const create = {
    send: { emailId: submission.emailId, identityId: submission.identityId, envelope: envelope(submission) },
  };
  const onSuccessUpdateEmail = { "#send": toSent(submission) };
  const call = { ifInState: state, create, onSuccessUpdateEmail };
  const set: SetResponse = result(await requests.batch([["EmailSubmission/set", call, "send"]]), "send");
  const refused = set.notCreated?.send;
  if (refused?.invalidRecipients) throw new InvalidRecipients(refused.invalidRecipients);
  if (refused) throw new JmapError(refused.type, refused.description ?? "");
  return set.created!.send.id;
}

/** Sends until a server has accepted the Email or refused it for good; returns the id of the submission. */
export async function submit(
  requests: Requests,
  submission: Submission,
  pause: Pause = backOff,
): Promise<Id> {
  for (let count = 0; ; count += 1) {
    try {
      return await attempt(requests, submission);
    } catch (error) {
      if (!(error instanceof JmapError) || !PASSING.includes(error.type)) throw error;
      await pause(count);
    }
  }
}

/** Takes an Email back while the server holds it. False when it has left. */
export async function cancel(
  requests: Requests,
  id: Id,
  submission: Submission,
  pause: Pause = backOff,
): Promise<boolean> {
  for (let count = 0; ; count += 1) {
    try {
      const call = {
        update: { [id]: { undoStatus: "canceled" } },
        onSuccessUpdateEmail: { [id]: toDrafts(submission) },
      };
      const set: SetResponse = result(
        await requests.batch([["EmailSubmission/set", call, "cancel"]]),
        "cancel",
      );
      if (set.updated && id in set.updated) return true;
      return await isCanceled(requests, id, submission);
    } catch (error) {
      if (!(error instanceof JmapError) || !PASSING.includes(error.type)) throw error;
      await pause(count);
    }
  }
}

/** After a lost response the first attempt may have canceled it. */
async function isCanceled(requests: Requests, id: Id, submission: Submission): Promise<boolean> {
  const responses = await requests.batch([
    ["EmailSubmission/get", { ids: [id], properties: ["undoStatus"] }, "get"],
  ]);
  if (result(responses, "get").list[0]?.undoStatus !== "canceled") return false;
  const update = { [submission.emailId]: toDrafts(submission) };
  await requests.batch([["Email/set", { update }, "move"]], { repeatable: true });
  return true;
}
