// Provides Electron's libraries, Xvfb and OpenSSH from unpacked packages, for users who cannot install them.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { isUnpacked, listLibraryDirectories, unpackPackages } from "./debian.mjs";

const directory = resolve(import.meta.dirname, "../../.cache/debian-tools");

export function unpackTools(names) {
  if (isUnpacked(directory, names)) return;
  unpackPackages(directory, names, {
    adjust: () => {
      relocateXvfb();
      writeFontConfiguration();
    },
  });
}

/** The unpacked copy of a system path such as /usr/sbin/sshd, or null if there is none. */
export function findUnpacked(path) {
  return isUnpacked(directory, []) && existsSync(join(directory, path)) ? join(directory, path) : null;
}

/** Lets this process and its children find the unpacked programs, libraries and fonts. Does nothing if there are none. */
export function useUnpackedTools() {
  if (!isUnpacked(directory, [])) return;
  appendPaths("PATH", [join(directory, "usr/bin"), join(directory, "bin")]);
  appendPaths("LD_LIBRARY_PATH", listLibraryDirectories(directory));
  process.env.FONTCONFIG_FILE ??= join(directory, "fonts.conf");
}

function appendPaths(variable, paths) {
  const current = (process.env[variable] ?? "").split(delimiter).filter((path) => path !== "");
  process.env[variable] = [...new Set([...current, ...paths])].join(delimiter);
}

/** Xvfb runs /usr/bin/xkbcomp and has no option for another path. This replaces the directory with ".", padded to the same length. */
function relocateXvfb() {
  const xvfb = join(directory, "usr/bin/Xvfb");
  if (!existsSync(xvfb) || !existsSync(join(directory, "usr/bin/xkbcomp"))) return;
  const program = readFileSync(xvfb);
  const offset = program.indexOf("\0/usr/bin\0");
  if (offset < 0) throw new Error(`${xvfb} does not name the directory of xkbcomp where it is expected`);
  program.write("././././", offset + 1);
  writeFileSync(xvfb, program);
}

function writeFontConfiguration() {
  const path = directory.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  writeFileSync(
    join(directory, "fonts.conf"),
    `<fontconfig>
  <include ignore_missing="yes">/etc/fonts/fonts.conf</include>
  <dir>${path}/usr/share/fonts</dir>
  <cachedir>${path}/font-cache</cachedir>
</fontconfig>
`,
  );
}
