import { expect, it } from "vitest";
import { createPostgresCanary } from "../../../../../main/engines/postgresql/server/clients/canary";
import { findCanaryLogin } from "../../../../../main/engines/postgresql/server/clients/canary/server";
import { parseHbaFields } from "../../../../../main/engines/postgresql/server/reading/hba-rules";
import { findLoginErrorCode } from "../../../../../main/remote/probe/wire/postgres";

it.each([
  ["127.0.0", "unknown"],
  ["192.0.2", "refused"],
])("with a rule for loopback alone, the canary's login to members in %s.0/24 is %s", (network, expected) => {
  const hbaRules = parseHbaFields(["host", "all", "all", "127.0.0.0/8", "scram-sha-256"]);
  const servers = [2, 3].map((number) => ({
    node: `db-${number}`,
    host: `${network}.${number}`,
    login: { database: "postgres" },
    setup: { hbaRules, addresses: ["127.0.0.1", `192.0.2.${number}`] },
  }));
  expect(findCanaryLogin(servers[0], servers)).toBe(expected);
});

it.each([
  ["08P01", "SASL authentication failed", "28000"],
  ["08P01", "no such user", "28000"],
  ["08P01", "no such database: postgres", "3D000"],
  ["08P01", "no more connections allowed (max_client_conn)", "53300"],
  ["08P01", "client_login_timeout (server down)", "08P01"],
  ["XX000", "md5 authentication failed", "28000"],
  ["53200", "out of shared memory", "53200"],
])("the login error %s (%s) counts as %s", (code, message, counted) => {
  expect(findLoginErrorCode({ code, message })).toBe(counted);
});

it("uses the pooler's database at the client address, and stops once its role is gone", async () => {
  const settings = { clientHost: "pooler", clientDatabase: "shop" };
  const primary = { member: "a", node: "a", host: "a", port: 5432, role: "primary", settings };
  const servers = [{ ...primary, login: { database: "postgres" }, setup: { hbaRules: null } }];
  const [{ clientAddress, writers }] = createPostgresCanary("postgresql", () => servers).createRouter()(null).lanes;
  const databases = [];
  const send = ({ login }) => (databases.push(login.database), Promise.resolve('[{"has_role":"f"}]'));
  for (const server of [clientAddress, writers[0]])
    await expect(server.read(send, 0)).rejects.toThrow("access/canary.object-missing");
  expect(databases).toEqual(["shop", "postgres"]);
});
