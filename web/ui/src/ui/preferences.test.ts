import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { loadPreferences, preferences, setPreferences } from "./preferences.svelte";
import { toasts } from "./toasts.svelte";

let node: { saved: object; isDead: boolean };

beforeEach(() => {
  vi.useFakeTimers();
  node = { saved: {}, isDead: false };
  vi.spyOn(globalThis, "fetch").mockImplementation(async (_url, init) => {
    if (node.isDead) throw new TypeError("connection refused");
    if (!init?.body) return new Response(JSON.stringify(node.saved));
    if (String(init.body).length > 16_384) return new Response(null, { status: 413 });
    node.saved = JSON.parse(String(init.body));
    return new Response(null, { status: 204 });
  });
});
afterEach(async () => {
  // Test files share their modules.
  node = { saved: {}, isDead: false };
  await loadPreferences();
  vi.restoreAllMocks();
  vi.useRealTimers();
});

test("a choice reaches the account although a node dies, and never replaces a later one", async () => {
  node.isDead = true;
  const first = setPreferences({ theme: "dark", plainText: true });
  await vi.advanceTimersByTimeAsync(10);
  node.isDead = false;
  const second = setPreferences({ theme: "light" });
  await vi.runAllTimersAsync();
  expect(await Promise.all([first, second])).toEqual([true, true]);
  expect(node.saved).toEqual({ theme: "light", plainText: true });
});

test("what another browser has saved is kept and taken over", async () => {
  node.saved = { imagesFrom: ["a@x.test"] };
  await setPreferences({ theme: "dark" });
  expect(node.saved).toEqual({ imagesFrom: ["a@x.test"], theme: "dark" });
  expect(preferences.imagesFrom).toEqual(["a@x.test"]);
});

test("lists do not reach the next user", async () => {
  await setPreferences({ imagesFrom: ["a@x.test"] });
  expect(localStorage.getItem("preferences")).not.toContain("a@x.test");
  node.saved = {};
  await loadPreferences();
  expect(preferences.imagesFrom).toEqual([]);
});

test("a refusal names the limit and takes the change back", async () => {
  await setPreferences({ imagesFrom: ["a@x.test"] });
  expect(await setPreferences({ imagesFrom: ["x".repeat(20_000)] })).toBe(false);
  expect(preferences.imagesFrom).toEqual(["a@x.test"]);
  expect(toasts.at(-1)?.text).toContain("16 kB");
});

test("changes of an outdated list are merged with those of another browser", async () => {
  node.saved = { imagesFrom: ["removed here", "removed there"] };
  await loadPreferences();
  const tax = { keyword: "tax", name: "Tax", colour: "teal" };
  node.saved = { imagesFrom: ["removed here", "added there"], labels: [tax] };
  await setPreferences({
    imagesFrom: ["removed there", "added here"],
    labels: [{ keyword: "tax" }, { keyword: "new" }],
  });
  expect(node.saved).toEqual({
    imagesFrom: ["added there", "added here"],
    labels: [tax, { keyword: "new" }],
  });
});
