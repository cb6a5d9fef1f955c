import type { DiscoveredCluster, Discovery } from "../../../contract/model/inventory";
import type { Message } from "../../../contract/i18n/message";
import type { AnyEngine } from "../../engines/api/engine";
import type { DiscoveryState } from "./walk";

interface Findings {
  readonly engines: readonly AnyEngine[];
  readonly clusters: readonly DiscoveredCluster[];
  readonly discovered: DiscoveryState["discovered"];
  /** The hosts that the user entered or saved, unlike those that a member reported. */
  readonly namedHosts: readonly string[];
  /** The problems that belong to no engine, such as a failed SSH login. */
  readonly ofWalk: readonly Message[];
}

/** Divides what discovery has to say into problems, which may have cost a server that the user wants, and notes. */
export function classifyRemarks(findings: Findings): Pick<Discovery, "clusters" | "problems" | "notes"> {
  const { engines, discovered, namedHosts, ofWalk } = findings;
  // Another kind of server on a peer's host, such as a cache beside a standby, was not asked for.
  const isWanted = ({ engine, node }: (typeof discovered)[number]): boolean =>
    namedHosts.includes(node) || findings.clusters.some((cluster) => cluster.engine === engine);
  const wanted = discovered.filter(isWanted);
  const clusters = findings.clusters.map((cluster) => {
    const own = wanted.filter(({ engine }) => engine === cluster.engine).flatMap(({ seen }) => seen.problems);
    const gaps = engines.find(({ id }) => id === cluster.engine)?.discovery?.listGaps?.(cluster.members) ?? [];
    return { ...cluster, problems: dropRepeats([...own, ...gaps, ...ofWalk]) };
  });
  const problems = dropRepeats([
    ...wanted.flatMap(({ seen }) => seen.problems),
    ...clusters.flatMap((cluster) => cluster.problems),
    ...ofWalk,
  ]);
  const notes = dropRepeats([
    ...discovered.flatMap(({ seen }) => seen.notes ?? []),
    ...discovered.filter((result) => !isWanted(result)).flatMap(({ seen }) => seen.problems),
  ]);
  return clusters.length + problems.length === 0
    ? { clusters, problems: notes, notes: [] }
    : { clusters, problems, notes };
}

function dropRepeats(messages: readonly Message[]): Message[] {
  return [...new Map(messages.map((message) => [JSON.stringify(message), message])).values()];
}
