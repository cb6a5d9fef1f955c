import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const maintainerScripts = { "after-install": "postinst", "before-remove": "prerm", "after-remove": "postrm" };
/** The dpkg-deb arguments for each compression type. gz is used only for test builds, so it uses the fastest level. */
const compressions = { xz: ["-Zxz"], gz: ["-Zgzip", "-z1"] };

/** Builds a .deb from the files under `root`. `options` holds fpm's options, each as a list of values. */
export function buildDeb(root, options) {
  const one = (name) => options[name]?.[0] ?? "";
  const compression = compressions[one("deb-compression")];
  if (compression === undefined) throw new Error(`Unknown compression: ${one("deb-compression")}`);
  const [summary = one("name"), ...rest] = one("description")
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");
  const fields = {
    Package: one("name"),
    Version: one("version"),
    Architecture: one("architecture"),
    Maintainer: one("maintainer"),
    "Installed-Size": execFileSync("du", ["-sk", "--apparent-size", root], { encoding: "utf8" }).split("\t")[0],
    Depends: (options.d ?? []).join(", "),
    Recommends: (options["deb-recommends"] ?? []).join(", "),
    Section: one("category"),
    Priority: one("deb-priority"),
    Homepage: one("url"),
    Description: [summary, ...rest.map((line) => ` ${line}`)].join("\n"),
  };
  const directory = join(root, "DEBIAN");
  mkdirSync(directory);
  chmodSync(directory, 0o755);
  const lines = Object.entries(fields).filter(([, value]) => value !== "");
  writeFileSync(join(directory, "control"), lines.map(([name, value]) => `${name}: ${value}\n`).join(""));
  for (const [option, file] of Object.entries(maintainerScripts)) {
    copyFileSync(one(option), join(directory, file));
    chmodSync(join(directory, file), 0o755);
  }
  execFileSync("dpkg-deb", ["--root-owner-group", ...compression, "--build", root, one("package")], {
    stdio: ["ignore", "ignore", "inherit"],
  });
}
