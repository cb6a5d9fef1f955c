import type { Figure, Unit } from "../../../contract/model/figure";
import type { NamedFigure } from "../../../contract/model/health";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { EngineMember } from "../engine";
import { figureOf, known, nothing, type Shown } from "../shared/figure-of";
import { callFigures } from "../shared/hadoop/call-figures";
import { daemonRole } from "../shared/hadoop/standing";
import { orNotReported } from "../shared/not-reported";
import { notableRise } from "../shared/notable-rise";
import type { ResourceManagerView } from "./resource-manager";
import { serviceNames } from "./settings";
import { listedAs, type NodeManager, type ResourceManager, type YarnSnapshot } from "./snapshot";

const mebibyte = 1 << 20;

/** Returns one member per daemon. Each kind of daemon has its own metrics. */
export function yarnMembers(snapshot: YarnSnapshot): readonly EngineMember[] {
  return snapshot.daemons.map((daemon) => ({
    member: daemon.member,
    node: daemon.node,
    role: daemonRole("yarn", daemon),
    figures: [
      { name: "yarn/figure.service", figure: known(serviceNames[daemon.kind], "text", daemon.liveness.evidence.id) },
      ...(daemon.kind === "resourcemanager" ? ofResourceManager(daemon) : ofNodeManager(snapshot, daemon)),
    ],
  }));
}

function ofResourceManager({ answer, info, standing }: ResourceManager): readonly NamedFigure[] {
  /** Only the active ResourceManager has cluster-wide metrics. */
  const ofCluster = (name: string, unit: Unit, pick: (view: ResourceManagerView) => Shown | Sentence): NamedFigure => ({
    name: `yarn/figure.${name}`,
    figure: figureOf(answer, unit, (view) =>
      standing.kind === "active" ? pick(view) : nothing(sentence("yarn/only-active-tells")),
    ),
  });
  const said = (name: string, unit: Unit, pick: (view: ResourceManagerView) => Shown | Sentence): NamedFigure => ({
    name: `yarn/figure.${name}`,
    figure: figureOf(answer, unit, pick),
  });
  return [
    ofCluster("nodeManagers", "count", ({ nodeManagers }) => nodeManagers.length),
    ofCluster("running", "count", ({ applications }) => applications.running),
    {
      ...ofCluster("applicationsWaiting", "count", ({ applications }) => applications.waiting),
      notableRise: notableRise.waiting,
    },
    ofCluster("memoryUsed", "bytes", ({ memory }) => memory.usedMb * mebibyte),
    ofCluster("memoryFree", "bytes", ({ memory }) => memory.availableMb * mebibyte),
    ofCluster("memoryWanted", "bytes", ({ memory }) => memory.wantedMb * mebibyte),
    said("heap", "ratio", ({ heapRatio }) => orNotReported(heapRatio)),
    ...callFigures("yarn", answer),
    { name: "yarn/figure.startedAt", figure: figureOf(info, "instant", ({ startedAt }) => orNotReported(startedAt)) },
    { name: "yarn/figure.version", figure: figureOf(info, "text", ({ version }) => orNotReported(version)) },
  ];
}

function ofNodeManager(snapshot: YarnSnapshot, { member, answer }: NodeManager): readonly NamedFigure[] {
  const listed = listedAs(snapshot, member);
  const state = figureOf(answer, "text", () => listed?.state ?? nothing(sentence("yarn/not-listed")));
  const told = (name: string, figure: Figure): NamedFigure => ({ name: `yarn/figure.${name}`, figure });
  return [
    told("state", state),
    told(
      "containers",
      figureOf(answer, "count", ({ containers }) => containers),
    ),
    told(
      "applications",
      figureOf(answer, "count", ({ applications }) => orNotReported(applications)),
    ),
    told(
      "disk",
      figureOf(answer, "ratio", ({ diskRatio }) => orNotReported(diskRatio)),
    ),
    told(
      "badDirectories",
      figureOf(answer, "count", ({ badDirectories }) => orNotReported(badDirectories)),
    ),
    told(
      "heap",
      figureOf(answer, "ratio", ({ heapRatio }) => orNotReported(heapRatio)),
    ),
  ];
}
