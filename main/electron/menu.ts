import { Menu, type MenuItemConstructorOptions as Item } from "electron";
import type { EventPayload } from "../../contract/ipc/channels";
import type { Language } from "../../contract/i18n/message";
import en from "./menu.en.json";
import zhCN from "./menu.zh-CN.json";

type MenuItemId = EventPayload<"menu:chosen">["item"];

/** Menu labels are kept outside the core's message catalogue, so that the menus work even if the core cannot start. */
const labels: Readonly<Record<Language, typeof en>> = { en, "zh-CN": zhCN };

/**
 * Installs the application menu, without Electron's reload and developer tools items. On macOS, paste does not work
 * without a menu.
 */
export function showMenu(language: Language, choose: (item: MenuItemId) => void): void {
  const menuLabels = labels[language];
  const createRoleItem = (role: keyof typeof en & Item["role"]): Item => ({ role, label: menuLabels[role] });
  /** The renderer handles these shortcuts itself, so the menu displays them without registering them. */
  const createAppItem = (item: MenuItemId, accelerator?: string): Item => ({
    label: menuLabels[item],
    click: () => choose(item),
    ...(accelerator !== undefined && { accelerator, registerAccelerator: false }),
  });
  const separator: Item = { type: "separator" };
  const menus: Item[] = [
    { label: menuLabels.file, submenu: [createAppItem("settings"), separator, createRoleItem("quit")] },
    {
      label: menuLabels.edit,
      submenu: [
        createRoleItem("undo"),
        createRoleItem("redo"),
        separator,
        createRoleItem("cut"),
        createRoleItem("copy"),
        createRoleItem("paste"),
        createRoleItem("selectAll"),
      ],
    },
    {
      label: menuLabels.view,
      submenu: [
        createRoleItem("zoomIn"),
        createRoleItem("zoomOut"),
        createRoleItem("resetZoom"),
        separator,
        createRoleItem("togglefullscreen"),
      ],
    },
    {
      label: menuLabels.go,
      submenu: [
        createAppItem("back", "Alt+Left"),
        createAppItem("forward", "Alt+Right"),
        separator,
        createAppItem("fleet"),
        createAppItem("find", "CmdOrCtrl+K"),
      ],
    },
    { label: menuLabels.help, submenu: [createAppItem("keys")] },
  ];
  Menu.setApplicationMenu(Menu.buildFromTemplate(menus));
}
