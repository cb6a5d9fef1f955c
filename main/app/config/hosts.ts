// The section `hosts`, and the `login` that a cluster gives to all its hosts.
import { createMessage } from "../../../contract/i18n/message";
import type { ConfigRemark } from "../../../contract/ipc/requests/config";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { groupBy } from "../../../contract/logic/lists";
import { hostLabelKinds } from "../../../contract/model/choices";
import type { Cluster, Login, SettingValue } from "../../../contract/model/inventory";
import { applyImportedLogin, getSavedLogins } from "../../fleet/inventory/logins";
import { listValueItem, type Item, type RequestBuilder } from "./item";
import { refuse } from "./mistakes";
import type { Config, HostConfig, LoginConfig } from "./schema";
import type { InstallationState } from "./state";

/** Each key of the file, with its field in a login and the value that resets that. */
const loginFields = [
  { key: "address", field: "host", reset: null },
  { key: "user", field: "user", reset: null },
  { key: "port", field: "port", reset: null },
  { key: "identity-file", field: "identityFile", reset: null },
  { key: "jump", field: "jump", reset: null },
  { key: "transport", field: "transport", reset: "auto" },
  { key: "relay", field: "relay", reset: false },
] as const;

export function buildLogin(node: string, given: HostConfig): Login {
  const { address = node, user, port, "identity-file": identityFile, jump, transport = "auto", relay } = given;
  return {
    host: address,
    ...(user && { user }),
    ...(port && { port }),
    ...(identityFile && { identityFile }),
    ...(jump && { jump }),
    ...(transport !== "auto" && { transport: transport === "builtin" ? "built-in" : transport }),
    ...(relay && { relay }),
  };
}

export function describeLogin(node: string, login: Login): LoginConfig & Pick<HostConfig, "address"> {
  const { host, user, port, identityFile, jump, transport = "auto", relay } = login;
  return {
    ...(host !== node && { address: host }),
    ...(user && { user }),
    ...(port && { port }),
    ...(identityFile && { "identity-file": identityFile }),
    ...(jump && { jump }),
    ...(transport !== "auto" && { transport: transport === "built-in" ? "builtin" : transport }),
    ...(relay && { relay }),
  };
}

/** Lists each host with the clusters that use it. */
function groupClustersByHost(clusters: readonly Cluster[]): (readonly [node: string, clusters: Cluster[]])[] {
  const pairs = clusters.flatMap((cluster) => cluster.nodes.map(({ node }) => ({ node, cluster })));
  return groupBy(pairs, ({ node }) => node).map((same) => [same[0].node, same.map(({ cluster }) => cluster)]);
}

/** What all hosts of a cluster have in common goes into its `login`, and the rest into `hosts`. */
export function describeHosts({ clusters, importedHosts, labels }: InstallationState): {
  readonly hosts: Record<string, HostConfig>;
  readonly commonLogins: ReadonlyMap<string, LoginConfig>;
} {
  const logins = new Map(
    [...getSavedLogins(clusters)].map(([node, login]) => [
      node,
      describeLogin(node, applyImportedLogin(importedHosts, login)),
    ]),
  );
  const commonLogins = new Map(
    clusters.map(({ name, nodes }) => [name, findCommonLogin(nodes.map(({ node }) => logins.get(node) ?? {}))]),
  );
  const hosts = groupClustersByHost(clusters).map(([node, users]) => {
    const inherited = users.flatMap(({ name }) => Object.keys(commonLogins.get(name) ?? {}));
    const own = Object.entries(logins.get(node) ?? {}).filter(([key]) => !inherited.includes(key));
    const named = hostLabelKinds.map(
      (kind) => [kind, labels.find((one) => one.node === node && one.kind === kind)?.name] as const,
    );
    const addresses = users.flatMap(({ nodes }) => nodes.find((one) => one.node === node)?.addresses ?? []);
    return [
      node,
      { ...Object.fromEntries([...own, ...named]), "reported-as": [...new Set(addresses)].sort() },
    ] as const;
  });
  return { hosts: Object.fromEntries(hosts), commonLogins };
}

function findCommonLogin([first = {}, ...others]: readonly HostConfig[]): LoginConfig {
  const common = loginFields.filter(
    ({ key }) => key !== "address" && key in first && others.every((one) => one[key] === first[key]),
  );
  return Object.fromEntries(common.map(({ key }) => [key, first[key]]));
}

export function listHostItems(config: Config, state: InstallationState): Item[] {
  return groupClustersByHost(state.clusters).flatMap(([node, users]) => {
    const imported = applyImportedLogin(state.importedHosts, { host: node });
    const labels = hostLabelKinds.flatMap((kind) => {
      const label = config.hosts?.[node]?.[kind];
      return listValueItem(
        ["hosts", node, kind],
        { value: label && escapeInvisibleChars(label.trim()) },
        (name) => () => ["readiness:label", { nodes: [node], kind, name }],
      );
    });
    return [...listLoginItems(config, node, users, imported), ...labels];
  });
}

/** A host has one connection, so the clusters that share it must agree on its login. */
function listLoginItems(config: Config, node: string, users: readonly Cluster[], imported: Login): Item[] {
  const own = { path: ["hosts", node], login: config.hosts?.[node] ?? {} };
  const inherited = users.map(({ name }): typeof own => ({
    path: ["clusters", name, "login"],
    login: config.clusters?.[name]?.login ?? {},
  }));
  return loginFields.flatMap(({ key, field, reset }): Item[] => {
    const [source, ...rivals] = key in own.login ? [own] : inherited.filter(({ login }) => key in login);
    if (source === undefined) return [];
    const value = buildLogin(node, source.login)[field];
    const write =
      (next?: SettingValue): RequestBuilder =>
      ({ getClusterId }) => [
        "logins:change",
        { clusterId: getClusterId(users[0]?.name ?? ""), nodes: [node], change: { [field]: next ?? reset } },
      ];
    const byDefault = field === "host" ? node : undefined;
    return [
      {
        name: `hosts.${node}.${key}`,
        path: [...source.path, key],
        value: value === undefined || value === byDefault ? null : value,
        check: () => {
          if (rivals.some(({ login }) => login[key] !== source.login[key]))
            refuse(createMessage("config/login-conflict", { node }));
        },
        waitsForRecoveries: true,
        set: write(value),
        remove: value === imported[field] ? null : write(byDefault),
      },
    ];
  });
}

/** A jump host or a backup host is listed for its keys. Anything else would have no effect outside a cluster. */
export function listStrayHosts({ hosts }: Config, { clusters }: InstallationState): ConfigRemark[] {
  const used = getSavedLogins(clusters);
  const isOnlyForKeys = (host: HostConfig): boolean => Object.keys(host).every((key) => key === "host-keys");
  return Object.entries(hosts ?? {})
    .filter(([node, host]) => !used.has(node) && !isOnlyForKeys(host))
    .map(([node]) => ({ path: ["hosts", node], message: createMessage("config/stray-host") }));
}
