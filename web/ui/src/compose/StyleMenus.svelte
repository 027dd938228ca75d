<!-- Size, colour and alignment of the selected text. -->
<script lang="ts">
  import Size from "@lucide/svelte/icons/a-large-small";
  import Palette from "@lucide/svelte/icons/palette";
  import Align from "@lucide/svelte/icons/text-align-start";
  import { t, type Key } from "../text";
  import Menu from "../ui/Menu.svelte";
  import type { Editor } from "./editor";

  let { editor, path }: { editor: Editor; path: string } = $props();
  const SIZES = { small: "12px", normal: "", large: "20px", huge: "28px" };
  /** Readable on white, and written as the browser reports them. */
  const COLOURS = {
    automatic: "",
    grey: "rgb(102, 102, 102)",
    red: "rgb(198, 40, 40)",
    orange: "rgb(191, 84, 0)",
    green: "rgb(29, 122, 70)",
    blue: "rgb(31, 95, 196)",
    purple: "rgb(123, 63, 181)",
  };
  const ALIGNMENTS = { left: "left", centre: "center", right: "right", justified: "justify" };
  const current = $derived.by(() => {
    const { fontSize = "", color = "" } = path ? editor.getFontInfo() : {};
    return { size: fontSize, colour: color, align: /\.align-(\w+)/.exec(path)?.[1] };
  });

  const items = (
    kind: keyof typeof current,
    values: Record<string, string>,
    set: (value: string) => unknown,
  ) =>
    Object.entries(values).map(([name, value]) => ({
      label: t(`compose.${kind}.${name}` as Key),
      checked: current[kind] === value,
      swatch: kind === "colour" ? value || "var(--ink)" : undefined,
      run: () => void set(value),
    }));
</script>

<Menu label={t("compose.size")} items={items("size", SIZES, (size) => editor.setFontSize(size))}>
  <Size size={17} />
</Menu>
<Menu label={t("compose.colour")} items={items("colour", COLOURS, (colour) => editor.setTextColor(colour))}>
  <Palette size={17} />
</Menu>
<Menu label={t("compose.align")} items={items("align", ALIGNMENTS, (side) => editor.setTextAlignment(side))}>
  <Align size={17} />
</Menu>
