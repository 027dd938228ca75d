// Prepares a message in its frame and reports to the page around it, which has all controls and texts.
// The other scripts of this folder precede this one in the same module.
/* global arrangeText, darken, fit, isVisible, keepReadable, labelImages, markLinks, markQuote, sizeImages */
/* global targetOf, uncoverWarnings, unlinkDead */

const root = document.documentElement;
const parts = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("body > div")]);
const post = (message) => parent.postMessage(message, "*");

/** A node as data, from which the page builds what it prints. */
const describe = (node) =>
  node instanceof Element
    ? [
        node.localName,
        [...node.attributes].map(({ name, value }) => [name, value]),
        [...node.childNodes].map(describe),
      ]
    : node.data;

unlinkDead();
keepReadable();
const aroundWarnings = markLinks();
sizeImages();
arrangeText();
const copy = JSON.stringify({
  nodes: parts.map(describe),
  css: [...document.querySelectorAll("style")].map((style) => style.textContent).join(""),
});
const hasQuote =
  new URLSearchParams(location.search).get("fold") === "1" && parts.filter(markQuote).length > 0;
if (root.classList.contains("dark")) {
  darken();
  labelImages();
}
root.classList.toggle("folded", hasQuote);
root.classList.add("ready");

let lastSize = "";
function measure() {
  const height = Math.ceil(document.body.getBoundingClientRect().height);
  const width = document.body.scrollWidth;
  if (lastSize !== `${height}x${width}`) post({ type: "height", height, width });
  lastSize = `${height}x${width}`;
}

/** The page offers every part as a file except the images that can be seen within the HTML or its quote. */
function reportImages() {
  const isAlone = (image) =>
    image.matches("body > div > p:only-child > img:only-child") && !image.parentNode.textContent;
  const images = /** @type {HTMLImageElement[]} */ ([...document.querySelectorAll('img[src*="/inline/"]')]);
  const isFolded = root.classList.contains("folded");
  root.classList.remove("folded");
  const shown = images.filter((image) => image.naturalWidth > 0 && isVisible(image) && !isAlone(image));
  root.classList.toggle("folded", isFolded);
  post({ type: "shown", blobs: shown.map((image) => image.src.split("/").pop()) });
}

let fittedWidth;
function layOut() {
  fittedWidth = innerWidth;
  uncoverWarnings(aroundWarnings);
  parts.forEach(fit);
  measure();
  if (document.readyState === "complete") reportImages();
}

/** The frame is as high as the message, so the page scrolls. @param {HTMLElement} target */
function goTo(target) {
  if (target.closest("[data-quote]")) root.classList.remove("folded");
  for (let outer = target.closest("details"); outer; outer = outer.parentElement?.closest("details") ?? null)
    outer.open = true;
  layOut();
  if (target.tabIndex < 0) target.tabIndex = -1;
  target.focus({ preventScroll: true });
  post({
    type: "scroll",
    top: target.getBoundingClientRect().top,
    isFolded: root.classList.contains("folded"),
  });
}

new ResizeObserver(measure).observe(document.body);
// An element with the id "addEventListener" would hide the window's function.
window.onresize = () => (innerWidth === fittedWidth ? measure() : layOut());
window.onload = layOut;
window.onmessage = ({ source, data }) => {
  if (source !== parent || data?.type !== "fold") return;
  root.classList.toggle("folded", data.isFolded);
  layOut();
};
document.addEventListener("load", measure, true);
document.addEventListener("toggle", layOut, true);
document.addEventListener("click", (event) => {
  const link = event.target instanceof Element && event.target.closest('a[href^="mailto:"], a[href^="#"]');
  if (!link) return;
  event.preventDefault();
  if (link.matches('[href^="#"]')) goTo(targetOf(link) ?? document.body);
  else post({ type: "mailto", href: /** @type {HTMLAnchorElement} */ (link).href });
});
document.addEventListener("keydown", (event) => {
  const { key, shiftKey, ctrlKey, altKey, metaKey } = event;
  // The page prints, once it has loaded the images.
  if (key === "p" && (ctrlKey || metaKey) && parent !== window) event.preventDefault();
  post({ type: "key", key, shiftKey, ctrlKey, altKey, metaKey });
});

post({ type: "blocked", count: Number(root.dataset.blocked) });
layOut();
post({ type: "content", hasQuote, isCut: root.dataset.cut === "true", copy });
