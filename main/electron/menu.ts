import { Menu, type MenuItemConstructorOptions as Item } from "electron";
import type { EventPayload } from "../../contract/ipc/channels";
import type { Language } from "../../contract/i18n/message";
import en from "./menu.en.json";
import zhCN from "./menu.zh-CN.json";

type Chosen = EventPayload<"menu:chosen">["item"];

/** Menu labels are kept outside the core's message catalogue, so that the menus work even if the core cannot start. */
const labels: Readonly<Record<Language, typeof en>> = { en, "zh-CN": zhCN };

/**
 * Installs the application menu, without Electron's reload and developer tools items. On macOS, paste does not work
 * without a menu.
 */
export function showMenu(language: Language, choose: (item: Chosen) => void): void {
  const words = labels[language];
  const usual = (role: keyof typeof en & Item["role"]): Item => ({ role, label: words[role] });
  /** The renderer handles these shortcuts itself, so the menu displays them without registering them. */
  const own = (item: Chosen, accelerator?: string): Item => ({
    label: words[item],
    click: () => choose(item),
    ...(accelerator !== undefined && { accelerator, registerAccelerator: false }),
  });
  const line: Item = { type: "separator" };
  const menus: Item[] = [
    { label: words.file, submenu: [own("settings"), line, usual("quit")] },
    {
      label: words.edit,
      submenu: [usual("undo"), usual("redo"), line, usual("cut"), usual("copy"), usual("paste"), usual("selectAll")],
    },
    {
      label: words.view,
      submenu: [usual("zoomIn"), usual("zoomOut"), usual("resetZoom"), line, usual("togglefullscreen")],
    },
    {
      label: words.go,
      submenu: [own("back", "Alt+Left"), own("forward", "Alt+Right"), line, own("fleet"), own("find", "CmdOrCtrl+K")],
    },
    { label: words.help, submenu: [own("keys")] },
  ];
  Menu.setApplicationMenu(Menu.buildFromTemplate(menus));
}
