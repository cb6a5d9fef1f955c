import { createPostgresCanary } from "../../server/clients/canary";
import { buildPostgresLogin } from "../settings";
import type { PostgresClusterSnapshot } from "../snapshot";

export const postgresqlCanary = createPostgresCanary<PostgresClusterSnapshot>("postgresql", ({ servers }) =>
  servers.map(({ member, node, memberConfig, memberState: { kind }, setup }) => ({
    member,
    node,
    host: memberConfig.settings.host,
    port: memberConfig.settings.port,
    login: buildPostgresLogin(memberConfig),
    settings: memberConfig.settings,
    role: kind === "primary" || kind === "standby" ? kind : null,
    setup,
  })),
);
