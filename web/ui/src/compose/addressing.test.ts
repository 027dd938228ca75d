import { expect, test } from "vitest";
import type { OwnAddress } from "../mail/ownAddresses.svelte";
import { addressing, behindMask, candidatesOf, type Me, type Original } from "./addressing";
import { linkOf } from "./original";
import { identityOf, senderFor } from "./sender";
import type { Identity, ReplyKind } from "./types";

const KINDS: Record<string, OwnAddress["kind"]> = {
  ann: "account",
  shop: "alias",
  "ann+tax": "subaddress",
  typo: "catchAll",
  boss: "granted",
  mask: "masked",
};
const at = (name: string) => `${name}@x`;
const me: Me = {
  own: Object.entries(KINDS).map(([name, kind]) => ({ email: at(name), kind, maySend: true })),
  identities: [
    { email: "ann@x", replyTo: [{ name: null, email: "desk@x" }] },
    { email: "old@x", replyTo: null },
  ],
};

/** `from=bob to=ann,cat via=ann list=dev`: `via` is the envelope recipient. */
function message(text: string): Original {
  const fields = Object.fromEntries(text.split(" ").map((field) => field.split("=") as [string, string]));
  const people = (name: string) => fields[name]?.split(",").map((each) => ({ name: null, email: at(each) }));
  return {
    ...Object.fromEntries(["from", "sender", "replyTo", "to", "cc"].map((name) => [name, people(name)])),
    deliveredTo: fields.via ? at(fields.via) : null,
    "header:List-Post:asURLs": fields.list ? ["https://x/post", `mailto:${at(fields.list)}?subject=x`] : null,
  };
}

// The last column is From > To > Cc.
test.each<[string, string, ReplyKind, string]>([
  ["plain", "from=bob to=ann via=ann", "reply", "ann>bob>"],
  ["Reply-To", "from=bob replyTo=cat to=ann via=ann", "replyAll", "ann>cat>"],
  ["only Sender", "sender=bob to=ann", "reply", "ann>bob>"],
  ["no author", "to=ann,cat", "replyAll", "ann>cat>"],
  ["each once", "from=bob to=ANN,cat cc=dan,bob via=ann", "replyAll", "ann>bob>cat,dan"],
  ["alias", "from=bob to=shop,cat via=shop", "replyAll", "shop>bob>cat"],
  ["alias, forwarded", "from=bob to=shop via=shop", "forward", "shop>>"],
  ["alias in old mail", "from=bob to=cat cc=shop", "reply", "shop>bob>"],
  ["plus address", "from=bob to=ann+tax via=ann+tax", "replyAll", "ann+tax>bob>"],
  ["catch-all", "from=bob to=typo,colleague via=typo", "replyAll", "typo>bob>colleague"],
  ["blind copy", "from=bob to=cat via=shop", "replyAll", "shop>bob>cat"],
  ["the envelope beats To", "from=bob to=ann via=shop", "replyAll", "shop>bob>"],
  ["a forged From", "from=ann to=bob via=shop", "reply", "shop>bob>"],
  ["group", "from=bob to=all via=all", "replyAll", "ann>bob>all"],
  ["granted group", "from=bob to=boss via=boss", "replyAll", "boss>bob>"],
  ["beside a granted address", "from=bob to=boss cc=ann via=ann", "replyAll", "ann>bob>boss"],
  ["from a granted address", "from=boss to=ann,cat via=ann", "reply", "ann>boss>"],
  ["from a caught address", "from=typo to=ann,cat via=ann", "reply", "ann>typo>"],
  ["forwarded from an identity", "from=bob to=old via=ann", "replyAll", "old>bob>"],
  ["contact form", "from=ann to=ann replyTo=customer via=ann", "reply", "ann>customer>"],
  ["contact form in old mail", "from=ann to=ann replyTo=customer", "replyAll", "ann>customer>"],
  ["contact form to a group", "from=ann to=all replyTo=customer via=all", "replyAll", "ann>customer>all"],
  ["sent mail", "from=shop to=cat cc=dan,ann", "reply", "shop>cat>"],
  ["sent mail, to all", "from=shop to=cat cc=dan,ann", "replyAll", "shop>cat>dan"],
  ["sent mail with Reply-To", "from=ann to=cat replyTo=dan", "reply", "ann>cat>"],
  ["one's own blind copy", "from=ann to=cat replyTo=desk via=ann", "reply", "ann>cat>"],
  ["note to oneself", "from=ann to=ann via=ann", "reply", "ann>ann>"],
  ["list", "from=bob to=dev list=dev via=shop", "reply", "shop>bob>"],
  ["to the list", "from=bob to=dev cc=cat list=dev via=shop", "replyList", "shop>dev>"],
  ["list with Reply-To", "from=bob to=dev replyTo=dev via=ann", "reply", "ann>dev>"],
  ["list with Reply-To, to all", "from=bob to=dev replyTo=dev via=ann", "replyAll", "ann>dev>bob"],
  ["mask in the envelope", "from=bob to=ann cc=shop via=mask", "replyAll", "mask>bob>"],
  ["mask in Cc", "from=bob to=ann cc=mask via=ann", "replyAll", "mask>bob>"],
  ["sent from a mask", "from=mask to=bob", "reply", "mask>bob>"],
])("%s", (_, text, kind, expected) => {
  const { from, to, cc } = addressing(message(text), kind, me);
  const names = (list: { email: string }[]) => list.map(({ email }) => email.replace("@x", "")).join();
  expect([[from], to, cc].map(names).join(">")).toBe(expected);
});

