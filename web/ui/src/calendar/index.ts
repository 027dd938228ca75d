// The calendar's entry.
export { default } from "./Calendar.svelte";
export { default as Side } from "./Side.svelte";
