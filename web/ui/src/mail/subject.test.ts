import { expect, test } from "vitest";
import { FORWARD_PREFIXES, PREFIXES, REPLY_PREFIXES } from "./subject";

test("prefixes of other languages are recognised, and words that start like them are not", () => {
  expect("RES: R: RE\u00a0: 返信：TR: Plan".replace(REPLY_PREFIXES, "")).toBe("TR: Plan");
  expect("ENC: I: RV: 転送：Re: Plan".replace(FORWARD_PREFIXES, "")).toBe("Re: Plan");
  expect("Re[2]: TR : Reserva: hotel".replace(PREFIXES, "")).toBe(" Reserva: hotel");
});
