// The sizes of images, and what takes the place of those that are blocked or missing.

/** Outlook fixes both sides of a picture in its style. When the picture is narrowed, its height has to follow. */
function freeHeight({ style }) {
  const [width, height] = [style.width, style.height].map((side) => /^([\d.]+)(px|pt|in|cm)$/.exec(side));
  if (!width || width[2] !== height?.[2] || Number(width[1]) * Number(height[1]) === 0) return;
  style.aspectRatio = `${width[1]} / ${height[1]}`;
  style.height = "auto";
}

/** Gives images the proportions that the message states, also when they are blocked. */
export function sizeImages() {
  const unsized = [];
  for (const image of document.querySelectorAll("img")) {
    const [width, height] = ["width", "height"].map((name) =>
      Number(/^(\d+)(px)?$/.exec(image.getAttribute(name) ?? "")?.[1] ?? 0),
    );
    if (!image.closest("table")) freeHeight(image);
    const isMissing = !image.hasAttribute("src");
    if (width && height && (isMissing || image.style.height !== "auto"))
      image.style.aspectRatio ||= `${width} / ${height}`;
    if (!isMissing) continue;
    image.dataset.missing = "";
    // Browsers show a broken icon for an image without a source, or collapse it if it has no text.
    if (!image.alt.trim())
      draw(image, `width='${width || height || 1}' height='${height || Math.min(width, 24) || 1}'`);
    else if (width && height) image.dataset.missing = "labelled";
    else unsized.push(image);
  }
  for (const image of unsized.filter((image) => getComputedStyle(image).display !== "none"))
    replaceByText(image);
  labelImages();
}

function draw(image, size, content = "") {
  const svg = `<svg xmlns='http://www.w3.org/2000/svg' ${size}>${content}`;
  image.src = `data:image/svg+xml,${encodeURIComponent(svg)}%3C/svg%3E`;
}

function replaceByText(image) {
  const text = document.createElement("span");
  for (const name of ["class", "id", "style"].filter((name) => image.hasAttribute(name)))
    text.setAttribute(name, image.getAttribute(name));
  text.dataset.missing = "";
  text.textContent = image.alt;
  image.replaceWith(text);
}

/** Writes the text of each missing image into its box, in the colour that the text has now. */
export function labelImages() {
  const images = /** @type {HTMLImageElement[]} */ ([
    ...document.querySelectorAll("[data-missing=labelled]"),
  ]);
  const colours = images.map((image) => getComputedStyle(image).color);
  for (const [at, image] of images.entries()) {
    const label = document.createElement("div");
    label.style.cssText = `font:13px system-ui,sans-serif;padding:2px 4px;color:${colours[at]}`;
    label.textContent = image.alt.replace(/[\p{Cc}\ufffe\uffff]/gu, " ");
    const box = document.createElementNS("http://www.w3.org/2000/svg", "foreignObject");
    for (const side of ["width", "height"]) box.setAttribute(side, "100%");
    box.append(label);
    draw(image, "", new XMLSerializer().serializeToString(box));
  }
}
