import { afterEach, expect, test, vi } from "vitest";
import { jmap } from "../jmap/client";
import { daysOf, formOf } from "./form";
import { hasRetention, loadRetention, retentions } from "./retention";
import { duration, whatStays } from "./text";

afterEach(() => void vi.restoreAllMocks());

test("the form keeps the default, never and a number of days apart", () => {
  const forms = [null, 0, 90].map(formOf);
  expect(forms.map(({ choice }) => choice)).toEqual(["default", "never", "days"]);
  expect(forms.map(daysOf)).toEqual([null, 0, 90]);
  expect(daysOf({ ...formOf(0), choice: "days" })).toBe(30);
});

test("a time is not rounded", () => {
  expect([86_400, 129_600, 90].map(duration)).toEqual(["1 day", "36 hours", "90 seconds"]);
});

test("what stays depends on the folder's role", () => {
  expect(whatStays("junk")).toMatch(/answered.*not junk/);
  expect(whatStays("trash")).toBe("Flagged messages stay.");
  expect(whatStays(null)).toBe("Flagged and answered messages stay.");
});

test("drafts and the folders of other users are not asked about", () => {
  const asked = () => ([null, "trash", "drafts"] as const).map((role) => hasRetention({ role }));
  expect(asked()).toEqual([true, true, false]);
  vi.spyOn(jmap, "isShared", "get").mockReturnValue(true);
  expect(asked()).toEqual([false, false, false]);
});

test("what was read is kept for the folder, and a folder that is gone is an error", async () => {
  const call = vi.spyOn(jmap, "call").mockResolvedValueOnce({ list: [{ seconds: 60 }] });
  await loadRetention("F5");
  call.mockResolvedValueOnce({ list: [] });
  await expect(loadRetention("F6")).rejects.toThrow();
  expect([...retentions]).toEqual([["F5", { seconds: 60 }]]);
});
