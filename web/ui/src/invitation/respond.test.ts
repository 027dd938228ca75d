import { beforeEach, expect, test, vi } from "vitest";
import { jmap, JmapError, type EmailSummary, type Session } from "../jmap/client";
import type { Invitation } from "./invitation";
import { mailAnswer } from "./mailing";
import { respond } from "./respond";

vi.mock("./mailing");
vi.mock("./keywords");
vi.mock("../compose/account", () => ({
  account: () => Promise.resolve({ identities: [{ id: "I", email: "ann@x.test" }] }),
}));

const answered = vi.fn<(args: object) => Promise<object>>();
const own = vi.fn<() => Promise<object>>();
const accept = (replace = false) => {
  const invitation = { organizer: { email: "bob@y.test" }, people: [{ email: "shop@x.test" }] } as Invitation;
  return respond({ id: "M" } as EmailSummary, invitation, "ACCEPTED", replace);
};
const mailedFrom = () => vi.mocked(mailAnswer).mock.calls.map(([{ from }]) => from.email);

beforeEach(() => {
  vi.resetAllMocks();
  const accounts = { "": { name: "ann@x.test", accountCapabilities: {} } };
  jmap.session = { primaryAccounts: {}, accounts } as unknown as Session;
  own.mockResolvedValue({ list: [{ email: "shop@x.test", kind: "alias", maySend: true }] });
  vi.spyOn(jmap, "call").mockImplementation((method, args) => {
    if (method === "Email/get") return Promise.resolve({ list: [{ deliveredTo: "shop@x.test" }] });
    return method === "OwnAddress/get" ? own() : answered(args);
  });
});

test("an attendee answers through the calendar alone", async () => {
  answered.mockResolvedValue({ email: "shop@x.test" });
  await accept();
  expect(answered.mock.calls).toEqual([
    [{ emailId: "M", participationStatus: "accepted", email: "shop@x.test" }],
  ]);
  expect(mailedFrom()).toEqual([]);
});

test("a message changes the stored event only on request", async () => {
  answered
    .mockRejectedValueOnce(new JmapError("invitationChanged"))
    .mockResolvedValue({ email: "shop@x.test" });
  await expect(accept()).rejects.toThrow("invitationChanged");
  await accept(true);
  expect(answered.mock.calls.map(([args]) => "replace" in args)).toEqual([false, true]);
  expect(mailedFrom()).toEqual([]);
});

test("the page mails the answer as a granted address", async () => {
  own.mockResolvedValueOnce({ list: [{ email: "shop@x.test", kind: "granted", maySend: true }] });
  await accept();
  expect(answered).not.toHaveBeenCalled();
  expect(mailedFrom()).toEqual(["shop@x.test"]);
});

test("nothing is mailed while the outcome or the user's addresses are unknown", async () => {
  answered.mockRejectedValue(new JmapError("unreachable"));
  await expect(accept()).rejects.toThrow("unreachable");
  own.mockRejectedValue(new JmapError("serverFail"));
  await expect(accept()).rejects.toThrow("serverFail");
  expect(mailedFrom()).toEqual([]);
});

test("an invitation through somebody else's mask is not answered", async () => {
  own.mockResolvedValue({ list: [{ email: "shop@x.test", kind: "foreignMask", maySend: false }] });
  await expect(accept()).rejects.toThrow("foreignMask");
  expect([answered.mock.calls, mailedFrom()]).toEqual([[], []]);
});
