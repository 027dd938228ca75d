// Quotas as text, in powers of 1,024 like on the command line.
import { number, type Schema } from "../kit";
import { t } from "./text";

export const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

export function binarySize(bytes: number): string {
  const power = Math.max(
    0,
    UNITS.findLastIndex((_, index) => bytes >= 1024 ** index),
  );
  return `${number(Math.round((bytes / 1024 ** power) * 10) / 10)} ${UNITS[power]}`;
}

export const messageCount = (count: number) => t("messageCount", { count });

export function quotaText({ bytes, messages }: Pick<Schema["QuotaItem"], "bytes" | "messages">): string {
  return (
    [bytes && binarySize(bytes), messages && messageCount(messages)].filter(Boolean).join(" · ") ||
    t("unlimited")
  );
}
