// The values of a setting as text.
import type { Schema } from "../kit";
import { t } from "./text";

export const isSwitch = (value: string[]) => ["true", "false"].includes(value.join());

export function valueText(value: string[]): string {
  return isSwitch(value) ? t(value[0] === "true" ? "on" : "off") : value.join(", ") || t("unset");
}

export function overrideText({ node, source, value }: Schema["SettingOverride"]): string {
  return t("override", { node, source: t(source), value: valueText(value) });
}
