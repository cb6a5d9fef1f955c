// Installs Redis and Valkey on blank hosts, and the checks that their scenarios share.
import { expect } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeRun, summarizeFindings, type LabConsole } from "../../../tools/lab/console";
import type { Site } from "./site";

export const redis6 = "/opt/builds/redis-server-6.2/bin";
export const redis8 = "/opt/builds/redis-server-8/bin";
export const valkey = "/opt/builds/valkey-server-9/bin";
export const cli = `${redis8}/redis-cli`;
export const cliWithPassword = `${cli} -a secret --no-auth-warning`;
/** A volume that gives a container the layout of the official image. */
export const officialLayout = "-w /data -v /opt/builds/redis-server-8:/usr/local:ro";
export const clusterSettings =
  "'cluster-enabled yes' 'cluster-node-timeout 5000' 'appendonly yes' 'repl-diskless-sync-delay 0'";

/** Joins the servers on ports 7001 and 7002 of all hosts. */
export async function createCluster(site: Site, client = cli): Promise<void> {
  const nodes = site.hosts.flatMap(({ address }) => [`${address}:7001`, `${address}:7002`]);
  for (const host of site.hosts)
    await site.waitFor(host, `${client} -p 7001 ping; ${client} -p 7002 ping`, "PONG\nPONG");
  await site.run(site.hosts[0], `${client} --cluster create ${nodes.join(" ")} --cluster-replicas 1 --cluster-yes`);
}

/** A master on the first host, two replicas and three sentinels, under systemd and with a password. */
export async function installValkeySentinel(site: Site): Promise<void> {
  await site.removeDebianServers();
  await site.runOnAll(`mkdir -p /etc/valkey /var/lib/valkey; cd /etc/valkey
printf '%s\\n' 'dir /var/lib/valkey' 'requirepass secret' 'masterauth secret' 'repl-diskless-sync-delay 0' > valkey.conf
[ $N = 1 ] || echo "replicaof $ADDRESS1 6379" >> valkey.conf
printf '%s\\n' 'port 26379' 'dir /tmp' "sentinel monitor main $ADDRESS1 6379 2" 'sentinel auth-pass main secret' \\
  'sentinel down-after-milliseconds main 3000' 'sentinel failover-timeout main 15000' > sentinel.conf
chown -R redis /etc/valkey /var/lib/valkey; cd /etc/systemd/system
printf '%s\\n' [Service] User=redis 'ExecStart=${valkey}/valkey-server /etc/valkey/valkey.conf' > valkey.service
printf '%s\\n' [Service] User=redis 'ExecStart=${valkey}/valkey-sentinel /etc/valkey/sentinel.conf' > valkey-sentinel.service
systemctl daemon-reload; systemctl start valkey`);
  await site.waitFor(site.hosts[0], `${cliWithPassword} info replication`, "connected_slaves:2");
  await site.runOnAll("systemctl start valkey-sentinel");
  await waitForSentinels(site);
}

/** A busy test machine would otherwise put the sentinels into TILT mode. */
export async function waitForSentinels(site: Site): Promise<void> {
  for (const host of site.hosts) {
    await site.waitFor(host, `${cli} -p 26379 sentinel debug tilt-trigger 600000 tilt-period 1000`, "OK");
    await site.waitFor(host, `${cli} -p 26379 info sentinel`, "slaves=2,sentinels=3");
  }
}

/** Discovers from one host, expects one complete cluster without problems, and waits until it is green. */
export async function addCluster(console: LabConsole, host: string, engine: string, memberCount: number) {
  const { clusters, problems } = await console.discover(host);
  expect(problems).toEqual([]);
  expect(clusters.map((cluster) => [cluster.engine, cluster.members.length])).toEqual([[engine, memberCount]]);
  await console.keep(clusters[0]!, "cache");
  return waitUntilGreen(console);
}

export function waitUntilGreen(console: LabConsole): Promise<Assessment> {
  return console.until((assessment) => summarizeFindings(assessment).length === 0);
}

export function waitForFinding(console: LabConsole, name: string): Promise<Assessment> {
  return console.until(({ findings }) =>
    findings.some(({ code, level }) => code.endsWith(`/${name}`) && level !== "unknown"),
  );
}

export async function recover(console: LabConsole, action: string, target: string): Promise<void> {
  expect(summarizeRun(await console.recover(`${console.cluster().engine}/${action}`, target))).toBe("done");
}

export function findMember(console: LabConsole, host: string, port: number): string {
  return console.cluster().members.find(({ node, settings }) => node === host && settings.port === port)?.member ?? "";
}

export function listMembersInRole({ members }: Assessment, name: string): readonly string[] {
  return members
    .filter(({ role }) => role.state === "known" && String(role.value).endsWith(`/role.${name}`))
    .map(({ member }) => member);
}

/** Waits until a replica has replaced the killed member. */
export function waitForTakeover(console: LabConsole, member: string, masterCount: number): Promise<Assessment> {
  return console.until(
    (now) =>
      listMembersInRole(now, "stopped").includes(member) && listMembersInRole(now, "master").length === masterCount,
  );
}

/** Kills the cluster's master on the first host's port 7001, starts it again, and expects the same node ID. */
export async function killAndStartNode(site: Site, console: LabConsole, kill: string, client = cli): Promise<void> {
  const [first] = site.hosts;
  const member = findMember(console, first.name, 7001);
  const readId = () => site.run(first, `${client} -p 7001 cluster myid`);
  const id = await readId();
  await site.run(first, kill);
  const { findings } = await waitForTakeover(console, member, 3);
  expect(findings).toContainEqual(expect.objectContaining({ code: "redis-cluster/NodeStopped", facts: { member } }));
  await recover(console, "start-node", member);
  expect(await readId()).toBe(id);
  await console.until((now) => listMembersInRole(now, "replica").length === 3);
}
