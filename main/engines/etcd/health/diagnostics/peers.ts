// Finds why etcd members cannot talk to each other.
import type { MessageCode } from "../../../../../contract/i18n/message";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { checkEach, createCause } from "../../../shared/investigate/causes";
import type { Link } from "../../../shared/investigate/check-link";
import { checkLog, type LogSign } from "../../../shared/investigate/check-logs";
import { listRingPairs } from "../../../shared/investigate/check-peers";
import { hasProcess } from "../../../shared/quorum/voter-start";
import { findPeerAddress } from "../../model/peer-links";
import { findEtcdLeader, findEtcdMember, getMemberNameById, type EtcdMember, type EtcdSnapshot } from "../../snapshot";

/** Selects the finding's member and the leader, or all running members if either is lacking. */
function selectEnds({ snapshot, finding: { subject } }: Inquiry<EtcdSnapshot>): readonly EtcdMember[] {
  const own = subject.kind === "member" ? findEtcdMember(snapshot, subject.member) : null;
  const leader = findEtcdLeader(snapshot);
  if (own !== null && leader !== null && own.member !== leader.member) return [own, leader];
  return snapshot.members.filter(hasProcess);
}

export function listPeerLinks(inquiry: Inquiry<EtcdSnapshot>): readonly Link[] {
  return listRingPairs(selectEnds(inquiry)).flatMap(([from, to]) => {
    const address = findPeerAddress(inquiry.snapshot, to);
    return address === null
      ? []
      : [{ from: from.member, to: to.member, ...address, listenSetting: "listen-peer-urls", isAdvertised: true }];
  });
}

/**
 * A member checks each peer every few seconds, and logs a failure in one of two formats:
 * ```
 * W | rafthttp: health check for peer 988139385f78284 could not connect: x509: certificate signed by unknown authority
 * {"msg":"prober detected unhealthy status","remote-peer-id":"988139385f78284","rtt":"0s","error":"x509: …"}
 * ```
 */
const peerCheckPattern = String.raw`(?:health check for peer |prober detected unhealthy status.{0,100}"remote-peer-id":")(?<peerId>[0-9a-f]+)`;

const errorsByCause: readonly (readonly [MessageCode, string])[] = [
  ["etcd/cause.certificate-expired", "x509: certificate has expired or is not yet valid"],
  ["etcd/cause.certificate-untrusted", "x509: certificate signed by unknown authority"],
  [
    "etcd/cause.certificate-name",
    "x509: (?:certificate is valid for|certificate is not valid for any|cannot validate certificate for|certificate relies on legacy)",
  ],
  ["etcd/cause.peer-without-tls", "first record does not look like a TLS handshake|HTTP response to HTTPS client"],
];

function listPeerSigns(snapshot: EtcdSnapshot, ends: readonly EtcdMember[]): readonly LogSign[] {
  return errorsByCause.map(([code, error]): LogSign => ({
    code,
    pattern: new RegExp(`${peerCheckPattern}.{0,200}(?:${error})`),
    describe: ({ peerId }, { member }) => {
      const peer = getMemberNameById(snapshot, String(peerId));
      if (!ends.some((one) => one.member === peer)) return null;
      const { message, repair } = createCause(code, { member, peer });
      return { message, repair, recoveries: [] };
    },
  }));
}

/** Reads the logs of both ends, because only the member that rejects a certificate says what is wrong with it. */
export function checkPeerLogs(inquiry: Inquiry<EtcdSnapshot>): Promise<CheckResult> {
  const ends = selectEnds(inquiry);
  const servers = ends.flatMap((end) => inquiry.servers.filter(({ member }) => member === end.member));
  const signs = listPeerSigns(inquiry.snapshot, ends);
  const failure = /health check for peer|prober detected unhealthy status|rejected connection|cluster ID mismatch/;
  return checkEach(servers, (server) => checkLog(inquiry, server, { signs, failure }));
}

/** Both ends log a mismatch, so it is held against a member only while the others have a leader without it. */
export async function checkOwnClusterId(inquiry: Inquiry<EtcdSnapshot>): Promise<CheckResult> {
  const { snapshot, servers, finding } = inquiry;
  const leader = findEtcdLeader(snapshot);
  const own = servers.find(({ member }) => finding.subject.kind === "member" && member === finding.subject.member);
  if (own === undefined || leader === null || leader.member === own.member) return {};
  const sign: LogSign = {
    code: "etcd/cause.other-cluster",
    pattern: /cluster ID mismatch/,
    describe: () => ({ recoveries: [] }),
  };
  const { causes = [] } = await checkLog(inquiry, own, { signs: [sign] });
  return { causes };
}
