// Makes each lab host reachable under many names, such as `p1-0` and `p1-1`, each with a connection of its own.
import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { setMemoryLimit } from "../../lab/hosts/cgroups";
import type { Lab } from "../../lab/start-lab";

export interface HostNames {
  readonly sshConfigPath: string;
  stop(): void;
}

const fleetSshPort = 2222;

/**
 * Starts an SSH server whose sessions see only the processes that exist now, as on a real host. Otherwise every probe that
 * looks for a process would scan the sessions of all the host's other names. The load is fixed for the same reason.
 * Each link gets the owner of its process, from which discovery takes a server's account.
 */
const fleetSshdScript = `mkdir /run/real-proc /run/few-proc
mount --bind /proc /run/real-proc
ln -s /run/real-proc/* /run/few-proc
for link in /run/few-proc/[0-9]*; do [ ! -e $link ] || chown -h --reference=$link/ $link; done
rm -f /run/few-proc/loadavg /run/few-proc/pressure
echo '0.10 0.10 0.10 1/100 1' >/run/few-proc/loadavg
usermod -p '*' root
systemd-run -q -p TasksMax=infinity unshare -m sh -c 'mount --bind /run/few-proc /proc &&
  exec /usr/sbin/sshd -D -p ${fleetSshPort} -o MaxStartups=1000 -o MaxSessions=100 -o UsePAM=no -o LogLevel=ERROR -o PidFile=none'`;

export async function prepareHosts(lab: Lab, hosts: readonly string[], nameCount: number): Promise<void> {
  // A standby needs at least as many connections as its primary, so the primary comes last.
  for (const { name, cluster } of lab.hosts.toReversed()) {
    setMemoryLimit(lab.record.cgroups, name, 1_024 + 2 * nameCount);
    // With its default logger, etcd 3.4.23 panics if it is too slow to start a linearizable read.
    if (cluster === "etcd") await lab.run(name, "echo ETCD_LOGGER=zap >>/etc/default/etcd; systemctl restart etcd");
    if (cluster === "postgresql")
      await lab.run(
        name,
        `echo max_connections=${100 + Math.ceil(nameCount / 4)} >>/etc/postgresql/15/main/conf.d/lab.conf; systemctl restart postgresql@15-main`,
      );
  }
  await lab.run(
    "p1",
    "until [ $(runuser -u postgres -- psql -AtXc 'select count(*) from pg_stat_replication') = 2 ]; do sleep 0.3; done",
  );
  // With a role of its own, root needs no relay process for each session.
  await lab.run("p1", "runuser -u postgres -- createuser --superuser root");
  await Promise.all(hosts.map((host) => lab.run(host, fleetSshdScript)));
}

/** Every name leads to the real host. */
export function nameRealHosts(labConfigPath: string): HostNames {
  const sshConfigPath = `${labConfigPath}_fleet`;
  const entries = readFileSync(labConfigPath, "utf8").replace(
    /^Host (\S+)\n +HostName (.*)/gm,
    "Host $1 $1-*\nHostName $2\nHostKeyAlias $2",
  );
  writeFileSync(sshConfigPath, `${entries}Host *-*\nPort ${fleetSshPort}\n`);
  return { sshConfigPath, stop: () => undefined };
}

/** Every name leads to a proxy that replays the real host's responses. */
export async function nameReplayedHosts(
  labConfigPath: string,
  hosts: readonly { readonly name: string; readonly address: string }[],
): Promise<HostNames> {
  const labConfig = readFileSync(labConfigPath, "utf8");
  const keyFile = /IdentityFile (.*)/.exec(labConfig)?.[1] ?? "";
  const proxy = fork(new URL("replay-server.ts", import.meta.url), [
    keyFile,
    String(fleetSshPort),
    ...hosts.map(({ address }) => address),
  ]);
  proxy.once("exit", (code) => code !== 0 && proxy.emit("error", new Error("the replay server failed")));
  const [ports] = (await once(proxy, "message")) as [readonly number[]];
  const sshConfigPath = `${labConfigPath}_replay`;
  writeFileSync(`${sshConfigPath}_hosts`, `* ${readFileSync(`${keyFile}.pub`, "utf8")}`);
  writeFileSync(
    sshConfigPath,
    `${hosts.map(({ name }, at) => `Host ${name}-*\nPort ${ports[at]}\n`).join("")}Host *-*\nHostName 127.0.0.1\nUser root\n` +
      `IdentityFile ${keyFile}\nIdentitiesOnly yes\nIdentityAgent none\nUserKnownHostsFile ${sshConfigPath}_hosts\n${labConfig}`,
  );
  return { sshConfigPath, stop: () => proxy.disconnect() };
}
