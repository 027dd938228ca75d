// The colours and icons of states. The colours are the classes `tone-…` of console.css.
import CircleAlert from "@lucide/svelte/icons/circle-exclamation-point";
import CircleCheck from "@lucide/svelte/icons/circle-check";
import CircleDashed from "@lucide/svelte/icons/circle-dashed";
import Info from "@lucide/svelte/icons/info";
import TriangleAlert from "@lucide/svelte/icons/triangle-exclamation-point";

export const TONE_ICONS = {
  good: CircleCheck,
  warning: TriangleAlert,
  bad: CircleAlert,
  info: Info,
  plain: CircleDashed,
};
export type Tone = keyof typeof TONE_ICONS;
