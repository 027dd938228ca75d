// Looks up texts, including those of "Connect a device", whose English ones are not in the first load.
import { withEnglish } from "../text";
import { connect } from "../text/en/connect";

export const t = withEnglish(connect);
