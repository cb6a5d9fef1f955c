import type { KnownCertificate } from "../../contract/certificates";
import type { Gives, Takes } from "../../contract/channels";
import type { KnownHost, Login } from "../../contract/inventory";
import { sentence, type Sentence } from "../../contract/sentence";
import { discover } from "../discover/discover";
import { listProcesses } from "../discover/processes";
import { engines } from "../engine/registry";
import { reasonOf } from "../probe/run-probes";
import { knownHost, listHosts, resolveLogin } from "../ssh/config/resolve-login";
import type { SshConfig } from "../ssh/config/ssh-config";
import { withImported } from "./imports";
import { keptLogins, refuseOtherLogin } from "./logins";
import type { HandlerParts } from "./handler-parts";

const discoveryCallMs = 10_000;
/** What every engine together looks for among a host's processes. */
const processNames = [...new Set(engines.flatMap((engine) => engine.discovery?.processNames ?? []))];

/** Imported hosts stand before aliases of ssh_config, as they do when a login is resolved. */
export function knownHosts(parts: HandlerParts, config: SshConfig): readonly KnownHost[] {
  const imported = parts.hosts.read().map(({ name, login }) => knownHost(config, name, login));
  const names = new Set(imported.map(({ alias }) => alias));
  return [...imported, ...listHosts(config).filter(({ alias }) => !names.has(alias))];
}

/** Looks for the clusters behind one host. */
export async function findCluster(
  parts: HandlerParts,
  { discoveryId, login, service = { user: "", certFile: "", keyFile: "" } }: Takes<"discovery:start">,
): Promise<Gives<"discovery:start">> {
  const startedAt = parts.clock.nowMs();
  const config = await parts.config();
  const hosts = knownHosts(parts, config);
  // Read at each host: a login that is changed while a cluster is looked for must not be set back.
  const kept = (node: string): Login | undefined => keptLogins(parts.inventory.read()).get(node);
  refuseOtherLogin(kept(login.host), login);
  const found = await discover(
    {
      engines,
      reach: async (node) => {
        const login = withImported(parts.hosts.read(), kept(node.node) ?? node.login);
        parts.walks.set(node.node, discoveryId);
        parts.access.know(node.node, login);
        return Promise.resolve({
          access: parts.access.node(node.node),
          address: resolveLogin(config, login).hostName,
        });
      },
      aliasOf: (name) => hosts.find(({ alias, hostName }) => alias === name || hostName === name)?.alias ?? null,
      asks: (access, address, { addresses }) => ({
        address,
        addresses,
        given: service,
        processes: oncePer(() => listProcesses(access, processNames)),
        call: (call) => parts.wire.call(access, call, discoveryCallMs),
        reasonOf: (error) => reasonOf(error, access.node),
      }),
      reasonOf,
      progress: (line) => parts.announce("discovery:progress", { discoveryId, line }),
    },
    discoveryId,
    login,
  );
  return { ...found, notes: parts.certificates.since(startedAt).map(firstSeen) };
}

function firstSeen({ node, service, certificate }: KnownCertificate): Sentence {
  const { fingerprint, subject, validUntil } = certificate;
  return sentence("discover/certificate", { node, service, fingerprint, subject, until: validUntil });
}

/** Asks at the first call and gives the same answer to all. */
function oncePer<T>(work: () => Promise<T>): () => Promise<T> {
  let answer: Promise<T> | null = null;
  return () => (answer ??= work());
}
