import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { Step } from "../../api/recovery";
import { listMemberStopStartBlockers, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { listFailedLogDirectories, listLostReplicas } from "../model/directories";
import type { LogDirectoryDiskState } from "../reading/on-disk";
import { findBrokerProbeError, type KafkaSnapshot, type KafkaServer } from "../snapshot";
import { formatTruncatedList } from "../model/name-lists";
import { checks, conditions } from "./conditions";
import { kafkaStartStopStepBuilders } from "./steps";
import { defineMemberAction } from "../../shared/plans/member-action";
import { formatPartitionName } from "../reading/parsers";

const formatTimeoutMs = 30_000;

/** Brings a broker's failed log directories back online after their disk has been repaired or replaced. */
export const restoreLogDirectories = defineMemberAction<KafkaSnapshot, KafkaServer>({
  action: "kafka/renew-directories",
  baseEffect: "interruption",
  answers: ["kafka/LogDirectoryFailed"],
  verifyWithinMs: 120_000,

  blockers: ({ servers }) =>
    servers.some((one) => listFailedLogDirectories(one).length > 0)
      ? []
      : [findBrokerProbeError(servers, ({ directories }) => directories) ?? createMessage("kafka/none-failed")],
  listMembers: ({ servers }) => servers.filter((server) => listFailedLogDirectories(server).length > 0),
  listMemberBlockers: listBlockers,

  plan: (snapshot, server) => {
    const { member, onDisk, served } = server;
    if (onDisk.kind !== "value") return { blockers: [onDisk.reason] };
    if (served.kind !== "value") return { blockers: [served.reason] };
    const { clusterId } = served.value;
    const paths = listFailedLogDirectories(server).map(({ path }) => path);
    const unknown = paths.filter((path) => !onDisk.value.some((one) => one.path === path));
    const blockers = [
      ...unknown.map((path) => createMessage("kafka/directory-unknown", { member, path })),
      // Check every log directory, not only the failed ones, because one unusable directory prevents the broker from
      // starting.
      ...onDisk.value.flatMap((one) => checkDirectoryUsable(server, clusterId, one) ?? []),
    ];
    if (blockers.length > 0) return { blockers };
    const lost = listLostReplicas(snapshot, server) ?? [];
    const onlyCopies = snapshot.partitions
      .filter(({ replicas }) => replicas.length === 1)
      .map(formatPartitionName)
      .filter((name) => lost.includes(name));
    const isEmptied = onDisk.value.some(({ path, holds }) => paths.includes(path) && holds === "nothing");
    const works = conditions.directoriesWork(member);
    return {
      steps: [
        ...onDisk.value
          .filter(({ path }) => paths.includes(path))
          .map(({ path, holds: what }) =>
            what === "nothing" ? buildFormatStep(server, path, clusterId) : buildWriteTestStep(server, path),
          ),
        ...kafkaStartStopStepBuilders.restart(
          server,
          [conditions.writesWithout(member), conditions.majorityWithout(member)],
          [conditions.serves(member), works],
        ),
      ],
      warnings: [
        ...(lost.length === 0
          ? []
          : [
              createWarning("kafka/warning.copies-lost", [], {
                member,
                count: lost.length,
                partitions: formatTruncatedList(lost),
              }),
            ]),
        ...(isEmptied && onlyCopies.length > 0
          ? [
              createWarning("kafka/warning.leads-empty", ["data-lost now"], {
                member,
                partitions: formatTruncatedList(onlyCopies),
              }),
            ]
          : []),
        createWarning("kafka/warning.leaders-move", ["some-clients-refused during-run"], { member }),
      ],
      assumptions: buildRolesUnchangedConditions("kafka", snapshot.servers),
      goal: [conditions.serves(member), works],
    };
  },
});

function listBlockers(snapshot: KafkaSnapshot, server: KafkaServer): readonly Message[] {
  const { member } = server;
  const risks = [checks.writesWithout(snapshot, { member }), checks.majorityWithout(snapshot, { member })];
  return [...listMemberStopStartBlockers("kafka", server), ...risks.filter((one) => one !== null)];
}

/**
 * Returns an error message if the log directory would prevent the broker from starting or its disk is not mounted,
 * otherwise null.
 */
function checkDirectoryUsable(
  { member, nodeId }: KafkaServer,
  clusterId: string,
  found: LogDirectoryDiskState,
): Message | null {
  const { path, missingMount } = found;
  if (missingMount !== null) return createMessage("kafka/directory-not-mounted", { member, path, mount: missingMount });
  switch (found.holds) {
    case "closed":
      return createMessage("kafka/directory-closed", { member, path });
    case "lost+found":
      return createMessage("kafka/lost-found", { member, path });
    case "files":
      return createMessage("kafka/directory-strange", { member, path });
    case "nothing":
      return clusterId === "" ? createMessage("kafka/cluster-untold", { member }) : null;
    case "formatted":
      return found.clusterId === clusterId && Number(found.nodeId) === nodeId
        ? null
        : createMessage("kafka/directory-of-another", { member, path, cluster: found.clusterId, node: found.nodeId });
  }
}

/** Builds a step that tests writing to the directory, to avoid a pointless restart if the disk is still broken. */
function buildWriteTestStep({ member, node, memberConfig }: KafkaServer, path: string): Step {
  const script = ': >"$1/.evenkeel-tries" && rm "$1/.evenkeel-tries"';
  return {
    title: createMessage("kafka/step.try-directory", { member, path }),
    node,
    effect: {
      kind: "run",
      command: { argv: ["/bin/sh", "-c", script, "sh", path], runAs: memberConfig.settings.account },
      essence: `: > ${path}/.evenkeel-tries && rm ${path}/.evenkeel-tries`,
    },
    changes: false,
    deadlineMs: formatTimeoutMs,
    preconditions: [],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("kafka/no-undo.tried") },
  };
}

/**
 * Builds a step that writes `meta.properties` as Kafka's storage tool would, without starting a JVM. The broker adds
 * the directory ID at startup. The file is written atomically, because a partial file prevents startup.
 */
function buildFormatStep({ member, node, memberConfig, nodeId }: KafkaServer, path: string, clusterId: string): Step {
  const script =
    'f=$1/meta.properties && printf "version=1\\ncluster.id=%s\\nnode.id=%s\\n" "$2" "$3" >"$f.tmp" && mv -n "$f.tmp" "$f"';
  return {
    title: createMessage("kafka/step.format", { member, path }),
    node,
    effect: {
      kind: "run",
      essence: `<in ${path}/meta.properties> cluster.id=${clusterId}, node.id=${nodeId}`,
      command: {
        argv: ["/bin/sh", "-c", script, "sh", path, clusterId, String(nodeId)],
        runAs: memberConfig.settings.account,
      },
    },
    changes: true,
    deadlineMs: formatTimeoutMs,
    preconditions: [conditions.emptyDirectory({ member, path })],
    postconditions: [conditions.formatted({ member, path, clusterId })],
    undo: { kind: "needless", reason: createMessage("kafka/no-undo.formatted") },
  };
}
