import { readFacts } from "../../../../../contract/i18n/facts";
import { createMessage } from "../../../../../contract/i18n/message";
import type { FileFacts } from "../../../../../contract/model/message-facts";
import { createWarning, toWarnings } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { HostPrerequisite, PlanLookup, RecoveryAction } from "../../../api/recovery";
import type { DetectedProblem } from "../../../api/rules";
import { createValidatorCheck, listEditedFileChecks } from "../../start/next-start/checks";
import type { HadoopCliConfig } from "../command-line";
import type { DaemonStatus } from "../daemon-state";
import type { HadoopEngine } from "../messages";
import type { FileFault } from "./faults";
import { areAllFilesRead, listSiteFilePaths, lookUpStartFiles, type StartFileSpec } from "./probes";
import { remarkOnStart, type RebootInspection } from "../../../api/reboot";
import type { FindingDeclaration } from "../../../api/findings";

type Daemon = DaemonStatus<HadoopCliConfig>;

interface Daemons<D> {
  readonly daemons: readonly D[];
  readonly byMember: ReadonlyMap<string, D>;
}

/** Builds the finding and the plan checks about the files that an engine's daemons load at start. */
export function createStartFileChecks<D extends Daemon, S extends Daemons<D>>(
  engine: HadoopEngine,
  getSpec: (config: D["memberConfig"]) => StartFileSpec,
  listFaults: (daemon: D) => readonly FileFault[],
) {
  /** Adds the files that a poll could not read. */
  const completeFiles = <T extends D>(daemon: T, lookUp?: PlanLookup): T => {
    const { memberConfig, startFiles } = daemon;
    if (lookUp === undefined || areAllFilesRead(startFiles)) return daemon;
    return { ...daemon, startFiles: lookUpStartFiles(getSpec(memberConfig), memberConfig, lookUp) ?? startFiles };
  };
  const assessFiles = (polled: D, lookUp?: PlanLookup): PartialRecoveryPlan => {
    const daemon = completeFiles(polled, lookUp);
    const isDown = daemon.memberState.kind === "stopped" || daemon.memberState.kind === "hung";
    return mergePartialRecoveryPlans(
      ...listFaults(daemon).map(({ start, message }) =>
        start === "fails" || (start === "may-fail" && !isDown)
          ? { blockers: [message] }
          : { warnings: toWarnings(["start-fails unchecked"], message) },
      ),
      lookUp === undefined || areAllFilesRead(daemon.startFiles)
        ? {}
        : {
            warnings: [createWarning(`${engine}/file.unchecked`, ["start-fails unchecked"], { member: daemon.member })],
          },
    );
  };
  /** Refuses a plan if a daemon that it starts would reject its files. */
  const addToRecovery = (recovery: RecoveryAction<S>): RecoveryAction<S> => ({
    ...recovery,
    plan: (snapshot, target, options, lookUp) => {
      const plan = recovery.plan(snapshot, target, options, lookUp);
      const started = plan.steps.flatMap(({ starts = "" }) => snapshot.byMember.get(starts) ?? []);
      return mergePartialRecoveryPlans(plan, ...started.map((daemon) => assessFiles(daemon, lookUp)));
    },
  });
  const configurationInvalid = {
    level: "degraded",
    consequences: ["start-fails on-restart"],
    checks: "states-its-cause",
    find: ({ daemons }) => detectFaults(daemons, listFaults),
  } satisfies FindingDeclaration<S>;
  const listStartChecks = ({ byMember }: S, member: string): readonly HostPrerequisite[] => {
    const daemon = byMember.get(member);
    // Only some values are validated, so an edit of a site file is still worth a warning.
    return daemon === undefined
      ? []
      : [
          createAccessCheck(engine, daemon),
          ...listEditedFileChecks(daemon, listSiteFilePaths(engine, daemon.memberConfig)),
        ];
  };
  /** The finding covers the files that a poll can read. */
  const inspectReboot = ({ byMember }: S, member: string, lookUp: PlanLookup): RebootInspection => {
    const daemon = byMember.get(member);
    if (daemon === undefined || areAllFilesRead(daemon.startFiles)) return {};
    return { remarks: remarkOnStart(assessFiles(daemon, lookUp)) };
  };
  return { completeFiles, inspectReboot, addToRecovery, configurationInvalid, listStartChecks };
}

/** The daemons of a host share their files, so each file is reported once. */
function detectFaults<D extends Daemon>(
  daemons: readonly D[],
  listFaults: (daemon: D) => readonly FileFault[],
): readonly DetectedProblem[] {
  const byFile = new Map<string, DetectedProblem>();
  for (const daemon of daemons)
    for (const { message, start } of listFaults(daemon)) {
      const file = readFacts<FileFacts>(message.facts).file ?? "";
      if (byFile.has(`${daemon.node} ${file}`)) continue;
      byFile.set(`${daemon.node} ${file}`, {
        subject: { kind: "object", object: file, member: daemon.member },
        facts: { ...message.facts, node: daemon.node, fault: message.code },
        evidence: daemon.startFiles?.evidence ?? [],
        level: start === "fails" ? "degraded" : "watch",
      });
    }
  return [...byFile.values()];
}

const accessScript = 'for file; do [ ! -e "$file" ] || [ -r "$file" ] || echo "closed $file"; done';

/** A poll reads the files as the SSH user, who may be able to read what the daemon cannot. */
function createAccessCheck(engine: HadoopEngine, daemon: Daemon): HostPrerequisite {
  const { member, memberConfig, startFiles } = daemon;
  const named = (startFiles?.named ?? []).filter(({ role }) => !["library", "include", "exclude"].includes(role));
  const paths = [...listSiteFilePaths(engine, memberConfig), ...named.map(({ path }) => path)];
  return createValidatorCheck(daemon, {
    argv: ["/bin/sh", "-c", accessScript, "sh", ...paths],
    complaint: /^closed (.+)/m,
    message: createMessage(`${engine}/file.closed`, { member, account: memberConfig.settings.account, problem: "" }),
  });
}
