<!-- A field for any address, which suggests accounts. -->
<script lang="ts">
  import type { ComponentProps } from "svelte";
  import { api, resource, TextField } from "../kit";
  import { VERBATIM } from "./input";

  let { value = $bindable(""), ...rest }: ComponentProps<typeof TextField> = $props();
  const id = $props.id();
  const found = resource(() => api.get("/accounts", { query: { q: value.trim(), limit: 8 } }));
</script>

<TextField bind:value list={id} inputmode="email" {...VERBATIM} {...rest} />
<datalist {id}>
  {#each found.value?.items ?? [] as { address, name } (address)}<option value={address}>
      {name}
    </option>{/each}
</datalist>
