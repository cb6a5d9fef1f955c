// How an engine's findings are investigated. See docs/development/engine-reference.md.
import type { Message, MessageCode } from "../../../contract/i18n/message";
import type { Cause, DiskUsage, Quote } from "../../../contract/model/diagnosis";
import type { Finding, FindingCode } from "../../../contract/model/health";
import type { LogMemory } from "../../../contract/model/log-patterns";
import type { LogLine, ProcessExit } from "../../../contract/model/logs";
import type { Probe, Reading } from "../../remote/probe/probe";
import type { LogSource } from "./logs";
import type { MemberConfig, SettingFields } from "./member";

export interface EngineDiagnostics<F extends SettingFields, S> {
  /** Lists a server's directories and files, as it sees them. The snapshot may lack a stopped server's readings. */
  listFiles(memberConfig: MemberConfig<F>, snapshot: S): ServerFiles;
  /** The checks of every finding of the kinds `stopped` and `start-failure` that has none of its own. Build them with `listExitChecks`. */
  readonly exitChecks?: readonly Check<S>[];
  /** Says why the largest content of a full disk has grown, such as the slot that holds WAL. Null keeps its general advice. */
  explainContent?(inquiry: Inquiry<S>, content: MeasuredContent): Promise<Cause | null>;
}

export type InvestigationTable<S> = Readonly<Record<FindingCode, Investigation<S>>>;

/**
 * The engine's own checks, which run in order until one proves a cause. They are the first stage of the examination, so a
 * check is needed only for what the other stages cannot know. `states-its-cause` is for a finding whose own text has
 * the cause, or that only sums up findings that have it.
 */
export type Investigation<S> = readonly Check<S>[] | "states-its-cause";

/** A check changes nothing, and never tries a password that a server has not accepted before. */
export type Check<S> = (inquiry: Inquiry<S>) => Promise<CheckResult>;

export interface CheckResult {
  readonly causes?: readonly Cause[];
  readonly ruledOut?: readonly Message[];
  /** What could not be checked, and why. */
  readonly unread?: readonly Message[];
  readonly lastErrors?: readonly Quote[];
  readonly diskUsage?: DiskUsage;
}

/** What a check knows and can read. Every read is bounded, and one that fails returns its reason. */
export interface Inquiry<S> {
  readonly finding: Finding;
  /** From the poll that showed the finding. */
  readonly snapshot: S;
  readonly servers: readonly InvestigatedServer[];
  readonly nowMs: number;
  /** Runs a probe on one of the cluster's hosts. A command with `runAs` is unavailable if sudo would refuse it. */
  read<T>(this: void, node: string, probe: Probe<T>): Promise<Reading<T>>;
  /** Reads the end of a server's log, or of another log on its host, such as an executor's. */
  readLog(this: void, server: InvestigatedServer, source?: LogSource): Promise<LogExcerpt>;
  explainContent(this: void, content: MeasuredContent): Promise<Cause | null>;
}

export interface InvestigatedServer {
  readonly member: string;
  readonly node: string;
  readonly leads: boolean;
  /** True if the last poll showed that the process has exited. */
  readonly isStopped: boolean;
  /** Set if the last poll could not read its role, as while it starts. */
  readonly isUnread?: boolean;
  /** False if Evenkeel cannot reach its host. */
  readonly isReachable: boolean;
  /** The `control` and `account` settings, or empty. */
  readonly control: string;
  readonly account: string;
  /** Null if the host's uptime is unknown. */
  readonly bootedAtMs: number | null;
  readonly files: ServerFiles;
  /** Null or absent if it is not known. */
  readonly pid?: number | null;
  readonly clockOffsetMs?: number | null;
  /** The `port` setting, if the engine has one. */
  readonly port?: number | null;
}

export interface LogExcerpt {
  /** Oldest first. */
  readonly lines: readonly LogLine[];
  readonly problem: Message | null;
  /** True if the lines include those of the file that the server lists as its current log. */
  readonly isListed?: boolean;
  /** What is remembered of the server's own log. Absent if Evenkeel has not been following it. */
  readonly memory?: LogMemory | undefined;
  /** How the service manager saw the process end. Read only for a server that has exited or keeps restarting. */
  readonly exit?: ProcessExit;
}

export interface ServerFiles {
  /** The directories that the server must be able to write. Empty paths are ignored. */
  readonly directories: readonly ServerDirectory[];
  readonly configuration: readonly string[];
  /** Set if the server skips a configuration file that every account may write. */
  readonly ignoresWorldWritable?: true;
}

/**
 * A content code names what files are, as in "binary logs", and `<code>.remedy` says how to get their space back. Both have the
 * parameters `member`, `node`, `path` and `name`.
 */
export interface ServerDirectory {
  readonly path: string;
  readonly content: MessageCode;
  /** Other contents among the directory's entries. Entries with the same group `name`, such as a topic, are added up. */
  readonly entries?: readonly { readonly pattern: RegExp; readonly content: MessageCode }[];
}

export interface MeasuredContent {
  readonly server: InvestigatedServer;
  readonly content: MessageCode;
  readonly name: string;
  readonly path: string;
  readonly bytes: number;
  /** The file or subdirectory that holds most of it, if no pattern knows that entry. */
  readonly mainEntry?: { readonly path: string; readonly bytes: number };
}
