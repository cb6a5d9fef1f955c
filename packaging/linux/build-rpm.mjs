import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";

const scriptSections = { "after-install": "%post", "before-remove": "%preun", "after-remove": "%postun" };
/** gzip is used only for test builds, so it uses the fastest compression level. */
const payloads = { xzmt: "w6T0.xzdio", gzip: "w1.gzdio" };
const ownDirectories = ["/opt/Evenkeel", "/usr/share/doc/evenkeel"];

/** Builds an .rpm from the files under `root`. `options` holds fpm's options, each as a list of values. */
export function buildRpm(root, options) {
  const one = (name) => options[name]?.[0] ?? "";
  const payload = payloads[one("rpm-compression")];
  if (payload === undefined) throw new Error(`Unknown compression: ${one("rpm-compression")}`);
  const spec = [
    `Name: ${one("name")}`,
    `Version: ${one("version")}`,
    `Release: ${one("iteration") || "1"}`,
    `Summary: ${one("rpm-summary")}`,
    `License: ${one("license")}`,
    `URL: ${one("url")}`,
    `Packager: ${one("maintainer")}`,
    // Otherwise the package would offer Electron's private libraries to the whole system.
    "AutoReqProv: no",
    ...(options.d ?? []).map((name) => `Requires: ${name}`),
    ...["%description", one("description")],
    ...Object.entries(scriptSections).flatMap(([option, section]) => [section, readFileSync(one(option), "utf8")]),
    ...["%files", "%defattr(-,root,root,-)", ...ownDirectories, ...listSharedFiles(root)],
  ];
  const work = dirname(root);
  writeFileSync(join(work, "evenkeel.spec"), `${spec.join("\n")}\n`);
  const macros = {
    _topdir: work,
    _dbpath: join(work, "database"),
    _rpmdir: dirname(one("package")),
    _rpmfilename: basename(one("package")),
    _binary_payload: payload,
    // Every Electron app of one version has the same build IDs, so their links would conflict.
    _build_id_links: "none",
  };
  const defines = Object.entries(macros).flatMap(([name, value]) => ["--define", `${name} ${value}`]);
  // electron-builder uses Debian's name for this architecture.
  const target = `${one("architecture").replace("amd64", "x86_64")}-linux`;
  execFileSync("rpmbuild", ["-bb", "--quiet", "--target", target, "--buildroot", root, ...defines, "evenkeel.spec"], {
    cwd: work,
    stdio: ["ignore", "ignore", "inherit"],
  });
}

/** Lists the files in directories that belong to other packages. */
function listSharedFiles(root) {
  return readdirSync(join(root, "usr"), { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => `/${relative(root, join(entry.parentPath, entry.name))}`)
    .filter((path) => !ownDirectories.some((directory) => path.startsWith(`${directory}/`)));
}
