#!/usr/bin/env node
// Replaces fpm when electron-builder builds a .deb or an .rpm (CUSTOM_FPM_PATH). It accepts the same arguments and uses
// the distribution's dpkg-deb or rpmbuild. This avoids downloading fpm, so tests and releases use the same tools.
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buildDeb } from "./build-deb.mjs";
import { buildRpm } from "./build-rpm.mjs";

/** Options that take no value, and options that may be repeated. */
const flags = new Set(["force", "debug"]);
const repeated = new Set(["d", "deb-recommends"]);
const builders = { deb: buildDeb, rpm: buildRpm };

const { options, mappings } = readArguments(process.argv.slice(2));
const [format] = options.t;
if (!Object.hasOwn(builders, format)) throw new Error(`Only deb and rpm packages can be built, not ${format}.`);
const work = mkdtempSync(join(tmpdir(), "evenkeel-package-"));
try {
  const root = join(work, "root");
  for (const { from, to } of mappings) copyInto(from, join(root, to));
  execFileSync(process.execPath, ["--import", "tsx", "packaging/linux/write-system-files.ts", root, format], {
    stdio: "inherit",
  });
  execFileSync("chmod", ["-R", "u+rwX,go+rX,go-w", root]);
  builders[format](root, options);
} finally {
  rmSync(work, { recursive: true, force: true });
}

/**
 * Parses the arguments into lists of values by option name. An argument without a dash is a `<source>=<path in the
 * package>` mapping.
 */
function readArguments(words) {
  const options = {};
  const mappings = [];
  for (let at = 0; at < words.length; at += 1) {
    const option = /^--?([a-z][a-z-]*)$/.exec(words[at]);
    if (option === null) {
      const split = words[at].lastIndexOf("=");
      mappings.push({ from: words[at].slice(0, split), to: words[at].slice(split + 1) });
    } else if (!flags.has(option[1])) {
      at += 1;
      options[option[1]] = repeated.has(option[1]) ? [...(options[option[1]] ?? []), words[at]] : [words[at]];
    }
  }
  return { options, mappings };
}

function copyInto(from, to) {
  mkdirSync(from.endsWith("/") ? to : dirname(to), { recursive: true });
  if (from.endsWith("/")) execFileSync("cp", ["-a", "--no-preserve=ownership", `${from}.`, to]);
  else copyFileSync(from, to);
}
