// Looks up texts, including those of invitations, whose English ones are not in the first load.
import { withEnglish } from "../text";
import { invitation } from "../text/en/invitation";

export const t = withEnglish(invitation);
export type TextKey = Parameters<typeof t>[0];
