// A link that shows one site and leads to another says so. Links within the message find their targets.

const namedHost = (text) =>
  /^(?:https?:\/\/)?((?:[\w-]+\.)+[a-z]{2,})(?:[/:?#]\S*)?$/i.exec(text.trim())?.[1];
const bareHost = (host) => host.toLowerCase().replace(/^www\./, "");
/** Names of files that look like hosts. None of these endings is a top-level domain. */
const FILE_NAME = /^[\w.-]+\.(pdf|docx?|xlsx?|pptx?|od[pst]|csv|txt|html?|ics|jpe?g|png|gif|js)$/i;
/** The registered domains of the hosts that the message links to, from the node. */
const SITES = new Set(document.documentElement.dataset.sites?.split(" "));

function isSameSite(shown, host) {
  // The node lists no domain for an odd host, which would then match a public suffix that another link has listed.
  const labels = /^[\w.-]{1,255}$/.test(host) ? host.split(".") : [];
  const site = labels.map((_, at) => labels.slice(at).join(".")).find((name) => SITES.has(name));
  return bareHost(shown) === bareHost(host) || (!!site && `.${shown.toLowerCase()}`.endsWith(`.${site}`));
}

/** No style sheet of the message can override this, and no element of the message is positioned above it. */
const WARNING_STYLE =
  "all:initial;position:relative;z-index:1;color:#a50e0e;background:#fff;font:12px system-ui,sans-serif;";

/** @returns {Set<HTMLElement>} The elements around the warnings. */
export function markLinks() {
  const around = new Set();
  const links = /** @type {NodeListOf<HTMLAnchorElement>} */ (
    document.querySelectorAll('a[href^="http"], a[href^="webcal"]')
  );
  for (const link of links) {
    const shown = namedHost(link.textContent);
    link.title ||= link.href;
    if (!shown || FILE_NAME.test(link.textContent.trim()) || isSameSite(shown, link.hostname)) continue;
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

/** Where a link within the message leads (HTML, section 7.4.6.4). @returns {HTMLElement | null} */
export function targetOf(link) {
  let id = link.getAttribute("href").slice(1);
  try {
    if (!document.getElementById(id)) id = decodeURIComponent(id);
  } catch {
    return null;
  }
  return document.getElementById(id) ?? (/^(top)?$/i.test(id) ? document.body : null);
}

/** A link that leads nowhere must not look like one. */
export function unlinkDead() {
  for (const link of document.querySelectorAll('a[href^="#"]'))
    if (!targetOf(link)) link.removeAttribute("href");
}
