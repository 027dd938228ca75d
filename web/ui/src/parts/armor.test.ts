import { expect, test } from "vitest";
import { readArmor } from "./armor";

const SIGNED =
  "-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA512\n\nHello\n- -- \nBob\n" +
  "-----BEGIN PGP SIGNATURE-----\n\niHUE\n-----END PGP SIGNATURE-----\n";

test("signed text loses its frame and its escapes", () => {
  expect(readArmor(SIGNED)).toEqual({ kind: "signed", text: "Hello\n-- \nBob", isWhole: true });
});

test("text beside the signed one does not pass for signed", () => {
  for (const text of [`Pay now\n${SIGNED}`, `${SIGNED}Pay now`, SIGNED + SIGNED])
    expect(readArmor(text)).toEqual({ kind: "signed", text, isWhole: false });
});

test("a quoted or unfinished frame is no signature", () => {
  for (const text of [SIGNED.replace(/^/gm, "> "), SIGNED.slice(0, -10)]) expect(readArmor(text)).toBeNull();
});
