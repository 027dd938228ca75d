// The grammar of searches. As in Gmail, OR binds tighter than AND. Open quotes and brackets end with the text.
//   all = *any
//   any = one *("OR" one)
//   one = ["-" / "NOT"] [name ":"] (value *("," value) / "(" all ")" / "{" *any "}")
//   value = word / phrase

export interface Term {
  /** The operator in lower case, or "" for plain words. */
  name: string;
  value: string;
  isQuoted: boolean;
}
export type Expression = Term | { operator: "AND" | "OR" | "NOT"; conditions: Expression[] };

const NAMES =
  "from|to|cc|bcc|subject|body|filename|list|via|has|is|in|label|before|after|on|(?:old|new)er(?:_than)?|larger|smaller";
const NAME = new RegExp(`^(?:${NAMES}):$`, "i");
const TOKEN = new RegExp(`[(){}]|-\\s?|(?:${NAMES}):|"[^"]*"?|[^\\s(){}"]+`, "gi");
/** Operators after which a comma means OR. Elsewhere it is part of a text, name, date or number. */
const HAS_LIST = /^(from|to|b?cc|list)$/;
/** What phones and word processors type instead of `"`. */
const QUOTES = /["“”„«»「」]/g;

/** As in `25 de diciembre de 2026`. */
const VALUE_WORDS_MAX = 5;

/** `null` if the text has no term yet. `isOneValue` says whether words after an operator belong together. */
export function parseSearch(
  typed: string,
  isOneValue: (name: string, words: string[]) => boolean,
): Expression | null {
  // Japanese keyboards type full-width letters and colons.
  const text = typed.replace(
    /[a-zａ-ｚ_＿]+[:：]/gi,
    (word) => NAME.exec(word.normalize("NFKC"))?.[0] ?? word,
  );
  const tokens: string[] = text.replace(QUOTES, '"').replace(/\s/g, " ").match(TOKEN) ?? [];
  const take = (...wanted: string[]) => wanted.includes(tokens[0]) && tokens.shift();
  const isAtEnd = () => [undefined, ")", "}"].includes(tokens[0]);

  function all(name: string, operator: "AND" | "OR"): Expression | null {
    const found = [];
    while (!isAtEnd()) {
      const any = [one(name)];
      while (take("OR", "|") || (NAME.test(tokens[1]) && take("or"))) any.push(one(name));
      found.push(join("OR", any));
    }
    tokens.shift();
    return join(operator, found);
  }
  function one(name: string): Expression | null {
    // A dash between words, as in a pasted subject, does not negate.
    if (isAtEnd() || (!name && take("OR")) || take("AND", "- ", "–")) return null;
    if (!name && NAME.test(tokens[1]) && take("and")) return null;
    if (take("(")) return all(name, "AND");
    if (take("{")) return all(name, "OR");
    if (take("-", "NOT")) {
      const negated = one(name);
      return negated && { operator: "NOT", conditions: [negated] };
    }
    const token = tokens.shift()!;
    if (NAME.test(token)) return one(token.slice(0, -1).toLowerCase());
    if (HAS_LIST.test(name)) return list(name, token);
    for (let more = Math.min(tokens.length, VALUE_WORDS_MAX - 1); more > 0; more--)
      if (!token.startsWith('"') && isOneValue(name, [token, ...tokens.slice(0, more)]))
        return { name, value: [token, ...tokens.splice(0, more)].join(" "), isQuoted: true };
    return term(name, token);
  }
  function list(name: string, first: string): Expression | null {
    const pieces = [first];
    // A plain word after a comma and a space is no alternative: `from:Müller, Hans`.
    while (
      /^[,，、]/.test(tokens[0] ?? "") ||
      (/[,，、]$/.test(pieces.at(-1)!) && /["@]/.test(tokens[0] ?? ""))
    )
      pieces.push(tokens.shift()!);
    const values = pieces.flatMap((piece) => (piece.startsWith('"') ? piece : piece.split(/[,，、]/)));
    return join(
      "OR",
      values.map((value) => term(name, value)),
    );
  }

  const found = [];
  while (tokens.length > 0) found.push(all("", "AND"));
  return join("AND", found);
}

function term(name: string, token: string): Term | null {
  const value = token.replaceAll('"', "").trim();
  return value ? { name, value, isQuoted: token.startsWith('"') } : null;
}

function join(operator: "AND" | "OR", found: (Expression | null)[]): Expression | null {
  const conditions = found.filter((each) => each !== null);
  return conditions.length > 1 ? { operator, conditions } : (conditions[0] ?? null);
}

/** A name as the value of an operator. Quotes cannot be escaped, so names are compared without them. */
export function quoted(name: string): string {
  const value = name.replace(QUOTES, "");
  return /[\s(){}:]|^(-|AND$|NOT$)/.test(value) ? `"${value}"` : value;
}

/** Whether `typed` names a folder or label. */
export function isSameName(name: string, typed: string): boolean {
  const plain = (text: string) => text.replace(QUOTES, "").normalize().toLowerCase();
  return plain(name) === plain(typed);
}
