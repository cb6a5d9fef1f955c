import type { MenuItemConstructorOptions as Item } from "electron";
import type { EventPayload } from "../../../contract/ipc/channels";
import type { LabelCode, Translate } from "./labels";

type MenuItemId = EventPayload<"menu:chosen">["item"];

export interface MenuActions {
  readonly choose: (item: MenuItemId) => void;
  readonly showAbout: () => void;
  readonly quit: () => void;
}

const separator: Item = { type: "separator" };

/** Builds the application menu in the platform's usual layout, without Electron's reload and developer tools items. */
export function buildMenu(platform: NodeJS.Platform, t: Translate, actions: MenuActions): Item[] {
  const isMac = platform === "darwin";
  const createRoleItems = (...roles: (LabelCode & NonNullable<Item["role"]>)[]): Item[] =>
    roles.map((role) => ({ role, label: t(role) }));
  /**
   * Creates a menu item that displays its keyboard shortcut without registering it, because the renderer handles the
   * shortcut itself.
   */
  const createAppItem = (item: MenuItemId, accelerator?: string): Item => ({
    label: t(item),
    click: () => actions.choose(item),
    ...(accelerator !== undefined && { accelerator, registerAccelerator: false }),
  });
  const about: Item = { label: t("about"), click: actions.showAbout };
  const settings = createAppItem("settings", "CmdOrCtrl+,");
  // Use a custom Quit item, because Electron's `quit` role would not ask for confirmation during a recovery.
  const quit: Item = { label: t("quit"), accelerator: "CmdOrCtrl+Q", click: actions.quit };
  const edit: Item = {
    label: t("edit"),
    submenu: [...createRoleItems("undo", "redo"), separator, ...createRoleItems("cut", "copy", "paste", "selectAll")],
  };
  const view: Item = {
    label: t("view"),
    submenu: [...createRoleItems("zoomIn", "zoomOut", "resetZoom"), separator, ...createRoleItems("togglefullscreen")],
  };
  const go: Item = {
    label: t("go"),
    submenu: [
      createAppItem("back", isMac ? "Cmd+[" : "Alt+Left"),
      createAppItem("forward", isMac ? "Cmd+]" : "Alt+Right"),
      separator,
      createAppItem("fleet"),
      createAppItem("find", "CmdOrCtrl+K"),
    ],
  };
  if (!isMac)
    return [
      { label: t("file"), submenu: [settings, separator, quit] },
      edit,
      view,
      go,
      { label: t("help"), submenu: [createAppItem("keys"), separator, about] },
    ];
  const system = [...createRoleItems("services"), separator, ...createRoleItems("hide", "hideOthers", "unhide")];
  return [
    { label: "Evenkeel", submenu: [about, separator, settings, separator, ...system, separator, quit] },
    { label: t("file"), submenu: createRoleItems("close") },
    edit,
    view,
    go,
    {
      role: "window",
      label: t("window"),
      submenu: [...createRoleItems("minimize", "zoom"), separator, ...createRoleItems("front")],
    },
    { role: "help", label: t("help"), submenu: [createAppItem("keys")] },
  ];
}
