// Where replicas without GTIDs continue on a new primary.
import { createMessage } from "../../../../contract/i18n/message";
import type { Condition, Step } from "../../api/recovery";
import type { RunningServer } from "../snapshot";
import { buildSqlEffect, isMysqlFrom, type Dialect, type SourceOptions } from "./sql";

const filePlaceholder = "<new-binary-log>";
/** A binary log begins with a magic number of this length. */
export const firstEventOffset = 4;

export function getGtidOptions({ flavor }: Dialect): SourceOptions {
  return flavor === "mariadb" ? { USE_GTID: "slave_pos" } : { AUTO_POSITION: 1 };
}

/** By default, the position is the start of the file that `buildNewLogStep` has opened. */
export function getPositionOptions(
  { flavor }: Dialect,
  position: SourceOptions = { LOG_FILE: filePlaceholder, LOG_POS: firstEventOffset },
): SourceOptions {
  return { ...(flavor === "mariadb" ? { USE_GTID: "no" } : { AUTO_POSITION: 0 }), ...position };
}

/** Opens a new binary log once `level` holds. A server with the same data as the target then needs exactly that file. */
export function buildNewLogStep(
  target: RunningServer,
  preconditions: readonly Condition[],
  level: readonly Condition[],
): Step {
  const { member, node, memberState } = target;
  const show = isMysqlFrom(memberState.state, "8.2") ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS";
  return {
    title: createMessage("mysql/step.open-log", { member }),
    node,
    effect: {
      ...buildSqlEffect(target, ["FLUSH LOCAL BINARY LOGS", show]),
      yields: filePlaceholder,
      // The name goes into a string literal as it is.
      readResult: (output) => {
        const file = /"File":"([^"'\\]+)"/.exec(output)?.[1];
        return file === undefined
          ? null
          : { value: file, description: createMessage("mysql/log-opened", { member, file }) };
      },
    },
    changes: false,
    deadlineMs: 30_000,
    preconditions,
    awaited: level,
    postconditions: level,
    undo: { kind: "needless", reason: createMessage("mysql/no-undo.log-opened") },
  };
}
