import { createPostgresCanary } from "../../server/clients/canary";
import type { PostgresCanaryServer } from "../../server/clients/canary/server";
import { buildPostgresLogin } from "../settings";
import type { PatroniMember, PatroniSnapshot } from "../snapshot";

function findRole({ memberState, server }: PatroniMember): PostgresCanaryServer["role"] {
  if (memberState.kind === "standby-leader") return "standby-leader";
  if (server.kind !== "value") return null;
  return server.value.isInRecovery ? "standby" : "primary";
}

export const patroniCanary = createPostgresCanary<PatroniSnapshot>("patroni", ({ members }) =>
  members.map((one) => ({
    member: one.member,
    node: one.node,
    host: one.memberConfig.settings.postgresHost,
    port: one.memberConfig.settings.postgresPort,
    login: buildPostgresLogin(one.memberConfig),
    settings: one.memberConfig.settings,
    role: findRole(one),
    setup: one.setup,
  })),
);
