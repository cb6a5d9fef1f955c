import type { Assessment } from "../model/assessment";
import type { AffectedResource } from "../model/health";

/** Returns the host that a finding is about, or that runs its member. */
export function findSubjectHost(
  subject: AffectedResource,
  { members }: Pick<Assessment, "members">,
): string | undefined {
  if (subject.kind === "cluster") return undefined;
  if (subject.kind === "node") return subject.node;
  return members.find(({ member }) => member === subject.member)?.node;
}
