import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Cluster, Node } from "../../../contract/model/inventory";
import type { HostHealthAndMetrics } from "../../../contract/model/health";
import { runCommand } from "../../../main/app/cli/command";
import { systemClock } from "../../../main/base/clock";
import { openJournal } from "../../../main/recovery/runner/journal/journal";
import { findFreePort } from "../../../tools/lab/free-port";
import { createRunnerHarness } from "../../unit/recovery/runner/runner-harness";
import { isSshdMissing, createSshFixture, type SshFixture } from "./real-node";
import { openTestCore, type TestCore } from "../core/open-core";
import { readRecord, writeRecord } from "../../../tools/lab/saved-state";

describe.skipIf(isSshdMissing)("the login of a saved host", () => {
  let ssh: SshFixture;
  let core: TestCore;
  let rightPort: number;
  let wrongPort: number;

  beforeAll(async () => {
    ssh = createSshFixture();
    wrongPort = await findFreePort(["127.0.0.1"]);
    writeFileSync(
      join(ssh.directory, "config"),
      `Host *
  IdentityFile ${ssh.key}
  UserKnownHostsFile ${join(ssh.directory, "known_hosts")}
  StrictHostKeyChecking accept-new
Host db1 db2
  HostName 127.0.0.1
  Port ${wrongPort}
`,
    );
    core = openTestCore(join(ssh.directory, "config"));
    rightPort = (await ssh.sshd()).port;
    writeRecord(core.directory, "inventory", clusters);
    await core.ask("fleet:read", undefined);
  });
  afterAll(async () => {
    await core.close();
    await ssh.close();
  });

  const cluster = (clusterId: string, nodes: readonly string[]): Cluster => ({
    clusterId,
    name: `orders-${clusterId}`,
    engine: "postgresql",
    nodes: nodes.map((node) => ({ node, login: { host: node, jump: "none" } })),
    members: nodes.map((node) => ({
      member: node,
      node,
      settings: { port: 5432, host: "127.0.0.1", dataDirectory: "/data", binDirectory: "/bin" },
    })),
    addedAt: 0,
  });
  const clusters = [cluster("1", ["db1", "db2"]), cluster("2", ["db1"])];
  const kept = (): readonly (readonly Node[])[] =>
    (readRecord(core.directory, "inventory") as Cluster[]).map(({ nodes }) => nodes);
  const seen = async (clusterId: string, name: string): Promise<HostHealthAndMetrics | undefined> =>
    (await core.read(clusterId)).nodes.find(({ node }) => node === name);
  const evenkeel = async (data: string, ...argv: readonly string[]): Promise<readonly [number, readonly string[]]> => {
    const lines: string[] = [];
    const print = (line: string): void => void lines.push(line);
    const words = [...argv, "--data", data, "--ssh-config", join(ssh.directory, "config")];
    return [await runCommand(words, { version: "0", defaultDirectory: data, out: print, err: print }), lines];
  };

  it("can be changed for one host or all hosts, applies to every cluster, and is used to reconnect", async () => {
    expect((await seen("1", "db1"))?.reachability.state).toBe("unreachable");
    const change = { port: rightPort, transport: "system" } as const;
    await core.ask("logins:change", { clusterId: "1", nodes: ["db1"], change });
    const changed = { host: "db1", jump: "none", port: rightPort, transport: "system" };
    expect(kept()).toEqual([
      [
        { node: "db1", login: changed },
        { node: "db2", login: { host: "db2", jump: "none" } },
      ],
      [{ node: "db1", login: changed }],
    ]);
    const now = await seen("2", "db1");
    expect([now?.reachability.state, now?.transport?.how.code]).toEqual(["reachable", "ssh/transport.system-by-hand"]);
    expect((await seen("1", "db2"))?.reachability.state).toBe("unreachable");
    await core.ask("logins:change", {
      clusterId: "1",
      nodes: ["db1", "db2"],
      change: { port: null, transport: "auto" },
    });
    expect(kept()[0]?.map(({ login }) => login)).toEqual(["db1", "db2"].map((host) => ({ host, jump: "none" })));
    expect((await seen("1", "db1"))?.reachability.state).toBe("unreachable");
  });

  it("can be changed from the command line, and a running app picks it up without a restart", async () => {
    const port = String(rightPort);
    const set = await evenkeel(core.directory, "login", "orders-1", "db2", "--port", port, "--transport", "builtin");
    expect(set).toEqual([0, ["db1\tdb1\t-\t-\tauto", `db2\tdb2\t-\t${port}\tbuiltin`]]);
    const now = await seen("1", "db2");
    expect([now?.reachability.state, now?.transport?.how.code]).toEqual([
      "reachable",
      "ssh/transport.built-in-by-hand",
    ]);
    const all = await evenkeel(core.directory, "login", "orders-1", "--user", "ops", "--transport", "auto");
    expect(all).toEqual([0, ["db1\tdb1\tops\t-\tauto", `db2\tdb2\tops\t${port}\tauto`]]);
    expect((await evenkeel(core.directory, "login", "orders-1", "--user", "", "--port", ""))[1][1]).toBe(
      "db2\tdb2\t-\t-\tauto",
    );
    expect(await evenkeel(core.directory, "login", "orders-1")).toEqual([
      0,
      ["db1\tdb1\t-\t-\tauto", "db2\tdb2\t-\t-\tauto"],
    ]);
  });

  it("is unchanged, and is still used, when another cluster is discovered on that host", async () => {
    const login = { host: "db1", user: "somebody-else" };
    await expect(core.ask("discovery:start", { discoveryId: "other", login })).rejects.toThrow("request/login-kept");
    const before = kept()[0]?.[0];
    const found = { ...clusters[1]!, nodes: [{ node: "db1", login }], suggestedName: "found", problems: [] };
    const { clusterId } = await core.ask("discovery:keep", { name: "found", cluster: found });
    expect(kept().at(-1)).toEqual([before]);
    await core.ask("cluster:forget", { clusterId });
  });

  it("is unchanged if the host, port or SSH client is invalid", async () => {
    const before = kept();
    expect((await evenkeel(core.directory, "login", "orders-1", "db9", "--port", "22"))[1]).toEqual([
      "EVENKEEL UNKNOWN - Host db9 is not in the inventory.",
    ]);
    for (const port of ["x", "-1", "70000", "0", "22x"])
      expect([port, (await evenkeel(core.directory, "login", "orders-1", "--port", port))[0]]).toEqual([port, 3]);
    expect((await evenkeel(core.directory, "login", "orders-1", "--transport", "telnet"))[0]).toBe(3);
    expect((await evenkeel(core.directory, "login", "nothing"))[0]).toBe(3);
    expect(kept()).toEqual(before);
  });

  it("cannot be changed during a recovery, and the refusal names the cluster", async () => {
    const harness = createRunnerHarness([{ name: "a", undo: "by" }]);
    await harness.run();
    const data = join(ssh.directory, "data");
    const under = { ...clusters[1], clusterId: harness.last().clusterId, name: "busy" };
    mkdirSync(data);
    writeRecord(data, "inventory", [clusters[0], under]);
    const journal = openJournal(join(data, "journal.log"), systemClock);
    for (const run of harness.journal.lines.filter(({ state }) => state === "running")) journal.write(run);
    const [code, lines] = await evenkeel(data, "login", "orders-1", "--user", "ops");
    expect([code, lines[0]]).toEqual([
      3,
      expect.stringContaining("A recovery is in progress on busy. The login was not changed"),
    ]);
    expect(readRecord(data, "inventory")).toEqual([clusters[0], under]);
    for (const run of harness.journal.lines) journal.write(run);
    journal.close();
    expect((await evenkeel(data, "login", "orders-1", "--user", "ops"))[0]).toBe(0);
  });
});
