import type { ServicePlace } from "../../../contract/model/certificates";
import type { Cluster, Member } from "../../../contract/model/inventory";
import { sentence, type Code } from "../../../contract/i18n/message";
import type { ClusterChange } from "../../../contract/model/settings";
import type { AnyEngine } from "../../engine/engine";
import { siteOf } from "../../monitor/gather";
import { certificateCalls, parseCertificate } from "../../probe/certificates";
import { reasonOf } from "../../probe/run-probes";
import { addressOf, targetName } from "../../probe/wire/service-login";
import type { Wire } from "../../probe/wire/wire";
import type { Access } from "../../ssh/access";
import type { Document } from "../../store/durable-file";
import { RequestError, type Handlers } from "../ipc/dispatch";
import type { ByItself } from "../automatic/scheduler";
import type { CertificateDesk, SecuredService } from "../credentials/certificates";
import { settingsOf, withSettings } from "./member-settings";

export interface ClusterDeskParts {
  readonly inventory: Document<Cluster[]>;
  /** Writes a change to the audit log before it is applied. Throws if the write fails. */
  readonly note: (cluster: string, subject: string, changes: ClusterChange["changes"]) => void;
  readonly certificates: CertificateDesk;
  readonly byItself: ByItself;
  readonly access: Access;
  readonly wire: Wire;
  readonly engineOf: (cluster: Cluster) => AnyEngine;
  /** Throws RequestError if the cluster is not in the inventory. */
  readonly clusterOf: (clusterId: string) => Cluster;
  /** Throws RequestError if the cluster has a recovery that is running or unresolved. */
  readonly refuseWhileOpen: (cluster: Cluster, code: Code) => void;
  /** Restarts polling of the cluster with its new configuration. */
  readonly changed: (cluster: Cluster) => void;
}

type Requests =
  | "settings:read"
  | "settings:change"
  | "cluster:rename"
  | "certificates:read"
  | "certificates:accept"
  | "automatic:read"
  | "automatic:upcoming"
  | "automatic:allow"
  | "automatic:stop";

const presentMs = 10_000;

/**
 * Creates the request handlers that edit a saved cluster: member settings, name, automatic recovery and pinned
 * certificates.
 */
export function createClusterDesk(parts: ClusterDeskParts): Pick<Handlers, Requests> {
  const securedServices = (cluster: Cluster): readonly SecuredService[] =>
    parts.engineOf(cluster).open((engine) =>
      cluster.members.flatMap((member) =>
        certificateCalls(engine.probes(siteOf(engine, member))).map((call): SecuredService => {
          const { service, target } = addressOf(call.of);
          const present = async (): ReturnType<SecuredService["present"]> =>
            parseCertificate(await parts.wire.call(parts.access.node(member.node), call, presentMs));
          return { member: member.member, node: member.node, service, target: targetName(target), present };
        }),
      ),
    );

  return {
    "settings:read": ({ clusterId }) => {
      const cluster = parts.clusterOf(clusterId);
      return Promise.resolve(settingsOf(parts.engineOf(cluster).settings, cluster));
    },
    "settings:change": async ({ clusterId, members, change }) => {
      const { settings: fields } = parts.engineOf(parts.clusterOf(clusterId));
      const now = await parts.inventory.update((clusters) => {
        // Check while holding the inventory lock, because a recovery may have started during the wait for the lock.
        parts.refuseWhileOpen(parts.clusterOf(clusterId), "request/settings-recovering");
        return clusters.map((one) => {
          if (one.clusterId !== clusterId) return one;
          const { cluster, changes } = withSettings(fields, one, members, change);
          for (const { subject, changes: of } of changes) parts.note(one.name, subject, of);
          return cluster;
        });
      });
      const cluster = now.find((one) => one.clusterId === clusterId) ?? parts.clusterOf(clusterId);
      parts.changed(cluster);
      return settingsOf(fields, cluster);
    },
    "cluster:rename": async ({ clusterId, name }) => {
      const { name: before } = parts.clusterOf(clusterId);
      if (before === name) return;
      await parts.inventory.update((clusters) => {
        // A cluster cannot be renamed during a recovery, because the journal and the typed approval both use its name.
        parts.refuseWhileOpen(parts.clusterOf(clusterId), "request/settings-recovering");
        if (clusters.some((one) => one.name === name))
          throw new RequestError("refused", sentence("request/cluster-name-taken", { name }));
        parts.note(before, before, [{ name: "name", before, after: name }]);
        return clusters.map((one) => (one.clusterId === clusterId ? { ...one, name } : one));
      });
      parts.changed(parts.clusterOf(clusterId));
    },
    "automatic:read": ({ clusterId }) => Promise.resolve(parts.byItself.read(parts.clusterOf(clusterId))),
    "automatic:upcoming": () => Promise.resolve({ ...parts.byItself.upcoming() }),
    "automatic:allow": async ({ clusterId, kind, mode }) => {
      const before = parts.clusterOf(clusterId);
      if ((before.automatic?.[kind] ?? null) !== mode)
        await parts.inventory.update((clusters) => {
          const { name, automatic = {} } = parts.clusterOf(clusterId);
          parts.note(name, name, [{ name: `automatic ${kind}`, before: automatic[kind] ?? null, after: mode }]);
          const { [kind]: _before, ...others } = automatic;
          const allowed = mode === null ? others : { ...others, [kind]: mode };
          return clusters.map((one) => (one.clusterId === clusterId ? { ...one, automatic: allowed } : one));
        });
      return parts.byItself.read(parts.clusterOf(clusterId));
    },
    "automatic:stop": ({ clusterId }) => {
      parts.byItself.stop(clusterId);
      return Promise.resolve(parts.byItself.read(parts.clusterOf(clusterId)));
    },
    "certificates:read": ({ clusterId }) =>
      parts.certificates.read(securedServices(parts.clusterOf(clusterId)), reasonOf),
    "certificates:accept": async ({ clusterId, ...acceptance }) => {
      const cluster = parts.clusterOf(clusterId);
      await parts.certificates.accept(cluster, securedServices(cluster), acceptance);
      parts.changed(cluster);
      return parts.certificates.read(securedServices(cluster), reasonOf);
    },
  };
}

/**
 * Finds the saved cluster whose service listens at the given address. Servers on the same host are distinguished by
 * port. The port is taken from the end of the address or socket name and compared with every member setting, because
 * each engine names that setting differently.
 */
export function clusterAt(
  clusters: readonly Cluster[],
  { node, target }: Omit<ServicePlace, "service">,
): Cluster | null {
  const port = Number(/(\d+)$/.exec(target)?.[1] ?? Number.NaN);
  const isThere = (member: Member): boolean => member.node === node && Object.values(member.settings).includes(port);
  return clusters.find(({ members }) => members.some(isThere)) ?? null;
}
