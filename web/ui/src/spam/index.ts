// What the mail views show of the spam filter, in one file that is loaded on demand.
export { default as JunkRetention } from "./JunkRetention.svelte";
export { default as SpamNotice } from "./SpamNotice.svelte";
