import type { DetectedProblem, FindingRule } from "../../api/rules";
import type { HbaseSnapshot, Daemon } from "../snapshot";

type Detection = Omit<DetectedProblem, "subject" | "evidence"> & { readonly object?: string };

/** Creates a rule on what the active Master reports. A detection with an `object` is about that table or peer. */
export function ofCluster(
  detect: (snapshot: HbaseSnapshot, leader: Daemon) => readonly Detection[],
): FindingRule<HbaseSnapshot> {
  return (snapshot: HbaseSnapshot): readonly DetectedProblem[] => {
    const { leader } = snapshot;
    if (leader === null) return [];
    const evidence = [leader.answer, leader.readings.status].flatMap((one) => one?.evidence.id ?? []);
    return detect(snapshot, leader).map(({ object, ...rest }) => ({
      ...rest,
      subject: object === undefined ? { kind: "cluster" } : { kind: "object", object, member: leader.member },
      evidence,
    }));
  };
}
