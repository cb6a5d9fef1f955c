import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createCertificateAuthority } from "../certificates";
import { waitForOutput, type ClusterRecipe, type HostWithAddress } from "./cluster-recipe";

/** The superuser of the clusters that require a login. */
export const searchLogin = { user: "console", password: "a password of the lab" } as const;

type Product = "elasticsearch" | "opensearch";

interface SearchCluster {
  readonly name: string;
  readonly product: Product;
  readonly version: string;
  readonly hostPrefix: string;
  readonly firstNumber: number;
  readonly isSecured: boolean;
  readonly launch: "systemd" | "by-hand";
}

/** Elasticsearch 7 on es1 to es3 under systemd, without TLS or logins. */
export const elasticsearch = defineSearchCluster({
  name: "elasticsearch",
  product: "elasticsearch",
  version: "7.17.28",
  hostPrefix: "es",
  firstNumber: 211,
  isSecured: false,
  launch: "systemd",
});

/** Elasticsearch 8 on et1 to et3 under systemd, with TLS and logins. */
export const elasticsearch8 = defineSearchCluster({
  name: "elasticsearch-8",
  product: "elasticsearch",
  version: "8.19.4",
  hostPrefix: "et",
  firstNumber: 221,
  isSecured: true,
  launch: "systemd",
});

/** OpenSearch 2 on os1 to os3, started by hand as a daemon, with TLS and logins. */
export const opensearch = defineSearchCluster({
  name: "opensearch",
  product: "opensearch",
  version: "2.19.1",
  hostPrefix: "os",
  firstNumber: 225,
  isSecured: true,
  launch: "by-hand",
});

/** Every host has the commands `api METHOD PATH [BODY]`, which asks its node, and `start-node`. */
function defineSearchCluster(cluster: SearchCluster): ClusterRecipe {
  const { name, product, version, hostPrefix, firstNumber } = cluster;
  return {
    name,
    layers: [{ name: "elasticsearch", version: `${product}-${version}` }],
    hosts: [0, 1, 2].map((at) => ({
      name: `${hostPrefix}${at + 1}`,
      lastNumber: firstNumber + at,
      memoryMb: 1536,
      disks: [`/var/lib/${product}`],
      sharedDirectory: "/mnt/shared",
    })),
    prepare: (host, all) =>
      [
        buildNodeSetup(cluster, host, all),
        buildSecuritySetup(cluster),
        buildApiCommand(cluster),
        cluster.launch === "systemd" ? buildUnit(cluster) : buildStartByHand(cluster),
        `chown -R ${product}: /etc/${product} /var/lib/${product} /var/log/${product}`,
      ].join("\n"),
    bringUp: async (runOn, all) => {
      await Promise.all(all.map((host) => runOn(host.name, "start-node")));
      const health = `api GET '_cluster/health?wait_for_nodes=${all.length}&wait_for_status=green&timeout=5s' || sleep 1`;
      for (const host of all) {
        await waitForOutput(runOn, host.name, health, '"timed_out":false', 400_000);
        // The manual says to remove this setting once the cluster has formed.
        await runOn(host.name, `sed -i /^cluster.initial_/d /etc/${product}/${product}.yml`);
      }
    },
  };
}

/**
 * The JVM's options save memory and time at the start; the bootstrap checks reject the serial collector. Memory-mapped files
 * would need a kernel setting of the machine. `path.repo` is for the tests of snapshots, and the zone for those of allocation filters.
 */
function buildNodeSetup({ product, version }: SearchCluster, host: HostWithAddress, all: readonly HostWithAddress[]) {
  const home = `/opt/${product}-${version}`;
  return `useradd --system --uid 920 --home-dir /var/lib/${product} --shell /bin/sh ${product}
chmod 1777 /mnt/shared
mkdir -p /etc/${product}/jvm.options.d
cp ${home}/config/log4j2.properties /etc/${product}/
printf '%s\\n' -Xms320m -Xmx320m -XX:+UseParallelGC -XX:TieredStopAtLevel=1 -XX:-AlwaysPreTouch \\
  -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:+ExitOnOutOfMemoryError -Djava.io.tmpdir=/tmp > /etc/${product}/jvm.options
cat > /etc/${product}/${product}.yml <<END
cluster.name: lab
node.name: ${host.name}
node.attr.zone: zone-${all.indexOf(host) + 1}
node.store.allow_mmap: false
path:
  data: /var/lib/${product}
  logs: /var/log/${product}
  repo: /mnt/shared
network.host: [_local_, ${host.address}]
network.publish_host: ${host.address}
discovery.seed_hosts: [${all.map(({ address }) => address).join(", ")}]
cluster.initial_${product === "opensearch" ? "cluster_manager" : "master"}_nodes: [${all.map(({ name }) => name).join(", ")}]
END`;
}

/** The nodes share one certificate, so they do not verify each other's host names. The cheapest hash keeps logins fast. */
function buildSecuritySetup({ product, isSecured }: SearchCluster): string {
  if (!isSecured) return `echo 'xpack.security.enabled: false' >> /etc/${product}/${product}.yml`;
  const hash = `hash=$(python3 -W ignore -c 'import crypt; print(crypt.crypt("${searchLogin.password}", crypt.mksalt(crypt.METHOD_BLOWFISH, rounds=16)).replace("$2b", "$2a", 1))')`;
  const settings = product === "elasticsearch" ? elasticSecurity : openSearchSecurity;
  return [`cd /etc/${product}`, getCertificateScript(), hash, settings].join("\n");
}

