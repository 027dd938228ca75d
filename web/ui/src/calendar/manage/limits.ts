// The node's limits for calendars (docs/reference/limits.md), which JMAP does not announce.

/** A name has 255 bytes, and a UTF-16 unit takes three at most. */
export const NAME_CHARACTERS_MAX = 85;
export const FILE_BYTES_MAX = 16 << 20;
