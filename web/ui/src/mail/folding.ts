// Which folders hide their subfolders in the sidebar. Each browser keeps its own choice, as screens differ.
import { SvelteSet } from "svelte/reactivity";
import { jmap, type Id } from "../jmap/client";

const KEY = "folded-folders";
const folded = new SvelteSet(localStorage.getItem(KEY)?.split(" "));

export const isFolded = (id: Id): boolean => folded.has(`${jmap.account}/${id}`);

export function setFolded(id: Id, isSet: boolean): void {
  folded[isSet ? "add" : "delete"](`${jmap.account}/${id}`);
  localStorage.setItem(KEY, [...folded].join(" "));
}
