import { afterEach, expect, test, vi } from "vitest";
import { jmap } from "../jmap/client";
import { copyHome } from "./copying";

const email = (id: string, ...folders: string[]) => ({
  id,
  keywords: {},
  mailboxIds: Object.fromEntries(folders.map((folder) => [folder, true])),
});
const refusing = (type: string) =>
  vi
    .spyOn(jmap, "call")
    .mockResolvedValue({})
    .mockResolvedValueOnce({ notCreated: { M1: { type } } });
afterEach(() => void vi.restoreAllMocks());

test("an original stays if its copy is refused", async () => {
  const call = refusing("overQuota");
  await expect(copyHome([email("M1", "F1")], "F9", { leaves: "F1" })).rejects.toMatchObject({
    type: "overQuota",
  });
  expect(call).toHaveBeenCalledOnce();
});

test("an earlier copy joins the folder, and originals leave only the shown folder", async () => {
  const call = refusing("alreadyExists");
  await copyHome([email("M1", "F1"), email("M2", "F1", "F2")], "F9", { leaves: "F1" });
  expect(call.mock.calls.slice(1).map(([, args]) => args)).toEqual([
    { update: { M1: { "mailboxIds/F9": true } } },
    { update: { M2: { "mailboxIds/F1": null } }, destroy: ["M1"] },
  ]);
});
