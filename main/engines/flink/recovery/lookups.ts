import type { RecoveryOptionValues } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import {
  ParseError,
  ValueUnavailableError,
  type HttpCall,
  type Probe,
  type Reading,
} from "../../../remote/probe/probe";
import type { Command } from "../../../remote/ssh/access";
import type { PlanLookup, RecoveryAction, StepResult } from "../../api/recovery";
import { buildHostOrContainerCommand, findContainer } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import type { FlinkMember, FlinkSnapshot, RestEndpoint } from "../model/types";
import { parseRestResponse } from "../reading/rest/response";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";

/** What the parts of a plan are built from. */
export interface PlanContext {
  readonly snapshot: FlinkSnapshot;
  readonly options: RecoveryOptionValues;
  readonly lookUp: PlanLookup;
}

class PlanRefusal extends Error {
  constructor(readonly blockers: readonly Message[]) {
    super(blockers[0]?.code);
  }
}

/** Ends the building of a plan. Call it only within a function that was passed to `definePlan` or `catchRefusal`. */
export function refuse(...blockers: readonly Message[]): never {
  throw new PlanRefusal(blockers);
}

export function definePlan(
  build: (context: PlanContext, target: string) => PartialRecoveryPlan,
): RecoveryAction<FlinkSnapshot>["plan"] {
  return (snapshot, target, options = {}, lookUp = () => null) =>
    mergePartialRecoveryPlans(catchRefusal(() => build({ snapshot, options, lookUp }, target)));
}

export function catchRefusal<T>(build: () => T): T | { readonly blockers: readonly Message[] } {
  try {
    return build();
  } catch (error) {
    if (error instanceof PlanRefusal) return { blockers: error.blockers };
    throw error;
  }
}

/** Returns the result of a lookup. If the planner has yet to make that lookup, this attempt at the plan ends here. */
export function awaitReading<T>({ lookUp }: PlanContext, node: string, probe: Probe<T>): Reading<T> {
  return lookUp(node, probe) ?? refuse(createMessage("flink/not-looked-up"));
}

/** Returns the value of a lookup, or refuses the plan with `blocker` and the reason for the failure. */
export function requireValue<T>(context: PlanContext, node: string, probe: Probe<T>, blocker: Message): T {
  const reading = awaitReading(context, node, probe);
  return reading.kind === "value" ? reading.value : refuse(blocker, reading.reason);
}

export function requireEndpoint({ endpoint, report }: FlinkSnapshot): RestEndpoint {
  return endpoint ?? refuse(report.kind === "missing" ? report.reason : createMessage("flink/no-leader"));
}

export function buildRestCall({ login }: RestEndpoint, path: string, body?: object): HttpCall {
  return body === undefined
    ? { kind: "http", login, method: "GET", path }
    : { kind: "http", login, method: "POST", path, body: JSON.stringify(body) };
}

const restTimeoutMs = 30_000;

export function createRestProbe<T>(endpoint: RestEndpoint, path: string, read: (body: JsonFieldReader) => T): Probe<T> {
  return {
    ask: buildRestCall(endpoint, path),
    deadlineMs: restTimeoutMs,
    parse: (text) => read(parseRestResponse(`the response to ${path}`, text)),
  };
}

/** Interprets the response to a step. An error becomes its root cause, because Flink sends a whole stack trace. */
export function readRestResult(
  output: string,
  read: (body: JsonFieldReader) => StepResult | null = () => null,
): StepResult | null {
  try {
    return read(parseRestResponse("the response", output));
  } catch (error) {
    if (error instanceof ValueUnavailableError) return { problem: error.sentence };
    if (error instanceof ParseError)
      return { problem: createMessage("flink/unexpected-response", { line: error.line.slice(0, 200) }) };
    throw error;
  }
}

/** Lists the ways to run a read-only script with the files that a member sees, the least privileged first. */
export function listReadCommands(
  { memberConfig, memberState }: FlinkMember,
  argv: Command["argv"],
): readonly Command[] {
  const { account, control: stored } = memberConfig.settings;
  const control = parseServiceControl(stored);
  const own = buildHostOrContainerCommand(
    control,
    account,
    argv,
    memberState.kind === "stopped" ? "stopped" : "running",
  );
  return findContainer(control) === null ? [{ argv }, own] : [own];
}

/** Returns the member on whose host a command runs by default: the leader, or else one whose host is reachable. */
export function chooseWorkingMember({ endpoint, members, jobManagers }: FlinkSnapshot): FlinkMember {
  return (
    members.find(({ member }) => member === endpoint?.member) ??
    [...jobManagers, ...members].find(({ reachability }) => reachability.state === "reachable") ??
    refuse(createMessage("flink/no-host-reachable"))
  );
}
