import { readFile } from "node:fs/promises";
import { extname, join, normalize, sep } from "node:path";
import { BrowserWindow, protocol, screen, session, type Input } from "electron";
import { parseOrigin } from "./validate-request";
import { restoreWindowBounds, minWindowSize } from "./window-bounds";
import type { WindowBoundsStore } from "./window-store";

export const appScheme = "app";
export const appOrigin = "app://evenkeel";

/** Registers the app:// URL scheme that serves the renderer's files. Must be called before Electron's `ready` event. */
export function registerAppUrlScheme(): void {
  protocol.registerSchemesAsPrivileged([
    { scheme: appScheme, privileges: { standard: true, secure: true, codeCache: true } },
  ]);
}

/**
 * The renderer's Content Security Policy. Scripts may load only from the app's own files. Styles need `unsafe-inline`
 * because the UI libraries set style attributes.
 */
const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "font-src 'self'",
  "connect-src 'none'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

const contentTypes: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".woff2": "font/woff2",
};

/** The only permission granted to the page: writing text to the clipboard, for the Copy buttons. */
const allowedPermission = "clipboard-sanitized-write";

/** Restricts the session to serving the renderer's files, and denies all permissions except clipboard writes. */
export function restrictRendererSession(rendererDirectory: string): void {
  protocol.handle(appScheme, async (request) => {
    const path = resolveAssetPath(rendererDirectory, request.url);
    const type = path === null ? undefined : contentTypes[extname(path)];
    if (path === null || type === undefined) return new Response(null, { status: 404 });
    try {
      const bytes = await readFile(path);
      return new Response(new Uint8Array(bytes), {
        headers: {
          "content-type": type,
          "content-security-policy": contentSecurityPolicy,
          "x-content-type-options": "nosniff",
        },
      });
    } catch {
      // Treat any read error as "not found".
      return new Response(null, { status: 404 });
    }
  });
  session.defaultSession.setPermissionRequestHandler((_contents, permission, respond) =>
    respond(permission === allowedPermission),
  );
  session.defaultSession.setPermissionCheckHandler((_contents, permission) => permission === allowedPermission);
}

/** Maps an app URL to a file path. Returns null if the path would be outside the directory. */
function resolveAssetPath(directory: string, address: string): string | null {
  if (parseOrigin(address) !== appOrigin) return null;
  const { pathname } = new URL(address);
  let name: string;
  try {
    name = decodeURIComponent(pathname === "/" ? "/index.html" : pathname);
  } catch {
    // Reject a URL with invalid percent-encoding.
    return null;
  }
  const path = normalize(join(directory, name));
  return path.startsWith(directory + sep) && !path.includes("\0") ? path : null;
}

/** Security settings for every window, including hidden ones. */
export const secureWebPreferences = {
  sandbox: true,
  contextIsolation: true,
  nodeIntegration: false,
  webviewTag: false,
  webSecurity: true,
} as const;

/** The delay before reloading a crashed renderer, which prevents a tight crash loop. */
const reloadDelayMs = 500;

const zoomStep = 0.5;
const maxZoomLevel = 4;

/**
 * Returns the zoom level after a zoom shortcut, or null for any other key. Needed because menu accelerators cover
 * neither Ctrl+= nor the numeric keypad.
 */
function getNextZoomLevel(level: number, { type, control, meta, alt, key }: Input): number | null {
  if (type !== "keyDown" || alt || !(control || meta)) return null;
  if (key === "0") return 0;
  if (key === "+" || key === "=") return Math.min(maxZoomLevel, level + zoomStep);
  return key === "-" ? Math.max(-maxZoomLevel, level - zoomStep) : null;
}

/** Creates the app's only window, without showing it. */
export function createWindow(preloadPath: string, store: WindowBoundsStore, origin: string): BrowserWindow {
  const areas = screen.getAllDisplays().map(({ workArea }) => workArea);
  const { isMaximized, ...bounds } = restoreWindowBounds(store.read(), areas);
  const window = new BrowserWindow({
    ...bounds,
    minWidth: minWindowSize.width,
    minHeight: minWindowSize.height,
    show: false,
    autoHideMenuBar: true,
    title: "Evenkeel",
    webPreferences: { ...secureWebPreferences, preload: preloadPath, spellcheck: false },
  });
  const { webContents } = window;
  webContents.setWindowOpenHandler(() => ({ action: "deny" }));
  webContents.on("will-navigate", (event) => event.preventDefault());
  webContents.on("will-redirect", (event) => event.preventDefault());
  webContents.on("will-frame-navigate", (event) => event.preventDefault());
  webContents.on("will-attach-webview", (event) => event.preventDefault());
  webContents.on("before-input-event", (event, input) => {
    const next = getNextZoomLevel(webContents.getZoomLevel(), input);
    if (next === null) return;
    event.preventDefault();
    webContents.setZoomLevel(next);
  });
  // Delay maximising until the window is first shown, because maximize() would also show a window that should start
  // hidden.
  let isMaximizeDue = isMaximized;
  window.once("show", () => {
    if (isMaximizeDue) window.maximize();
    isMaximizeDue = false;
  });
  window.on("close", () => {
    store.write({ ...window.getNormalBounds(), isMaximized: isMaximizeDue || window.isMaximized() });
  });
  const load = (): void => void window.loadURL(`${origin}/index.html`);
  // Reload the page if the renderer process exits. The core keeps running and supplies the state again.
  webContents.on("render-process-gone", () => setTimeout(() => !window.isDestroyed() && load(), reloadDelayMs));
  // Reload the app if the window navigated away from it. Chromium can open about:blank without the will-navigate event
  // that blocks other navigation.
  webContents.on("did-navigate", (_event, url) => !url.startsWith(`${origin}/`) && load());
  load();
  return window;
}
