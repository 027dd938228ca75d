// The Spanish catalogue, one file per area. It addresses the user as "tú".
import type { Translation } from "../catalogue.svelte";
import { compose } from "./compose";
import { contacts } from "./contacts";
import { device } from "./device";
import { expiry } from "./expiry";
import { filters } from "./filters";
import { mail } from "./mail";
import { organising } from "./organising";
import { parts } from "./parts";
import { reading } from "./reading";
import { settings } from "./settings";
import { setup } from "./setup";
import { sharing } from "./sharing";
import { spam } from "./spam";
import { transfer } from "./transfer";
import { ui } from "./ui";

export const es: Translation = {
  ...compose,
  ...contacts,
  ...device,
  ...expiry,
  ...filters,
  ...mail,
  ...organising,
  ...parts,
  ...reading,
  ...settings,
  ...setup,
  ...sharing,
  ...spam,
  ...transfer,
  ...ui,
};
