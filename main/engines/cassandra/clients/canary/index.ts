import { createMessage } from "../../../../../contract/i18n/message";
import { groupBy } from "../../../../../contract/logic/lists";
import type { CqlCall } from "../../../../remote/probe/probe";
import { canaryName, type CanaryLane, type EngineCanary } from "../../../api/clients";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { planWithLookups } from "../../../shared/canary/answers";
import { createCanaryStep, describeCanaryWrites } from "../../../shared/canary/steps";
import { parseJsonRows } from "../../reading/parsers";
import { checks } from "../../recovery/conditions";
import type { KeyspaceReplication } from "../../model/ring";
import { buildCqlRequest } from "../../settings";
import { countNodesWithSameSchema, type CassandraNode, type CassandraSnapshot, type RingMember } from "../../snapshot";
import { canaryTable, createRowServer, quoteCqlString, type RowLane, type RowMemory } from "./requests";

type Replication = Extract<KeyspaceReplication, { readonly copies: unknown }>;

export const cassandraCanary: EngineCanary<CassandraSnapshot> = {
  isCountedAsRequest: true,
  planInstallation,
  planRemoval,
  createRouter: () => {
    const memory: RowMemory = new Map();
    return (snapshot) => ({ kind: "open", lanes: snapshot.keyspaces.length === 0 ? [] : listLanes(snapshot, memory) });
  },
};

const usualReplicaCount = 3;
const maxLanesPerDataCentre = 4;

/** Follows the best replicated keyspaces, so that the canary neither fails before them nor needs more nodes. */
export function chooseReplication({
  keyspaces,
  ringMembers,
}: Pick<CassandraSnapshot, "keyspaces" | "ringMembers">): Replication {
  const used = keyspaces.filter(({ isOwn }) => !isOwn).map(({ replication }) => replication);
  const simple = used.flatMap((one) => (one.kind === "simple" ? one.copies : []));
  const byCentre = used.flatMap((one) => (one.kind === "by-data-centre" ? [one.copies] : []));
  const counts = groupBy(ringMembers, ({ details }) => details.dataCentre).map((members) => {
    const { dataCentre } = members[0].details;
    const wanted =
      used.length === 0 ? usualReplicaCount : Math.max(0, ...byCentre.map((one) => one.get(dataCentre) ?? 0));
    return [dataCentre, Math.min(wanted, members.length)] as const;
  });
  const copies = new Map(
    counts.filter(([, count]) => count > 0).toSorted(([one], [other]) => one.localeCompare(other)),
  );
  const simpleCount = Math.min(ringMembers.length, Math.max(1, ...simple));
  const isSimpleWider = [...copies.values()].reduce((sum, count) => sum + count, 0) < simpleCount;
  return isSimpleWider ? { kind: "simple", copies: simpleCount } : { kind: "by-data-centre", copies };
}

/** Each data centre has its own rows. A larger one has several, which lie on different nodes as a rule. */
function listLanes(snapshot: CassandraSnapshot, memory: RowMemory): readonly CanaryLane[] {
  const { keyspaces, ringMembers, nodes } = snapshot;
  const found = keyspaces.find(({ name }) => name === canaryName)?.replication;
  const replication = found !== undefined && "copies" in found ? found : chooseReplication(snapshot);
  const groups = replication.kind === "simple" ? [[null, replication.copies] as const] : [...replication.copies];
  const buildLane = (members: readonly RingMember[], lane: RowLane): CanaryLane => ({
    id: lane.id,
    hasOneLeader: false,
    writers: members
      .toSorted((one, other) => Number(isServing(other.node)) - Number(isServing(one.node)))
      .flatMap(({ node, details }) =>
        node === null ? [] : createRowServer(node, nodes, details.clientAddress, lane, memory),
      ),
    replicas: [],
  });
  return groups.flatMap(([dataCentre, replicaCount]) => {
    const members = ringMembers.filter(({ details }) => dataCentre === null || details.dataCentre === dataCentre);
    const isUsable = replicaCount > 0 && members.some(({ node }) => node !== null);
    const length = isUsable ? Math.min(maxLanesPerDataCentre, Math.ceil(members.length / replicaCount)) : 0;
    return Array.from({ length }, (_, at) =>
      buildLane(members, { id: `${dataCentre ?? ""} ${at}`, replicaCount, isLocal: dataCentre !== null }),
    );
  });
}

