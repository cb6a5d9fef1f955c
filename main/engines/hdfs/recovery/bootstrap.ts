import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { Step } from "../../api/recovery";
import { findContainer } from "../../shared/control/container";
import { checkHadoopCliAvailable } from "../../shared/hadoop/command-line";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { planMemberFencing } from "../../shared/safety/fencing";
import { listMemberStopStartBlockers, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { parseServiceControl } from "../../shared/control/service-control";
import { findActiveNameNode, isStoppedWithoutFsImage, type HdfsSnapshot, type NameNode } from "../snapshot";
import { conditions } from "./conditions";
import { hdfsStartStopStepBuilders } from "./restart";
import { defineMemberAction } from "../../shared/plans/member-action";
import { listUnmountedBlockers } from "./safety/start";

/**
 * A script that runs `hdfs namenode -bootstrapStandby` and then starts the NameNode; its arguments are the account, the
 * configuration directory, the `hdfs` command, the name directories, `--` and the start command. Hadoop's shared edits
 * check is skipped, because it fails with "Invalid log manifest" if a JournalNode restart has left an unfinished
 * segment since the last checkpoint. Skipping is safe, because the NameNode reads only finalized segments and refuses
 * to start if one is missing.
 */
const bootstrapScript = `account=$1 configuration=$2 tool=$3 now=$(date +%Y%m%d-%H%M%S); shift 3
while [ "$1" != -- ]; do
 [ -z "$(ls -A "$1" 2>/dev/null)" ] || mv -T "$1" "$1.kept-$now" || exit 1
 install -d -m 700 -o "$account" "$1" || exit 1
 shift
done
shift
runuser -u "$account" -- env HADOOP_CONF_DIR="$configuration" "$tool" namenode -bootstrapStandby -nonInteractive -skipSharedEditsCheck 2>&1 || exit 1
exec "$@"`;

/**
 * Rebuilds a stopped NameNode from the active one, for example after a disk loss. Existing data is moved to a backup
 * directory.
 */
export const bootstrapStandby = defineMemberAction<HdfsSnapshot, NameNode>({
  action: "hdfs/bootstrap-standby",
  baseEffect: "interruption",
  preparesMembers: true,
  answers: ["hdfs/NoImage"],
  verifyWithinMs: 120_000,

  // Bootstrapping requires an active NameNode to copy the metadata from. Without one, the stopped NameNode's data may
  // be the only copy left.
  blockers: (snapshot) => (findActiveNameNode(snapshot) === null ? [createMessage("hdfs/no-one-active")] : []),
  listMembers: ({ nameNodes }) => nameNodes.filter(({ memberState }) => memberState.kind === "stopped"),
  listMemberBlockers: (_snapshot, nameNode) => listBootstrapBlockers(nameNode),

  plan: (snapshot, nameNode, _options, lookUp) => {
    const active = findActiveNameNode(snapshot);
    if (active === null) return { blockers: [createMessage("hdfs/no-one-active")] };
    const step = buildBootstrapStep(nameNode, active);
    return {
      steps: [...planMemberFencing("hdfs", nameNode).steps, step],
      warnings: isStoppedWithoutFsImage(nameNode)
        ? []
        : [createWarning("hdfs/warning.has-image", [], { member: nameNode.member })],
      blockers: listUnmountedBlockers(nameNode, lookUp),
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: step.postconditions,
    };
  },
});

function listBootstrapBlockers(nameNode: NameNode): readonly Message[] {
  const { member, memberConfig } = nameNode;
  const { nameDirectories, configurationDirectory } = memberConfig.settings;
  return [
    ...listMemberStopStartBlockers("hdfs", nameNode),
    ...checkHadoopCliAvailable("hdfs", memberConfig),
    ...(findContainer(parseServiceControl(memberConfig.settings.control)) === null
      ? []
      : [createMessage("hdfs/not-in-container", { member })]),
    ...(nameDirectories === "" || configurationDirectory === ""
      ? [createMessage("hdfs/no-name-directories", { member })]
      : []),
  ];
}

function buildBootstrapStep(nameNode: NameNode, active: NameNode): Step {
  const { member, memberConfig } = nameNode;
  const { account, configurationDirectory, tool, nameDirectories } = memberConfig.settings;
  const start = hdfsStartStopStepBuilders.start(nameNode, [conditions.standby(member)]);
  if (start.effect.kind !== "run") return start;
  const { argv, runAs } = start.effect.command;
  const startArgv = runAs === "root" || runAs === undefined ? argv : ["runuser", "-u", runAs, "--", ...argv];
  const args = [account, configurationDirectory, tool, ...splitCommaList(nameDirectories), "--", ...startArgv];
  return {
    ...start,
    title: createMessage("hdfs/step.bootstrap", { member, active: active.member }),
    effect: {
      ...start.effect,
      essence: "hdfs namenode -bootstrapStandby",
      command: { argv: ["/bin/sh", "-c", bootstrapScript, "sh", ...args], runAs: "root" },
    },
    preconditions: [conditions.stopped(member), conditions.active(active.member)],
    undo: { kind: "none", reason: createMessage("hdfs/no-undo.bootstrapped", { member }) },
  };
}
