// The English catalogue, one file per area.

import { compose } from "./compose";
import { contacts } from "./contacts";
import { filters } from "./filters";
import { mail } from "./mail";
import { settings } from "./settings";
import { setup } from "./setup";
import { transfer } from "./transfer";
import { ui } from "./ui";

export const en = { ...ui, ...mail, ...compose, ...contacts, ...settings, ...setup, ...filters, ...transfer };