function isServing(node: CassandraNode | null): boolean {
  return node?.memberState.kind === "normal";
}

function formatReplication(replication: Replication): string {
  if (replication.kind === "simple") return `{'class': 'SimpleStrategy', 'replication_factor': ${replication.copies}}`;
  const counts = [...replication.copies].map(([name, count]) => `${quoteCqlString(name)}: ${count}`);
  return `{'class': 'NetworkTopologyStrategy', ${counts.join(", ")}}`;
}

function buildChange({ memberConfig }: CassandraNode, statement: string): CqlCall {
  return { ...buildCqlRequest(memberConfig, statement), changes: true };
}

/** A change of the schema does not reach a node of another major version, and can deepen a disagreement. */
function checkSchemas({ nodes }: CassandraSnapshot, plan: PartialRecoveryPlan): PartialRecoveryPlan {
  const sharers = countNodesWithSameSchema(nodes);
  const isAgreed = [...sharers.values()].every((count) => count === sharers.size);
  return isAgreed ? plan : { blockers: [createMessage("cassandra/canary.schemas-differ")] };
}

/** A memtable that is never flushed would keep every commit log segment that it has written to. */
function planInstallation(snapshot: CassandraSnapshot): PartialRecoveryPlan {
  const reason =
    snapshot.keyspaces.length === 0 ? createMessage("cassandra/table.keyspaces.empty") : checks.allUp(snapshot);
  const node = snapshot.nodes.find(isServing);
  if (reason !== null || node === undefined) return { blockers: [reason ?? createMessage("cassandra/no-ring")] };
  const replication = formatReplication(chooseReplication(snapshot));
  const options = "cdc = false AND memtable_flush_period_in_ms = 3600000";
  const calls = [
    buildChange(node, `CREATE KEYSPACE IF NOT EXISTS ${canaryName} WITH replication = ${replication}`),
    buildChange(node, `CREATE TABLE IF NOT EXISTS ${canaryTable} (id text PRIMARY KEY, value text) WITH ${options}`),
  ] as const;
  const title = createMessage("cassandra/canary.step.create", { name: canaryName });
  return checkSchemas(snapshot, {
    steps: [createCanaryStep(title, node.node, { kind: "calls", calls })],
    warnings: [describeCanaryWrites(createMessage("cassandra/canary.writes"))],
  });
}

function planRemoval(snapshot: CassandraSnapshot, lookUp: PlanLookup): PartialRecoveryPlan {
  const node = snapshot.nodes.find(isServing);
  if (node === undefined) return { blockers: [checks.allUp(snapshot) ?? createMessage("cassandra/no-ring")] };
  const listNames = (table: string, column: string) =>
    lookUp(node.node, {
      ask: buildCqlRequest(
        node.memberConfig,
        `SELECT JSON ${column} FROM system_schema.${table} WHERE keyspace_name = '${canaryName}'`,
      ),
      parse: (text) => parseJsonRows("the canary's keyspace", text).map((row) => row.text(column)),
    });
  return planWithLookups(
    [listNames("keyspaces", "keyspace_name"), listNames("tables", "table_name")],
    ([keyspaces = [], names = []]) => {
      if (keyspaces.length === 0) return { steps: [] };
      const tables = names.map((name) => `${canaryName}.${name}`).filter((name) => name !== canaryTable);
      if (tables.length > 0)
        return { blockers: [createMessage("cassandra/canary.has-tables", { tables: tables.join(", ") })] };
      const title = createMessage("cassandra/canary.step.drop", { name: canaryName });
      const step = createCanaryStep(title, node.node, buildChange(node, `DROP KEYSPACE IF EXISTS ${canaryName}`));
      return checkSchemas(snapshot, { steps: [step] });
    },
  );
}
