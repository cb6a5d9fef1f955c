// The facts that decisions read from this engine's findings.
import type { DeclaredFacts } from "../../../../contract/i18n/facts";
import type { MessageParam } from "../../../../contract/i18n/message";

/** Every finding about a job. */
export type JobFacts = DeclaredFacts<{ id: string; error?: MessageParam }>;

/** `JobNotRunning` */
export type WaitingJobFacts = DeclaredFacts<{ waitsFor: "slots" | "other" }>;

/** The findings about the directory of checkpoints. */
export type StorageFacts = DeclaredFacts<{ directory: string }>;
