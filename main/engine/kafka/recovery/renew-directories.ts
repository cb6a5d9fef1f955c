import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { failedOn, lostWithFailed } from "../directories";
import type { DirectoryOnDisk } from "../on-disk";
import { serverIn, whyUntold, type KafkaSnapshot, type Server } from "../snapshot";
import { firstOf } from "../told";
import { checks, holds } from "./judges";
import { serverSteps } from "./steps";

const formatMs = 30_000;

/** Brings a broker's failed log directories back online after their disk has been repaired or replaced. */
export const renewDirectories: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/renew-directories",
  risk: "R2",
  answers: ["kafka/LogDirectoryFailed"],
  verifyWithinMs: 120_000,

  objections: ({ servers }) =>
    servers.some((one) => failedOn(one).length > 0)
      ? []
      : [whyUntold(servers, ({ directories }) => directories) ?? sentence("kafka/none-failed")],
  targets: (snapshot) =>
    snapshot.servers
      .filter((server) => failedOn(server).length > 0)
      .map((server) => ({ target: server.member, objections: objectionsTo(snapshot, server) })),

  plan: (snapshot, target) => {
    const server = serverIn(snapshot, target);
    if (server === null) return nothingToDo;
    const { member, onDisk, served } = server;
    if (onDisk.kind !== "value") return { ...nothingToDo, objections: [onDisk.reason] };
    if (served.kind !== "value") return { ...nothingToDo, objections: [served.reason] };
    const { clusterId } = served.value;
    const paths = failedOn(server).map(({ path }) => path);
    const unknown = paths.filter((path) => !onDisk.value.some((one) => one.path === path));
    const objections = [
      ...unknown.map((path) => sentence("kafka/directory-unknown", { member, path })),
      // Check all directories, because the broker reads them all at startup and does not start if one is unusable.
      ...onDisk.value.flatMap((one) => whyUnusable(server, clusterId, one) ?? []),
    ];
    if (objections.length > 0) return { ...nothingToDo, objections };
    const lost = lostWithFailed(snapshot, server) ?? [];
    const works = holds.directoriesWork(member);
    return {
      steps: [
        ...onDisk.value
          .filter(({ path }) => paths.includes(path))
          .map(({ path, holds: what }) =>
            what === "nothing" ? formatStep(server, path, clusterId) : tryStep(server, path),
          ),
        ...serverSteps.restart(
          server,
          [holds.writesWithout(member), holds.majorityWithout(member)],
          [holds.serves(member), works],
        ),
      ],
      warnings: [
        ...(lost.length === 0
          ? []
          : [sentence("kafka/warning.copies-lost", { member, count: lost.length, partitions: firstOf(lost) })]),
        sentence("kafka/warning.leaders-move", { member }),
      ],
      assumptions: layout("kafka", snapshot.servers),
      goal: [holds.serves(member), works],
    };
  },
};

function objectionsTo(snapshot: KafkaSnapshot, server: Server): readonly Sentence[] {
  const { member } = server;
  const risks = [checks.writesWithout(snapshot, { member }), checks.majorityWithout(snapshot, { member })];
  return [...controlObjections("kafka", server), ...risks.filter((one) => one !== null)];
}

/** Returns a blocker if the broker would not start with this directory, or would fill the wrong disk. */
function whyUnusable({ member, nodeId }: Server, clusterId: string, found: DirectoryOnDisk): Sentence | null {
  const { path, missingMount } = found;
  if (missingMount !== null) return sentence("kafka/directory-not-mounted", { member, path, mount: missingMount });
  switch (found.holds) {
    case "closed":
      return sentence("kafka/directory-closed", { member, path });
    case "lost+found":
      return sentence("kafka/lost-found", { member, path });
    case "files":
      return sentence("kafka/directory-strange", { member, path });
    case "nothing":
      return clusterId === "" ? sentence("kafka/cluster-untold", { member }) : null;
    case "formatted":
      return found.clusterId === clusterId && Number(found.nodeId) === nodeId
        ? null
        : sentence("kafka/directory-of-another", { member, path, cluster: found.clusterId, node: found.nodeId });
  }
}

/** Builds a step that tests writing to the directory, to avoid a pointless restart if the disk is still broken. */
function tryStep({ member, node, site }: Server, path: string): Step {
  const script = ': >"$1/.evenkeel-tries" && rm "$1/.evenkeel-tries"';
  return {
    title: sentence("kafka/step.try-directory", { member, path }),
    node,
    effect: { kind: "run", command: { argv: ["/bin/sh", "-c", script, "sh", path], runAs: site.settings.account } },
    changes: false,
    deadlineMs: formatMs,
    preconditions: [],
    postconditions: [],
    undo: { kind: "needless", reason: sentence("kafka/no-undo.tried") },
  };
}

/**
 * Builds a step that writes `meta.properties` as Kafka's storage tool would, without starting a JVM. The broker adds
 * the directory ID at startup. The file is written atomically, because a partial file prevents startup.
 */
function formatStep({ member, node, site, nodeId }: Server, path: string, clusterId: string): Step {
  const script =
    'f=$1/meta.properties && printf "version=1\\ncluster.id=%s\\nnode.id=%s\\n" "$2" "$3" >"$f.tmp" && mv -n "$f.tmp" "$f"';
  return {
    title: sentence("kafka/step.format", { member, path }),
    node,
    effect: {
      kind: "run",
      command: { argv: ["/bin/sh", "-c", script, "sh", path, clusterId, String(nodeId)], runAs: site.settings.account },
    },
    changes: true,
    deadlineMs: formatMs,
    preconditions: [holds.emptyDirectory({ member, path })],
    postconditions: [holds.formatted({ member, path, clusterId })],
    undo: { kind: "needless", reason: sentence("kafka/no-undo.formatted") },
  };
}
