// The list of a label is a search.
import { route } from "../mail/route.svelte";
import { quoted } from "../mail/searchSyntax";
import { findLabel, type Label } from "./labels.svelte";

export const searchFor = ({ keyword, name }: Label): string =>
  `label:${quoted(findLabel(name)?.keyword === keyword ? name : keyword)}`;

export function isShown(search: string): boolean {
  const here = route();
  return here.kind === "search" && here.text === search;
}
