import { parseFilteredYaml } from "../../../shared/config-files/yaml";
import { buildYamlFilter } from "../../../shared/config-files/yaml-filter";

const storeKinds = ["etcd3", "etcd", "consul", "zookeeper", "exhibitor", "kubernetes", "raft"];
const configurationKeys = {
  values: [
    "scope",
    "namespace",
    "name",
    "listen",
    "connect_address",
    "certfile",
    "keyfile",
    "verify_client",
    "username",
    "data_dir",
    "dir",
    "unix_socket_directories",
    "host",
    "hosts",
    "port",
    "url",
    "proxy",
    "protocol",
    "scheme",
  ],
  sections: ["restapi", "authentication", "postgresql", "parameters", "bootstrap", "dcs", "log", ...storeKinds],
};

/**
 * A shell script that prints selected settings of a Patroni process, from its configuration file or directory and from
 * its environment, which takes precedence. The files are filtered on the host so that no secret leaves it.
 */
export const readPatroniConfigScript = `
pid=$1 file=$2 found=
if [ -d "$file" ]; then set -- "$file"/*; else set -- "$file"; fi
for one; do
  case $one in "$file"|*.yml|*.yaml) found=1;; *) continue;; esac
  if [ -r "$one" ]; then ${buildYamlFilter("file", configurationKeys)} <"$one"; echo file-next; else echo closed; fi
done
[ "$found" ] || echo closed
tr '\\n\\0' ' \\n' <"/proc/$pid/environ" | sed -n 's/^PATRONI_\\(SCOPE\\|NAMESPACE\\|NAME\\|RESTAPI_LISTEN\\|RESTAPI_USERNAME\\|RESTAPI_CONNECT_ADDRESS\\|POSTGRESQL_CONNECT_ADDRESS\\|POSTGRESQL_DATA_DIR\\|LOG_DIR\\|ETCD3\\{0,1\\}_HOSTS\\{0,1\\}\\|CONSUL_HOST\\)=/environment \\1=/p'
exit 0
`.trim();

/** The local configuration of a Patroni process. Settings that were not found are null. */
export interface PatroniConfiguration {
  /** False if the SSH account cannot read the configuration file. */
  readonly isReadable: boolean;
  readonly scope: string | null;
  /**
   * The DCS namespace without leading or trailing slashes. Falls back to Patroni's default if the configuration sets
   * none.
   */
  readonly namespace: string | null;
  readonly name: string | null;
  readonly listen: string | null;
  readonly connectAddress: string | null;
  readonly isTls: boolean;
  /**
   * The path of the client certificate that Evenkeel presents to Patroni's REST API, or null if the API does not verify
   * clients. Evenkeel uses Patroni's own server certificate as the client certificate.
   */
  readonly certFile: string | null;
  readonly keyFile: string | null;
  readonly changesNeedLogin: boolean;
  readonly restUser: string | null;
  readonly postgresAddress: string | null;
  readonly dataDirectory: string | null;
  readonly socketDirectory: string | null;
  /** If set, Patroni logs to `patroni.log` in this directory instead of its output. */
  readonly logDirectory: string | null;
  readonly store: {
    readonly kind: string;
    readonly isTls: boolean;
    /** The DCS endpoints as `address:port`, in configuration order. */
    readonly hosts: readonly string[];
  } | null;
}

const defaultNamespace = "service";

/**
 * Parses a Patroni process's settings from the output of `readPatroniConfigScript`, for example:
 * ```
 * file scope: lab
 * file restapi: {listen: '0.0.0.0:8008', authentication: {username: ops, key4: withheld}}
 * file etcd3:
 * file   hosts:
 * file   - 10.0.0.41:2379
 * environment NAME=t1
 * ```
 */
export function parsePatroniConfig(text: string): PatroniConfiguration {
  const lines = text.split("\n");
  const yaml = parseFilteredYaml("file", text);
  const readEnvironment = (name: string): string | null =>
    lines.find((line) => line.startsWith(`environment ${name}=`))?.slice(`environment ${name}=`.length) ?? null;
  const value = (...path: readonly string[]): string | null =>
    readEnvironment(path.join("_").toUpperCase()) ?? yaml.text(...path);
  const kind = storeKinds.find((one) => yaml.has(one) || (value(one, "hosts") ?? value(one, "host")) !== null);
  const readStore = (store: string): PatroniConfiguration["store"] => {
    const named = readEnvironment(`${store.toUpperCase()}_HOSTS`) ?? readEnvironment(`${store.toUpperCase()}_HOST`);
    const listed = named === null ? ["hosts", "host", "url", "proxy"].flatMap((key) => yaml.list(store, key)) : [named];
    const port = yaml.text(store, "port") ?? { consul: "8500", zookeeper: "2181" }[store] ?? "2379";
    const hosts =
      listed
        .join(",")
        .replace(/\w+:\/\//g, "")
        .match(/(?:\[[0-9a-fA-F:]+\]|[\w.-]+)(?::\d+)?(?=[\s,'"\]/]|$)/g) ?? [];
    return {
      kind: store,
      isTls: listed.join().includes("https:") || (value(store, "protocol") ?? value(store, "scheme")) === "https",
      hosts: hosts.map((host) => (/:\d+$/.test(host) ? host : `${host}:${port}`)),
    };
  };
  const isReadable = !lines.includes("closed") && yaml.isValid;
  const wantsCertificate = /^(required|optional)$/.test(value("restapi", "verify_client") ?? "");
  const restUser = readEnvironment("RESTAPI_USERNAME") ?? yaml.text("restapi", "authentication", "username");
  const namespace = value("namespace") ?? (isReadable ? defaultNamespace : null);
  return {
    isReadable,
    scope: value("scope"),
    logDirectory: value("log", "dir"),
    namespace: namespace?.replace(/^\/+|\/+$/g, "") ?? null,
    name: value("name"),
    listen: value("restapi", "listen"),
    connectAddress: value("restapi", "connect_address"),
    isTls: value("restapi", "certfile") !== null,
    certFile: wantsCertificate ? value("restapi", "certfile") : null,
    keyFile: wantsCertificate ? value("restapi", "keyfile") : null,
    changesNeedLogin: yaml.has("restapi", "authentication") || restUser !== null,
    restUser,
    postgresAddress: value("postgresql", "connect_address"),
    dataDirectory: value("postgresql", "data_dir"),
    socketDirectory:
      yaml.text("postgresql", "parameters", "unix_socket_directories") ??
      yaml.text("bootstrap", "dcs", "postgresql", "parameters", "unix_socket_directories"),
    store: kind === undefined ? null : readStore(kind),
  };
}
