// The connections of a canary: each from one host to one server.
import { createMessage } from "../../../../contract/i18n/message";
import type { CanaryLane, CanarySender, CanaryServer } from "../../../engines/api/clients";
import { settlesWithin } from "../../../base/settles-within";
import { staysUnanswered } from "../../../remote/probe/test-connections";
import type { ServiceClient } from "../../../remote/probe/wire/wire";
import type { HostSshClient } from "../../../remote/ssh/access";
import { SshError } from "../../../remote/ssh/ssh-error";
import { classifyFailure, type RequestFailure } from "../classify-failure";
import { listOtherHosts } from "../connect/schedule";

export interface PathDeps {
  readonly nodes: readonly string[];
  readonly getHost: (node: string) => HostSshClient;
  readonly openClient: () => ServiceClient;
  readonly countRequest: (member: string) => void;
}

export interface Path {
  readonly server: CanaryServer;
  readonly tester: string;
  /** Set on the server's own host while others can ask. It only tells a lost server from one that is cut off from them. */
  readonly isControl: boolean;
}

export type PathResult<T> = { readonly kind: "answered"; readonly value: T } | RequestFailure;

export interface PathPool {
  isBusy(path: Path): boolean;
  /** `onStall` is called if there is no answer for a while, although the testing host itself answers. */
  ask<T>(
    path: Path,
    request: (send: CanarySender) => Promise<T>,
    onStall?: (failure: RequestFailure) => void,
  ): Promise<PathResult<T>>;
  /** Closes the idle connections, apart from those of these paths. */
  keepOnly(paths: readonly Path[]): void;
  close(): void;
}

const deadlineMs = 5_000;
const maxResponseBytes = 1 << 20;
/** A pause begins half an interval before its attempt, so together they make the shortest one that is recorded. */
const stallMs = { beforeAsking: 500, afterAnswer: 1_000 };
const maxUnprovedWaitMs = 2_000;
const maxTesters = 2;
const maxServers = 5;

export function identifyPath({ server, tester }: Path): string {
  return `${tester} ${server.address}`;
}

/** Lists the paths to each server in turn, with the preferred testing host first. */
export function listPaths(servers: CanaryLane["writers"], deps: Pick<PathDeps, "nodes" | "getHost">): readonly Path[] {
  const isReady = (node: string): boolean => deps.getHost(node).state().state === "ready";
  return servers.slice(0, maxServers).flatMap((server, at) => {
    const others = listOtherHosts(server.node, deps).filter(isReady).slice(0, maxTesters);
    const isOwnUsed = isReady(server.node) && (at === 0 || others.length === 0);
    const own = isOwnUsed ? [{ server, tester: server.node, isControl: others.length > 0 }] : [];
    return [...others.map((tester) => ({ server, tester, isControl: false })), ...own];
  });
}

export function createPathPool(deps: PathDeps): PathPool {
  const clients = new Map<string, ServiceClient>();
  const busy = new Set<string>();
  let isClosed = false;

  function drop(key: string): void {
    clients.get(key)?.close();
    clients.delete(key);
  }

  function createSender(path: Path): CanarySender {
    if (isClosed) return () => Promise.reject(new SshError("closed", path.tester));
    const key = identifyPath(path);
    const client = clients.get(key) ?? deps.openClient();
    clients.set(key, client);
    const send: CanarySender = async (call, countedBy = [path.server.member]) => {
      const response = await client.call(deps.getHost(path.tester), call, deadlineMs, maxResponseBytes);
      for (const member of countedBy) deps.countRequest(member);
      return response;
    };
    return Object.assign(send, { tester: path.tester });
  }

  /** Most requests are answered at once, so the testing host is asked only about a late one. */
  async function confirmStall({ tester }: Path, request: Promise<unknown>): Promise<boolean> {
    if (await settlesWithin(request, stallMs.beforeAsking)) return false;
    return staysUnanswered(deps.getHost(tester), request, stallMs.afterAnswer);
  }

  return {
    isBusy: (path) => busy.has(identifyPath(path)),
    ask: async <T>(
      path: Path,
      request: (send: CanarySender) => Promise<T>,
      onStall?: (failure: RequestFailure) => void,
    ) => {
      const key = identifyPath(path);
      const { tester, server } = path;
      busy.add(key);
      const watch = { isStalled: false, isOver: false };
      const answer = request(createSender(path)).then(
        (value): PathResult<T> => ({ kind: "answered", value }),
        (error: unknown) => classifyFailure(error, tester),
      );
      const silence = createMessage("access/canary.silent", { address: server.address, tester });
      void confirmStall(path, answer).then((isStalled) => {
        watch.isStalled = isStalled;
        if (isStalled && !watch.isOver) onStall?.({ kind: "unanswered", reason: silence });
      });
      const startedAtMs = performance.now();
      const result = await answer;
      watch.isOver = true;
      busy.delete(key);
      if (result.kind === "answered") return result;
      drop(key);
      // A request that waited for Evenkeel's own connection may find its session closed, as ZooKeeper closes an idle one.
      const isUnproved = performance.now() - startedAtMs >= maxUnprovedWaitMs && !watch.isStalled;
      const isHostLost = deps.getHost(tester).state().state !== "ready";
      return isUnproved || isHostLost ? { ...result, kind: "unknown" } : result;
    },
    keepOnly: (paths) => {
      const kept = new Set(paths.map(identifyPath));
      for (const key of clients.keys()) if (!kept.has(key) && !busy.has(key)) drop(key);
    },
    close: () => {
      isClosed = true;
      [...clients.keys()].forEach(drop);
    },
  };
}
