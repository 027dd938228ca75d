// A link that shows one host and leads to another says so.

const namedHost = (text) =>
  /^(?:https?:\/\/)?((?:[\w-]+\.)+[a-z]{2,})(?:[/:?#]\S*)?$/i.exec(text.trim())?.[1];
const bareHost = (host) => host.toLowerCase().replace(/^www\./, "");
/** No style sheet of the message can override this, and no element of the message is positioned above it. */
const WARNING_STYLE =
  "all:initial;position:relative;z-index:1;color:#a50e0e;background:#fff;font:12px system-ui,sans-serif;";

/** @returns {Set<HTMLElement>} The elements around the warnings. */
export function markLinks() {
  const around = new Set();
  const links = /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll('a[href^="http"]'));
  for (const link of links) {
    const shown = namedHost(link.textContent);
    link.title ||= link.href;
    if (!shown || bareHost(shown) === bareHost(link.hostname)) continue;
    const warning = document.createElement("span");
    warning.style.cssText = WARNING_STYLE.replaceAll(";", "!important;");
    warning.textContent = ` [${link.hostname}]`;
    link.append(warning);
    link.title = link.href;
    /** @type {HTMLElement} */
    let outer = link;
    for (; outer.parentElement && outer.parentElement !== document.body; outer = outer.parentElement)
      around.add(outer);
  }
  return around;
}

/** An element may hide a link altogether, but not cut off its warning. @param {Set<HTMLElement>} around */
export function uncoverWarnings(around) {
  const isHiding = (element) => element.offsetHeight < 2 && getComputedStyle(element).overflowY !== "visible";
  for (const element of [...around].filter((element) => !isHiding(element)))
    element.style.setProperty("overflow", "visible", "important");
}
