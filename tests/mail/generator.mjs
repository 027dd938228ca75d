// Messages as programs write them, drawn from a seed. Import `message`, or run: node generator.mjs FOLDER FIRST_SEED COUNT
// Strings here hold one octet per character.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const utf8 = (text) => Buffer.from(text).toString("latin1");
const base64 = (octets) => Buffer.from(octets, "latin1").toString("base64");
const wrapped = (octets) => base64(octets).replace(/.{76}/g, "$&\r\n");
const hex = (octet) => `=${octet.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`;
const PIXEL = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGNgYGAAAAAEAAH2FzhVAAAAAElFTkSuQmCC";

/** What happens to a field. Each returns the values of the fields that are written. */
const FORMS = {
  absent: () => [],
  empty: () => [""],
  doubled: (value, other) => [value, other],
  folded: (value, _, random) => [`\r\n ${value.replaceAll(" ", random.pick(["\r\n ", "\r\n\t"]))}`],
  // Scripts encode whole values, addresses and ids included.
  encoded: (value, _, random) => {
    const word = random.pick([
      (piece) => `=?utf-8?B?${base64(piece)}?=`,
      (piece) => `=?UTF-8?q?${piece.replace(/[^a-z0-9]/gi, hex)}?=`,
    ]);
    return [(value.match(/.{1,20}/gs) ?? []).map(word).join("\r\n ")];
  },
  cut: (value, _, random) => [value.slice(0, random.below(value.length))],
};

/** The usual fields with values that real programs write. The first value is the plainest. */
function usualFields(seed, to) {
  const thread = (count) => Array.from({ length: count }, (_, at) => `<${at}.${seed}@thread.example>`);
  const people = (box) => [
    `Sales <${box}>`,
    box,
    `"Sales, North" <${box}>`,
    `${box} (Sales)`,
    `=?iso-8859-1?Q?B=FCro?= <${box}>`,
    utf8(`Büro <${box}>`),
    `B\xfcro <${box}>`,
    `"'${box}'" <${box}>`,
    `=?utf-8?Q?Sales=0D=0ABcc:_x?= <${box}>`,
  ];
  return {
    From: people(`sender${seed}@sender.example`),
    To: [
      ...people(to),
      `first@other.example, ${to}`,
      `Team: ${to}, b@other.example;`,
      "undisclosed-recipients:;",
    ],
    Cc: [
      null,
      null,
      "a@other.example, B <b@other.example>",
      "a@other.example; b@other.example",
      "<>",
      "root",
      '"a b"@other.example,',
    ],
    "Reply-To": [null, null, ...people(`replies${seed}@sender.example`)],
    Subject: [
      `Order ${seed}`,
      `Re: AW: Fwd: [list] Order ${seed}`,
      utf8(`Größe ${seed} 📦`),
      `Gr\xf6\xdfe ${seed}`,
      "=?iso-2022-jp?B?GyRCMnE1RCROGyhC?= =?iso-2022-jp?B?GyRCJCpDTiRpJDsbKEI=?=",
      "=?unknown-8bit?Q?a=00b=0D=0Ac?=",
      '"${1}" \\ <b>50%</b>',
      `Order ${"with many words ".repeat(50)}`.trim(),
      "x".repeat(980),
    ],
    Date: [
      "Tue, 3 Mar 2026 07:41:12 +0100",
      "3 Mar 26 07:41 EST",
      "Tue, 03 Mar 2026 07:41:12 -0000 (UTC)",
      "2026-03-03T07:41:12Z",
      "Thu, 1 Jan 0102 00:00:00 +9999",
    ],
    "Message-ID": [
      `<${seed}@sender.example>`,
      `${seed}@sender.example`,
      `<${seed}>`,
      `<${seed}@[192.0.2.1]> (added by relay)`,
      `<${seed} x@sender.example>`,
      `<<${seed}@a@b>>`,
      utf8(`<${seed}@bücher.example>`),
    ],
    "In-Reply-To": [null, null, thread(1)[0], `Your message of "Mon, 2 Mar 2026" ${thread(1)[0]}`, "<>"],
    References: [
      null,
      null,
      thread(1)[0],
      thread(3).join(""),
      thread(3).join(","),
      thread(40).join("\r\n "),
      "<a@x.test> <b@x\r\n <c@x.test>",
    ],
    "MIME-Version": ["1.0", "1.0 (Mac OS X Mail 16.0 \\(3826\\))"],
  };
}

