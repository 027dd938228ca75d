// The rules of a foreign style sheet that apply on a desktop screen. The browser parses them into a sheet that no
// document adopts, so they style nothing and load nothing.

export interface Rule {
  selector: string;
  style: CSSStyleDeclaration;
}

/** Above the width at which mail templates switch to their phone layout. */
const SCREEN_PX = 800;
const EM_PX = 16;
/** Other pseudo-classes depend on the reader's actions, or can be slow to match, like `:has()`. */
const STATIC_PSEUDO_CLASS =
  /:(?:link|root|(?:first|last|only)-(?:child|of-type)|nth-[a-z-]+\([\w+-]+\)|not\([\w.#-]+\))/g;
/** Real templates stay far below this. */
const SELECTOR_CHARACTERS_MAX = 300;

function holds(condition: string): boolean {
  const width = /^\(\s*(min|max)-(?:device-)?width\s*:\s*([\d.]+)(px|r?em)?\s*\)$/.exec(condition);
  if (!width) return /^(?:only )?(?:screen|all|)$/.test(condition);
  const px = Number(width[2]) * (width[3]?.endsWith("em") ? EM_PX : 1);
  return width[1] === "min" ? SCREEN_PX >= px : SCREEN_PX <= px;
}

/** Unlike `matchMedia`, this does not depend on the sender's device or theme. */
export function appliesOnDesktop(media: string): boolean {
  const queries = media.toLowerCase().split(",");
  return queries.some((query) => query.split(/\band\b/).every((condition) => holds(condition.trim())));
}

/** Ids, classes and types (Selectors Level 4, section 17) as one number. */
export function specificity(selector: string): number {
  const plain = selector
    .replace(/\\./g, "x")
    .replace(/\[[^\]]*\]|:nth-[^)]*\)/g, ".x")
    .replaceAll(":not(", " ");
  const count = (pattern: RegExp) => plain.match(pattern)?.length ?? 0;
  return count(/#/g) * 1e6 + count(/[.:]/g) * 1e3 + count(/(?:^|[\s>+~])[a-z]/gi);
}

function isStatic(selector: string): boolean {
  if (selector.length > SELECTOR_CHARACTERS_MAX) return false;
  return !selector
    .replace(/\\.|\[[^\]]*\]/g, "")
    .replace(STATIC_PSEUDO_CLASS, "")
    .includes(":");
}

function flatten(rules: CSSRuleList): Rule[] {
  return [...rules].flatMap((rule) => {
    if (rule instanceof CSSMediaRule)
      return appliesOnDesktop(rule.media.mediaText) ? flatten(rule.cssRules) : [];
    if (!(rule instanceof CSSStyleRule)) return [];
    const selectors = rule.selectorText.match(/(?:\\.|\[[^\]]*\]|\([^)]*\)|[^,])+/g) ?? [];
    return selectors.filter(isStatic).map((selector) => ({ selector, style: rule.style }));
  });
}

/** The rules of all `<style>` elements, the weakest first. */
export function rulesOf(html: string): Rule[] {
  // Sheets inside comments are for Outlook alone.
  const found = html.matchAll(/<!--(?:>|[^]*?(?:-->|$))|<style\b([^<>]*)>([^]*?)(?:<\/style|$)/gi);
  const rules = [...found].flatMap(([, attributes, css]) => {
    if (!css) return [];
    const media = /\bmedia\s*=\s*(?:["']([^"']*)|(\S+))/i.exec(attributes);
    if (media && !appliesOnDesktop(media[1] ?? media[2])) return [];
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(css);
    return flatten(sheet.cssRules);
  });
  const ranked = rules.map((rule) => ({ ...rule, rank: specificity(rule.selector) }));
  return ranked.sort((one, other) => one.rank - other.rank);
}
