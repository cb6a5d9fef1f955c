// This build and the last release, one as the client of the other's `watch`. It needs the repository's history.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { builtCli } from "../../../../tools/bench/built-cli";
import { discoverCluster, startBuiltWatch } from "../../../../tools/bench/built-watch";
import { ensureEarlierBuild } from "../../../../tools/bench/earlier-build";
import { describeMissingPrerequisite, startEmbeddedCluster } from "../../../../tools/lab/embedded/embedded-cluster";

const release = "714a9ba6c";

describe.skipIf(describeMissingPrerequisite() !== null)("a client and a watch of different versions", () => {
  const ownDirectory = mkdtempSync(join(tmpdir(), "evenkeel-client-"));
  afterAll(() => rmSync(ownDirectory, { recursive: true }));
  let lab, cluster, releasedCli;
  beforeAll(async () => {
    releasedCli = ensureEarlierBuild(release).cliPath;
    lab = await startEmbeddedCluster();
    cluster = { ...(await discoverCluster(lab.sshConfigPath, "keel-1", "postgresql")), name: "orders" };
  });
  afterAll(() => lab?.stop());

  async function runBesideWatch(watchCli, clientCli, listCommands) {
    const watch = await startBuiltWatch("test", lab.sshConfigPath, [cluster], watchCli);
    const dataOf = (line) => (line.includes("--server") ? ownDirectory : watch.directory);
    const run = (line) =>
      new Promise((done) => {
        const args = [clientCli, ...line.split(" "), "--data", dataOf(line), "--ssh-config", lab.sshConfigPath];
        execFile(process.execPath, args, (error, out, err) => done({ code: error?.code ?? 0, text: out + err }));
      });
    try {
      return await Promise.all(listCommands(`--server localhost${watch.directory}`).map(run));
    } finally {
      await watch.stop();
    }
  }

  it("a newer command asks for the upgrade of watch, and leaves its data alone", async () => {
    const [attached, recovery, status] = await runBesideWatch(releasedCli, builtCli, (server) => [
      `status ${server}`,
      "switchover orders keel-2 --yes",
      "status orders",
    ]);
    expect(attached).toEqual({ code: 3, text: expect.stringMatching(/is version 0\.3\.0 .*Upgrade it there/s) });
    const refusal = { code: 3, text: expect.stringContaining("An older Evenkeel") };
    expect([recovery, status]).toEqual([refusal, refusal]);
    expect((await lab.primary())?.name).toBe("keel-1");
  });

  it("an older client gets a message to upgrade", async () => {
    expect(await runBesideWatch(builtCli, releasedCli, (server) => [`status ${server}`])).toEqual([
      { code: 3, text: expect.stringMatching(/Upgrade it on this computer/) },
    ]);
  });
});
