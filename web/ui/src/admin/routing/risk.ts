// A change of routes that would end mail is refused until it is confirmed.
import type { ApiError } from "../kit";

export interface Risk {
  reason: string;
  confirmed: boolean;
}

/** Throws any other error again. */
export function riskOf(error: unknown): Risk {
  const { code, message, remedy } = error as ApiError;
  if (code !== "ends-queued-mail" && code !== "ends-archive") throw error;
  return { reason: message.replace(`; ${remedy}`, ""), confirmed: false };
}
