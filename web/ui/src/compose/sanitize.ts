// HTML that enters the editor: quoted mail, pasted text and saved drafts. The second sanitiser beside the node's, and the only
// place that makes a DOM tree of such HTML.
//
// In the editor images are shown without requests to other servers: those of the message come from this node, remote ones
// are replaced and keep their URL in an attribute until the message is written.
import DOMPurify, { type Config } from "dompurify";
import blank from "./blank.svg";

/** Where an image of the message can be loaded from, by its Content-ID. */
export type ImageSource = (cid: string) => string | undefined;

const CONFIG: Config = {
  USE_PROFILES: { html: true },
  FORBID_TAGS: [
    "style",
    "form",
    "input",
    "button",
    "textarea",
    "select",
    "option",
    "video",
    "audio",
    "source",
    "picture",
    "dialog",
  ],
  FORBID_ATTR: [
    "id",
    "name",
    "srcset",
    "background",
    "autofocus",
    "tabindex",
    "contenteditable",
    "popover",
    "is",
    "slot",
  ],
  ALLOW_ARIA_ATTR: false,
  ALLOW_DATA_ATTR: false,
  ADD_ATTR: ["data-cid", "data-remote", "data-background"],
};

const purifier = DOMPurify(window);
let sourceOf: ImageSource = () => undefined;

purifier.addHook("uponSanitizeElement", (node) => {
  // Blob URLs are of this page: DOMPurify removes them, the Content-ID brings the image back.
  if (node instanceof HTMLImageElement && node.src.startsWith("blob:")) node.removeAttribute("src");
});

const LOADING = /\b(?:url|src|image|image-set|element)\s*\(/i;

const BACKGROUND_URL = /^https?:\/\/[^\s"\\]+$/i;

/** Like a remote image, a remote background waits in an attribute. */
function deferBackground({ style, dataset }: HTMLElement): void {
  const url = /^url\("(.*)"\)$/.exec(style.backgroundImage)?.[1] ?? dataset.background;
  if (url && BACKGROUND_URL.test(url)) dataset.background = url;
  else if (url !== undefined) delete dataset.background;
}

/** Takes out what makes a browser load something, and custom properties, which may hide it. */
function cleanStyle({ style }: HTMLElement): void {
  for (const name of [...style]) {
    if (name.startsWith("--") || LOADING.test(style.getPropertyValue(name))) style.removeProperty(name);
  }
}

purifier.addHook("afterSanitizeAttributes", (node) => {
  if (node instanceof HTMLElement) deferBackground(node);
  if (node instanceof HTMLElement && node.hasAttribute("style")) cleanStyle(node);
  if (!(node instanceof HTMLImageElement)) return;
  const source = node.getAttribute("src") ?? "";
  const cid = node.getAttribute("data-cid") ?? (/^cid:/i.test(source) ? decodeCid(source) : null);
  const remote = node.getAttribute("data-remote") ?? (/^(?:https?:)?\/\//i.test(source) ? source : null);
  node.removeAttribute("data-cid");
  node.removeAttribute("data-remote");
  if (cid !== null) {
    node.setAttribute("data-cid", cid);
    node.setAttribute("src", sourceOf(cid) ?? blank);
  } else if (remote !== null && /^(?:https?:)?\/\//i.test(remote)) {
    node.setAttribute("data-remote", remote);
    node.setAttribute("src", blank);
  } else if (!/^data:image\/(?:png|jpeg|gif|webp|avif)[;,]/i.test(source)) {
    node.remove();
  }
});

function decodeCid(url: string): string {
  const cid = url.slice("cid:".length);
  try {
    return decodeURIComponent(cid);
  } catch {
    return cid;
  }
}

/** Browsers report each style sheet as a violation of the page's policy although the sanitiser takes it out. */
const withoutSheets = (html: string): string => html.replace(/<style\b[^]*?<\/style\s*>/gi, "");

const documents = DOMPurify(window);

/** The `<html>` element, with the ids that selectors need and with remote URLs: its nodes must not enter the page. */
export function toInertDocument(html: string): HTMLElement {
  const root = documents.sanitize(withoutSheets(html), {
    ...CONFIG,
    FORBID_ATTR: [],
    ADD_ATTR: [...(CONFIG.ADD_ATTR as string[]), "text"],
    // LibreOffice copies the hidden notes of cells.
    ADD_FORBID_CONTENTS: ["comment"],
    WHOLE_DOCUMENT: true,
    RETURN_DOM: true,
  }) as HTMLElement | null;
  return root ?? document.implementation.createHTMLDocument().documentElement;
}

/** The tree that the editor shows. */
export function toFragment(html: string, images: ImageSource = () => undefined): DocumentFragment {
  sourceOf = images;
  const fragment = purifier.sanitize(withoutSheets(html), { ...CONFIG, RETURN_DOM_FRAGMENT: true });
  return fragment ? document.importNode(fragment, true) : document.createDocumentFragment();
}

/** HTML as it is in a message, of a tree that the editor shows. */
export function toMessageHtml(shown: Node): string {
  // In a document without a window nothing is loaded when an image gets its URL back.
  const inert = document.implementation.createHTMLDocument("");
  const container = inert.createElement("div");
  container.append(...[...shown.childNodes].map((node) => inert.importNode(node, true)));
  for (const image of container.querySelectorAll("img")) {
    const cid = image.getAttribute("data-cid");
    const remote = image.getAttribute("data-remote");
    if (cid !== null) image.setAttribute("src", `cid:${cid}`);
    else if (remote !== null) image.setAttribute("src", remote);
    image.removeAttribute("data-cid");
    image.removeAttribute("data-remote");
  }
  for (const { style, dataset } of container.querySelectorAll<HTMLElement>("[data-background]")) {
    style.backgroundImage = `url("${dataset.background}")`;
    delete dataset.background;
  }
  return container.innerHTML;
}

/** For the editor's own undo history, which has hidden fields that mark the selection. */
const history = DOMPurify(window);

export function toTrustedHistory(html: string): string {
  const config: Config = {
    USE_PROFILES: { html: true },
    ALLOWED_URI_REGEXP: /^(?:https?|mailto|tel|blob|data|cid):|^\//i,
    FORBID_TAGS: ["style", "form"],
    RETURN_TRUSTED_TYPE: true,
  };
  return history.sanitize(html, config) as unknown as string;
}
