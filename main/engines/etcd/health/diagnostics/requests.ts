import { readFacts, getNamedMember } from "../../../../../contract/i18n/facts";
import type { MessageCode } from "../../../../../contract/i18n/message";
import type { FailureFacts } from "../../../../../contract/model/finding-facts";
import type { Check } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import type { EtcdSnapshot } from "../../snapshot";

/** etcd counts only the gRPC status of a refused call, and by default does not log it. */
const causesByStatus = new Map<unknown, MessageCode>([
  ["InvalidArgument", "etcd/cause.calls-invalid"],
  ["NotFound", "etcd/cause.calls-no-lease"],
  ["OutOfRange", "etcd/cause.calls-compacted"],
  ["PermissionDenied", "etcd/cause.calls-denied"],
  ["ResourceExhausted", "etcd/cause.calls-exhaust"],
]);

export const checkRefusedCalls: Check<EtcdSnapshot> = ({ snapshot, finding: { facts } }) => {
  const code = causesByStatus.get(readFacts<FailureFacts>(facts).error);
  const work = snapshot.members.find(({ member }) => member === getNamedMember(facts))?.work;
  const failing = work?.kind === "value" ? work.value.rows.filter(({ failed = 0 }) => failed > 0) : [];
  if (code === undefined || failing.length === 0) return Promise.resolve({});
  return Promise.resolve({ causes: [createCause(code, { methods: failing.map(({ name }) => name).join(", ") })] });
};
