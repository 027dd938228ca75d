// Where mail programs connect, as the node announces it.
import { request } from "../jmap/transport";

export interface Port {
  protocol: "imap" | "pop3" | "smtp";
  number: number;
  starttls: boolean;
}

export interface Servers {
  host: string;
  /** The preferred port of a protocol comes first. */
  ports: Port[];
  https: string | null;
}

export async function loadServers(): Promise<Servers> {
  const response = await request("/mail/servers.json", {}, { repeatable: true });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return (await response.json()) as Servers;
}

/** A profile needs a server for each direction. */
export const hasProfile = ({ ports }: Servers) =>
  ports.some(({ protocol }) => protocol === "smtp") && ports.some(({ protocol }) => protocol !== "smtp");

export const profileUrl = (address: string) =>
  `/mail/profile.mobileconfig?emailaddress=${encodeURIComponent(address)}`;
