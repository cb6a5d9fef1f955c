import { createMessage } from "../../../../contract/i18n/message";
import type { ServerActivity } from "../../api/activity";
import { describeIncrease, selectPart } from "../../shared/load/increases";
import { sampleOpenCalls } from "../reading/calls";
import type { EtcdSnapshot } from "../snapshot";

/** A member that does not time its calls is sampled instead. */
export function listEtcdActivity({ members }: EtcdSnapshot): readonly ServerActivity[] {
  return members.map(({ member, work, metrics }) => {
    const activity: ServerActivity = {
      member,
      unit: "request",
      programs: ["etcd"],
      rejectedKinds: ["NotFound", "OutOfRange"],
      ...describeIncrease(work),
    };
    if (work.kind !== "value" || work.value.isTimed) return { ...activity, notes: [] };
    return {
      ...activity,
      sessions: selectPart(metrics, ({ calls }) => calls && sampleOpenCalls(calls)),
      notes: [createMessage("etcd/activity.untimed")],
    };
  });
}
