// Creates and deletes the canary's key on each master.
import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../../contract/model/warning";
import { isArrayReply, parseRedisReplyOrThrow } from "../../../../../remote/probe/parse/redis-reply";
import { ParseError, type RedisCall } from "../../../../../remote/probe/probe";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../../api/plan-parts";
import type { PlanLookup } from "../../../../api/recovery";
import { createCanaryStep, describeCanaryWrites } from "../../../../shared/canary/steps";
import { isCache } from "../../model/data-positions";
import {
  createRedisCommandProbe,
  getReplicationInfo,
  getServerInfo,
  joinMemberNames,
  redisResponseTimeoutMs,
  type RedisEngine,
  type RedisServer,
} from "../../model/server";
import { getRedisLogin } from "../../settings";
import { findRemoteAccessObstacle, getRunningSetting } from "../../recovery/takeover/access";
import { describeScriptError, parseScriptReply } from "./requests";
import { listScript, readScript, writeScript } from "./scripts";
import { getCanaryLogin, type CanaryLayout, type CanaryShard } from "./shards";

function planOnMasters(
  layout: CanaryLayout,
  plan: (shard: CanaryShard, master: RedisServer) => PartialRecoveryPlan,
): PartialRecoveryPlan {
  if (layout === "follower") return { blockers: [createMessage("access/canary.read-only-cluster")] };
  const needsLeader = { blockers: [createMessage("access/canary.needs-leader")] };
  if (layout === "two-masters" || layout.length === 0) return needsLeader;
  const plans = layout.flatMap((shard) =>
    shard.master !== null && getReplicationInfo(shard.master)?.role === "master" ? [plan(shard, shard.master)] : [],
  );
  return plans.length < layout.length ? needsLeader : mergePartialRecoveryPlans(...plans);
}

export function planInstallation(engine: RedisEngine, layout: CanaryLayout, lookUp: PlanLookup): PartialRecoveryPlan {
  const shards = typeof layout === "string" ? [] : layout;
  const servers = shards.flatMap(({ members }) => members.map(({ server }) => server));
  const keys = shards.map(({ key }) => key).join(", ");
  const isSpread = new Set(servers.map(({ node }) => node)).size > 1;
  const plan = planOnMasters(layout, ({ key, members }, master) => {
    const title = createMessage(`${engine}/canary.step.create`, { member: master.member, key });
    const command: RedisCall["command"] = ["EVAL", writeScript, "1", key, "0", "", ""];
    return {
      steps: [createCanaryStep(title, master.node, { kind: "redis", login: getCanaryLogin(master), command })],
      blockers: members.flatMap(({ server }) => checkAdmission(engine, server, key, isSpread, lookUp) ?? []),
    };
  });
  if (plan.steps === undefined) return plan;
  const writes = describeCanaryWrites(createMessage(`${engine}/canary.writes`, { keys, count: shards.length }));
  return mergePartialRecoveryPlans(plan, { warnings: [writes, ...listWarnings(engine, servers)] });
}

/** Each server has its own ACLs and renamed commands, and a replica must admit the canary after a failover. */
function checkAdmission(
  engine: RedisEngine,
  server: RedisServer,
  key: string,
  isSpread: boolean,
  lookUp: PlanLookup,
): Message | null {
  const { member, node } = server;
  if (getServerInfo(server) === null) return null;
  const setting = isSpread ? findRemoteAccessObstacle(server) : null;
  if (setting !== null) return createMessage(`${engine}/canary.closed`, { member, setting });
  const reply = lookUp(node, {
    ask: { kind: "redis", login: getCanaryLogin(server), command: ["EVAL", readScript, "1", key, "0"] },
    parse: parseScriptReply,
    deadlineMs: redisResponseTimeoutMs,
  });
  if (reply?.kind !== "value") return reply?.reason ?? null;
  // A replica in a cluster redirects the request only after it has checked the command and the key.
  if (!("problem" in reply.value) || /^(?:MOVED|MASTERDOWN|LOADING) /.test(reply.value.problem)) return null;
  return describeScriptError(engine, { address: member, key }, reply.value.problem).sentence;
}

/** Returns how often `save 3600 1 300 100` takes a snapshot of one change a second. Null if it never does. */
export function findSnapshotPeriodSeconds(save: string): number | null {
  const periods = [...save.matchAll(/(\d+) (\d+)/g)].map(([, seconds, changes]) =>
    Math.max(Number(seconds), Number(changes)),
  );
  return periods.length === 0 ? null : Math.min(...periods);
}

function listWarnings(engine: RedisEngine, servers: readonly RedisServer[]): readonly Warning[] {
  const warn = (what: "evicted" | "snapshots" | "notifies", concerned: readonly RedisServer[], facts = {}) =>
    concerned.length === 0
      ? []
      : [createWarning(`${engine}/canary.${what}`, [], { members: joinMemberNames(concerned), ...facts })];
  const findPeriod = (server: RedisServer) => findSnapshotPeriodSeconds(getRunningSetting(server, "save") ?? "");
  const saving = servers.filter((server) => findPeriod(server) !== null);
  const periodMs = Math.min(...saving.map((server) => findPeriod(server) ?? Infinity)) * 1_000;
  const evicting = servers.filter(isCache);
  const notifying = servers.filter((server) => {
    const events = getRunningSetting(server, "notify-keyspace-events") ?? "";
    return /[KE]/.test(events) && /[A$]/.test(events);
  });
  return [...warn("snapshots", saving, { periodMs }), ...warn("evicted", evicting), ...warn("notifies", notifying)];
}

function parseKeys(text: string): readonly string[] {
  const reply = parseRedisReplyOrThrow("the canary's keys", text);
  if (!isArrayReply(reply)) throw new ParseError("the canary's keys", text);
  return reply.filter((key) => typeof key === "string");
}

export function planRemoval(engine: RedisEngine, layout: CanaryLayout, lookUp: PlanLookup): PartialRecoveryPlan {
  return planOnMasters(layout, ({ possibleKeys }, { member, node, memberConfig }) => {
    const keys = lookUp(
      node,
      createRedisCommandProbe(memberConfig, ["EVAL", listScript, "0", ...possibleKeys], parseKeys),
    );
    if (keys?.kind !== "value") return { blockers: keys === null ? [] : [keys.reason] };
    const login = getRedisLogin(memberConfig);
    return {
      steps: keys.value.map((key) =>
        createCanaryStep(createMessage(`${engine}/canary.step.delete`, { member, key }), node, {
          kind: "redis",
          login,
          command: ["DEL", key],
        }),
      ),
    };
  });
}
