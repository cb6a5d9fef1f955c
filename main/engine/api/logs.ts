import type { HealthLevel } from "../../../contract/model/health";
import type { Command } from "../../ssh/access";
import type { SettingFields, MemberConfig } from "./member";

/**
 * Describes where an engine's members write their logs and what known lines mean. Logs are read on request, never
 * during polling.
 */
export interface EngineLogs<F extends SettingFields> {
  /** Returns the log sources, which are tried in order until one can be read. */
  sources(memberConfig: MemberConfig<F>): readonly LogSource[];
  /**
   * Extracts a line's timestamp as written, such as `2026-11-24T10:58:12.345Z`, or null if it has none. The zone may
   * also be `+08` or `CST`; without a zone, the host's local time is assumed.
   */
  timeOf(line: string): string | null;
  /** The first matching pattern explains a line. Patterns must run in linear time. */
  readonly patterns: readonly LogPattern[];
}

export type LogSource =
  | { readonly kind: "file"; readonly path: string }
  /**
   * A rotated log file. Its current path follows `word` in the file `list`; a relative path is resolved against the
   * directory of `list`.
   */
  | { readonly kind: "listed"; readonly list: string; readonly word: string }
  /** `uid` is the owner of a user unit. */
  | { readonly kind: "journal"; readonly unit: string; readonly uid?: number }
  /** `command` is the runtime's `logs` command without options. */
  | { readonly kind: "container"; readonly command: Command; readonly name: string };

export interface LogPattern {
  /** The message code, in the form `<engine>/log.<name>`. That message and its `.remedy` explain the line. */
  readonly code: string;
  readonly level: HealthLevel;
  readonly pattern: RegExp;
  /**
   * Set if the line shows that the member has detected the loss of the leader. If a lock simply expires, mark the line
   * of the member that reacts to it. Do not set it on lines that repeat while a member is down. Use a RegExp if only
   * some matching lines concern the leader.
   */
  readonly noticesLoss?: true | RegExp;
}
