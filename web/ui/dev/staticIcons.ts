// Compiles Lucide's icons to static SVG. Its own component builds each element and attribute at run time, which takes
// a fifth of the script time until the list is shown.
import { readFile } from "node:fs/promises";
import type { Plugin } from "vite";

type Shape = [tag: string, attributes: Record<string, string>];

const ICON = /\/@lucide\/svelte\/dist\/icons\/[\w-]+\.svelte$/;

export const staticIcons: Plugin = {
  name: "static-icons",
  apply: "build",
  enforce: "pre",
  load: {
    filter: { id: ICON },
    async handler(id: string): Promise<string> {
      const data = /const __iconData = (.*);/.exec(await readFile(id, "utf8"));
      if (!data) throw new Error(`${id} has no __iconData`);
      const shapes: Shape[] = JSON.parse(data[1]).node;
      return `<script>import Icon from "/src/ui/Icon.svelte"; let props = $props();</script>
        <Icon {props}>${shapes.map(markup).join("")}</Icon>`;
    },
  },
};

function markup([tag, attributes]: Shape): string {
  const pairs = Object.entries(attributes).map(([name, value]) => ` ${name}="${value}"`);
  return `<${tag}${pairs.join("")} />`;
}
