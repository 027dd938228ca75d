// Opens messages of `tests/mail`, and of the folder `MAILNODE_MORE_MAIL`, and measures what the reader makes of them.
import { readdirSync, readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { until } from "./harness.mjs";

export const DESKTOP = { width: 1440, height: 900 };
export const PHONE = { width: 390, height: 844 };
const MORE = process.env.MAILNODE_MORE_MAIL;

function readFolder(path, prefix) {
  const folder = new URL(path, import.meta.url);
  const names = readdirSync(folder).filter((name) => name.endsWith(".eml"));
  return names.map((name) => {
    const text = readFileSync(new URL(name, folder), "latin1").replace(/^From .*\r?\n/, "");
    return [prefix + name.slice(0, -4), Buffer.from(text.replace(/\r?\n/g, "\r\n"), "latin1")];
  });
}

/** By the name of the file, without its extension. */
export const MESSAGES = new Map([
  ...readFolder("../../../tests/mail/", ""),
  ...(MORE ? readFolder(pathToFileURL(`${MORE}/`), "more-") : []),
]);

const WHOLE = {
  properties: ["blobId", "bodyStructure", "bodyValues", "textBody", "htmlBody", "size"],
  fetchAllBodyValues: true,
};
const leavesOf = (part) => part.subParts?.flatMap(leavesOf) ?? [part];

/** Ann's Emails with their texts and leaf parts. */
export async function emails(world, filter) {
  const ids = { resultOf: "0", name: "Email/query", path: "/ids" };
  const [, { list }] = await world.ann(["Email/query", { filter }], ["Email/get", { "#ids": ids, ...WHOLE }]);
  return list.map((email) => ({ ...email, leaves: leavesOf(email.bodyStructure) }));
}

/** An Email with the content of its winmail.dat or opaque signature in their place. */
export async function unpacked(world, { blobId }) {
  const [{ parsed }] = await world.ann(["Email/parse", { blobIds: [`${blobId}-u`], ...WHOLE }]);
  const [email] = Object.values(parsed);
  return { ...email, leaves: leavesOf(email.bodyStructure) };
}

/** Makes it Ann's only message, and opens it. */
export async function openMessage(world, page, message) {
  await page.evaluate(() => (location.hash = "#/mail/inbox"));
  await page.locator("[data-reader] article").first().waitFor({ state: "detached" });
  await world.clear("Email");
  await world.imap(["INBOX (\\Seen)", message]);
  const [email] = await emails(world);
  await page.locator(`.list-pane li a[href*="${email.id}"]`).click();
  await page.locator("[data-reader] article").first().waitFor();
  await page.locator("[data-reader] article [aria-busy=true]").first().waitFor({ state: "detached" });
  return email;
}

/** The frames of the open message, once they have loaded in these colours and got their height. */
export function loadedFrames(page, isDark = false) {
  const isLoaded = (isDark) =>
    document.readyState === "complete" &&
    document.documentElement.matches(isDark ? ".ready.dark" : ".ready:not(.dark)") &&
    Math.abs(document.body.offsetHeight - innerHeight) <= 1;
  return until("the frames are as high as their messages", async () => {
    const frames = page.mainFrame().childFrames();
    // A change of colours replaces the frame.
    const loaded = await Promise.all(
      frames.map((frame) => frame.evaluate(isLoaded, isDark).catch(() => false)),
    );
    return loaded.every(Boolean) && frames.length === (await page.locator("iframe").count()) && frames;
  });
}

/** Runs in the browser. Lists the words below `root` that are cut off, split, or on top of another. */
export function layoutFaults(root) {
  const faults = [];
  const words = [];
  const shared = (one, other, from, to) => Math.min(one[to], other[to]) - Math.max(one[from], other[from]);
  /** The box that clips an element; `null` if it is hidden, shortened or scrolled on purpose. */
  const clipOf = (element) => {
    if (!element.checkVisibility({ opacityProperty: true, visibilityProperty: true })) return null;
    let clip;
    for (let outer = element; outer !== root; outer = outer.parentElement) {
      const { overflowX, textOverflow } = getComputedStyle(outer);
      if (overflowX === "visible") continue;
      const box = outer.getBoundingClientRect();
      if (box.height <= 1 || textOverflow === "ellipsis" || outer.matches("[tabindex]")) return null;
      clip ??= box;
    }
    return clip ?? root.getBoundingClientRect();
  };
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const range = new Range();
  for (let node; (node = walker.nextNode());) {
    const clip = clipOf(node.parentElement);
    for (const { 0: word, index } of clip ? node.data.matchAll(/[^\s\p{Cf}]+/gu) : []) {
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      const boxes = [...range.getClientRects()].filter(({ width, height }) => width > 1 && height > 2);
      if (/^[\w.,]{2,16}$/.test(word) && boxes.some(({ top }) => top !== boxes[0].top))
        faults.push(`split: ${word}`);
      for (const box of boxes) {
        const covers = (other, width) =>
          shared(box, other, "left", "right") > width && shared(box, other, "top", "bottom") > box.height / 2;
        if (!covers(clip, box.width - 2)) faults.push(`cut off: ${word}`);
        const below = words.find((other) => other.node !== node && covers(other.box, 2));
        if (below) faults.push(`overlap: ${word}, ${below.word}`);
        words.push({ word, box, node });
      }
    }
  }
  for (const box of [root, ...root.querySelectorAll("body > div")])
    if (box.scrollWidth > box.clientWidth + 2)
      faults.push(`too wide: ${box.scrollWidth} in ${box.clientWidth}`);
  return faults;
}
