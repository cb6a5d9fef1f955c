import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { onTestFinished, vi } from "vitest";
import { runCommand } from "../../../../main/app/cli/command";
import { createCore } from "../../../../main/app/core/core";
import { buildHashChainedLine, initialChainDigest } from "../../../../main/base/files/hash-chain";
import { migrateDataDirectory } from "../../../../main/base/migrations";
import { unavailableKeyStorage } from "../../../../main/base/store/secrets";
import { readRecord, writeRecord } from "../../../../tools/lab/saved-state";
import "../../../../tools/setup/all-engines";

/** A format, followed by a commit if a later release stored more in the same format. */
type Release = number | string;

/** The releases that stored their state in JSON files, which are migrated to SQLite. */
export const jsonReleases: readonly Release[] = [1, 2, 3, "3-9f25ed58", "3-e70f0a1d", "3-e4b0ebf6"];

export const releases: readonly Release[] = [...jsonReleases, 4];

const fixtureFile = (format: Release, ...names: string[]) =>
  join(import.meta.dirname, "../../../fixtures", `format-${format}`, ...names);

/** Lists the data directories of a fixture. */
export function listParts(format: Release): string[] {
  return readdirSync(fixtureFile(format)).filter((name) => statSync(fixtureFile(format, name)).isDirectory());
}

/** Returns the output that the released build printed when the fixture was recorded. */
export function readReleased(format: Release) {
  return JSON.parse(readFileSync(fixtureFile(format, "released.json"), "utf8"));
}

/** Each message code of a released build, with its parameter names. */
export function readReleasedCodes(format: Release): [string, string[]][] {
  const text = gunzipSync(readFileSync(fixtureFile(format, "message-codes.txt.gz"))).toString();
  return text
    .trimEnd()
    .split("\n")
    .map((line) => line.split(" "))
    .map(([code, ...parameters]) => [code!, parameters]);
}

/** Unpacks a fixture for one test. The clock is set to just after the recording, and every host is a closed port on loopback. */
export function openFixture(format: Release, part = "data") {
  const work = mkdtempSync(join(tmpdir(), "evenkeel-upgrade-"));
  const data = join(work, "data");
  const sshConfigPath = join(work, "ssh_config");
  for (const name of readdirSync(fixtureFile(format, part), { recursive: true, encoding: "utf8" })) {
    if (!name.endsWith(".gz")) continue;
    const path = join(data, name.slice(0, -".gz".length));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, gunzipSync(readFileSync(fixtureFile(format, part, name))));
  }
  writeFileSync(sshConfigPath, "Host *\n  HostName 127.0.0.1\n  Port 9\n  IdentityAgent none\n", { mode: 0o600 });
  const shiftMs = Number(readReleased(format).recordedAt) + 60_000 - Date.now();
  const realNow = Date.now;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => realNow() + shiftMs);
  const cores: ReturnType<typeof createCore>[] = [];
  onTestFinished(async () => {
    await Promise.all(cores.map((core) => core.close()));
    clock.mockRestore();
    rmSync(work, { recursive: true, force: true });
  });

  const read = (name: string) => readFileSync(join(data, name), "utf8");
  const write = (name: string, text: string) => writeFileSync(join(data, name), text);
  return {
    work,
    data,
    read,
    write,
    readJson: (name: string) => JSON.parse(read(name)),
    /** Returns the clusters as the release stored them. Call it before the directory is opened. */
    readInventory: () =>
      jsonReleases.includes(format) ? JSON.parse(read("inventory.json")) : readRecord(data, "inventory"),
    editJson(name: string, edit) {
      const value = JSON.parse(read(name));
      edit(value);
      write(name, JSON.stringify(value));
    },
    /** These two are for a directory that a command or a core has opened, and thus migrated. */
    readRecord: (kind: string, key?: string) => readRecord(data, kind, key),
    editRecord(kind: string, edit) {
      const value = readRecord(data, kind);
      edit(value);
      writeRecord(data, kind, value);
    },
    readLog: (name: string) =>
      read(name)
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line.slice(65))),
    /** Appends a line with a correct digest, as another version would. */
    appendLine(name: string, content: object) {
      const text = readdirSync(data).includes(name) ? read(name) : "";
      const head = text.trimEnd().split("\n").at(-1)?.slice(0, 64) || initialChainDigest;
      write(name, text + buildHashChainedLine(head, content).line.toString());
    },
    /** The digest of every file by its path. */
    digests: () =>
      Object.fromEntries(
        readdirSync(data, { recursive: true, encoding: "utf8" }).map((name) => {
          const path = join(data, name);
          return [name, statSync(path).isFile() ? createHash("sha256").update(readFileSync(path)).digest("hex") : "/"];
        }),
      ),
    async evenkeel(...argv: string[]) {
      const [out, err]: [string[], string[]] = [[], []];
      const code = await runCommand([...argv, "--data", data, "--ssh-config", sshConfigPath], {
        version: "1.2.3",
        defaultDirectory: work,
        out: (line) => void out.push(line),
        err: (line) => void err.push(line),
      });
      return { code, out: out.join("\n"), err: err.join("\n") };
    },
    /** Opens the core as the app does, but without polling. */
    async openCore() {
      await migrateDataDirectory(data);
      const core = createCore({
        userDataDirectory: data,
        version: "1.2.3",
        electron: "none",
        shell: {
          keyStorage: unavailableKeyStorage,
          chooseSavePath: () => Promise.resolve(null),
          chooseOpenPath: () => Promise.resolve(null),
          printPdf: null,
        },
        sshConfigPath,
        interactive: false,
        watch: false,
        mayRecover: true,
      });
      cores.push(core);
      const ask = async (name, argument?) => {
        const reply = await core.handle(name, argument);
        if (!reply.ok) throw new Error(reply.sentence.code);
        return reply.value;
      };
      return { ask };
    },
  };
}
