// A generated key, until its owner has saved it: the node never shows it again, so it must survive a navigation.

/** `null` if the reply with it was lost. */
export const newKey: { text?: string | null } = $state({});

addEventListener("beforeunload", (event) => {
  if (newKey.text) event.preventDefault();
});
