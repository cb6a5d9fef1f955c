import { readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parse, stringify } from "yaml";
import { createInstallation } from "../../../tools/lab/installation";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";

const whyNot = checkLabRequirements("redis-replication");

it.skipIf(whyNot !== null)(
  "a file adds only whole clusters on hosts whose keys it names",
  { timeout: 600_000 },
  async () => {
    const lab = await startLab("redis-replication");
    onTestFinished(() => lab.stop());
    const work = await mkdtemp(join(tmpdir(), "evenkeel-config-"));
    onTestFinished(() => rm(work, { recursive: true }));
    const sshConfig = readFileSync(lab.sshConfigPath, "utf8").replace(
      /(UserKnownHostsFile) .*/g,
      `$1 ${work}/known_hosts`,
    );
    writeFileSync(`${work}/ssh_config`, sshConfig.replace(/(StrictHostKeyChecking) .*/g, "$1 ask"), { mode: 0o600 });
    const evenkeel = createInstallation(`${work}/ssh_config`);
    onTestFinished(() => evenkeel.close());
    const apply = (config, ...options) => {
      writeFileSync(`${work}/file.yaml`, stringify(config));
      return evenkeel.run("config", "apply", `${work}/file.yaml`, ...options);
    };
    const readKeys = async (host) =>
      (await lab.run(host, "ssh-keyscan -t ed25519 127.0.0.1 | ssh-keygen -lf -")).match(/SHA256:\S+/g);
    const hosts = {};
    for (const { name } of lab.hosts) hosts[name] = { "host-keys": await readKeys(name) };
    hosts.g3.jump = "g1";
    const cache = { engine: "redis-replication", hosts: ["g1"] };
    const wrongKey = { g1: { "host-keys": [`SHA256:${"A".repeat(43)}`] } };
    await evenkeel.startWatch();

    expect.soft(await apply({ clusters: { cache } })).toContain("list it under hosts.g1.host-keys");
    expect.soft(await apply({ clusters: { cache }, hosts: wrongKey })).toContain("presents other keys");
    expect.soft(await apply({ clusters: { cache }, hosts: { g1: hosts.g1 } })).toContain("found only in part");
    expect.soft(await apply({ clusters: { cache }, hosts: wrongKey })).toContain("is known by another key");
    expect
      .soft(await apply({ clusters: { cache: { ...cache, engine: "mysql" } }, hosts }))
      .toContain("No server of this");
    expect.soft(await apply({ clusters: { cache, again: cache }, hosts })).toContain("the same cluster as");
    expect(parse(await evenkeel.run("config"))).toEqual({});

    await lab.run("g3", "redis-cli replicaof no one");
    expect(await apply({ clusters: { cache } })).toContain("redis-replication (g1, g2)");
    await expect.poll(evenkeel.readOutput, { timeout: 60_000 }).toContain("cache");
    await lab.run("g3", `redis-cli replicaof ${lab.host("g1").address} 6379`);
    await lab.run("g1", "redis-cli config set appendonly no save ''");
    await expect
      .poll(() => lab.run("g3", "redis-cli info replication"), { timeout: 60_000 })
      .toContain("link_status:up");
    const grown = { ...cache, hosts: ["g1", "g3"] };
    expect(await apply({ clusters: { cache: grown }, hosts })).toContain("-> redis-replication (g1, g2, g3)");

    const { warnings } = JSON.parse(await evenkeel.run("accept", "cache", "--json"));
    const accepted = [{ warning: warnings.find(({ code }) => code.startsWith("redis")).name, reason: "only a cache" }];
    expect(await apply({ clusters: { cache: { ...grown, accepted } }, hosts })).toContain("Applied 1 change.");
    const exported = parse(await evenkeel.run("config"));
    expect(exported).toMatchObject({ hosts, clusters: { cache: { accepted } } });
    expect(await apply(exported, "--prune")).toBe("No change.\n");
    expect(await apply({ clusters: { cache }, hosts }, "--prune")).toMatch(/^- clusters.cache.accepted/);
  },
);
