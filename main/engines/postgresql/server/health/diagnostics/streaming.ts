// Says why a standby does not stream. Its WAL receiver logs the primary's refusal at every attempt.
import type { Cause } from "../../../../../../contract/model/diagnosis";
import type { Check, Inquiry, InvestigatedServer } from "../../../../api/investigation";
import { checkEach, selectSubject, type Facts, type ServerSelector } from "../../../../shared/investigate/causes";
import { checkLinks, type Link } from "../../../../shared/investigate/check-link";
import { checkLog, type LogSign } from "../../../../shared/investigate/check-logs";
import { checkTlsLink } from "../../../../shared/investigate/check-tls";
import { refineCauses } from "../../../../shared/investigate/refine";
import { explainRole } from "./role";
import { findInvestigated, type PostgresTopology } from "./server";

export function checkUpstreamLink<S>(
  { engine, findDetails }: PostgresTopology<S>,
  select: ServerSelector<S> = selectSubject,
): Check<S> {
  return checkLinks((inquiry) =>
    select(inquiry).flatMap(({ member }): readonly Link[] => {
      const upstream = findDetails(inquiry.snapshot, member)?.upstream;
      if (upstream == null) return [];
      const { host, port, member: to } = upstream;
      return [
        {
          from: member,
          host,
          port,
          to,
          listenSetting: engine === "patroni" ? "postgresql.listen" : "listen_addresses",
        },
      ];
    }),
  );
}

export function checkReceiverLog<S>(
  topology: PostgresTopology<S>,
  select: ServerSelector<S> = selectSubject,
): Check<S> {
  const check: Check<S> = (inquiry) =>
    checkEach(select(inquiry), (server) =>
      checkLog(inquiry, server, {
        signs: listSigns(topology, inquiry, server),
        failure:
          /could not connect to the primary server|could not (?:receive data from|start) WAL stream|could not write to|terminating walreceiver due/,
        endedBy: /started streaming WAL/,
      }),
    );
  return refineCauses(check, {
    [`${topology.engine}/cause.wrong-password`]: explainRole(topology),
    [`${topology.engine}/cause.may-not-replicate`]: explainRole(topology),
    [`${topology.engine}/cause.tls`]: (inquiry, { member: from }) => {
      const upstream = topology.findDetails(inquiry.snapshot, from)?.upstream;
      if (upstream == null) return Promise.resolve({});
      return checkTlsLink(inquiry, { ...upstream, kind: "postgres", from, to: upstream.member });
    },
  });
}

/** The standby's own clients are refused in the same words, so a refusal counts only after the receiver's prefix. */
function matchRefusal(reason: RegExp): RegExp {
  return new RegExp(`could not connect to the primary server: .{0,400}?(?:${reason.source})`);
}

/** Names that are not plain identifiers get no command. */
const isPlainName = (name: Facts[string] | undefined): boolean => /^[a-z_][a-z0-9_]*$/.test(String(name));

function listSigns<S>(
  { engine, cures, findDetails }: PostgresTopology<S>,
  inquiry: Inquiry<S>,
  { member }: InvestigatedServer,
): readonly LogSign[] {
  const upstream = findInvestigated(inquiry, findDetails(inquiry.snapshot, member)?.upstream?.member);
  const noRecovery = (): Partial<Cause> => ({ recoveries: [] });
  const cure = (actions: readonly string[]) => (): Partial<Cause> => ({
    recoveries: actions.map((action) => ({ action, target: member })),
  });
  const onUpstream =
    (
      name: string,
      build: (facts: Readonly<Record<string, string>>) => string,
      place: "client" | "elsewhere" = "client",
    ) =>
    (facts: Facts): Partial<Cause> => {
      const texts = Object.fromEntries(Object.entries(facts).map(([key, value]) => [key, String(value)]));
      const commands =
        upstream !== undefined && isPlainName(facts[name]) ? [{ node: upstream.node, place, text: build(texts) }] : [];
      return { recoveries: [], commands };
    };
  const createSlotByHand = onUpstream(
    "slot",
    ({ slot = "" }) => `SELECT pg_create_physical_replication_slot('${slot}');`,
  );
  const updatePassword = (facts: Facts): Partial<Cause> => ({
    recoveries: [],
    repair: { code: `${engine}/update-password`, facts: { ...facts } },
  });
  return [
    {
      code: `${engine}/cause.wrong-password`,
      pattern: matchRefusal(/password authentication failed for user "(?<user>[^"]{1,63})"/),
      describe: updatePassword,
    },
    { code: `${engine}/cause.no-password`, pattern: matchRefusal(/no password supplied/), describe: updatePassword },
    {
      code: `${engine}/cause.no-hba-rule`,
      pattern: matchRefusal(
        /(?:no pg_hba.conf entry for|pg_hba.conf rejects) replication connection (?:from|for) host "(?<address>[\da-f.:]{1,45})", user "(?<user>[^"]{1,63})"/,
      ),
      // `md5` accepts a SCRAM password too.
      describe: onUpstream(
        "user",
        ({ user = "", address = "" }) => `host replication ${user} ${address}/${address.includes(":") ? 128 : 32} md5`,
        "elsewhere",
      ),
    },
    {
      code: `${engine}/cause.may-not-replicate`,
      pattern: matchRefusal(
        /is not permitted to log in|replication role to start walsender|permission denied to start WAL sender|role "[^"]{1,63}" does not exist/,
      ),
      describe: noRecovery,
    },
    { code: `${engine}/cause.no-senders`, pattern: matchRefusal(/exceeds "?max_wal_senders/), describe: noRecovery },
    {
      code: `${engine}/cause.tls`,
      pattern: matchRefusal(/certificate|server does not support SSL|private key file/),
      describe: noRecovery,
    },
    {
      code: `${engine}/cause.slot-missing`,
      pattern: /could not start WAL streaming: ERROR: +replication slot "(?<slot>\w{1,63})" does not exist/,
      describe: (facts) => ({ ...createSlotByHand(facts), ...cure(cures.missingSlot)() }),
    },
    {
      code: `${engine}/cause.slot-in-use`,
      pattern: /could not start WAL streaming: ERROR: +replication slot "(?<slot>\w{1,63})" is active for PID/,
      describe: noRecovery,
    },
    {
      code: `${engine}/cause.wal-removed`,
      pattern:
        /WAL stream(?:ing)?: ERROR: +(?:requested WAL segment \S+ has already been removed|can no longer access replication slot)/,
      describe: cure(cures.missingWal),
    },
    {
      code: `${engine}/cause.diverged`,
      pattern:
        /forked off current database system timeline|requested starting point \S+ on timeline \d+ is not in this server's history/,
      describe: cure(cures.divergence),
    },
    {
      code: `${engine}/cause.ahead-of-upstream`,
      pattern: /of the primary is behind recovery timeline|is ahead of the WAL flush position/,
      describe: noRecovery,
    },
    {
      code: `${engine}/cause.other-system`,
      pattern: /system identifier differs between the primary and standby/,
      describe: noRecovery,
    },
  ];
}
