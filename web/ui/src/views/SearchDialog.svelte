<!-- Name and text of a saved search. A new one has no name yet. -->
<script lang="ts">
  import { saveSearch, type SavedSearch } from "../mail/savedSearches";
  import { SEARCH_CHARACTERS_MAX } from "../mail/search";
  import FormDialog from "../settings/FormDialog.svelte";
  import { t } from "../text";
  import TextField from "../ui/TextField.svelte";

  let { search, close }: { search: SavedSearch; close: () => void } = $props();
  // svelte-ignore state_referenced_locally
  let { name, text } = $state({ ...search });
  const save = async () => saveSearch({ name: name.trim(), text: text.trim() }, search.name);
</script>

<FormDialog title={t("saved.save")} {close} {save}>
  <TextField
    label={t("settings.name")}
    bind:value={name}
    required
    maxlength={60}
    autocomplete="off"
    autofocus
  />
  <TextField
    label={t("search.title")}
    bind:value={text}
    required
    pattern=".*\S.*"
    maxlength={SEARCH_CHARACTERS_MAX}
  />
</FormDialog>
