import type { Figure } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import type { EngineMember } from "../engine";
import { figureOf, known, missing, none, nothing } from "../shared/figure-of";
import type { Held } from "./partitions";
import { heldBy, type KafkaSnapshot, type Server } from "./snapshot";

/** Returns one entry per server, with the metrics shown in the members table. */
export function kafkaMembers(snapshot: KafkaSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: roleOf(snapshot, server),
    figures: [
      { name: "kafka/figure.leaders", figure: countFigure(snapshot, server, "leaders") },
      { name: "kafka/figure.replicas", figure: countFigure(snapshot, server, "replicas") },
      { name: "kafka/figure.lacking", figure: countFigure(snapshot, server, "lacking") },
      { name: "kafka/figure.data", figure: bytesFigure(server) },
      { name: "kafka/figure.messages", figure: messagesFigure(server) },
      {
        name: "kafka/figure.diskReads",
        figure: figureOf(
          server.usage,
          "bytes-per-second",
          ({ diskReadBytes }) =>
            server.diskReadBytesPerSecond ??
            sentence(diskReadBytes === null ? "probe/not-told" : "kafka/needs-two-readings"),
        ),
      },
      { name: "kafka/figure.openFiles", figure: figureOf(server.usage, "count", ({ openFiles }) => openFiles) },
      { name: "kafka/figure.maxFiles", figure: figureOf(server.usage, "count", ({ maxFiles }) => maxFiles) },
      { name: "kafka/figure.version", figure: figureOf(server.versions, "text", ({ release }) => release) },
      { name: "kafka/figure.epoch", figure: figureOf(server.ownView, "count", ({ epoch }) => epoch) },
    ],
  }));
}

function roleOf({ quorum, layout }: KafkaSnapshot, { site, standing, nodeId, served, liveness }: Server): Figure {
  switch (standing.kind) {
    case "broker": {
      const controls = quorum === null && layout?.from.site === site;
      return known(`kafka/role.${controls ? "combined-leader" : "broker"}`, "text", served.evidence.id);
    }
    case "fenced":
      return known("kafka/role.fenced", "text", served.evidence.id);
    case "controller":
      return known(`kafka/role.${quorum?.leader === nodeId ? "leader" : "controller"}`, "text", served.evidence.id);
    case "combined":
      return known(
        `kafka/role.${quorum?.leader === nodeId ? "combined-leader" : "combined"}`,
        "text",
        served.evidence.id,
      );
    case "stopped":
    case "hung":
      return known(`kafka/role.${standing.kind}`, "text", liveness.evidence.id);
    case "silent":
    case "refusing":
    case "unseen":
      return missing(standing.reason, served.evidence.id);
  }
}

/** Returns one of a broker's partition counts, such as leaders or replicas, from the cluster metadata. */
export function countFigure(snapshot: KafkaSnapshot, { site, served, nodeId }: Server, what: keyof Held): Figure {
  const { id } = served.evidence;
  if (!site.settings.isBroker) return { state: "none", reason: sentence("kafka/no-broker"), evidence: id };
  if (snapshot.layout === null) return missing(sentence("kafka/partitions-untold"), id);
  return known(heldBy(snapshot, nodeId)[what], "count", snapshot.layout.from.layout.evidence.id);
}

export function bytesFigure({ directories, site }: Server): Figure {
  return site.settings.isBroker
    ? figureOf(directories, "bytes", (all) =>
        all.length === 0
          ? nothing(sentence("kafka/no-broker"))
          : all.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
      )
    : { state: "none", reason: sentence("kafka/no-broker"), evidence: directories.evidence.id };
}

export function messagesFigure({ site, ends, messagesPerSecond }: Server): Figure {
  return site.settings.isBroker
    ? figureOf(ends, "per-second", () => messagesPerSecond ?? sentence("kafka/needs-two-readings"))
    : none(sentence("kafka/no-broker"), ends.evidence.id);
}