test("the server is asked about each address once", () => {
  expect(candidatesOf(message("from=bob to=shop,Bob via=mask"))).toEqual(["mask@x", "bob@x", "shop@x"]);
});

test("a mask takes nothing from the real identity, also in the heading of a quote", () => {
  const bcc = [{ name: null, email: "copy@x" }];
  const signed = { name: "Ann", replyTo: bcc, bcc, textSignature: "Ann", htmlSignature: "Ann" };
  const all: Identity[] = [{ id: "own", email: "ann@x", mayDelete: false, ...signed }];
  const as = (name: string) => identityOf(senderFor({ email: at(name), kind: KINDS[name] }, all), all);
  expect(as("ann")).toBe(all[0]);
  expect(as("shop")).toEqual({ ...all[0], email: "shop@x", replyTo: null });
  expect(JSON.stringify(as("mask"))).not.toMatch(/ann|copy/i);
  expect(JSON.stringify(behindMask(message("from=ann to=mask,shop"), "mask@x", me))).not.toMatch(/ann|shop/);
});

test("a saved draft names what it answers or forwards", () => {
  const link = (subject: string, inReplyTo: string[] | null) =>
    linkOf({ subject, inReplyTo, references: ["1", "2"] });
  expect(link("Re: a", ["2"])).toEqual({ messageId: "2", keyword: "$answered" });
  expect(link("Fwd: a", null)).toEqual({ messageId: "2", keyword: "$forwarded" });
  expect(link("a", null)).toBeNull();
});

test.each([
  ["from=bob to=hidden via=hidden", "hidden", "bob"],
  ["from=bob to=boss via=hidden", "hidden", "bob"],
  ["from=bob to=boss,hidden via=boss", "hidden", "bob"],
  ["from=hidden to=ann via=ann", "ann", "hidden"],
  ["from=hidden to=boss via=boss", "boss", "hidden"],
  ["from=bob to=ann,hidden via=ann", "ann", "bob"],
  ["from=ann to=hidden", "ann", "hidden"],
])("with somebody else's mask, %s is answered from %s to %s", (text, from, to) => {
  const own: OwnAddress[] = [...me.own, { email: at("hidden"), kind: "foreignMask", maySend: false }];
  const found = addressing(message(text), "reply", { ...me, own });
  expect([found.from.email, found.to[0].email]).toEqual([at(from), at(to)]);
});
