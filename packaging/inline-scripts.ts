import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import type { Plugin } from "vite";
import { loadScript } from "../main/remote/ssh/script";

export const scriptCall = /loadScript\(\s*new URL\(\s*"([^"]+)",\s*import\.meta\.url,?\s*\),?\s*\)/g;
const styleCall = /readFileSync\(new URL\("([^"]+\.css)", import\.meta\.url\), "utf8"\)/g;

/**
 * Puts the text of each host script and of the reports' stylesheet into the bundle. Vite's `?raw` suffix would do the same, but the tools and the
 * Playwright tests load the sources without Vite.
 */
export const inlineScripts: Plugin = {
  name: "inline-scripts",
  transform: {
    filter: { id: { include: /\.ts$/, exclude: /ssh\/script\.ts$/ }, code: ["loadScript(", '.css", import.meta.url'] },
    handler: (code, id) => {
      const locate = (path: string): URL => new URL(path, pathToFileURL(id));
      return code
        .replace(scriptCall, (_call, path: string) => JSON.stringify(loadScript(locate(path))))
        .replace(styleCall, (_call, path: string) => JSON.stringify(readFileSync(locate(path), "utf8")));
    },
  },
};
