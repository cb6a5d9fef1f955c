// Adds the files that a .deb or .rpm installs under /usr (systemd unit, man page, shell completions and links) to the
// staging directory. Usage: `tsx write-system-files.ts ROOT deb|rpm`.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { commandRegistry } from "../../main/app/cli/registry";
import { commonMessages } from "../../main/common-messages";
import { version } from "../../package.json";
import { buildManPage } from "./man-page";

const [root = "", format] = process.argv.slice(2);
const app = "/opt/Evenkeel";

// The zsh completion file. zsh runs it on the first completion, when it only defines the completion function, so the
// last line also calls that function.
const zshCompletion = `#compdef evenkeel\n${readCompletion("zsh")}_bash_complete -F _evenkeel\n`;
const files = {
  "lib/systemd/system/evenkeel-watch.service": readFileSync("packaging/evenkeel-watch.service"),
  "share/man/man1/evenkeel.1.gz": gzipSync(buildManPage(commandRegistry, commonMessages.en, version)),
  "share/bash-completion/completions/evenkeel": readCompletion("bash"),
  "share/fish/vendor_completions.d/evenkeel.fish": readCompletion("fish"),
  [`share/zsh/${format === "deb" ? "vendor-completions" : "site-functions"}/_evenkeel`]: zshCompletion,
  "share/doc/evenkeel/copyright": readFileSync("LICENSE"),
};
const links = {
  "bin/evenkeel": "resources/bin/evenkeel",
  "share/doc/evenkeel/THIRD-PARTY-NOTICES.md": "resources/THIRD-PARTY-NOTICES.md",
  "share/doc/evenkeel/LICENSE.electron.txt": "LICENSE.electron.txt",
  "share/doc/evenkeel/LICENSES.chromium.html": "LICENSES.chromium.html",
};
for (const [path, content] of Object.entries(files)) writeFileSync(preparePath(path), content);
// The links are relative, so that an extracted package works in any directory.
for (const [path, target] of Object.entries(links))
  symlinkSync(`${"../".repeat(path.split("/").length)}${app.slice(1)}/${target}`, preparePath(path));

function readCompletion(shell: string): string {
  return execFileSync(process.execPath, ["out/main/cli.cjs", "completion", shell], { encoding: "utf8" });
}

function preparePath(pathUnderUsr: string): string {
  const path = join(root, "usr", pathUnderUsr);
  mkdirSync(dirname(path), { recursive: true });
  return path;
}
