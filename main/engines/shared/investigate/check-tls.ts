// Tries the TLS handshake of a link on which a member reports a TLS error. It sends no account's name or password.
import { certificateSchema, type Certificate } from "../../../../contract/model/certificates";
import type { Cause } from "../../../../contract/model/diagnosis";
import { testLoginUser, type Reading, type ServiceCall } from "../../../remote/probe/probe";
import type { CheckResult, Inquiry } from "../../api/investigation";
import { createCause } from "./causes";
import { isInContainer, type Link } from "./check-link";

export interface TlsLink extends Pick<Link, "from" | "host" | "port" | "to"> {
  readonly kind: "postgres" | "mysql";
}

/** How each protocol's server turns TLS on, and how its client does without. */
const settings = {
  postgres: { serverSetting: "ssl = on", clientSetting: "sslmode=prefer" },
  mysql: { serverSetting: "ssl_cert, ssl_key", clientSetting: "SOURCE_SSL / MASTER_SSL = 0" },
};

export async function checkTlsLink({ servers, read, nowMs }: Inquiry<unknown>, link: TlsLink): Promise<CheckResult> {
  const from = servers.find(({ member }) => member === link.from);
  // From a container's host, the address may lead to another server.
  if (from === undefined || isInContainer(from)) return {};
  const ask = { kind: "certificate", of: buildHandshakeCall(link) } as const;
  const parse = (text: string): Certificate => certificateSchema.parse(JSON.parse(text));
  const cause = explainHandshake(link, await read(from.node, { ask, parse }), nowMs);
  return { causes: cause === null ? [] : [cause] };
}

function buildHandshakeCall({ kind, host, port }: TlsLink): ServiceCall {
  const tls = { serverName: "", caFile: "", certFile: "", keyFile: "" };
  const login = { target: { kind: "tcp", host, port }, user: testLoginUser, tls } as const;
  return kind === "postgres"
    ? { kind, login: { ...login, database: "" }, statement: "" }
    : { kind, login: { ...login, password: "never" }, statement: "" };
}

/** Whether the member trusts a current certificate depends on its own files, so its error remains the evidence. */
function explainHandshake(link: TlsLink, shown: Reading<Certificate>, nowMs: number): Cause | null {
  const facts = { member: link.from, peer: link.to ?? link.host };
  const rest = { recoveries: [] };
  if (shown.kind !== "value")
    return shown.reason.code === "wire/tls-missing"
      ? createCause("investigate/tls.not-offered", { ...facts, ...settings[link.kind] }, rest)
      : null;
  const { validUntil: at } = shown.value;
  return at < nowMs ? createCause("investigate/tls.expired", { ...facts, at }, { ...rest, origin: link.to }) : null;
}
