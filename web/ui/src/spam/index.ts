// What the mail views show of the spam filter, in one file that is loaded on demand.
export { default as SpamNotice } from "./SpamNotice.svelte";
export { default as TrainingLine } from "./TrainingLine.svelte";
