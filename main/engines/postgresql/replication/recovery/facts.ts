// The facts that decisions read from this engine's messages.
import type { DeclaredFacts } from "../../../../../contract/i18n/facts";

/** `step.createSlot` */
export type SlotStepFacts = DeclaredFacts<{ member: string; slot: string }>;

/** The messages about too few synchronous standbys. */
export type StandbyShortageFacts = DeclaredFacts<{ wanted: string }>;
