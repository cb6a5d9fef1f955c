// Says why a primary lacks its synchronous standbys: they do not stream, or they do under other names.
import { createMessage } from "../../../../../../contract/i18n/message";
import type { Cause } from "../../../../../../contract/model/diagnosis";
import type { Check } from "../../../../api/investigation";
import { createCause, selectSubject } from "../../../../shared/investigate/causes";
import { isListedAsSynchronous, parseRequiredStandbyCount } from "../../model/commits";
import { quoteSqlLiteral } from "../../recovery/steps";
import { findServer } from "../../model/server-lookup";
import type { PostgresClusterSnapshot, PostgresServerSnapshot } from "../../snapshot";

export const checkSynchronousStandbys: Check<PostgresClusterSnapshot> = (inquiry) => {
  const { snapshot } = inquiry;
  const primary = findServer(snapshot, selectSubject(inquiry)[0]?.member ?? "");
  const cause = primary && (blameAbsentStandbys(snapshot, primary) ?? blameNames(primary));
  return Promise.resolve({ causes: cause === null ? [] : [cause] });
};

function blameAbsentStandbys({ servers }: PostgresClusterSnapshot, { member }: PostgresServerSnapshot): Cause | null {
  const absent = servers.filter((one) => one.member !== member && !isReceiving(one)).map((one) => one.member);
  if (absent.length === 0) return null;
  const message = createMessage("postgresql/cause.standbys-absent", { member, members: absent.join(", ") });
  return { message, repair: null, quotes: [], commands: [] };
}

function isReceiving({ memberState }: PostgresServerSnapshot): boolean {
  return memberState.kind === "standby" && memberState.state.receiver?.status === "streaming";
}

function blameNames({ member, node, memberState, replication }: PostgresServerSnapshot): Cause | null {
  if (memberState.kind !== "primary" || replication.kind !== "value") return null;
  const wanted = memberState.state.synchronousStandbyNames;
  const standbys = replication.value.filter(({ state, isLogical }) => state === "streaming" && !isLogical);
  const names = [...new Set(standbys.map(({ applicationName }) => applicationName))];
  const count = parseRequiredStandbyCount(wanted);
  if (standbys.length < count || names.every((name) => isListedAsSynchronous(wanted, name))) return null;

  const method = /^\s*any\s+\d/i.test(wanted) ? "ANY" : "FIRST";
  const setting = `${method} ${count} (${names.map((name) => `"${name.replaceAll('"', '""')}"`).join(", ")})`;
  const commands = [
    {
      node,
      place: "client" as const,
      text: `ALTER SYSTEM SET synchronous_standby_names = ${quoteSqlLiteral(setting)};`,
    },
    { node, place: "client" as const, text: "SELECT pg_reload_conf();" },
  ];
  return createCause("postgresql/cause.synchronous-names", { member, wanted, names: names.join(", ") }, { commands });
}
