import { createMessage } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import type { ServerActivity } from "../../api/activity";
import {
  type OperationWork,
  type WorkIncrease,
  compareReadings,
  describeIncrease,
  listNewFailures,
  listTimedCommands,
  sumOver,
} from "../../shared/load/increases";
import { canaryUser } from "../clients/canary/requests";
import type { NameNodeStatus } from "../reading/name-node";
import { buildHdfsRpcLogin } from "../settings";
import type { HdfsSnapshot } from "../snapshot";

/** Applications test for a file or a lock by trying. */
const deliberateExceptions = [
  "FileNotFoundException",
  "FileAlreadyExistsException",
  "AlreadyBeingCreatedException",
  "PathIsNotEmptyDirectoryException",
  "RpcNoSuchMethodException",
];
/** What the standby and Evenkeel do under the daemons' account. */
const ownOperations = ["rollEditLog", "listStatus", "contentSummary", "quotaUsage"];

export function listHdfsActivity({ nameNodes }: HdfsSnapshot): readonly ServerActivity[] {
  return nameNodes.map(({ member, memberConfig, answer, answerBefore }) => {
    const account = buildHdfsRpcLogin(memberConfig).user;
    const users = compareReadings(answerBefore, answer, (_before, now, elapsedMs) =>
      listUsers(now, account, elapsedMs),
    );
    const lacksUsers = answer.kind === "value" && answer.value.clientCalls.topUsers === null;
    const refusedCount =
      answer.kind === "value" ? (answer.value.clientCalls.refusedLoginCount ?? undefined) : undefined;
    return {
      member,
      unit: "request",
      programs: ["java"],
      ...describeIncrease(compareReadings(answerBefore, answer, compareCalls), users),
      deniedLoginCount: refusedCount,
      access: {
        refusedCount,
        refusalAdvice: "access/refusal.hadoop.remedy",
      },
      notes: [createMessage("hdfs/activity.note"), ...(lacksUsers ? [createMessage("hdfs/activity.no-users")] : [])],
    };
  });
}

function compareCalls(before: NameNodeStatus, now: NameNodeStatus): WorkIncrease | null {
  if (before.startedAt !== now.startedAt) return null;
  const failed = listTimedCommands(before.clientCalls.exceptions, now.clientCalls.exceptions);
  return {
    rows: [
      ...listTimedCommands(before.clientCalls.methods, now.clientCalls.methods),
      ...failed.map((row) => ({ ...row, busyMs: null, failed: row.requests })),
    ],
    failures: listNewFailures(new Map(), new Map(failed.map((row) => [row.name, row.requests])), deliberateExceptions),
    isTimed: true,
  };
}

/** The NameNode counts users over a sliding minute, so that rate stands for the time between two polls. */
function listUsers({ clientCalls }: NameNodeStatus, account: string, elapsedMs: number): readonly OperationWork[] {
  const isOwn = (user: string, operation: string): boolean =>
    (user === account && ownOperations.includes(operation)) || (user === canaryUser && operation.includes("XAttr"));
  const rates = (clientCalls.topUsers ?? []).filter(({ user, operation }) => !isOwn(user, operation));
  return groupBy(rates, ({ user }) => user).map((own) => ({
    kind: "client",
    name: own[0].user,
    requests: sumOver(own, ({ perMs }) => perMs * elapsedMs),
    busyMs: null,
  }));
}
