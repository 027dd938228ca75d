// Looks up texts, including those of address books, whose English ones are not in the first load.
import { withEnglish } from "../text";
import { books } from "../text/en/books";

export const t = withEnglish(books);
