import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterAll } from "vitest";
import { readHostsFromFile } from "../../../main/fleet/import/read-hosts";

const root = mkdtempSync(join(tmpdir(), "evenkeel-lists-"));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes files into a new directory and imports `path` from it. Each host becomes `name=user@host:port[groups]`. */
export async function read(files, { path = Object.keys(files)[0], ...choices } = {}) {
  const directory = mkdtempSync(join(root, "case-"));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  const own = {
    path: relative(".", join(directory, "config")),
    read: () => Promise.resolve({ hosts: [{ alias: "a" }], refused: [] }),
  };
  const { format, encoding, found } = await readHostsFromFile(join(directory, path), choices, own);
  const hosts = found.hosts.map(
    ({ name, login: { user, host, port, jump }, groups }) =>
      `${name}=${user ? `${user}@` : ""}${host}${port ? `:${port}` : ""}${jump ? ` via ${jump}` : ""}${groups.length > 0 ? `[${groups}]` : ""}`,
  );
  const list = (problems) => problems.map(({ what }) => what.code.replace("import/", ""));
  return { format, encoding, hosts, errors: list(found.unreadable), notes: list(found.notTaken), found };
}
