import { createMessage } from "../../../../../contract/i18n/message";
import { parseClientList } from "../../../../remote/probe/parse/redis-lists";
import type { CheckResult, EngineDiagnostics, Inquiry } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import { checkLinks, leadsToRunningPeer, type Link } from "../../../shared/investigate/check-link";
import { listRedisExitChecks } from "../../server/health/exit";
import { formatAddress, parseAddress } from "../../server/model/address";
import { listRedisFiles, type RedisTopology } from "../../server/health/diagnostics";
import { createRedisCommandProbe, getServerInfo } from "../../server/model/server";
import { findAclUser } from "../../server/recovery/takeover/access";
import type { redisSentinelSettings } from "../settings";
import { findDataServerByAddress, hasNoDownFlag, type Sentinel, type SentinelSnapshot } from "../snapshot";

const engine = "redis-sentinel";

function selectSentinels({ snapshot, finding: { subject } }: Inquiry<SentinelSnapshot>): readonly Sentinel[] {
  return snapshot.sentinels.filter(({ member }) => subject.kind !== "member" || member === subject.member);
}

/** Lists the links on which the finding's sentinels miss the master, a replica or another sentinel. */
function listBrokenLinks(inquiry: Inquiry<SentinelSnapshot>): readonly Link[] {
  const { membersByAddress } = inquiry.snapshot;
  const links = selectSentinels(inquiry).flatMap(({ member, master, replicas, sentinels }) =>
    [
      ...(master.kind === "value" ? [master.value] : []),
      ...(sentinels.kind === "value" ? sentinels.value : []),
      ...(replicas.kind === "value" ? replicas.value : []),
    ]
      .filter(({ flags }) => !hasNoDownFlag(flags))
      .map(({ address }) => ({ from: member, to: membersByAddress.get(address), ...parseAddress(address) })),
  );
  return links
    .filter((link) => leadsToRunningPeer(inquiry, link))
    .filter((link) => links.find(({ host, port }) => host === link.host && port === link.port) === link);
}

/** A sentinel names its connection after it has logged in, so a master that has only unnamed ones from it rejects its login. */
export async function checkSentinelLogin(inquiry: Inquiry<SentinelSnapshot>): Promise<CheckResult> {
  const { snapshot, read } = inquiry;
  const blind = selectSentinels(inquiry).find(
    ({ master }) => master.kind === "value" && !hasNoDownFlag(master.value.flags),
  );
  const address = blind?.master.kind === "value" ? blind.master.value.address : "";
  const master = findDataServerByAddress(snapshot, address);
  if (blind === undefined || master === null || getServerInfo(master) === null) return {};
  // A failed TLS handshake leaves no name either.
  if (findAclUser(master, "")?.passwords === null || master.memberConfig.settings.tls) return {};
  const link = await checkLinks(() => [{ from: blind.member, to: master.member, ...parseAddress(address) }])(inquiry);
  if (link.ruledOut?.length !== 1) return {};

  const probe = createRedisCommandProbe(master.memberConfig, ["CLIENT", "LIST", "TYPE", "normal"], parseClientList);
  const clients = await read(master.node, probe);
  if (clients.kind !== "value") return { unread: [clients.reason] };
  const loggedInCount = clients.value.filter(({ name }) => /^sentinel-\w{8}-cmd$/.test(name)).length;
  const seeingCount = snapshot.sentinels.filter(
    ({ master: seen }) => seen.kind === "value" && hasNoDownFlag(seen.value.flags),
  ).length;
  const facts = { member: blind.member, master: master.member };
  if (loggedInCount > seeingCount) return { ruledOut: [createMessage("redis-sentinel/sentinel-logs-in", facts)] };
  return { causes: [createCause("redis-sentinel/cause.sentinel-login", facts, { recoveries: [] })] };
}

export const sentinelChecks = [checkLinks(listBrokenLinks), checkSentinelLogin];

export const topology: RedisTopology<SentinelSnapshot> = {
  engine,
  listServers: ({ members }) => members,
  findMemberAt: ({ membersByAddress }, address) => membersByAddress.get(formatAddress(address)),
};

export const sentinelDiagnostics: EngineDiagnostics<typeof redisSentinelSettings, SentinelSnapshot> = {
  exitChecks: listRedisExitChecks("redis-sentinel"),
  listFiles: (memberConfig) => listRedisFiles(engine, memberConfig),
};
