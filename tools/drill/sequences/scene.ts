import type { Plan } from "../../../contract/model/recovery";
import type { LabConsole } from "../../lab/console";
import type { Lab } from "../../lab/start-lab";
import type { Configuration, ServerContents } from "../drill-target";
import { formatTime } from "../evidence";
import { readServer } from "../reader";
import type { Writer } from "../writer";
import type { ApprovedPlan, EngineRisk, Survey } from "./announcements";
import type { SequenceTarget } from "./target";

/** The faults that stay in place until they are mended. */
export type LastingFault = "hung" | "cut off" | "switched off" | "stalled";

/** The state of one round, which its steps read and change. */
export interface Scene {
  readonly lab: Lab;
  readonly subject: SequenceTarget;
  readonly configuration: Configuration;
  readonly evenkeel: LabConsole;
  readonly clusterId: string;
  readonly writer: Writer;
  readonly faults: Readonly<Record<LastingFault, Set<string>>>;
  /** The replicas that stay stopped until the leader changes, each with the host that led when it was stopped. */
  readonly absent: Map<string, string>;
  readonly surveys: Survey[];
  readonly engineRisks: EngineRisk[];
  /** The plans that the operator approved, by the ID of their run. */
  readonly approved: Map<string, ApprovedPlan & { readonly plan: Plan }>;
  /** The recoveries that the operator wanted and Evenkeel refused, each with its reasons. */
  readonly refusals: string[];
  /** Adds a line to the round's log. */
  note(line: string): void;
}

/** Creates the scene of a round whose cluster Evenkeel does not know yet. */
export function createScene(
  given: Pick<Scene, "lab" | "subject" | "configuration" | "evenkeel" | "writer" | "note">,
): Scene {
  return {
    ...given,
    clusterId: "",
    faults: { hung: new Set(), "cut off": new Set(), "switched off": new Set(), stalled: new Set() },
    absent: new Map(),
    surveys: [],
    engineRisks: [],
    approved: new Map(),
    refusals: [],
  };
}

/** Returns the host that acknowledged the last write. If two hosts acknowledge writes, returns the one that began later. */
export function getLeader({ writer: { writes } }: Scene): string {
  const lastAtMs = writes.at(-1)?.acknowledgedAt ?? 0;
  const recent = new Set(writes.filter((one) => one.acknowledgedAt > lastAtMs - 500).map(({ host }) => host));
  const hosts = [...new Set(writes.map(({ host }) => host))];
  return hosts.findLast((host) => recent.has(host)) ?? "";
}

/** Lists the hosts that are frozen, switched off or without contact to a majority of their cluster. */
export function listImpairedHosts({ subject, faults }: Scene): readonly string[] {
  const impaired = new Set([...faults.hung, ...faults["cut off"], ...faults["switched off"]]);
  // Two hosts are the majority of three sentinels, etcd members or Redis Cluster masters.
  return impaired.size >= 2 ? subject.hosts : [...impaired];
}

/** Reads the rows and the role of every server that answers, without Evenkeel, and records them. */
export async function takeSurvey(scene: Scene): Promise<Survey> {
  const { lab, subject, faults } = scene;
  const servers = new Map<string, ServerContents>();
  const hosts = subject.hosts.filter((host) => !faults.hung.has(host) && !faults["switched off"].has(host));
  await Promise.all(
    hosts.map(async (host) => {
      const contents = await readServer(lab, subject, host, scene.configuration);
      if (contents !== null) servers.set(host, contents);
    }),
  );
  await Promise.all([...servers].map(async ([host, one]) => servers.set(host, await addRelayLog(scene, host, one))));
  const survey = { atMs: performance.now(), servers, impaired: new Set(listImpairedHosts(scene)) };
  scene.surveys.push(survey);
  return survey;
}

/** Reads the relay log of a server that lacks an acknowledged row. */
async function addRelayLog(
  { lab, subject, writer }: Scene,
  host: string,
  contents: ServerContents,
): Promise<ServerContents> {
  if (subject.relayLog === undefined || contents.isLeader || writer.writes.every(({ id }) => contents.ids.has(id)))
    return contents;
  const lines = await lab.run(host, subject.relayLog.read);
  return { ...contents, relayedIds: new Set(lines.match(/^\d+$/gm)?.map(Number)) };
}

/** Returns true if the member has held some of the client's rows. In Redis Cluster, only one shard does. */
export function holdsRows({ surveys }: Scene, member: string): boolean {
  return surveys.some(({ servers }) => (servers.get(member.replace(/:\d+$/, ""))?.ids.size ?? 0) > 0);
}

/** Gives the number of rows on each server, a star for a leader, and the rows that wait in a relay log. */
export function describeSurvey({ atMs, servers }: Survey): string {
  const contents = [...servers].map(([host, { ids, isLeader, relayedIds = [] }]) => {
    const unappliedCount = [...relayedIds].filter((id) => !ids.has(id)).length;
    return `${host}${isLeader ? "*" : ""}=${ids.size}${unappliedCount > 0 ? `+${unappliedCount}` : ""}`;
  });
  return `${formatTime(atMs)} ${contents.toSorted().join(" ")}`;
}
