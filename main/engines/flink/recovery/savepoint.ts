import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { getTextOptionValue } from "../../../../contract/logic/recovery-options";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import { ParseError, type Probe } from "../../../remote/probe/probe";
import type { Command } from "../../../remote/ssh/access";
import {
  uniqueIdPlaceholder,
  type AsynchronousOperation,
  type RecoveryStepCommand,
  type StepResult,
} from "../../api/recovery";
import { summarizeStackTrace } from "../../shared/logs/stack-trace";
import type { RememberedJob } from "../model/memory";
import { isVersionAtLeast } from "./checkpoint-settings";
import { buildRestCall, listReadCommands, readRestResult, refuse, requireEndpoint, type PlanContext } from "./lookups";
import { isUsableStatePath, toLocalPath } from "./paths";
import { warnOfFailedCheck } from "../../shared/safety/failed-check";

/** Stands in a plan for the path that Flink chooses when it takes the savepoint. */
export const savepointPlaceholder = "<savepoint-path>";

export function requireSavepointDirectory({ snapshot, options }: PlanContext): string {
  const directory =
    getTextOptionValue("savepointDirectory", options) ||
    (snapshot.configuration?.savepointDirectory ?? refuse(createMessage("flink/no-savepoint-directory")));
  return isUsableStatePath(directory) ? directory : refuse(createMessage("flink/bad-path", { path: directory }));
}

/** A savepoint may wait for a running checkpoint and then take as long as one may. */
export function getSavepointDeadlineMs({ checkpointConfiguration }: RememberedJob): number {
  return (checkpointConfiguration?.timeoutMs ?? 600_000) + 60_000;
}

/** Builds the request that takes a savepoint, and for `stop` also ends the job. The job's input is never drained. */
export function buildSavepointCommand(
  { snapshot }: PlanContext,
  { id, name }: RememberedJob,
  directory: string,
  kind: "savepoint" | "stop",
): RecoveryStepCommand {
  const endpoint = requireEndpoint(snapshot);
  // With an ID that Evenkeel chose, the result can be fetched even if the response is lost. Flink 1.14 rejects the field.
  const hasOwnId = isVersionAtLeast(snapshot.version, "1.15");
  const trigger = hasOwnId ? { triggerId: uniqueIdPlaceholder } : {};
  return {
    ...(kind === "stop"
      ? buildRestCall(endpoint, `/jobs/${id}/stop`, { targetDirectory: directory, drain: false, ...trigger })
      : buildRestCall(endpoint, `/jobs/${id}/savepoints`, {
          "target-directory": directory,
          "cancel-job": false,
          ...trigger,
        })),
    ...(hasOwnId && { usesUniqueId: true }),
    operation: describeSavepointOperation(id, hasOwnId),
    readResult: (output) => readSavepointResult(name, kind, output),
    yields: savepointPlaceholder,
  };
}

