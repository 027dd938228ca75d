// The node's limits for contacts (docs/reference/limits.md), which JMAP does not announce, as texts for refusals.
import { fileSize, locale, t } from "../text";

const CARDS_MAX = 20_000;
const CARDS_PER_HOUR_MAX = 20_000;
const COLUMNS_MAX = 500;
const CARD_BYTES_MAX = 256 << 10;
const BOOK_BYTES_MAX = 256 << 20;
const FILE_BYTES_MAX = 10_000_000;
/** A name has 255 bytes, and a UTF-16 unit takes three at most. */
export const BOOK_NAME_CHARACTERS_MAX = 85;

/** Why a card was refused, if this type of error is that of a limit. */
export function limitReason(type: string): string | undefined {
  if (type === "tooLarge") return t("contacts.import.tooLarge", { limit: fileSize(CARD_BYTES_MAX) });
  if (type === "tooWide") return t("contacts.import.tooWide", { limit: COLUMNS_MAX });
  if (type === "rateLimit") return t("contacts.import.rateLimit", { limit: CARDS_PER_HOUR_MAX });
  const limit = `${CARDS_MAX.toLocaleString(locale())} / ${fileSize(BOOK_BYTES_MAX)}`;
  return type === "overQuota" ? t("contacts.import.overQuota", { limit }) : undefined;
}

export const fileTooLarge = (): string =>
  t("contacts.import.fileTooLarge", { size: fileSize(FILE_BYTES_MAX), count: CARDS_MAX });
