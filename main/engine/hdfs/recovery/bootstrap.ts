import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { findContainer } from "../../shared/control/container";
import { toolObjections } from "../../shared/hadoop/command-line";
import { listOf } from "../../shared/hadoop/configuration";
import { keepDown } from "../../shared/keep-down";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { controlOf } from "../../shared/service-control";
import { activeOf, hasNoImage, nameNodeIn, type HdfsSnapshot, type NameNode } from "../snapshot";
import { holds } from "./conditions";
import { daemonSteps } from "./restart";

/**
 * Bootstraps a standby NameNode and starts it only if the copy succeeded. Arguments: `$1` the account, `$2` the
 * configuration directory, `$3` the `hdfs` command, then the name directories up to `--`, then the start command. The
 * shared edits check is skipped: it fails with "Invalid log manifest" on any JournalNode restarted since the last
 * checkpoint, because of the unfinished segment left behind. This is safe because the NameNode reads only finalized
 * segments and refuses to start if one is missing.
 */
const copyAndStart = `account=$1 configuration=$2 tool=$3 now=$(date +%Y%m%d-%H%M%S); shift 3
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
export const bootstrapStandby: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/bootstrap-standby",
  risk: "R2",
  answers: ["hdfs/NoImage"],
  verifyWithinMs: 120_000,

  // The metadata is copied from the active NameNode. Without one, the stopped NameNode's data may be the only copy
  // left.
  objections: (snapshot) => (activeOf(snapshot) === null ? [sentence("hdfs/no-one-active")] : []),
  targets: (snapshot) =>
    snapshot.nameNodes
      .filter(({ standing }) => standing.kind === "stopped")
      .map((one) => ({ target: one.member, objections: objectionsTo(one) })),

  plan: (snapshot, target) => {
    const [active, nameNode] = [activeOf(snapshot), nameNodeIn(snapshot, target)];
    if (active === null || nameNode === null) return nothingToDo;
    const step = copyStep(nameNode, active);
    return {
      steps: [...keepDown("hdfs", nameNode).steps, step],
      warnings: hasNoImage(nameNode) ? [] : [sentence("hdfs/warning.has-image", { member: target })],
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal: step.postconditions,
    };
  },
};

function objectionsTo(nameNode: NameNode): readonly Sentence[] {
  const { member, site } = nameNode;
  const { nameDirectories, configurationDirectory } = site.settings;
  return [
    ...controlObjections("hdfs", nameNode),
    ...toolObjections("hdfs", site),
    ...(findContainer(controlOf(site.settings.control)) === null
      ? []
      : [sentence("hdfs/not-in-container", { member })]),
    ...(nameDirectories === "" || configurationDirectory === ""
      ? [sentence("hdfs/no-name-directories", { member })]
      : []),
  ];
}

function copyStep(nameNode: NameNode, active: NameNode): Step {
  const { member, site } = nameNode;
  const { account, configurationDirectory, tool, nameDirectories } = site.settings;
  const start = daemonSteps.start(nameNode, [holds.standby(member)]);
  if (start.effect.kind !== "run") return start;
  const { argv, runAs } = start.effect.command;
  const started = runAs === "root" || runAs === undefined ? argv : ["runuser", "-u", runAs, "--", ...argv];
  const words = [account, configurationDirectory, tool, ...listOf(nameDirectories), "--", ...started];
  return {
    ...start,
    title: sentence("hdfs/step.bootstrap", { member, active: active.member }),
    effect: { ...start.effect, command: { argv: ["/bin/sh", "-c", copyAndStart, "sh", ...words], runAs: "root" } },
    preconditions: [holds.stopped(member), holds.active(active.member)],
    undo: { kind: "none", reason: sentence("hdfs/no-undo.bootstrapped", { member }) },
  };
}
