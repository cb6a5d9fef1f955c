// The records that installations leave for each other on a cluster's hosts. A record of an unknown kind is ignored.
import { z } from "zod";
import { fitSharedText } from "../../../contract/logic/shared-text";
import { runStateSchema } from "../../../contract/model/recovery";

/** A long text is shortened, because refusing it would lose the record, which may be the one that ends a maintenance. */
const textSchema = z.string().overwrite(fitSharedText);
const timeSchema = z
  .number()
  .min(0)
  .max(2 ** 48);

/** A host, or with `port` a member. Installations name hosts differently, so it has every name that the writer knew. */
const referenceSchema = z.object({
  label: textSchema,
  machine: textSchema.optional(),
  names: z.array(textSchema),
  port: z.number().optional(),
});
export type HostReference = z.infer<typeof referenceSchema>;

const contentSchema = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("fence"),
    runId: textSchema,
    action: textSchema,
    member: referenceSchema,
    successor: referenceSchema,
  }),
  z.object({ kind: z.literal("leader"), runId: textSchema, member: referenceSchema, timeline: z.number().nullable() }),
  z.object({
    kind: z.literal("maintenance"),
    host: referenceSchema,
    sinceMs: timeSchema,
    untilMs: timeSchema,
    reason: textSchema,
  }),
  z.object({
    kind: z.literal("run"),
    runId: textSchema,
    action: textSchema,
    target: textSchema,
    state: runStateSchema,
  }),
  z.object({
    kind: z.literal("stranded"),
    member: referenceSchema,
    successor: textSchema,
    lostCount: z.number(),
    unit: z.enum(["transactions", "keys"]).optional(),
    /** Set if the successor may have received all of them, and deleted them since. */
    isDoubted: z.boolean().optional(),
    /** Empty if the engine has no command that lists the writes. */
    command: z.string(),
    isAccepted: z.boolean().optional(),
  }),
  z.object({ kind: z.literal("watcher") }),
]);
export type FactContent = z.infer<typeof contentSchema>;

export const hostFactSchema = z.object({
  /** Of the records with one key, the one with the highest revision counts. */
  key: z.string().regex(/^[a-z0-9-]{1,40}$/),
  revision: timeSchema.int(),
  at: timeSchema,
  operator: textSchema,
  computer: textSchema,
  /** A fact is closed and not deleted, because a host that was off would bring it back. */
  isClosed: z.boolean(),
  content: contentSchema,
});
export type HostFact = z.infer<typeof hostFactSchema>;
export type HostFactOf<K extends FactContent["kind"]> = HostFact & { readonly content: { readonly kind: K } };

export interface ClusterFacts {
  /** The records of the login's own account and of administrators. Only these may start a run or suppress a finding. */
  readonly trusted: readonly HostFact[];
  /** The records of all accounts, which may hold an automatic recovery back. */
  readonly all: readonly HostFact[];
}

/** Records are deleted at twice this age, so an open record never outlives the one that closed it. */
export const maxFactAgeDays = 45;

export function mergeFacts(facts: readonly HostFact[]): readonly HostFact[] {
  const oldestFirst = facts.toSorted((one, other) => one.revision - other.revision);
  return [...new Map(oldestFirst.map((fact) => [fact.key, fact])).values()];
}

export function listOpenFacts<K extends FactContent["kind"]>(
  facts: readonly HostFact[],
  kind: K,
): readonly HostFactOf<K>[] {
  return facts.filter((fact): fact is HostFactOf<K> => !fact.isClosed && fact.content.kind === kind);
}

/** An account that is not trusted can add a reason to wait, but cannot take one away. */
export function listFactsOfAnyAccount<K extends FactContent["kind"]>(
  { trusted, all }: ClusterFacts,
  kind: K,
): readonly HostFactOf<K>[] {
  return [
    ...new Map([...listOpenFacts(all, kind), ...listOpenFacts(trusted, kind)].map((fact) => [fact.key, fact])).values(),
  ];
}
