import { createMessage } from "../../../../../contract/i18n/message";
import type { Guide, Instruction } from "../../../../../contract/model/verification";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { loadScript } from "../../../../remote/ssh/script";
import type { CopyDifference } from "../../../shared/verify/api";
import { getListingName, runInShell, saveListing } from "../../../shared/verify/instructions";
import { getMember, requireLeader } from "../../../shared/verify/units";
import { getReplicaState, getServerInfo, type RedisServer } from "../server";
import { buildClientArgv, runInRedisCli } from "./client";
import type { Shard } from "./keys";

const listKeysFunction = loadScript(new URL("./list-keys.sh", import.meta.url));

interface Address {
  readonly host: string;
  readonly port: number;
}

/** Returns the master's address as a direct replica has it, since the master's own may be a loopback address. */
function findMasterAddress({ master, servers }: Shard): Address {
  const upstreams = servers
    .flatMap((server) => getReplicaState(server) ?? [])
    .map(({ masterHost, masterPort }) => ({ host: masterHost, port: masterPort }));
  const own = master.memberConfig.settings;
  return requireLeader(upstreams.find(({ host, port }) => host === own.host && port === own.port) ?? upstreams[0]);
}

/** A replica that has been a master, if only within a transaction, has a new replication ID and cannot resume. */
function buildReloadStep(replica: RedisServer, { host, port }: Address, masterId: string | undefined): Instruction {
  const address = [host, String(port)];
  const step =
    masterId === undefined
      ? runInRedisCli(replica, ["MULTI"], ["REPLICAOF", "NO", "ONE"], ["REPLICAOF", ...address], ["EXEC"])
      : runInRedisCli(
          replica,
          ["CLUSTER", "RESET", "SOFT"],
          ["CLUSTER", "MEET", ...address],
          ["CLUSTER", "REPLICATE", masterId],
        );
  const code = masterId === undefined ? "verify/place.reload" : "verify/place.reload-in-cluster";
  return { ...step, place: createMessage(code, { ...step.place.facts, member: replica.member }) };
}

/** Both copies are listed from the replica's host, which can reach the master. `masterId` is set in a cluster. */
export function buildKeyGuide(
  shard: Shard,
  { database, masterId }: { readonly database: string; readonly masterId: string | undefined },
  { member, peer, isDispensable }: CopyDifference,
): Guide {
  const { master, servers, version } = shard;
  const replica = getMember(servers, member === master.member ? peer : member);
  const masterAddress = findMasterAddress(shard);
  const first = getServerInfo(master)?.mode === "cluster" ? "READONLY" : "PING";
  const list = (name: string, { host, port }: Address): string => {
    const args = [
      first,
      version >= 7 ? "PEXPIRETIME" : "PTTL",
      ...buildClientArgv(replica, host, port),
      "-n",
      database,
    ];
    return saveListing(name, `list_keys ${quoteShellArgs(args)}`);
  };
  const script = [
    listKeysFunction,
    list(master.member, masterAddress),
    list(replica.member, replica.memberConfig.settings),
    `diff -a ${getListingName(master.member)} ${getListingName(replica.member)}`,
  ].join("\n");
  return {
    advice: [
      createMessage("verify/guide.redis"),
      createMessage("verify/guide.writes"),
      ...(isDispensable ? [] : [createMessage("verify/guide.decide-first", { member: replica.member })]),
    ],
    steps: [runInShell(replica.node, script), buildReloadStep(replica, masterAddress, masterId)],
  };
}
