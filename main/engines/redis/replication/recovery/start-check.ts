import { bindArguments, loadScript } from "../../../../remote/ssh/script";
import { defineStartCheckActions } from "../../../shared/start/peer-check/actions";
import { findSoleMaster, type ReplicationServer, type ReplicationSnapshot } from "../snapshot";
import { checks, omitNullBlockers } from "./conditions";
import { getAnnouncedAddress } from "./steps";

const functions = loadScript(new URL("./start-check.sh", import.meta.url));

/** A server that would start as a master has been replaced if a peer is one. Its configuration file has the login. */
export const startCheckActions = defineStartCheckActions<ReplicationSnapshot, ReplicationServer>({
  engine: "redis-replication",
  // Debian's unit has NoExecPaths=/, under which the check could not run and the server would never start.
  leavesSandbox: true,
  listMembers: ({ servers }) => (servers.length > 1 ? servers : []),
  // Sentinel can turn a replaced master into a replica only after it has started.
  listInstallBlockers: (snapshot) => omitNullBlockers(checks.noSentinel(snapshot)),
  describe: (snapshot, server) => {
    const master = findSoleMaster(snapshot);
    const peers = snapshot.servers.filter((peer) => peer !== server);
    if (master === null || server.memberState.kind !== "serving") return null;
    const { configFile, programDirectory } = server.memberConfig.settings;
    const own = getAnnouncedAddress(server);
    return {
      isLeader: server === master,
      secret: null,
      functions: bindArguments(functions, [configFile, programDirectory, own.host, String(own.port)]),
      peers: peers.map((peer) => {
        const { host, port } = getAnnouncedAddress(peer);
        return [peer.member, host, String(port)];
      }),
    };
  },
});
