import { resolve } from "node:path";
import react from "@vitejs/plugin-react";
import { defineConfig } from "electron-vite";
import type { Plugin } from "vite";
import { completeLicences, license } from "./packaging/complete-licences";
import { inlineScripts } from "./packaging/inline-scripts";
import { readCommit } from "./packaging/read-commit";

/**
 * Keeps ssh2's optional native modules out of the bundle. ssh2 works without them, and the bundler cannot include them
 * or the code that loads them.
 */
const withoutNativeHelpers: Plugin = {
  name: "without-native-helpers",
  enforce: "pre",
  resolveId: (id) => (id.endsWith(".node") || id === "cpu-features" || id === "pg-native" ? "\0absent" : undefined),
  load: (id) => (id === "\0absent" ? 'throw new Error("not part of this bundle"); export default null' : undefined),
};

/** The bundles must also run in the substitute Electron, which the tests use. */
const node = "node20";
const chrome = "chrome130";

function bundle(inputs: Readonly<Record<string, string>>, directory: string): object {
  return {
    target: node,
    externalizeDeps: false,
    license,
    outDir: `out/${directory}`,
    rolldownOptions: {
      // The only native module. It is not bundled, because it loads its binary from its own directory.
      external: ["@photostructure/sqlite"],
      input: inputs,
      // Older Electron versions can load files from the app archive with require() but not with import().
      output: {
        format: "cjs",
        dynamicImportInCjs: false,
        comments: { legal: true, annotation: false, jsdoc: false },
        entryFileNames: "[name].cjs",
        // The hash keeps a process that starts during an upgrade from loading a chunk of the other version.
        chunkFileNames: "[name]-[hash].cjs",
      },
    },
  };
}

export default defineConfig({
  main: {
    // Without NODE_ENV, reports would be rendered with the slow development build of React.
    define: { EVENKEEL_COMMIT: JSON.stringify(readCommit()), "process.env.NODE_ENV": '"production"' },
    plugins: [withoutNativeHelpers, inlineScripts, completeLicences],
    build: bundle(
      {
        index: resolve("main/app/electron/index.ts"),
        "core-process": resolve("main/app/core/process.ts"),
        cli: resolve("main/app/cli/index.ts"),
      },
      "main",
    ),
  },
  preload: { plugins: [completeLicences], build: bundle({ index: resolve("preload/index.ts") }, "preload") },
  renderer: {
    root: "renderer",
    plugins: [react(), completeLicences],
    build: {
      target: chrome,
      minify: "oxc",
      license,
      // Corresponds to the size budget of the first page: 400 KB after gzip.
      chunkSizeWarningLimit: 1_300,
      outDir: "out/renderer",
      rolldownOptions: {
        input: resolve("renderer/index.html"),
        // Each file costs a round trip to the Electron main process, which is busy at startup, so the first page is a
        // single chunk.
        output: { codeSplitting: { groups: [{ name: "first-page", tags: ["$initial"] }] } },
      },
    },
  },
});
