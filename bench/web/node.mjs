// A node of its own with one large mailbox, and the two old protocols by which mail comes into it.
import { connect } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { NodeProcess, PASSWORD } from "../../web/ui/browser/process.mjs";

export const USER = "ann@bench.test";
export { PASSWORD };
const EMAILS_PER_APPEND = 250;
const NAMES = [
  "Ada Berg",
  "Jonas Weber",
  "Sofia Ruiz",
  "Tom Baker",
  "Yuki Tanaka",
  "Emil Novak",
  "Clara Dubois",
];

/** Starts a node on free ports; its data stays in `directory`. */
export async function startNode(binary, directory, { dns, relay } = {}) {
  // Reading the log would take time from the measuring process.
  const node = new NodeProcess(join(directory, "node"), [], {
    binary,
    domain: "bench.test",
    dns,
    relay,
    env: process.env,
    stderr: "ignore",
  });
  await node.ready();
  node.commandSync("account", "add", USER, "--password-stdin");

  return {
    url: `https://${node.address("https")}`,
    imap: node.address("imap"),
    smtp: node.address("smtp"),
    submission: node.address("submission"),
    pid: node.pid,
    run: (...words) => node.commandSync(...words),
    stop: () => node.stop("SIGTERM"),
  };
}

/** A connection of lines: `send` writes and waits for the line that `isLast` accepts. */
export async function lines(address, isLast) {
  const [host, port] = address.split(":");
  const socket = connect(Number(port), host).setNoDelay();
  const reader = createInterface({ input: socket, crlfDelay: Infinity })[
    Symbol.asyncIterator
  ]();
  const answer = async () => {
    for (;;) {
      const { value, done } = await reader.next();
      if (done) throw new Error("the node closed the connection");
      if (isLast(value)) return value;
    }
  };
  const send = async (text, expected) => {
    socket.write(text);
    const line = await answer();
    if (!line.startsWith(expected)) throw new Error(line);
  };
  return { send, close: () => socket.destroy() };
}

/** A small message; `root` is the number of the one that begins its conversation. */
function message(number, root, subject) {
  const name = NAMES[root % NAMES.length];
  const reply =
    number === root
      ? []
      : [`In-Reply-To: <${root}@x.test>`, `References: <${root}@x.test>`];
  return [
    `From: ${name} <${name.toLowerCase().replace(" ", ".")}@x.test>`,
    `To: ${USER}`,
    `Subject: ${number === root ? "" : "Re: "}${subject}`,
    `Message-ID: <${number}@x.test>`,
    ...reply,
    "",
    ...Array(5).fill("The quick brown fox jumps over the lazy dog."),
    "",
  ].join("\r\n");
}

/** When the message `number` of `count` arrived: one in each minute until now, as IMAP writes it. */
function received(number, count) {
  const [, day, month, year, time] = new Date(
    Date.now() - (count - number) * 60_000,
  )
    .toUTCString()
    .split(" ");
  return `"${day}-${month}-${year} ${time} +0000"`;
}

/** Appends `count` read Emails in conversations of four, then unread `conversations`, many with each command (RFC 3502). */
export async function fill(node, count, conversations) {
  const imap = await lines(node.imap, (line) =>
    /^(a|\*) (OK|NO|BAD)/.test(line),
  );
  await imap.send("", "* OK");
  await imap.send(`a LOGIN "${USER}" "${PASSWORD}"\r\n`, "a OK");
  const all =
    count + conversations.reduce((sum, { length }) => sum + length, 0);
  const append = async (first, length, flags, text) => {
    const numbers = Array.from({ length }, (_, index) => first + index);
    const literal = (number) =>
      `(${flags}) ${received(number, all)} {${text(number).length}+}\r\n${text(number)}`;
    await imap.send(
      `a APPEND INBOX ${numbers.map(literal).join(" ")}\r\n`,
      "a OK",
    );
  };
  for (let first = 0; first < count; first += EMAILS_PER_APPEND) {
    const text = (number) =>
      message(number, number - (number % 4), `letter ${number >> 2}`);
    await append(
      first,
      Math.min(EMAILS_PER_APPEND, count - first),
      "\\Seen",
      text,
    );
  }
  let first = count;
  for (const { subject, length } of conversations) {
    const root = first;
    await append(first, length, "", (number) => message(number, root, subject));
    first += length;
  }
  imap.close();
}

/** Returns a function that sends a message by SMTP and says when it was accepted (`Date.now()`). */
export async function sender(node) {
  const smtp = await lines(node.smtp, (line) => /^\d{3} /.test(line));
  await smtp.send("", "220");
  await smtp.send("EHLO x.test\r\n", "250");
  let number = 1e9;
  return async (subject) => {
    await smtp.send("MAIL FROM:<bob@x.test>\r\n", "250");
    await smtp.send(`RCPT TO:<${USER}>\r\n`, "250");
    await smtp.send("DATA\r\n", "354");
    await smtp.send(`${message(++number, number, subject)}.\r\n`, "250");
    return Date.now();
  };
}
