// How a decision reads the facts of a message or a finding. They are stored and sent as a record of message parameters.
import type { Message, MessageParam } from "./message";

type FactRecord = Message["facts"];

/**
 * The facts that decisions read, among others that only a text needs. The code that writes them says so with `satisfies` or
 * its return type, and a decision calls `readFacts`, so that a renamed fact is a type error on both sides.
 */
export type DeclaredFacts<Facts> = Readonly<Facts> & FactRecord;

/** Any fact may be absent, because the record may have another code, or may have been stored by an earlier release. */
type KnownFacts<Facts> = { readonly [Name in keyof Facts as string extends Name ? never : Name]?: Facts[Name] };

export function readFacts<Facts extends FactRecord>(facts: FactRecord = {}): KnownFacts<Facts> {
  return facts as KnownFacts<Facts>;
}

/** The names by which messages of any code say what they are about, so that two of them can be compared. */
type SubjectFacts = DeclaredFacts<
  Record<
    "member" | "node" | "name" | "address" | "port" | "pid" | "path" | "line" | "setting" | "value" | "count" | "at",
    MessageParam
  >
>;

/** What a server, a client library or a command gave as the reason for a failure. */
export type ErrorFacts = DeclaredFacts<
  Record<"problem" | "code" | "error" | "said" | "user" | "service", MessageParam>
>;

/** A refusal names the field of a form that it is about. */
export type FieldFacts = DeclaredFacts<{ field: string }>;

export function readSubject(facts: FactRecord | undefined): KnownFacts<SubjectFacts> {
  return readFacts<SubjectFacts>(facts);
}

export function getNamedMember(facts: FactRecord | undefined): string | undefined {
  return readSubject(facts).member?.toString();
}

export function getNamedNode(facts: FactRecord | undefined): string | undefined {
  return readSubject(facts).node?.toString();
}

/** Returns an empty string if the failure has no text. */
export function getProblemText(facts: FactRecord | undefined): string {
  return String(readFacts<ErrorFacts>(facts).problem ?? "");
}

export function getProblemCode(facts: FactRecord | undefined): MessageParam | undefined {
  return readFacts<ErrorFacts>(facts).code;
}
