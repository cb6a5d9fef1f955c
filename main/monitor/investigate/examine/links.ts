// Lists the connections that a cluster's members need, from what its engine declares.
import type { Cluster } from "../../../../contract/model/inventory";
import type { Engine } from "../../../engines/api/engine";
import type { SettingFields } from "../../../engines/api/member";
import type { Link } from "../../../engines/shared/investigate/check-link";
import type { Probes } from "../../../remote/probe/probe";

/** Leaves out a link that is known to work. A test that needs a greeting ends in a refused login, so it is left to the engine's own checks. */
export function listNeededLinks<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  { members }: Cluster,
  snapshot: S,
): readonly Link[] {
  const listOn = (node: string): readonly string[] =>
    members.filter((one) => one.node === node).map(({ member }) => member);
  const toLeaders = (engine.model.peerLinks?.(snapshot) ?? []).flatMap(
    ({ from, to, target: { host, port }, protocol, isWorking }): Link[] => {
      if (isWorking) return [];
      // A link joins two hosts. It is known to be a member's only if that is alone on its host.
      const [[source, ...otherSources], [peer, ...otherPeers]] = [listOn(from), listOn(to)];
      if (source === undefined || protocol !== undefined || otherSources.length + otherPeers.length > 0) return [];
      return [{ from: source, to: peer, host, port }];
    },
  );
  const toPorts = (engine.clients?.listEndpoints?.(snapshot) ?? []).flatMap(
    ({ member, node, host, port, setting, isForMembers }): Link[] => {
      const from = members.find((one) => one.node !== node)?.member;
      return from === undefined || !isForMembers
        ? []
        : [{ from, to: member, host, port, listenSetting: setting, isAdvertised: true }];
    },
  );
  return [...toLeaders, ...toPorts];
}
