// The errors of clients whose log entry states or points to their cause.
import { readFacts } from "../../../../../../contract/i18n/facts";
import { createMessage, type MessageCode } from "../../../../../../contract/i18n/message";
import type { LoginRefusal } from "../../../../../../contract/model/client-access";
import type { LogErrorFacts } from "../../../../../../contract/model/finding-facts";
import type { FindingTable } from "../../../../api/findings";
import type { Check } from "../../../../api/investigation";
import { checkClientErrors } from "../../../../shared/investigate/check-client-errors";
import type { LogSign } from "../../../../shared/investigate/check-logs";
import { checkNewLogErrors } from "../../../../shared/investigate/check-new-errors";
import { refusalPatterns } from "../../../../shared/network/postgresql-access";
import type { PostgresqlEngineId } from "../../messages";
import type { PostgresTopology } from "./server";
import { checkConnectionHolders } from "./sessions";

/** An entry about an expired password also says that authentication failed, so that sign comes first. */
const loginSigns = refusalPatterns
  .toSorted(([one], [other]) => Number(other === "expired") - Number(one === "expired"))
  .map(([reason, pattern]) => createLoginSign(reason, pattern));

function createLoginSign(reason: LoginRefusal["reason"], pattern: RegExp): LogSign {
  const why: MessageCode = `access/refusal.${reason}`;
  return {
    code: "access/cause.login-refused",
    pattern,
    // No password would help where peer, ident or certificate authentication fails.
    ...(reason === "password" && { within: /password authentication failed/ }),
    describe: ({ member = "", account = "" }) => ({
      message: { code: "access/cause.login-refused", facts: { member, account, why } },
      repair: { code: `${why}.remedy`, facts: {} },
    }),
  };
}

/** `CONTEXT:  processing remote data for replication origin "pg_16403" during message type "INSERT" for replication target relation "public.o"` */
const applyContextPattern = /processing remote data .{0,200}for replication target relation "(?<table>[^"]{1,200})"/;

/**
 * ```
 * ERROR:  canceling statement due to conflict with recovery
 * DETAIL:  User query might have needed to see row versions that must be removed.
 * ```
 */
export function listClientErrorSigns(engine: PostgresqlEngineId): readonly LogSign[] {
  const pattern = /due to conflict with recovery/;
  return [
    ...loginSigns,
    {
      code: `${engine}/cause.subscription-conflict`,
      pattern: applyContextPattern,
      within: /violates unique constraint/,
    },
    {
      code: `${engine}/cause.key-exists`,
      pattern: /violates unique constraint "(?<constraint>[^"]{1,200})"/,
      describe: () => ({
        repair: createMessage("investigate/things-to-check", { checks: `${engine}/cause.key-exists.check` }),
      }),
    },
    { code: `${engine}/cause.rows-vacuumed`, pattern, within: /row versions that must be removed/ },
    { code: `${engine}/cause.replay-waits`, pattern, within: /(?:relation lock|buffer pin) for too long/ },
  ];
}

export function declareClientErrorChecks<S>(topology: PostgresTopology<S>): FindingTable<S> {
  const signs = listClientErrorSigns(topology.engine);
  const checkHolders = checkConnectionHolders(topology);
  // After the error's last line, those who hold the connections are its victims.
  const checkRefusals: Check<S> = (inquiry) => {
    const { facts, felt } = inquiry.finding;
    const isRefusing =
      readFacts<LogErrorFacts>(facts).pattern === `${topology.engine}/log.too-many-clients` && felt?.untilMs == null;
    return isRefusing ? checkHolders(inquiry) : Promise.resolve({});
  };
  return {
    "assess/RequestsFailing": { checks: [checkClientErrors(signs)] },
    "logs/NewError": { checks: [checkRefusals, checkNewLogErrors(signs)] },
  };
}
