// Shows the node's warnings about a change that it has made, such as a target that leads nowhere.
import { showToast } from "../kit";

export function showWarnings(change: { warnings?: string[] } | null): void {
  if (change?.warnings?.length) showToast(change.warnings.join("; "), { kind: "error", seconds: 20 });
}
