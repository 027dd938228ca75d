<!-- Labels and saved searches in the sidebar. Mail can be dropped on a label. -->
<script lang="ts">
  import Pencil from "@lucide/svelte/icons/pencil";
  import Search from "@lucide/svelte/icons/search";
  import Trash from "@lucide/svelte/icons/trash";
  import LabelIcon from "../labels/LabelIcon.svelte";
  import { labelsInUse } from "../labels/labels.svelte";
  import { isShown, searchFor } from "../labels/links";
  import { setLabel } from "../labels/manage";
  import { formatRoute } from "../mail/route.svelte";
  import { deleteSearch } from "../mail/savedSearches";
  import { t } from "../text";
  import { preferences } from "../ui/preferences.svelte";
  import { openDialog } from "./dialogs.svelte";
  import { dragged, dropTarget } from "./dragging.svelte";
  import NavEntry from "./NavEntry.svelte";
  import NavHeading from "./NavHeading.svelte";
  import NavLink from "./NavLink.svelte";

  const link = (text: string) => ({ href: formatRoute({ kind: "search", text }), isCurrent: isShown(text) });
  const menu = (edit: () => void, remove: () => void) => async () => [
    { label: t("menu.edit"), icon: Pencil, run: edit },
    { label: t("settings.delete"), icon: Trash, danger: true, run: remove },
  ];
</script>

{#if labelsInUse().length > 0}
  <NavHeading title={t("label.all")} label={t("label.create")} add={() => openDialog({ kind: "label" })} />
  <ul>
    {#each labelsInUse() as label (label.keyword)}
      <NavEntry
        items={menu(
          () => openDialog({ kind: "label", label }),
          () => openDialog({ kind: "deleteLabel", label }),
        )}
      >
        <NavLink
          name={label.name}
          {...link(searchFor(label))}
          {...dropTarget(
            () => dragged.mail,
            () => setLabel(label, true, dragged.mail!.rows),
          )}
        >
          {#snippet icon()}<LabelIcon colour={label.colour} />{/snippet}
        </NavLink>
      </NavEntry>
    {/each}
  </ul>
{/if}
{#if preferences.searches.length > 0}
  <NavHeading title={t("saved.all")} />
  <ul>
    {#each preferences.searches as search (search)}
      <NavEntry
        items={menu(
          () => openDialog({ kind: "search", search }),
          () => deleteSearch(search),
        )}
      >
        <NavLink name={search.name} {...link(search.text)}>
          {#snippet icon()}<Search size={18} />{/snippet}
        </NavLink>
      </NavEntry>
    {/each}
  </ul>
{/if}
