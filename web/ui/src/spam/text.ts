// Looks up texts, including those of the spam filter, whose English ones are not in the first load.
import { withEnglish } from "../text";
import { spam } from "../text/en/spam";

export const t = withEnglish(spam);
