// What the requests of the canaries share: where they go, with which certificate, and what an error means.
import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Reading, type TlsOptions } from "../../../remote/probe/probe";
import { canaryName, RequestRefusedError, type CanarySender } from "../../api/clients";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import { isLocalOnlyAddress } from "../network/loopback";
import { getTlsOptions, type TlsSettings } from "../network/tls";

interface TlsMember {
  readonly node: string;
  readonly memberConfig: { readonly settings: TlsSettings };
}

/** Returns the first address that another host could use. A server that is alone is asked from its own host, at `ownHost`. */
export function chooseClientHost(candidates: readonly (string | undefined)[], ownHost: string): string {
  return candidates.find((one) => one !== undefined && one !== "" && !isLocalOnlyAddress(one)) ?? ownHost;
}

/** Each member's files may have their own names, so the sending host uses its own, and expects the server's name. */
export function chooseTls(server: TlsMember, all: readonly TlsMember[], { tester }: CanarySender): TlsOptions | null {
  const { tls, serverName } = server.memberConfig.settings;
  const lender = all.find(({ node, memberConfig }) => node === tester && memberConfig.settings.tls) ?? server;
  return getTlsOptions({ ...lender.memberConfig.settings, tls, serverName });
}

/** Any client would get this error. */
export function createRefusal(address: string, problem: string): RequestRefusedError {
  return new RequestRefusedError(createMessage("access/canary.refused", { address, problem }));
}

/** Only the canary gets this error. */
export function createDenial(address: string, problem: string): ValueUnavailableError {
  return new ValueUnavailableError(createMessage("access/canary.refused", { address, problem }));
}

export function createMissingObjectError(): ValueUnavailableError {
  return new ValueUnavailableError(createMessage("access/canary.object-missing", { name: canaryName }));
}

/** Plans once all lookups have been made. One without a value blocks the plan. */
export function planWithLookups<T>(
  readings: readonly (Reading<T> | null)[],
  plan: (values: readonly T[]) => PartialRecoveryPlan,
): PartialRecoveryPlan {
  const [reason] = readings.flatMap((one) => (one === null || one.kind === "value" ? [] : one.reason));
  if (reason !== undefined) return { blockers: [reason] };
  return readings.includes(null) ? {} : plan(readings.flatMap((one) => (one?.kind === "value" ? [one.value] : [])));
}

export const blockedWithoutLeader: PartialRecoveryPlan = { blockers: [createMessage("access/canary.needs-leader")] };
