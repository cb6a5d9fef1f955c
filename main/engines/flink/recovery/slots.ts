import { createMessage } from "../../../../contract/i18n/message";
import type { RememberedJob } from "../model/memory";
import type { TaskManagerRegistration } from "../model/types";
import { listActiveJobs, listRegistrations } from "../snapshot";
import { createRestProbe, requireEndpoint, requireValue, type PlanContext } from "./lookups";

type Vertices = RememberedJob["vertices"];

/** Each slot sharing group needs as many slots as its widest vertex has subtasks. */
export function countNeededSlots(vertices: Vertices): number {
  const byGroup = new Map<string | null, number>();
  for (const { group, parallelism } of vertices) byGroup.set(group, Math.max(parallelism, byGroup.get(group) ?? 0));
  return [...byGroup.values()].reduce((sum, slots) => sum + slots, 0);
}

/** Older versions do not name the groups, so the slots of a running job are then counted on the TaskManagers. */
export function countHeldSlots(context: PlanContext, { id, vertices }: RememberedJob): number {
  const needed = countNeededSlots(vertices);
  if (context.snapshot.yarn !== null || vertices.every(({ group }) => group !== null)) return needed;
  const owners = listSlotOwners(context, listRegistrations(context.snapshot) ?? []);
  return Math.max(needed, owners.filter((owner) => owner === id).length);
}

/** Lists the job of each used slot, from `{"id":"10.0.0.3:40211-9c1f2a",…,"allocatedSlots":[{"jobId":"5f1c…"}]}`. */
export function listSlotOwners(
  context: PlanContext,
  registrations: readonly TaskManagerRegistration[],
): readonly string[] {
  const endpoint = requireEndpoint(context.snapshot);
  const [job, otherJob] = listActiveJobs(context.snapshot);
  return registrations.flatMap(({ id, slots, freeSlots }) => {
    if (freeSlots >= slots || job === undefined) return [];
    if (otherJob === undefined) return Array.from({ length: slots - freeSlots }, () => job.id);
    const probe = createRestProbe(endpoint, `/taskmanagers/${encodeURIComponent(id)}`, (body) =>
      body.objects("allocatedSlots").map((slot) => slot.text("jobId")),
    );
    return requireValue(context, endpoint.node, probe, createMessage("flink/slots-unread"));
  });
}
