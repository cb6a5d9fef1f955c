// The record of a patch, with all that continuing it needs.
import { z } from "zod";
import { noteSchema } from "../../../contract/model/operation";
import { patchRunSchema } from "../../../contract/model/patch";
import { operationRecordSchema } from "../shared/record";
import type { SecondHalf } from "./stop-servers";

const memberSchema = z.object({ clusterId: z.string(), member: z.string() });

const dataMountSchema = z.object({ member: z.string(), directory: z.string(), point: z.string() });
export type DataMount = z.infer<typeof dataMountSchema>;

/** The steps are kept as the engine planned them, and the runner checks them again before it sends one. */
const stepSchema = z.looseObject({ node: z.string() });
const secondHalfSchema = z.looseObject({
  member: z.string(),
  start: stepSchema,
  afterStart: z.array(stepSchema),
}) as unknown as z.ZodType<SecondHalf>;

export const storedPatchSchema = operationRecordSchema.extend({
  ...patchRunSchema.pick({ work: true, waves: true, hosts: true, leftOut: true, interruptions: true, remains: true })
    .shape,
  limits: z.object({
    harms: z.array(z.string()),
    outages: z.array(z.object({ node: z.string(), clusterId: z.string() })),
    stayingLeaders: z.array(memberSchema),
    /** What else stops with a host, apart from the saved servers on it. */
    casualties: z.array(noteSchema.extend({ node: z.string() })).optional(),
    /** The hosts that Evenkeel reaches only through another. */
    jumps: z.array(z.object({ node: z.string(), hosts: z.array(z.string()) })).optional(),
  }),
  /** The faults that the clusters had at the approval. */
  knownFaults: z.array(z.string()),
  /** A digest of the clusters' servers, logins and custom commands at the approval. */
  setup: z.string(),
  /** Written before each stop, and removed once the servers are back. */
  stopped: z.array(
    z.object({
      clusterId: z.string(),
      node: z.string(),
      at: z.number(),
      halves: z.array(secondHalfSchema),
      /** The file systems that held their data before the stop. */
      mounts: z.array(dataMountSchema).optional(),
      hasFailed: z.boolean(),
      /** Set once the servers have been seen running, so that a later stop is not the patch's. */
      haveRun: z.literal(true).optional(),
      /** Set if an earlier patch stopped them. */
      isInherited: z.literal(true).optional(),
    }),
  ),
  draining: z.array(memberSchema),
  /** `isElected` is set if no switchover can return the role. */
  formerLeaders: z.array(memberSchema.extend({ isElected: z.literal(true).optional() })),
  /** The hosts whose maintenance window this patch has opened. */
  windows: z.array(z.string()),
  /** Set once the return of a host that was taken out has been requested. */
  isReturning: z.boolean(),
  /** Set on a patch that has ended before it had put everything back. */
  isOwing: z.literal(true).optional(),
});
export type StoredPatch = z.infer<typeof storedPatchSchema>;
export type StoppedServers = StoredPatch["stopped"][number];

/** Returns the IDs of the clusters that may stop serving while these hosts are away. */
export function listApprovedOutages({ limits }: StoredPatch, nodes: readonly string[]): readonly string[] {
  return limits.outages.filter(({ node }) => nodes.includes(node)).map(({ clusterId }) => clusterId);
}

/** Returns the hosts that Evenkeel cannot reach while these are down. */
export function listHostsBehind({ limits }: StoredPatch, nodes: readonly string[]): readonly string[] {
  return (limits.jumps ?? []).filter(({ node }) => nodes.includes(node)).flatMap(({ hosts }) => hosts);
}
