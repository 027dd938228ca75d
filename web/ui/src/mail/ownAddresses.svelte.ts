// The addresses that `me` stands for in a search.
import { jmap } from "../jmap/client";

let identities = $state.raw<string[]>([]);
let isRequested = false;

jmap.onChange((changed) => {
  if ("Identity" in changed) isRequested = false;
});

/** The account's address at once, so that a search does not wait; those of its identities when they are loaded. */
export function ownAddresses(): string[] {
  if (!isRequested) {
    isRequested = true;
    jmap.call<{ list: { email: string }[] }>("Identity/get", { ids: null }).then(
      ({ list }) => (identities = list.map(({ email }) => email)),
      () => (isRequested = false),
    );
  }
  const all = [jmap.session.accounts[jmap.account].name, ...identities];
  return all.filter((address, index) => all.indexOf(address) === index);
}
