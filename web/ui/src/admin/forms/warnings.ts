// Shows the node's warnings about a change that it has made, such as a target that leads nowhere.
import { showToast, type Schema } from "../kit";

export function showWarnings(change: Schema["AddressChange"] | null): void {
  if (change?.warnings.length) showToast(change.warnings.join("; "), { kind: "error", seconds: 20 });
}
