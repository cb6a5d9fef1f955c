import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { FuseV1Options, getCurrentFuseWire } from "@electron/fuses";
import { parse, stringify } from "yaml";
import { electronProgram } from "./electron-runtime.mjs";

interface BuilderConfig {
  readonly electronFuses: Readonly<Record<string, boolean>>;
  readonly [key: string]: unknown;
}

/** Maps electron-builder's fuse names to Electron's fuse options. */
const fuses: Readonly<Record<string, FuseV1Options>> = {
  runAsNode: FuseV1Options.RunAsNode,
  enableCookieEncryption: FuseV1Options.EnableCookieEncryption,
  enableNodeOptionsEnvironmentVariable: FuseV1Options.EnableNodeOptionsEnvironmentVariable,
  enableNodeCliInspectArguments: FuseV1Options.EnableNodeCliInspectArguments,
  enableEmbeddedAsarIntegrityValidation: FuseV1Options.EnableEmbeddedAsarIntegrityValidation,
  onlyLoadAppFromAsar: FuseV1Options.OnlyLoadAppFromAsar,
  loadBrowserProcessSpecificV8Snapshot: FuseV1Options.LoadBrowserProcessSpecificV8Snapshot,
  grantFileProtocolExtraPrivileges: FuseV1Options.GrantFileProtocolExtraPrivileges,
};

/** An enabled fuse is stored in the binary as the character "1". */
const fuseEnabledByte = 0x31;

/**
 * Reads the fuses of an Electron binary, keyed by electron-builder's names. Fuses that this Electron version lacks are
 * omitted.
 */
export async function readElectronFuses(program: string): Promise<Readonly<Record<string, boolean>>> {
  const wire = await getCurrentFuseWire(program);
  return Object.fromEntries(
    Object.entries(fuses).flatMap(([name, place]) => {
      const state = wire[place];
      return state === undefined ? [] : [[name, (state as number) === fuseEnabledByte]];
    }),
  );
}

/** Reads the project's electron-builder.yml. */
export function readBuilderConfig(): BuilderConfig {
  return parse(readFileSync("electron-builder.yml", "utf8")) as BuilderConfig;
}

/** Returns the paths of the packages. */
export async function packageForTest(directory: string): Promise<{ readonly deb: string; readonly rpm: string }> {
  const output = await runBuilder(directory, ["deb", "rpm"]);
  return { deb: findPackage(output, ".deb"), rpm: findPackage(output, ".rpm") };
}

/** Returns the directory that the packages install as /opt/Evenkeel, without the time that compressing it takes. */
export async function packageDirectoryForTest(directory: string): Promise<string> {
  return findPackage(await runBuilder(directory, ["dir"]), "-unpacked");
}

/**
 * Packages the built app according to electron-builder.yml, but into a test directory and with the locally available
 * Electron. Returns the output directory.
 */
async function runBuilder(directory: string, targets: readonly string[]): Promise<string> {
  const output = join(directory, "packages");
  const program = electronProgram();
  const declared = readBuilderConfig();
  const known = Object.keys(await readElectronFuses(program));
  const configuration = {
    ...declared,
    directories: { ...(declared["directories"] as object), output },
    electronVersion: readFileSync(join(dirname(program), "version"), "utf8").trim(),
    electronDist: dirname(program),
    electronFuses: Object.fromEntries(Object.entries(declared.electronFuses).filter(([name]) => known.includes(name))),
    deb: { ...(declared["deb"] as object), compression: "gz" },
    rpm: { ...(declared["rpm"] as object), compression: "gzip" },
  };
  const path = join(directory, "electron-builder.yml");
  writeFileSync(path, stringify(configuration));
  execFileSync("npx", ["electron-builder", "--linux", ...targets, "--config", path], {
    stdio: ["ignore", "ignore", "inherit"],
    env: { ...process.env, CUSTOM_FPM_PATH: resolve("packaging/linux/fpm-substitute.mjs") },
  });
  return output;
}

function findPackage(directory: string, suffix: string): string {
  const [first, ...others] = readdirSync(directory).filter((name) => name.endsWith(suffix));
  if (first === undefined || others.length > 0) throw new Error(`Expected one *${suffix} in ${directory}.`);
  return join(directory, first);
}
