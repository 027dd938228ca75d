// The items of a folder's context menu.
import FolderPlus from "@lucide/svelte/icons/folder-plus";
import MailOpen from "@lucide/svelte/icons/mail-open";
import Pencil from "@lucide/svelte/icons/pencil";
import Timer from "@lucide/svelte/icons/timer";
import Trash from "@lucide/svelte/icons/trash";
import Users from "@lucide/svelte/icons/users-round";
import { hasRetention } from "../expiry/retention";
import { t } from "../expiry/text";
import type { Mailbox } from "../jmap/types";
import { markFolderRead } from "../mail/folders";
import { isStandard } from "../mail/mailboxes.svelte";
import type { MenuItem } from "../ui/Menu.svelte";
import { openDialog } from "./dialogs.svelte";

export function folderMenu(mailbox: Mailbox): MenuItem[] {
  const { id, myRights } = mailbox;
  const items: (MenuItem | false)[] = [
    { label: t("folder.markRead"), icon: MailOpen, run: () => markFolderRead(id) },
    myRights.mayCreateChild && {
      label: t("folder.createInside"),
      icon: FolderPlus,
      run: () => openDialog({ kind: "folder", mailbox: null, parentId: id }),
    },
    myRights.mayShare && {
      label: t("sharing.share"),
      icon: Users,
      run: () => openDialog({ kind: "share", mailbox }),
    },
    !isStandard(mailbox) &&
      myRights.mayRename && {
        label: t("folder.edit"),
        icon: Pencil,
        run: () => openDialog({ kind: "folder", mailbox }),
      },
    hasRetention(mailbox) && {
      label: t("expiry.title"),
      icon: Timer,
      run: () => openDialog({ kind: "expiry", mailbox }),
    },
    !isStandard(mailbox) &&
      myRights.mayDelete && {
        label: t("settings.delete"),
        icon: Trash,
        danger: true,
        separated: true,
        run: () => openDialog({ kind: "deleteFolder", mailbox }),
      },
  ];
  return items.filter((item) => typeof item === "object");
}
