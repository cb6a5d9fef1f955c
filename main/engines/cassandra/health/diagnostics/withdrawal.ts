// Says why a running node has stopped gossip or closed its client port.
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { Check, CheckResult, Inquiry } from "../../../api/investigation";
import { checkEach, hasCause, selectSubject } from "../../../shared/investigate/causes";
import { checkLog, type LogSign } from "../../../shared/investigate/check-logs";
import { findNode, type CassandraNode, type CassandraSnapshot } from "../../snapshot";
import { formatNodetoolCommand } from "./nodetool";

const endedBy = /Starting listening for CQL clients|Starting gossip by operator request/;
const diskPolicyPattern = /ERROR.{0,160}Stopping (?:gossiper|native transport|transports as)/;
const diskErrorPattern = /FS(?:Write|Read)Error|CorruptSSTableException|Commit disk failure policy/;

/** Cassandra also logs "by operator request" when a disk error stops it, so the disk is checked first. */
function checkDiskPolicy(inquiry: Inquiry<CassandraSnapshot>): Promise<CheckResult> {
  return checkEach(selectSubject(inquiry), async (server) => {
    const recoveries = [{ action: "cassandra/restart-node", target: server.member }];
    const signs: readonly LogSign[] = [{ code: "cassandra/cause.disk-policy", pattern: diskPolicyPattern }];
    const stop = await checkLog(inquiry, server, { signs, endedBy, isLoggedOnce: true });
    if (!hasCause(stop)) return {};
    const error = await checkLog(inquiry, server, { failure: diskErrorPattern, endedBy, isLoggedOnce: true });
    const quotes = [...(error.lastErrors ?? [])];
    const stops = (stop.causes ?? []).map((one): Cause => ({
      ...one,
      quotes: hasCause(error) ? [] : quotes,
      recoveries,
    }));
    return { causes: [...(error.causes ?? []), ...stops] };
  });
}

function listRequestSigns(node: CassandraNode): readonly LogSign[] {
  const enable = (command: string) => (): Partial<Cause> => ({
    commands: [formatNodetoolCommand(node, command)],
    recoveries: [],
  });
  const recoveries = [{ action: "cassandra/restart-node", target: node.member }];
  return [
    { code: "cassandra/cause.drained", pattern: / - DRAINED/, describe: () => ({ recoveries }) },
    {
      code: "cassandra/cause.gossip-disabled",
      pattern: /Stopping gossip by operator request/,
      describe: enable("enablegossip"),
    },
    {
      code: "cassandra/cause.binary-disabled",
      pattern: /Stop listening for CQL clients/,
      describe: enable("enablebinary"),
    },
  ];
}

function checkOperatorRequest(inquiry: Inquiry<CassandraSnapshot>): Promise<CheckResult> {
  return checkEach(selectSubject(inquiry), async (server) => {
    const node = findNode(inquiry.snapshot, server.member);
    if (node === null) return {};
    return checkLog(inquiry, server, { signs: listRequestSigns(node), endedBy, isLoggedOnce: true });
  });
}

export const withdrawalChecks: readonly Check<CassandraSnapshot>[] = [checkDiskPolicy, checkOperatorRequest];
