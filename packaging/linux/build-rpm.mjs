import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";

const scriptSections = { "after-install": "%post", "before-remove": "%preun", "after-remove": "%postun" };
/**
 * The rpmbuild payload setting for each compression type. gzip is used only for test builds, so it uses the fastest
 * level.
 */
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
    // Turn off automatic dependency detection, so that the RPM does not list Electron's private libraries under
    // Provides.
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
    // Do not create /usr/lib/.build-id links. They would conflict with those of any other app built on the same
    // Electron version.
    _build_id_links: "none",
  };
  const defines = Object.entries(macros).flatMap(([name, value]) => ["--define", `${name} ${value}`]);
  // Convert the Debian architecture name that electron-builder passes (amd64) to the RPM name (x86_64).
  const target = `${one("architecture").replace("amd64", "x86_64")}-linux`;
  execFileSync("rpmbuild", ["-bb", "--quiet", "--target", target, "--buildroot", root, ...defines, "evenkeel.spec"], {
    cwd: work,
    stdio: ["ignore", "ignore", "inherit"],
  });
}

/**
 * Lists the package's files in shared system directories such as /usr/bin. They are listed one by one, so that the RPM
 * does not own those directories.
 */
function listSharedFiles(root) {
  return readdirSync(join(root, "usr"), { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => `/${relative(root, join(entry.parentPath, entry.name))}`)
    .filter((path) => !ownDirectories.some((directory) => path.startsWith(`${directory}/`)));
}
