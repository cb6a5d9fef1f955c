#!/usr/bin/env node
// Opens the app from its sources: the window takes a change of the view at once, and the app starts anew when its core or shell changes.
import { spawn } from "node:child_process";
import { electronProgram } from "./electron-runtime.mjs";

// First, because it can add to the environment.
const electron = electronProgram();
const root = process.getuid?.() === 0;
const child = spawn("npx", ["electron-vite", "dev", "--watch", ...process.argv.slice(2)], {
  stdio: "inherit",
  env: { ...process.env, ELECTRON_EXEC_PATH: electron, ...(root && { NO_SANDBOX: "1" }) },
});
child.once("exit", (code) => process.exit(code ?? 1));