function describeSavepointOperation(jobId: string, hasOwnId: boolean): AsynchronousOperation {
  const toPath = (triggerId: string): string => `/jobs/${jobId}/savepoints/${triggerId}`;
  return {
    shownPath: toPath(hasOwnId ? uniqueIdPlaceholder : "<request-id>"),
    findStatusPath: (response, { body = "" }) => {
      const triggerId = /"(?:request-id|triggerId)":"([0-9a-f]{32})"/.exec(response ?? body)?.[1];
      return triggerId === undefined ? null : toPath(triggerId);
    },
    isFinished: (response) => {
      const { status, body } = parseHttpResponse("the savepoint's status", response);
      const state = /"status":\{"id":"(\w+)"/.exec(body)?.[1];
      return status === 200 && state !== undefined ? state === "COMPLETED" : null;
    },
  };
}

/**
 * Reads the final status, which is HTTP 200 and `COMPLETED` for a failure too.
 * ```
 * {"status":{"id":"COMPLETED"},"operation":{"location":"file:/data/savepoints/savepoint-5f1c2a-8a68e674325b"}}
 * {"status":{"id":"COMPLETED"},"operation":{"failure-cause":{"class":"…","stack-trace":"…"}}}
 * ```
 */
export function readSavepointResult(name: string, kind: "savepoint" | "stop", output: string): StepResult | null {
  return readRestResult(output, (body) => {
    const operation = body.object("operation");
    const trace = operation.objectOrNull("failure-cause")?.text("stack-trace") ?? null;
    // If only the stop fails, Flink 1.15 and later fail the job and name the savepoint, which must then be used.
    const path =
      trace === null
        ? operation.text("location")
        : /A savepoint has been created at: (.+?), but the corresponding job/.exec(trace)?.[1];
    if (path === undefined)
      return { problem: createMessage("flink/savepoint-failed", { name, cause: summarizeStackTrace(trace ?? "") }) };
    if (!isUsableStatePath(path)) return { problem: createMessage("flink/bad-path", { path }) };
    const code =
      kind === "savepoint"
        ? "flink/result.saved"
        : trace === null
          ? "flink/result.stopped"
          : "flink/result.stop-failed";
    return { value: path, description: createMessage(code, { name, path }) };
  });
}

interface DirectoryStatus {
  /** Null if the account is not the one that runs Flink. */
  readonly isWritable: boolean | null;
  /** The device and inode, if the directory is on one of the host's own disks. */
  readonly localId: string | null;
}

const directoryScript = `directory=$1; until [ -e "$directory" ]; do directory=$(dirname "$directory"); done
echo "account=$(id -un)"; stat -L -c id=%d:%i "$directory"
if [ -d "$directory" ] && [ -w "$directory" ]; then echo writable=yes; else echo writable=no; fi
df -PT "$directory" | { read -r _; read -r source type _; echo "source=$source"; echo "type=$type"; }`;

function createDirectoryProbe(command: Command, account: string): Probe<DirectoryStatus> {
  return {
    ask: { kind: "run", command },
    deadlineMs: 20_000,
    parse: (text) => {
      const values = parseKeyValueLines(text);
      if (!values.has("type")) throw new ParseError("the savepoint directory", text);
      const isDiskType = /^(?:ext\d|xfs|btrfs|zfs|f2fs|overlay|tmpfs)$/.test(values.get("type") ?? "");
      return {
        isWritable: values.get("account") === account ? values.get("writable") === "yes" : null,
        localId: isDiskType && !/^[^/]+:\//.test(values.get("source") ?? "") ? (values.get("id") ?? "") : null,
      };
    },
  };
}

/**
 * Lists what is proven to be wrong with a savepoint directory in the hosts' own file systems. Each TaskManager writes
 * its part of a savepoint itself, so on unshared disks the savepoint completes but cannot be restored.
 */
export function listSavepointDirectoryProblems(context: PlanContext, directory: string): readonly Warning[] {
  const statuses = readDirectory(context, directory).map(({ member: { member, node, memberConfig }, reading }) => ({
    ...{ member, node, account: memberConfig.settings.account },
    ...(reading?.kind === "value" && reading.value),
  }));
  const closed = statuses.find(({ isWritable }) => isWritable === false);
  if (closed !== undefined)
    return [
      createWarning("flink/directory-closed", ["data-lost on-restore"], {
        directory,
        node: closed.node,
        account: closed.account,
      }),
    ];
  // One host may have the directory on its own disk and export it to the others.
  const local = statuses.filter(({ localId }) => typeof localId === "string");
  const isShared = new Set(local.map(({ node, localId }) => `${node} ${localId}`)).size <= 1;
  const members = local.map(({ member }) => member).join(", ");
  return isShared
    ? []
    : [createWarning("flink/directory-not-shared", ["data-lost on-restore"], { directory, members })];
}

export function warnOfUncheckedDirectory(context: PlanContext, directory: string): readonly Warning[] {
  return readDirectory(context, directory).flatMap(({ member: { member }, reading }) =>
    warnOfFailedCheck("safety/check.savepoint-directory", member, reading),
  );
}

function readDirectory({ snapshot, lookUp }: PlanContext, directory: string) {
  const path = toLocalPath(directory);
  if (path === null) return [];
  return [...snapshot.jobManagers, ...snapshot.taskManagers]
    .filter(({ memberState, reachability }) => memberState.kind !== "stopped" && reachability.state === "reachable")
    .map((member) => {
      const { account } = member.memberConfig.settings;
      const commands = listReadCommands(member, ["/bin/sh", "-c", directoryScript, "sh", path]);
      const readings = commands.map((command) => lookUp(member.node, createDirectoryProbe(command, account)));
      return { member, reading: readings.findLast((one) => one?.kind === "value") ?? readings.at(-1) };
    });
}
