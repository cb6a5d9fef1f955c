// The `host-keys` of the file, and known_hosts. A key is only ever added for a host that has none.
import { createMessage } from "../../../contract/i18n/message";
import type { ConfigChange } from "../../../contract/ipc/requests/config";
import type { Login } from "../../../contract/model/inventory";
import { applyImportedLogin, getSavedLogins } from "../../fleet/inventory/logins";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import { createConcurrencyLimiter } from "../../base/limiter";
import { describeProbeError } from "../../remote/probe/run-probes";
import { resolveLogin } from "../../remote/ssh/config/resolve-login";
import type { ResolvedLogin } from "../../remote/ssh/config/resolved-login";
import { buildLogin, describeLogin } from "./hosts";
import { mapParts, refuse } from "./mistakes";
import type { Config, HostConfig } from "./schema";
import type { ConfigServices, InstallationState } from "./state";

type Hop = readonly [node: string, login: ResolvedLogin];

export interface HostTrust {
  /** Trusts the named keys of a host and of its jump hosts. A failure is kept for `finish`. */
  readonly trustRoute: (node: string, login: Login) => Promise<void>;
  /** Does the same for every host of the file. */
  readonly trustAll: (state: InstallationState) => Promise<void>;
  /** Throws MistakeError if a key could not be trusted. */
  readonly finish: () => Promise<void>;
}

/** Below the ten connections without a login at which sshd on a jump host starts to refuse. */
const maxConnections = 8;

/** The function that it returns lists the jump hosts, nearest first, and then the host. */
async function openRouteResolver(deps: ConfigServices): Promise<(node: string, login: Login) => Hop[]> {
  const sshConfig = await deps.config();
  return (node, login) => {
    const target = resolveLogin(sshConfig, applyImportedLogin(deps.hosts.read(), login));
    const jumps = target.jumps.map((hop, at): Hop => [hop.host, { ...hop, jumps: target.jumps.slice(0, at) }]);
    return [...jumps, [node, target]];
  };
}

/** Covers the clusters' hosts, their backup hosts and the jump hosts on the way. */
export async function readHostKeys(
  deps: ConfigServices,
  { clusters }: InstallationState,
): Promise<Map<string, string[]>> {
  const listHops = await openRouteResolver(deps);
  const backupHosts = clusters.flatMap(({ backups = [] }) =>
    backups.map(({ node }) => [node, { host: node }] as const),
  );
  const hops = new Map([...backupHosts, ...getSavedLogins(clusters)].flatMap(([node, login]) => listHops(node, login)));
  return new Map(
    await Promise.all([...hops].map(async ([node, login]) => [node, await deps.hostKeys.listKnown(login)] as const)),
  );
}

/** Returns the logins that the clusters' hosts have once the file is applied. */
function listNextLogins(config: Config, { clusters }: InstallationState): (readonly [string, Login])[] {
  return [...getSavedLogins(clusters)].map(([node, saved]) => {
    const users = clusters.filter(({ nodes }) => nodes.some((one) => one.node === node));
    const layers = [...users.map(({ name }) => config.clusters?.[name]?.login), config.hosts?.[node]];
    return [node, buildLogin(node, Object.assign(describeLogin(node, saved), ...layers) as HostConfig)];
  });
}

export async function openHostTrust(
  deps: ConfigServices,
  config: Config,
  { onlyCompares, onChange }: { readonly onlyCompares: boolean; readonly onChange: (change: ConfigChange) => void },
): Promise<HostTrust> {
  const listHops = await openRouteResolver(deps);
  const limiter = createConcurrencyLimiter(maxConnections);
  const attempts = new Map<string, Promise<void>>();

  async function trustHop([node, login]: Hop): Promise<void> {
    const fingerprints = config.hosts?.[node]?.["host-keys"];
    if (fingerprints === undefined) return;
    const known = await deps.hostKeys.listKnown(login);
    if (known.some((one) => fingerprints.includes(one))) return;
    if (known.length > 0) refuse(createMessage("config/other-key-known", { node, fingerprints: known.join(", ") }));
    if (!onlyCompares) await limiter.run(() => deps.hostKeys.trustNew(login, fingerprints));
    onChange({ item: `hosts.${node}.host-keys`, before: null, after: fingerprints.join(" ") });
  }

  async function trustRoute(node: string, login: Login): Promise<void> {
    for (const hop of listHops(node, login)) {
      const attempt = attempts.get(hop[0]) ?? trustHop(hop);
      attempts.set(hop[0], attempt);
      const [{ status }] = await Promise.allSettled([attempt]);
      if (status === "rejected") return;
    }
  }

  async function finish(): Promise<void> {
    const parts = [...attempts].map(([node, attempt]) => ({ node, attempt, path: ["hosts", node, "host-keys"] }));
    await mapParts(parts, ({ node, attempt }) =>
      attempt.catch((error: unknown) => refuse(getUserFacingMessage(error) ?? describeProbeError(error, node))),
    );
  }

  async function trustAll(state: InstallationState): Promise<void> {
    // The clusters' routes come first, because they say how each jump host is reached.
    await Promise.all(listNextLogins(config, state).map(([node, login]) => trustRoute(node, login)));
    await finish();
    await Promise.all(
      Object.keys(config.hosts ?? {})
        .filter((node) => !attempts.has(node))
        .map((node) => trustRoute(node, { host: node })),
    );
    await finish();
  }

  return { trustRoute, trustAll, finish };
}
