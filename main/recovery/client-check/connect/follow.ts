// Tries the client ports of a cluster's servers when they are due, and keeps what each last showed.
import type { ClientCheckStatus } from "../../../../contract/model/client-check";
import type { ClientEndpoint } from "../../../engines/api/clients";
import type { ReplicationConnection } from "../../../engines/api/member";
import { emptyPortRecord, type PortRecords } from "./record";
import { chooseTesters, isTestDue } from "./schedule";
import { recordTrial, tryPort, type ClosedPort, type Connect, type PortTrial } from "./try-port";

export interface PortDeps {
  readonly connect: Connect;
  /** False in a command that polls once, which waits for all tests. Otherwise the next poll has most results. */
  readonly isWatching: boolean;
  readonly nodes: readonly string[];
  readonly isReady: (node: string) => boolean;
  readonly nowMs: () => number;
  readonly load: () => PortRecords;
  readonly save: (records: PortRecords) => void;
  readonly failed: (error: unknown) => void;
}

export interface PortScene {
  readonly endpoints: readonly ClientEndpoint[];
  readonly links: readonly ReplicationConnection[];
}

export interface Closure extends ClosedPort {
  readonly endpoint: ClientEndpoint;
  readonly closedAtMs: number;
  /** The number of tests in a row that found it closed. */
  readonly count: number;
}

export interface PortFollower {
  /** `doubts` has the members whose ports have just become doubtful. Their tests are brought forward. */
  notePoll(scene: PortScene, doubts: ReadonlySet<string>): Promise<readonly Closure[]>;
  /** Tries every port now, apart from one that has logged enough tests and is on none of the `changedNodes`. */
  tryAll(scene: PortScene, changedNodes: readonly string[]): Promise<readonly Closure[]>;
  summarize(scene: PortScene): ClientCheckStatus["connect"];
}

interface PortState {
  trial: PortTrial | null;
  isForMembers: boolean;
  closedCount: number;
  triedAtMs: number;
  isInDoubt: boolean;
  pending: Promise<void> | null;
}

/** A large cluster's ports take turns. */
const maxPortsPerPoll = 12;

export function followPorts(deps: PortDeps): PortFollower {
  const states = new Map<string, PortState>();
  const getRecord = (member: string): PortRecords[string] => deps.load()[member] ?? emptyPortRecord;

  function getState({ member }: ClientEndpoint): PortState {
    const unknown = { trial: null, isForMembers: false, closedCount: 0, triedAtMs: -Infinity, isInDoubt: false };
    const state = states.get(member) ?? { ...unknown, pending: null };
    states.set(member, state);
    return state;
  }

  async function test(endpoint: ClientEndpoint, state: PortState, { links }: PortScene): Promise<void> {
    const { member } = endpoint;
    const target = chooseTesters(endpoint, getRecord(member), { ...deps, links });
    if (target.testers.length === 0) return void (state.trial = { kind: "unknown" });
    Object.assign(state, { triedAtMs: deps.nowMs(), isInDoubt: false, isForMembers: target.isForMembers });
    const trial = await tryPort(deps.connect, target, getRecord(member));
    state.trial = trial;
    state.closedCount = trial.kind === "closed" ? state.closedCount + 1 : 0;
    deps.save({ ...deps.load(), [member]: recordTrial(getRecord(member), target, trial, deps.nowMs()) });
  }

  function startTest(endpoint: ClientEndpoint, scene: PortScene): Promise<void> {
    const state = getState(endpoint);
    state.pending ??= test(endpoint, state, scene)
      .catch(deps.failed)
      .finally(() => (state.pending = null));
    return state.pending;
  }

  function listClosures({ endpoints }: PortScene): readonly Closure[] {
    return endpoints.flatMap((endpoint) => {
      const { trial, closedCount: count, isForMembers } = getState(endpoint);
      const { closedAtMs = deps.nowMs() } = getRecord(endpoint.member);
      return trial?.kind === "closed" ? { ...trial, endpoint: { ...endpoint, isForMembers }, closedAtMs, count } : [];
    });
  }

  /** A server that does not answer has a finding of its own, and is tried as soon as it is back. */
  function forgetAbsent({ endpoints }: PortScene): void {
    const present = new Set(endpoints.map(({ member }) => member));
    for (const member of states.keys()) if (!present.has(member)) states.delete(member);
  }

  return {
    notePoll: async (scene, doubts) => {
      forgetAbsent(scene);
      for (const endpoint of scene.endpoints) getState(endpoint).isInDoubt ||= doubts.has(endpoint.member);
      const due = scene.endpoints
        .filter((one) => isTestDue(one, { ...getState(one), record: getRecord(one.member) }, deps.nowMs()))
        .toSorted((one, other) => Math.sign(getState(one).triedAtMs - getState(other).triedAtMs) || 0)
        .slice(0, deps.isWatching ? maxPortsPerPoll : Infinity);
      const tests = due.map((one) => ({
        isAwaited: !deps.isWatching || one.isSole === true,
        done: startTest(one, scene),
      }));
      await Promise.all(tests.flatMap(({ isAwaited, done }) => (isAwaited ? done : [])));
      return listClosures(scene);
    },
    tryAll: async (scene, changedNodes) => {
      const isTried = (one: ClientEndpoint): boolean => {
        const record = getRecord(one.member);
        if (changedNodes.includes(one.node) && record.openTo.length > 0) return true;
        const triedAtMs = one.isTestLogged === true ? getState(one).triedAtMs : -Infinity;
        return isTestDue(one, { record, triedAtMs, isInDoubt: true }, deps.nowMs());
      };
      // A test that is under way may have begun before the change.
      await Promise.all(scene.endpoints.flatMap((one) => getState(one).pending ?? []));
      await Promise.all(scene.endpoints.filter(isTried).map((one) => startTest(one, scene)));
      return listClosures(scene);
    },
    summarize: ({ endpoints }) => {
      const classify = (one: ClientEndpoint): string => {
        const { openTo, closedAtMs } = getRecord(one.member);
        return getState(one).trial?.kind ?? (openTo.length > 0 && closedAtMs === undefined ? "open" : "unknown");
      };
      const list = (...kinds: readonly string[]): string[] =>
        endpoints.filter((one) => kinds.includes(classify(one))).map(({ member }) => member);
      return { open: list("open"), closed: list("closed"), untried: list("never-open", "unknown") };
    },
  };
}
