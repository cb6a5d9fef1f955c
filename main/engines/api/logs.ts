import type { HealthLevel } from "../../../contract/model/health";
import type { LogMark } from "../../../contract/model/logs";
import type { Command } from "../../remote/ssh/access";
import type { SettingFields, MemberConfig } from "./member";

/**
 * Describes where an engine's members write their logs and what known lines mean. Logs are read apart from
 * the polls.
 */
export interface EngineLogs<F extends SettingFields> {
  /**
   * Returns the log sources, which are tried in order until one can be read. Those that are additional, such as the log of a
   * second process, are tried in the same way, and their lines are merged with the others.
   */
  sources(memberConfig: MemberConfig<F>): readonly (LogSource & { readonly isAdditional?: true })[];
  /** Returns true if a server's output ends with its announcement that it logs elsewhere from now on. */
  isRedirected?(texts: readonly string[]): boolean;
  /**
   * Extracts a line's timestamp as written, such as `2026-11-24T10:58:12.345Z`, or null if it has none. The zone may
   * also be `+08` or `CST`; without a zone, the host's local time is assumed.
   */
  parseTime(line: string): string | null;
  /** The lines that divide the log into runs, and that decide which error ended one. The first match marks a line. */
  readonly marks: readonly MarkedLine[];
  /** The first matching pattern explains a line. Patterns must run in linear time. */
  readonly patterns: readonly LogPattern[];
  /** Matches any line of an error that one client or job has brought on itself. Such an error raises no finding. */
  readonly clientErrors?: RegExp;
  /**
   * Matches any line of an entry that may quote a client's request or a job's error. Only its pattern is kept. The default is
   * `clientErrors`; null says that the server words those itself, with only accounts, addresses, paths and sizes.
   */
  readonly clientText?: RegExp | null;
  /** Matches the errors that are the server's fault although they are logged for a client's session. */
  readonly serverErrors?: RegExp;
  /** Matches the lines that prove a crash: those of the dying process, and those of the recovery at the next start. */
  readonly crashes?: RegExp;
}

export interface MarkedLine {
  readonly mark: LogMark;
  readonly pattern: RegExp;
  /** Must match one of the lines around it, if the line alone can have other reasons. */
  readonly beside?: RegExp;
  /** An excerpt of such a line and of the one beside it, which a test holds the patterns to. */
  readonly sample: string;
}

export type LogSource =
  /** `convert` gives the records of a structured log the form of the server's plain lines. */
  | { readonly kind: "file"; readonly path: string; readonly convert?: (records: string) => string }
  /**
   * A log file whose name changes with rotation. The file `list` (such as PostgreSQL's `current_logfiles`) gives the
   * current path, after the keyword `word` (such as `stderr`). A relative path is resolved against the directory of
   * `list`.
   */
  | {
      readonly kind: "listed";
      readonly list: string;
      readonly word: string;
      /** The keywords that are tried after `word`. Each has the function that gives its records the format of `word`. */
      readonly converters?: Readonly<Record<string, (records: string) => string>>;
    }
  /** The newest of the log files whose paths differ only in a number, which `pattern` has a `*` for. */
  | { readonly kind: "numbered"; readonly pattern: string }
  /** The journald log of a systemd unit. For a user unit, `uid` identifies its owner. */
  | { readonly kind: "journal"; readonly unit: string; readonly uid?: number }
  /** A command that prints the end of a log, given the number of lines as a last argument. It cannot be followed. */
  | { readonly kind: "command"; readonly command: Command }
  /** A container's log. `command` is the Docker or Podman `logs` command without options. */
  | { readonly kind: "container"; readonly command: Command; readonly name: string };

export interface LogPattern {
  /**
   * The code of the message that explains a matching log line, in the form `<engine>/log.<name>`. The same code with
   * the suffix `.remedy` gives the advice.
   */
  readonly code: string;
  readonly level: HealthLevel;
  readonly pattern: RegExp;
  /**
   * Set if a matching line shows that the server has just noticed a lost leader or an expired leader lock. Do not set
   * it for lines that repeat throughout an outage. If the value is a RegExp, only lines that also match it count.
   */
  readonly noticesLoss?: true | RegExp;
  /** Set if a matching line reports an election, a promotion or a demotion. */
  readonly changesRole?: true;
  /** Set on a critical state that does not end the server. */
  readonly keepsRunning?: true;
  /** Set if each matching line is a client's request that failed. One is then a warning, and a repetition is degraded. */
  readonly failsRequests?: true;
}
