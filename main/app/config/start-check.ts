// A file cannot install the start check, so it may turn automatic failover on only where that is installed or declined.
import type { ConfigRemark } from "../../../contract/ipc/requests/config";
import { findFailoverObjection, turnsOnFailover } from "../../../contract/logic/start-check";
import { autoRecoveryKinds } from "../../../contract/model/automatic";
import { quoteShellArgs } from "../../remote/ssh/quote";
import type { ClusterEntry } from "./match-clusters";
import type { ConfigServices } from "./state";

/** The hosts of a new cluster can be read only once it is saved. The request that turns the failover on checks them then. */
export async function checkStartCheck(
  { send }: ConfigServices,
  { saved, name, path, given: { automatic } }: ClusterEntry,
  prunes: boolean,
): Promise<readonly ConfigRemark[]> {
  const decision = automatic?.["start-check"];
  if (saved === null || decision === "skip") return [];
  const kind = autoRecoveryKinds.find((one) => turnsOnFailover(saved.automatic ?? {}, one, automatic?.[one] ?? null));
  if (kind === undefined) return [];
  const status = await send("start-check:read", { clusterId: saved.clusterId });
  const staysDeclined = status.isDeclined && decision === undefined && !prunes;
  const message = findFailoverObjection({ ...status, isDeclined: staysDeclined }, quoteShellArgs([name]));
  return message === null ? [] : [{ path: [...path, "automatic", kind], message }];
}
