// One cluster's client check, at the depths that are switched on. Polls and the runner feed it their snapshots.
import type { Message } from "../../../contract/i18n/message";
import type { ClientCheckStatus, ClientQuery, QueryStatus } from "../../../contract/model/client-check";
import type { Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { CanaryRoute, ClientQueryRequest, EngineCanary } from "../../engines/api/clients";
import type { LostWrites } from "../../monitor/poll/server-readings";
import { followAccess, type AccessPoll } from "./access";
import type { Canary } from "./canary/run";
import type { PortFollower, PortScene } from "./connect/follow";

/** What the engine says of its clients in one snapshot. */
export interface ClientScene extends PortScene {
  readonly depths: ClientCheckStatus["depths"];
  readonly defaultIntervalMs: EngineCanary<unknown>["intervalMs"];
  findRoute(): CanaryRoute;
  buildQuery(query: ClientQuery): ClientQueryRequest | null;
}

export interface ClusterCheckDeps {
  readonly isWatching: boolean;
  readonly nowMs: () => number;
  readonly ports: PortFollower;
  readonly readLog: Parameters<typeof followAccess>[0]["readLog"];
  /** The saved cluster has the settings and the approval that were given since its polls began. */
  readonly getSaved: () => Cluster;
  /** Says why an installed canary must not write, as in read-only mode. */
  readonly explainHold: () => Message | null;
  readonly openCanary: () => Canary;
  readonly runQuery: (query: ClientQuery, request: ClientQueryRequest | null) => Promise<QueryStatus>;
  readonly failed: (error: unknown) => void;
}

export interface CheckedPoll {
  readonly findings: readonly Finding[];
  readonly status: ClientCheckStatus;
  readonly losses: readonly LostWrites[];
}

export interface ClusterCheck {
  noteScene(scene: ClientScene): void;
  getScene(): ClientScene | null;
  notePoll(poll: Omit<AccessPoll, keyof PortScene>): Promise<CheckedPoll>;
  /** Returns the canary, if one is installed. With `isBeingInstalled`, its run stands for the approval. */
  findCanary(isBeingInstalled?: boolean): Canary | null;
  measureSilenceMs: Canary["measureSilenceMs"];
  /** Runs the application's query now. Returns null if there is none. */
  tryQuery(): Promise<QueryStatus | null>;
  /** When the query began to fail. Null if it never passed in this process, and undefined while it passes. */
  getQueryFailureMs(): number | null | undefined;
  readonly ports: PortFollower;
  close(): void;
}

const queryIntervalMs = 30_000;

export function createClusterCheck(deps: ClusterCheckDeps): ClusterCheck {
  const checkAccess = followAccess(deps);
  let scene: ClientScene | null = null;
  let canary: Canary | null = null;
  let query: { readonly asked: string; readonly atMs: number; readonly status: QueryStatus } | null = null;
  let queryFailureMs: number | null | undefined = null;
  let pendingQuery: Promise<QueryStatus> | null = null;

  function findCanary(isBeingInstalled = false): Canary | null {
    const isInstalled = isBeingInstalled || deps.getSaved().canary !== undefined;
    if (!isInstalled || scene?.depths.includes("canary") !== true) {
      canary?.close();
      return (canary = null);
    }
    canary ??= deps.openCanary();
    const reason = isBeingInstalled ? null : deps.explainHold();
    canary.noteRoute(reason === null ? scene.findRoute() : { kind: "suspended", reason });
    if (deps.isWatching && !isBeingInstalled) canary.start();
    return canary;
  }

  /** Two polls can quote one result, so the second poll of a critical finding would confirm nothing. */
  async function runAndConfirm(wanted: ClientQuery, request: ClientQueryRequest | null): Promise<QueryStatus> {
    const status = await deps.runQuery(wanted, request);
    const isNewFailure = status.state === "failing" && query?.status.state !== "failing";
    return isNewFailure && deps.isWatching ? deps.runQuery(wanted, request) : status;
  }

  async function tryQuery(): Promise<QueryStatus | null> {
    const wanted = deps.getSaved().clientCheck?.query;
    if (wanted === undefined || scene === null) return null;
    pendingQuery ??= runAndConfirm(wanted, scene.buildQuery(wanted)).finally(() => (pendingQuery = null));
    const status = await pendingQuery;
    query = { asked: JSON.stringify(wanted), atMs: deps.nowMs(), status };
    if (status.state === "ok") queryFailureMs = undefined;
    else if (status.state === "failing" && queryFailureMs === undefined) queryFailureMs = deps.nowMs();
    return status;
  }

  /** A failure is tried again in each poll, so that neither its confirmation nor its end is late. */
  async function followQuery(): Promise<QueryStatus | null> {
    const wanted = deps.getSaved().clientCheck?.query;
    const last = query?.asked === JSON.stringify(wanted) ? query : null;
    if (last === null) return tryQuery();
    const isFailing = last.status.state === "failing";
    if (isFailing && !deps.isWatching) return tryQuery();
    if (isFailing || Math.abs(deps.nowMs() - last.atMs) >= queryIntervalMs) tryQuery().catch(deps.failed);
    return last.status;
  }

  async function followCanary(): Promise<Pick<ClientCheckStatus, "canary">> {
    const running = findCanary();
    if (running === null) return {};
    if (deps.isWatching) running.readReplicas().catch(deps.failed);
    else await running.tryNow();
    return { canary: running.getStatus() };
  }

  return {
    noteScene: (next) => {
      scene = next;
      if (canary !== null && deps.getSaved().canary !== undefined) findCanary();
    },
    getScene: () => scene,
    notePoll: async (poll) => {
      const { endpoints = [], links = [], depths = [] } = scene ?? {};
      const [findings, written, queried] = await Promise.all([
        checkAccess({ ...poll, endpoints, links }),
        followCanary(),
        followQuery(),
      ]);
      const connect = deps.ports.summarize({ endpoints, links });
      const status = { connect, depths, ...written, ...(queried && { query: queried }) };
      return { findings, status, losses: canary?.takeLosses() ?? [] };
    },
    findCanary,
    measureSilenceMs: (tester, node) => canary?.measureSilenceMs(tester, node) ?? 0,
    tryQuery,
    getQueryFailureMs: () => queryFailureMs,
    ports: deps.ports,
    close: () => canary?.close(),
  };
}
