// Looks up texts, including those about senders and sending, whose English ones are not in the first load.
import { withEnglish } from "../text";
import { sender } from "../text/en/sender";

export const t = withEnglish(sender);
