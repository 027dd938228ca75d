<!-- The frame of the icons that `dev/staticIcons.ts` compiles. It takes those of Lucide's properties that we use. -->
<script lang="ts">
  import type { IconProps } from "@lucide/svelte";
  import type { Snippet } from "svelte";

  let { props, children }: { props: IconProps; children: Snippet } = $props();
</script>

<svg
  viewBox="0 0 24 24"
  stroke-linecap="round"
  stroke-linejoin="round"
  class={["lucide", props.class]}
  width={props.size ?? 24}
  height={props.size ?? 24}
  fill={props.fill ?? "none"}
  fill-opacity={props["fill-opacity"]}
  stroke={props.color ?? "currentColor"}
  stroke-width={props.strokeWidth ?? 1.75}
  role={props.role}
  aria-label={props["aria-label"]}
  aria-hidden={props["aria-label"] ? undefined : true}
>
  {@render children()}
</svg>
