import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Cluster } from "../../../contract/model/inventory";
import { runCommand } from "../../../main/app/cli/command";
import { openTestCore, type TestCore } from "../core/open-core";
import { findFreePort } from "../../../tools/lab/free-port";
import { isSshdMissing, createSshFixture, type SshFixture } from "../ssh/real-node";
import { writeRecord } from "../../../tools/lab/saved-state";

describe.skipIf(isSshdMissing)("importing hosts while the app is running", () => {
  let ssh: SshFixture;
  let core: TestCore;
  beforeAll(async () => {
    ssh = createSshFixture();
    const config = join(ssh.directory, "config");
    writeFileSync(
      config,
      `Host *
  IdentityFile ${ssh.key}
  UserKnownHostsFile ${join(ssh.directory, "known_hosts")}
  StrictHostKeyChecking accept-new
Host db1
  HostName 127.0.0.1
  Port ${String(await findFreePort(["127.0.0.1"]))}
`,
    );
    core = openTestCore(config);
  });
  afterAll(async () => {
    await core.close();
    await ssh.close();
  });

  it("updates the running app, which reconnects to the nodes without a restart", async () => {
    const cluster: Cluster = {
      clusterId: "1",
      name: "orders",
      engine: "postgresql",
      nodes: [{ node: "db1", login: { host: "db1" } }],
      members: [
        {
          member: "db1",
          node: "db1",
          settings: { port: 5432, host: "127.0.0.1", dataDirectory: "/data", binDirectory: "/bin" },
        },
      ],
      addedAt: 0,
    };
    // Only a login that came from the file follows it.
    const path = join(ssh.directory, "hosts");
    const login = { host: "db1", port: await findFreePort(["127.0.0.1"]) };
    await core.ask("hosts:save-imported", { name: "db1", login, groups: [], source: path });
    writeRecord(core.directory, "inventory", [cluster]);
    await core.ask("fleet:read", undefined);
    expect((await core.read("1")).nodes[0]?.reachability.state).toBe("unreachable");

    const { port } = await ssh.sshd();
    writeFileSync(path, `db1 ansible_port=${port}\n`);
    const printed: string[] = [];
    const notes: string[] = [];
    const code = await runCommand(
      ["import", path, "--accept", "--data", core.directory, "--ssh-config", join(ssh.directory, "config")],
      {
        version: "0",
        defaultDirectory: core.directory,
        out: (line) => printed.push(line),
        err: (line) => notes.push(line),
      },
    );
    expect([code, printed.at(-1)]).toEqual([0, "Applied: 0 new, 1 changed, 0 removed."]);
    expect(notes).toEqual(["The file was read as ansible-ini, UTF-8. Use --as to choose another format."]);
    expect((await core.read("1")).nodes[0]?.reachability.state).toBe("reachable");
  });
});
