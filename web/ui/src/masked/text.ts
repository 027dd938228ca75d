// Looks up texts, including those of masked addresses, whose English ones are not in the first load.
import { withEnglish } from "../text";
import { masked } from "../text/en/masked";

export const t = withEnglish(masked);
