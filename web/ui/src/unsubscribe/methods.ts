// The ways to leave a mailing list that a message offers (RFC 2369, RFC 8058).
import { parseMailto } from "../compose/mailto";

/** `target` is what the user is shown: a host or an address. */
export type Method =
  | { kind: "post" | "link"; target: string; url: string }
  | { kind: "mail"; target: string; subject: string; body: string };

/** The least work for the user first. `post` is the value of List-Unsubscribe-Post. */
export function methodsOf(urls: string[], post: string | null): Method[] {
  const methods: Method[] = [];
  const links = urls.filter((url) => /^https?:\/\//i.test(url) && URL.canParse(url));
  const secure = links.find((url) => /^https/i.test(url));
  const url = secure ?? links[0];
  if (secure && post?.trim() === "List-Unsubscribe=One-Click")
    methods.push({ kind: "post", target: new URL(url).hostname, url });
  // One recipient only: the sender must not make the user write to others unseen.
  const mail = urls
    .filter((url) => /^mailto:/i.test(url))
    .map(parseMailto)
    .find(({ to }) => to.length > 0);
  if (mail)
    methods.push({
      kind: "mail",
      target: mail.to[0].email,
      subject: mail.subject || "unsubscribe",
      body: mail.body,
    });
  if (url) methods.push({ kind: "link", target: new URL(url).hostname, url });
  return methods;
}
