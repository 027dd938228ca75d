// Readable and dark colours. Text, backgrounds and borders are recoloured one by one, so that no image is changed.

/** @typedef {number[]} Colour Red, green and blue up to 255, and optionally alpha up to 1. */
const WHITE = [255, 255, 255];
const DARK = [27, 32, 40];
/** WCAG's enhanced contrast for text, and one at which the sender meant text to be invisible. */
const [READABLE, INVISIBLE] = [7, 1.1];
/** Less is not what the sender meant where a colour was lost. */
const FAINT = 2.5;
/** Smaller images are spacers. */
const PICTURE_PIXELS_MIN = 11;

const parseColour = (css) => (css.startsWith("rgb") ? css.match(/[\d.]+/g).map(Number) : null);
const cssOf = (colour) => `rgb(${colour.map(Math.round)})`;
const mix = (from, to, share) => from.map((value, index) => value + (to[index] - value) * share);
const over = (colour, back) => mix(back, colour, colour[3] ?? 1);

/** @param {Colour} colour */
function luminance(colour) {
  const [red, green, blue] = colour.map((value) => ((value / 255 + 0.055) / 1.055) ** 2.4);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrast(one, other) {
  const ratio = (luminance(one) + 0.05) / (luminance(other) + 0.05);
  return Math.max(ratio, 1 / ratio);
}

/** The same hue at the opposite lightness. */
const inverted = (colour) => colour.map((value) => value + 255 - Math.max(...colour) - Math.min(...colour));

/** Pale colours become dark. Strong ones, such as those of buttons, stay. */
const darkened = (colour, strength) =>
  luminance(colour) < 0.5 ? colour : inverted(colour).map((value, index) => DARK[index] + value * strength);

function textColour(colour, { before, after }) {
  if (before === after) return colour;
  if (contrast(colour, before) < INVISIBLE) return after;
  let light = luminance(colour) < 0.2 ? mix(inverted(colour), after, 0.1) : colour;
  for (let step = 0; step < 10 && contrast(light, after) < READABLE; step++) light = mix(light, WHITE, 0.2);
  return light;
}

/** The colour behind an element's content before and after the change. On an image, nothing changes. */
function backdrop(style, outer) {
  const own = parseColour(style.backgroundColor);
  const before = own ? over(own, outer.before) : outer.before;
  const isKept = !own || style.backgroundImage !== "none";
  if (outer.isKept && own?.[3] !== undefined) return outer;
  if (isKept) return { before, after: before, isKept, isPainted: own && !outer.isKept };
  return own[3] === 0 ? outer : { before, after: darkened(before, 0.3), isPainted: true };
}

/** A logo with transparent areas keeps the colour that it was drawn for behind it. */
function backPicture(image, colour) {
  const paint = () => {
    if (Math.min(image.naturalWidth, image.naturalHeight) >= PICTURE_PIXELS_MIN)
      image.style.setProperty("background-color", cssOf(colour), "important");
  };
  image.addEventListener("load", paint);
  paint();
}

/** Where the sanitiser has dropped a colour or a background (`--lost`), text must stand out from what is left. */
export function keepReadable() {
  const sheets = [...document.querySelectorAll("style")];
  const isInSheet = sheets.some((sheet) => sheet.textContent.includes("--lost"));
  if (!isInSheet && !document.querySelector("[style*='--lost']")) return;
  const backdrops = new Map().set(document.body, { before: WHITE, after: DARK });
  const changes = new Map();
  for (const element of document.body.querySelectorAll(":not(br, wbr, script)")) {
    const style = getComputedStyle(element);
    const back = backdrop(style, backdrops.get(element.parentElement));
    backdrops.set(element, back);
    const text = style.getPropertyValue("--lost") && !back.isKept && parseColour(style.color);
    if (text && contrast(over(text, back.before), back.before) < FAINT)
      changes.set(element, cssOf(luminance(back.before) > 0.18 ? DARK : WHITE));
    // It must not inherit a colour that was chosen for another background.
    else if (changes.has(element.parentElement)) changes.set(element, style.color);
  }
  for (const [element, colour] of changes) element.style.setProperty("color", colour, "important");
}

export function darken() {
  const backdrops = new Map().set(document.body, { before: WHITE, after: DARK });
  // Everything is read before anything is written, because colours are inherited.
  const changes = [];
  for (const element of document.body.querySelectorAll(":not(br, wbr, script)")) {
    const style = getComputedStyle(element);
    const outer = backdrops.get(element.parentElement);
    const back = backdrop(style, outer);
    backdrops.set(element, back);
    if (back !== outer && back.isPainted) changes.push([element, "background-color", back.after]);
    const text = parseColour(style.color) ?? DARK;
    if (text[3] !== 0) changes.push([element, "color", textColour(over(text, back.before), back)]);
    if (back.before === back.after || style.borderStyle === "none") continue;
    for (const side of ["top", "right", "bottom", "left"]) {
      const line = over(parseColour(style.getPropertyValue(`border-${side}-color`)) ?? DARK, back.before);
      const colour = luminance(line) < 0.05 ? mix(line, WHITE, 0.5) : darkened(line, 0.7);
      changes.push([element, `border-${side}-color`, colour]);
    }
  }
  for (const [element, name, colour] of changes) element.style.setProperty(name, cssOf(colour), "important");
  for (const image of document.querySelectorAll("img:not([data-missing])")) {
    const { before, after } = backdrops.get(image);
    if (before !== after) backPicture(image, before);
  }
}
