import { expect, test } from "vitest";
import { appliesOnDesktop, specificity } from "./cssRules";

test("media queries are decided for a light desktop screen", () => {
  const held = ["", "only screen and (min-width:480px)", "print, SCREEN", "(max-width: 60em)"];
  const others = ["print", "not screen", "(max-device-width: 620px)", "(prefers-color-scheme: dark)"];
  expect([...held, ...others].filter(appliesOnDesktop)).toEqual(held);
});

test("ids outweigh classes, and classes types", () => {
  const rising = ["*", "td", "tr > td", ".sm\\:w-1\\.5", 'a[href="#a.b"]', ".a:not(.b)", "#a"];
  expect(rising.toReversed().sort((one, other) => specificity(one) - specificity(other))).toEqual(rising);
});
