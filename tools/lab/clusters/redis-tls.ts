import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeAuthority } from "../certificates";
import { enable, untilSays, type ClusterRecipe, type PlacedHost } from "./cluster-recipe";

/** The only Redis user that can log in. The default user is disabled. */
export const redisTlsLogin = { user: "console", password: "a password of the lab" } as const;

const files = "/etc/redis/tls";
/** A `redis-cli` command line that logs in as that user with the host's TLS certificate. */
export const asConsole = `REDISCLI_AUTH='${redisTlsLogin.password}' redis-cli --tls --cacert ${files}/ca.crt --cert ${files}/r.crt --key ${files}/r.key --user ${redisTlsLogin.user}`;

/** A hardened Redis Cluster of three masters, with mutual TLS on all connections and password-protected users. */
export const redisTls: ClusterRecipe = {
  name: "redis-tls",
  hosts: [1, 2, 3].map((number) => ({
    name: `c${number}`,
    lastNumber: 90 + number,
    memoryMb: 384,
    disks: ["/var/lib/redis"],
  })),
  prepare: (host, all) => `
${certificatesFor(all)}
cat >> /etc/redis/redis.conf <<END
${onlyOverTls(6379)}
tls-cluster yes
cluster-enabled yes
cluster-node-timeout 3000
cluster-announce-ip ${host.address}
END
${enable("redis-server.service")}
`,
  bringUp: async (runOn, all) => {
    await Promise.all(all.map((host) => untilSays(runOn, host.name, `${asConsole} ping`, "PONG")));
    const members = all.map((host) => `${host.address}:6379`).join(" ");
    await runOn("c1", `${asConsole} --cluster create ${members} --cluster-yes`);
    await Promise.all(all.map((host) => untilSays(runOn, host.name, `${asConsole} cluster info`, "cluster_state:ok")));
  },
};

/** Returns Redis settings that accept only mutual TLS connections and a single user. */
export function onlyOverTls(port: number): string {
  return `bind 0.0.0.0
protected-mode no
port 0
tls-port ${port}
tls-replication yes
tls-cert-file ${files}/r.crt
tls-key-file ${files}/r.key
tls-ca-cert-file ${files}/ca.crt
user default off
user ${redisTlsLogin.user} on ">${redisTlsLogin.password}" ~* &* +@all`;
}

/** Caches the certificate script per cluster, because all hosts of a cluster must share one certificate authority. */
const made = new Map<string, string>();

/** Returns a script that installs the cluster's TLS certificates on a host. */
export function certificatesFor(all: readonly PlacedHost[]): string {
  const cluster = all.map(({ name }) => name).join("-");
  const known = made.get(cluster);
  if (known !== undefined) return known;
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-authority-"));
  const { ca, cert, key } = makeAuthority(directory)("redis");
  const written = [
    [ca, "ca.crt"],
    [cert, "r.crt"],
    [key, "r.key"],
  ].map(([from = "", to]) => `cat > ${files}/${to} <<END\n${readFileSync(from, "utf8")}END`);
  rmSync(directory, { recursive: true });
  const script = [`mkdir -p ${files}`, ...written, `chown -R redis:redis ${files}`].join("\n");
  made.set(cluster, script);
  return script;
}
