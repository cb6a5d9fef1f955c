// Gives a replica the canary's table, as after it was filled from a dump of the application's databases alone.
import { createMessage } from "../../../../../contract/i18n/message";
import { canaryName } from "../../../api/clients";
import type { Step } from "../../../api/recovery";
import { createCanaryStep } from "../../../shared/canary/steps";
import { buildSqlEffect, limitLockWaitStatement } from "../../recovery/sql";
import type { RunningServer } from "../../snapshot";
import { hasCanary } from "./extra-transactions";
import { listTokenTableStatements } from "./objects";
import { dropsCanary } from "./obstacles";

/** The rows may be empty, because a write replaces its row by the key. */
export function planMissingTable(replica: RunningServer, primary: RunningServer): Step | null {
  if (!hasCanary(primary) || !hasStoppedOnCanary(replica)) return null;
  const { member, node, memberState } = replica;
  const { flavor, isSuperReadOnly } = memberState.state;
  const create = [limitLockWaitStatement, "SET SESSION sql_log_bin = 0", ...listTokenTableStatements()];
  const [open, close] =
    flavor === "mysql"
      ? ["SET GLOBAL super_read_only = OFF", "SET GLOBAL super_read_only = ON"]
      : ["SET GLOBAL read_only = ON", "SET GLOBAL read_only = NO_LOCK_NO_ADMIN"];
  const title = createMessage("mysql/canary.step.add-table", { member, name: canaryName });
  return createCanaryStep(
    title,
    node,
    buildSqlEffect(replica, isSuperReadOnly === true ? [open, ...create, close] : create),
  );
}

/** The error of a parallel applier names no table, so a missing database counts too. */
function hasStoppedOnCanary(replica: RunningServer): boolean {
  const lacksDatabase = replica.catalog.kind === "value" && !hasCanary(replica);
  return replica.memberState.state.channels.some(
    ({ applierError, filters }) =>
      applierError !== null &&
      !filters.some(dropsCanary) &&
      (lacksDatabase || applierError.text.includes(`${canaryName}.tokens`)),
  );
}
