<!-- The first run: shows the wizard to the holder of a valid link, or to an administrator who is logged in. -->
<script lang="ts">
  import { untrack } from "svelte";
  import EntryForm from "../../views/EntryForm.svelte";
  import { checkLink } from "../../views/passwordLink";
  import Login from "../frame/Login.svelte";
  import { Button, Code, common, go, openSession, route, session, setQuery } from "../kit";
  import { t } from "./text";
  import Wizard from "./Wizard.svelte";

  const token = $derived(route.query.token);
  let link = $state<"checking" | "valid" | "invalid" | "unavailable" | "none">("checking");

  async function check() {
    const { name, failure } = token ? await checkLink(token.replace(/\W+$/, "")) : {};
    // The name outlives the link, for a login after a reload.
    if (name) setQuery({ name });
    else await openSession();
    if (!token) link = "none";
    else if (name) link = "valid";
    else link = failure === "unavailable" ? failure : "invalid";
  }
  $effect(() => {
    void token;
    void untrack(check);
  });

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    if (link === "invalid") go(["setup"]);
    else location.reload();
  }
</script>

{#if link === "valid" || (link !== "checking" && session.phase === "open")}
  <Wizard hasLink={link === "valid"} />
{:else if link === "invalid"}
  <EntryForm title={t("invalid")} {onsubmit}>
    <p>{t("invalidText")}</p>
    <Code text="mailnode setup --link" />
    <p>{route.query.name ? t("logInAs", { name: route.query.name }) : t("logInInstead")}</p>
    <Button kind="primary" type="submit">{t("logIn")}</Button>
  </EntryForm>
{:else if link === "none" && session.phase !== "failed"}
  <Login />
{:else if link !== "checking"}
  <EntryForm title={t("title")} {onsubmit}>
    <p class="error" role="alert">{link === "none" ? session.failure : t("unavailable")}</p>
    <Button kind="primary" type="submit">{common("retry")}</Button>
  </EntryForm>
{/if}
