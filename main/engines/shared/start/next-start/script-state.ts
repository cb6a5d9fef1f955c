import { resolveHostPath } from "../../paths";
import { unknownText } from "./shell-words";

/** Something that a start does. It holds no text of a command, which could contain a secret. */
export interface StartAction {
  /** A script with a line number, a variable, or the setting that holds the command line. */
  readonly where: string;
  /** False if it depends on a condition that only running the script would decide. */
  readonly isCertain: boolean;
}

export interface ForcedRole extends StartAction {
  readonly role: "leader" | "follower";
  /** The host that a follower copies or follows. */
  readonly source?: string | undefined;
  /** Set for an image that takes the role from `PREFIX_REPLICATION_MODE`. */
  readonly variablePrefix?: string;
}

export interface StartActions {
  readonly wipe?: StartAction | undefined;
  readonly forcedRole?: ForcedRole | undefined;
  readonly newCluster?: StartAction | undefined;
  /** A copy into the data directory has failed because there is data, and the server has not been started since. */
  readonly failedCopy?: StartAction | undefined;
}

/** What is known at one point of a start script. */
export interface ScriptState extends StartActions {
  readonly variables: ReadonlyMap<string, string>;
  /** Set if a file of variables could not be read, so that an unset variable is not known to be empty. */
  readonly hasUnreadVariables: boolean;
  readonly args: readonly string[];
  /** The files that the script has written, by path. */
  readonly written: ReadonlyMap<string, string>;
}

export function getVariable({ variables, hasUnreadVariables }: ScriptState, name: string): string {
  return (
    variables.get(name) ?? (hasUnreadVariables || /^(HOSTNAME|HOME|E?UID|USER|RANDOM)$/.test(name) ? unknownText : "")
  );
}

export function setVariable(state: ScriptState, name: string, value: string): ScriptState {
  return { ...state, variables: new Map(state.variables).set(name, value) };
}

export function resolvePath(state: ScriptState, path: string): string {
  return resolveHostPath(getVariable(state, "PWD"), path);
}

/** Joins the states of branches of which any one may be taken. Null is a branch that does not get here. */
export function mergeStates(...states: readonly (ScriptState | null)[]): ScriptState | null {
  return states.reduce((one, other) => {
    if (one === null || other === null || one === other) return one ?? other;
    const role = mergeActions(one.forcedRole, other.forcedRole);
    return {
      variables: mergeValues(one.variables, other.variables),
      hasUnreadVariables: one.hasUnreadVariables || other.hasUnreadVariables,
      args: one.args.join() === other.args.join() ? one.args : [unknownText],
      written: mergeValues(one.written, other.written),
      wipe: mergeActions(one.wipe, other.wipe),
      failedCopy: mergeActions(one.failedCopy, other.failedCopy),
      newCluster: mergeActions(one.newCluster, other.newCluster),
      forcedRole: role && { ...role, isCertain: role.isCertain && role.role === other.forcedRole?.role },
    };
  }, null);
}

function mergeValues(
  one: ReadonlyMap<string, string>,
  other: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  if (one === other) return one;
  return new Map(
    [...one, ...other].map(([key, value]) => [key, one.get(key) === other.get(key) ? value : unknownText]),
  );
}

function mergeActions<A extends StartAction>(one: A | undefined, other: A | undefined): A | undefined {
  const action = one ?? other;
  return action && { ...action, isCertain: one?.isCertain === true && other?.isCertain === true };
}
