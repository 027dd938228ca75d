// Names of roles, and which controls each is offered. The node checks the rights.
import { hasRole, type Schema } from "../kit";
import { addressesIn } from "./input";
import { t } from "./text";

export type RoleChoice = Schema["RoleName"] | "user";
type Account = Pick<Schema["AccountItem"], "role">;

export const roleName = (role?: Schema["Role"] | null) => t(role?.name ?? "user");

export function chosenRole(name: Schema["RoleName"], domains: string): Schema["Role"] {
  return { name, domains: name === "domain-admin" ? addressesIn(domains) : [] };
}

export const isAdmin = () => hasRole("admin");
export const managesDomains = () => hasRole("admin", "domain-admin");
/** Only administrators change an account that has a role. */
export const canManage = ({ role }: Account) => isAdmin() || (!role && managesDomains());
/** Resetting credentials and restoring mail. */
export const canAssist = (account: Account) => canManage(account) || (!account.role && hasRole("help-desk"));
