// The facts that decisions read from conditions, warnings, causes and other messages.
import type { DeclaredFacts } from "../i18n/facts";

/** `recovery/often` */
export type RepeatedRunFacts = DeclaredFacts<{ count: number }>;

/** `recovery/done-still-critical` */
export type QuotedFindingFacts = DeclaredFacts<{ finding: string }>;

/** The conditions of a setting's change. One that a setting is not saved has no value. */
export type SettingConditionFacts = DeclaredFacts<{ member: string; setting: string; topic: string; value?: string }>;

/** `warning.other-managers` */
export type OtherManagerFacts = DeclaredFacts<{ managers: string }>;

/** Why some members could not connect to a peer. */
export type ConnectionObstacleFacts = DeclaredFacts<{ members: string; peer: string; connectionCause: string }>;

/** A cause that names the host with most of a server's connections. */
export type ConnectionHolderFacts = DeclaredFacts<{ address: string; count: number; total: number }>;

/** `request/fence-settled` */
export type SettledFenceFacts = DeclaredFacts<{ runId: string }>;

/** A choice about a transaction whose fate a restore cannot tell. */
export type DoubtFacts = DeclaredFacts<{ transaction: string }>;

/** `investigate/on-host` */
export type HostCommandFacts = DeclaredFacts<{ node: string; command: string; place?: string }>;

/** `holds.manager-paused` */
export type PausedManagerFacts = DeclaredFacts<{ member: string; command: string }>;

/** A message about a value in a configuration file. */
export type ExpectationFacts = DeclaredFacts<{ expected: string }>;

/** A message about a key file, or a file that a daemon loads. */
export type FileFacts = DeclaredFacts<{ file: string }>;

/** Why a log could not be read: a message code, or the error's own text. */
export type UnreadLogFacts = DeclaredFacts<{ failure: string }>;

/** Added to `wire/password-missing` if the server has rejected the last password. */
export type RejectedPasswordFacts = DeclaredFacts<{ cause: "rejected" }>;

/** Added to `wire/login-refused` if the server offers no usable mechanism. */
export type OfferedLoginFacts = DeclaredFacts<{ offered: string }>;

/** A cause about a path. `seen` is the part of it that could be examined. */
export type PathStateFacts = DeclaredFacts<{ path: string; seen: string }>;

/** A line of a configuration file that differs. */
export type LineFacts = DeclaredFacts<{ path: string; line?: string; text: string }>;

/** `investigate/repair-after-edit` */
export type QuotedRepairFacts = DeclaredFacts<{ repair: string }>;

/** A duty of a host that runs servers which Evenkeel does not monitor. */
export type UnmonitoredDutyFacts = DeclaredFacts<{ servers: string }>;

/** A risk that a failure domain, such as a rack, is lost. */
export type PlaceFacts = DeclaredFacts<{ kind: string; place: string }>;

/** How much data an incident lost. `amount` is a message code. */
export type LostAmountFacts = DeclaredFacts<{ amount: string }>;

/** `warning.starts-when-switched-on` */
export type ReplacedPrimaryFacts = DeclaredFacts<{ primary: string }>;
