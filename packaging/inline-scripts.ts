import { pathToFileURL } from "node:url";
import type { Plugin } from "vite";
import { loadScript } from "../main/ssh/script";

export const scriptCall = /loadScript\(\s*new URL\(\s*"([^"]+)",\s*import\.meta\.url,?\s*\),?\s*\)/g;

/**
 * Puts the text of each host script into the bundle. Vite's `?raw` suffix would do the same, but the tools and the
 * Playwright tests load the sources without Vite.
 */
export const inlineScripts: Plugin = {
  name: "inline-scripts",
  transform: {
    filter: { id: { include: /\.ts$/, exclude: /ssh\/script\.ts$/ }, code: "loadScript(" },
    handler: (code, id) =>
      code.replace(scriptCall, (_call, path: string) => JSON.stringify(loadScript(new URL(path, pathToFileURL(id))))),
  },
};
