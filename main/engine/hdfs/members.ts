import type { Figure, Unit } from "../../../contract/model/figure";
import type { NamedFigure } from "../../../contract/model/health";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { EngineMember } from "../engine";
import { figureOf, known, nothing, type NothingOfTheKind } from "../shared/figure-of";
import { callFigures } from "../shared/hadoop/call-figures";
import { daemonRole } from "../shared/hadoop/standing";
import { orNotReported } from "../shared/not-reported";
import { notableRise } from "../shared/notable-rise";
import { isKeyListed, usesSsh, type Fencing } from "./fencing";
import { pointsOff, volumesOf } from "./fullness";
import type { NameNodeView } from "./name-node";
import { serviceNames } from "./settings";
import {
  activeOf,
  dataNodeMember,
  type AnyDaemon,
  type DataNode,
  type HdfsSnapshot,
  type JournalNode,
  type NameNode,
} from "./snapshot";

type Shown = string | number | boolean;

/** Returns one member per daemon. Each kind of daemon has its own metrics. */
export function hdfsMembers(snapshot: HdfsSnapshot): readonly EngineMember[] {
  const { daemons, nameNodes } = snapshot;
  const emptied = emptiedRoles(snapshot);
  return daemons.map((daemon) => ({
    member: daemon.member,
    node: daemon.node,
    role: (daemon.standing.kind === "running" ? emptied.get(daemon.member) : null) ?? daemonRole("hdfs", daemon),
    figures: figuresOf(daemon, nameNodes),
  }));
}

/**
 * Only the active NameNode reports that a DataNode is decommissioned. The DataNode itself does not know, and keeps its
 * blocks.
 */
function emptiedRoles(snapshot: HdfsSnapshot): ReadonlyMap<string | null, Figure> {
  const answer = activeOf(snapshot)?.answer;
  if (answer?.kind !== "value") return new Map();
  return new Map(
    answer.value.dataNodes
      .filter(({ state }) => state === "Decommissioned")
      .map((one) => [dataNodeMember(snapshot, one), known("hdfs/role.emptied", "text", answer.evidence.id)]),
  );
}

function figuresOf(daemon: AnyDaemon, nameNodes: readonly NameNode[]): readonly NamedFigure[] {
  const service: NamedFigure = {
    name: "hdfs/figure.service",
    figure: known(serviceNames[daemon.kind], "text", daemon.liveness.evidence.id),
  };
  switch (daemon.kind) {
    case "namenode":
      return [service, ...nameNodeFigures(daemon, nameNodes)];
    case "zkfc":
      return [service];
    case "secondarynamenode":
      return [
        service,
        {
          name: "hdfs/figure.version",
          figure: figureOf(daemon.answer, "text", ({ version }) => orNotReported(version)),
        },
      ];
    case "journalnode":
      return [service, ...journalFigures(daemon)];
    case "datanode":
      return [service, ...dataNodeFigures(daemon)];
  }
}

function nameNodeFigures(nameNode: NameNode, all: readonly NameNode[]): readonly NamedFigure[] {
  const { answer, fencing } = nameNode;
  const said = (name: string, unit: Unit, pick: (view: NameNodeView) => Shown | Sentence): NamedFigure => ({
    name: `hdfs/figure.${name}`,
    figure: figureOf(answer, unit, pick),
  });
  return [
    said("transaction", "count", ({ transaction }) => transaction),
    said("files", "count", ({ files }) => orNotReported(files)),
    said("blocks", "count", ({ blocks }) => blocks.total),
    said("misplaced", "count", ({ blocks }) => blocks.misplaced ?? sentence("hdfs/misplaced-uncounted")),
    {
      name: "hdfs/figure.used",
      fillsUp: true,
      figure: figureOf(answer, "ratio", ({ capacity: { totalBytes, usedBytes } }) =>
        totalBytes === 0 ? nothing(sentence("hdfs/no-data-nodes")) : usedBytes / totalBytes,
      ),
    },
    said("safeMode", "flag", ({ safeMode }) => safeMode !== ""),
    said("heap", "ratio", ({ heapRatio }) => orNotReported(heapRatio)),
    ...callFigures("hdfs", answer),
    said("handlersUsed", "ratio", (view) => handlersUsed(nameNode, view)),
    said("checkpointAt", "instant", ({ checkpointAt }) => checkpointAt),
    said("startedAt", "instant", ({ startedAt }) => orNotReported(startedAt)),
    {
      name: "hdfs/figure.fencing",
      figure: figureOf(fencing, "text", ({ methods }) =>
        methods.length === 0 ? nothing(sentence("hdfs/no-fencing")) : methods.join(", "),
      ),
    },
    {
      name: "hdfs/figure.fencingKey",
      figure: figureOf(fencing, "flag", (own) =>
        keyListed(
          own,
          all.filter((other) => other !== nameNode),
        ),
      ),
    },
    said("version", "text", ({ version }) => orNotReported(version)),
  ];
}

function handlersUsed({ fencing, site }: NameNode, { ports }: NameNodeView): number | Sentence {
  if (fencing.kind !== "value") return fencing.reason;
  const { handlers } = fencing.value;
  const handled = ports.find(({ port }) => port === site.settings.port)?.handled ?? null;
  return handled === null || handlers === null ? sentence("probe/not-told") : handled / handlers;
}

function keyListed(own: Fencing, others: readonly NameNode[]): boolean | Sentence | NothingOfTheKind {
  if (!usesSsh(own) || others.length === 0) return nothing(sentence("hdfs/no-sshfence"));
  const told = others.map((other) => isKeyListed(own, other));
  return told.includes(false) ? false : (told.find((one) => one !== true) ?? true);
}

function journalFigures({ answer }: JournalNode): readonly NamedFigure[] {
  return [
    { name: "hdfs/figure.transaction", figure: figureOf(answer, "count", ({ transaction }) => transaction) },
    { name: "hdfs/figure.lag", figure: figureOf(answer, "count", ({ lag }) => lag) },
    { name: "hdfs/figure.epoch", figure: figureOf(answer, "count", ({ epoch }) => epoch) },
    {
      name: "hdfs/figure.sync",
      notableRise: notableRise.writeMs,
      figure: figureOf(answer, "duration", ({ syncMs }) => orNotReported(syncMs)),
    },
    { name: "hdfs/figure.version", figure: figureOf(answer, "text", ({ version }) => orNotReported(version)) },
  ];
}

function dataNodeFigures(dataNode: DataNode): readonly NamedFigure[] {
  const { answer } = dataNode;
  const sum = (values: readonly number[]): number => values.reduce((one, other) => one + other, 0);
  return [
    {
      name: "hdfs/figure.stored",
      figure: figureOf(answer, "bytes", ({ volumes }) => sum(volumes.map(({ usedBytes }) => usedBytes))),
    },
    {
      name: "hdfs/figure.free",
      figure: figureOf(answer, "bytes", ({ volumes }) => sum(volumes.map(({ freeBytes }) => freeBytes))),
    },
    { name: "hdfs/figure.volumesOff", figure: figureOf(answer, "ratio", () => pointsOff(volumesOf(dataNode)) / 100) },
    { name: "hdfs/figure.failedVolumes", figure: figureOf(answer, "count", (view) => view.failedVolumes.length) },
    { name: "hdfs/figure.transfers", figure: figureOf(answer, "count", ({ transfers }) => orNotReported(transfers)) },
    { name: "hdfs/figure.version", figure: figureOf(answer, "text", ({ version }) => orNotReported(version)) },
  ];
}