const entity = (type, body, more = "") => ({ type, more, body });
const written = ({ type, more, body }) => `Content-Type: ${type}\r\n${more}\r\n${body}`;
const encoding = (name) => `Content-Transfer-Encoding: ${name}\r\n`;

function multipart(subtype, parts, isClosed = true) {
  const boundary = `----=_${subtype}_1`;
  const body = parts.map((part) => `--${boundary}\r\n${written(part)}\r\n`).join("");
  return entity(
    `multipart/${subtype}; boundary="${boundary}"`,
    body + (isClosed ? `--${boundary}--\r\n` : ""),
  );
}

/** The usual bodies. */
function usualBodies(word) {
  const text = entity("text/plain; charset=utf-8", `Hello ${word}\r\n.\r\nFrom here on\r\n`);
  const html = entity(
    "text/html; charset=iso-8859-1",
    `<p>Gr=FC=DFe ${word}</p><img src=3D"cid:logo">\r\n`,
    encoding("quoted-printable"),
  );
  const logo = entity("image/png", PIXEL, `${encoding("base64")}Content-ID: <logo>\r\n`);
  const file = entity(
    "application/pdf",
    wrapped("%PDF-1.4\n".repeat(40)),
    `${encoding("base64")}Content-Disposition: attachment;\r\n filename*=utf-8''%C3%BCber.pdf\r\n`,
  );
  const inner = entity("message/rfc822", `Subject: inner\r\n${written(text)}`);
  return [
    text,
    html,
    entity("text/plain; charset=utf-8; format=flowed", utf8(`Grüße \r\n${word}\r\n`), encoding("8bit")),
    entity("text/plain; charset=x-unknown", wrapped(`${word} \xff\xfe`), encoding("base64")),
    entity("text/html", `<p>${`${word} `.repeat(400)}</p>\r\n`),
    entity("text/plain", `${word} fills a long report\r\n`.repeat(1500)),
    entity("text/plain", ""),
    file,
    multipart("alternative", [text, html]),
    multipart("related", [multipart("alternative", [text, html]), logo]),
    multipart("mixed", [text, logo, text]),
    multipart("mixed", [multipart("alternative", [text, html]), file, inner]),
    multipart("mixed", [text, file], false),
    multipart("mixed", []),
  ];
}

/** mulberry32. */
function randomFrom(seed) {
  let state = seed;
  const below = (end) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) % Math.max(end, 1);
  };
  return { below, pick: (list) => list[below(list.length)] };
}

/**
 * The message of a seed, as a Buffer. Its first field is `X-Seed`. Consecutive seeds go through every pair of a field and a form
 * (66 of them); the other fields are drawn.
 */
export function message(seed, to = "ann@example.org") {
  const random = randomFrom(seed);
  const { type, more, body } = random.pick(usualBodies(`seed${seed}`));
  const fields = Object.entries({ ...usualFields(seed, to), "Content-Type": [type] });
  const forms = Object.values(FORMS);
  const header = fields.flatMap(([name, values], at) => {
    const some = () => random.pick(values.filter((value) => value !== null));
    if (at === seed % fields.length) {
      return forms[Math.floor(seed / fields.length) % forms.length](some(), some(), random).map((value) => [
        name,
        value,
      ]);
    }
    const drawn = random.below(8) === 0 ? random.pick(forms)(some(), some(), random) : [random.pick(values)];
    return drawn.filter((value) => value !== null).map((value) => [name, value]);
  });
  const lines = header.map(
    ([name, value]) => `${name}:${/^\r|^$/.test(value) ? "" : " "}${value.trimEnd()}\r\n`,
  );
  const text = `X-Seed: ${seed}\r\n${lines.join("")}${more}\r\n${body}`;
  return Buffer.from(text.endsWith("\r\n") ? text : `${text}\r\n`, "latin1");
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [folder, first, count] = process.argv.slice(2);
  mkdirSync(folder, { recursive: true });
  for (let seed = Number(first); seed < Number(first) + Number(count); seed++) {
    writeFileSync(join(folder, `${seed}.eml`), message(seed));
  }
}