/** `watcher` has the same password as the superuser, and may only monitor. */
const elasticSecurity = `printf '%s\\n' "${searchLogin.user}:$hash" "watcher:$hash" > users
printf '%s\\n' superuser:${searchLogin.user} watching:watcher > users_roles
echo 'watching: { cluster: [monitor], indices: [{ names: ["*"], privileges: [monitor] }] }' > roles.yml
for layer in http transport; do cat >> elasticsearch.yml <<END
xpack.security.$layer.ssl:
  enabled: true
  key: node.key
  certificate: node.crt
  certificate_authorities: [ca.crt]
  verification_mode: certificate
END
done
echo 'xpack.security.enabled: true' >> elasticsearch.yml`;

const openSearchSecurity = `for layer in http transport; do cat >> opensearch.yml <<END
plugins.security.ssl.$layer.pemkey_filepath: node.key
plugins.security.ssl.$layer.pemcert_filepath: node.crt
plugins.security.ssl.$layer.pemtrustedcas_filepath: ca.crt
END
done
cat >> opensearch.yml <<END
plugins.security.ssl.http.enabled: true
plugins.security.ssl.transport.enforce_hostname_verification: false
plugins.security.nodes_dn: [CN=node]
plugins.security.allow_default_init_securityindex: true
END
mkdir opensearch-security
cd opensearch-security
for pair in action_groups:actiongroups config:config internal_users:internalusers nodes_dn:nodesdn roles:roles \\
  roles_mapping:rolesmapping tenants:tenants whitelist:whitelist allowlist:allowlist; do
  echo "_meta: { type: \${pair#*:}, config_version: 2 }" > "\${pair%:*}.yml"
done
echo "config: { enabled: false }" | tee -a whitelist.yml >> allowlist.yml
echo "${searchLogin.user}: { hash: '$hash' }" >> internal_users.yml
echo "all_access: { users: [${searchLogin.user}] }" >> roles_mapping.yml
cat >> config.yml <<END
config:
  dynamic:
    authc:
      basic:
        http_enabled: true
        order: 0
        http_authenticator: { type: basic, challenge: true }
        authentication_backend: { type: intern }
END`;

let certificateScript: string | undefined;

/** All nodes share one certificate, so the script is built once. */
function getCertificateScript(): string {
  if (certificateScript !== undefined) return certificateScript;
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-authority-"));
  const { ca, cert, key } = createCertificateAuthority(directory)("node");
  certificateScript = Object.entries({ "ca.crt": ca, "node.crt": cert, "node.key": key })
    .map(([name, source]) => `cat > ${name} <<END\n${readFileSync(source, "utf8")}END`)
    .join("\n");
  rmSync(directory, { recursive: true });
  return certificateScript;
}

function buildApiCommand({ product, isSecured }: SearchCluster): string {
  const access = isSecured
    ? `--cacert /etc/${product}/ca.crt -u '${searchLogin.user}:${searchLogin.password}' "https`
    : `"http`;
  return `cat > /usr/local/bin/api <<'END'
#!/bin/sh
exec curl -sS -g -m 60 -X "$1" -H 'Content-Type: application/json' \${3:+--data-binary "$3"} ${access}://127.0.0.1:9200/$2"
END
chmod 755 /usr/local/bin/api`;
}

/** The unit follows that of Elastic's packages, without the readiness notification, which the test build lacks. */
function buildUnit({ version }: SearchCluster): string {
  return `cat > /etc/systemd/system/elasticsearch.service <<END
[Unit]
Description=Elasticsearch
After=network.target
[Service]
User=elasticsearch
RuntimeDirectory=elasticsearch
Environment=ES_PATH_CONF=/etc/elasticsearch ES_JAVA_HOME=/usr ES_TMPDIR=/tmp
WorkingDirectory=/opt/elasticsearch-${version}
ExecStart=/opt/elasticsearch-${version}/bin/elasticsearch -p /run/elasticsearch/elasticsearch.pid --quiet
LimitNOFILE=16384
TimeoutStopSec=0
KillMode=process
SendSIGKILL=no
SuccessExitStatus=143
[Install]
WantedBy=multi-user.target
END
ln -sf /etc/systemd/system/elasticsearch.service /etc/systemd/system/multi-user.target.wants/
printf '#!/bin/sh\\nexec systemctl start elasticsearch\\n' > /usr/local/bin/start-node
chmod 755 /usr/local/bin/start-node`;
}

function buildStartByHand({ version }: SearchCluster): string {
  return `touch /var/log/opensearch/start.out
cat > /usr/local/bin/start-node <<'END'
#!/bin/sh
cd /opt/opensearch-${version}
exec prlimit --nofile=16384 setsid setpriv --reuid opensearch --regid opensearch --init-groups \\
  env OPENSEARCH_PATH_CONF=/etc/opensearch OPENSEARCH_JAVA_HOME=/usr OPENSEARCH_TMPDIR=/tmp \\
  bin/opensearch -d -p /var/log/opensearch/opensearch.pid </dev/null >/var/log/opensearch/start.out 2>&1
END
chmod 755 /usr/local/bin/start-node`;
}
