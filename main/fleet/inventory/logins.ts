import type { AliasedLogin, Cluster, Login, SshLoginUpdate } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import type { ClusterChangeAuditEntry } from "../../../contract/model/settings";
import type { StoredDocument } from "../../base/store/state";
import { RequestError } from "../../base/ipc/request-error";
import type { ImportedHost } from "../../../contract/model/hosts";

const typedFields = ["user", "port", "transport", "relay"] as const;
const changeableFields = [...typedFields, "host", "identityFile", "jump"] as const;

/**
 * Returns the login of every saved host. Each host name has a single connection, so if several clusters share a host,
 * the login from the earliest cluster is used.
 */
export function getSavedLogins(clusters: readonly Cluster[]): ReadonlyMap<string, Login> {
  return new Map(
    [...clusters].reverse().flatMap(({ nodes }) => nodes.map(({ node, login }) => [node, login] as const)),
  );
}

/**
 * Throws RequestError if the entered SSH user, port, transport or relay differs from the host's saved login. Changing
 * the login would replace a connection that a recovery may be using.
 */
export function rejectConflictingLogin(saved: Login | undefined, typed: Login): void {
  if (saved === undefined) return;
  const kept = { relay: false, ...saved };
  if (typedFields.some((key) => typed[key] !== undefined && typed[key] !== kept[key]))
    throw new RequestError("refused", createMessage("request/login-kept", { node: typed.host }));
}

/**
 * Changes the SSH login of the given hosts in every cluster that uses them, and returns those clusters. Throws
 * RequestError if a host is not in `cluster` or if any recovery is in progress.
 */
export async function updateSshLoginSettings(
  inventory: StoredDocument<Cluster[]>,
  cluster: Cluster,
  { nodes, change }: { readonly nodes: readonly string[]; readonly change: SshLoginUpdate },
  refuseWhileRecovering: () => void,
): Promise<readonly Cluster[]> {
  const unknown = nodes.find((name) => !cluster.nodes.some(({ node }) => node === name));
  if (unknown !== undefined)
    throw new RequestError("not-found", createMessage("request/node-unknown", { node: unknown }));
  const now = await inventory.update((clusters) => {
    // Check for a running recovery while holding the inventory lock, because one may have started during the wait for
    // the lock.
    refuseWhileRecovering();
    return clusters.map((one) => ({
      ...one,
      nodes: one.nodes.map(({ node, login, ...rest }) => ({
        ...rest,
        node,
        login: nodes.includes(node) ? applyLoginChange(login, change) : login,
      })),
    }));
  });
  return now.filter((one) => one.nodes.some(({ node }) => nodes.includes(node)));
}

/** Lists the fields that a login change modifies, in the format of the audit log. */
export function diffSshLoginSettings(login: Login, change: SshLoginUpdate): ClusterChangeAuditEntry["changes"] {
  const next = applyLoginChange(login, change);
  return changeableFields
    .filter((name) => login[name] !== next[name])
    .map((name) => ({ name, before: toNullableString(login[name]), after: toNullableString(next[name]) }));
}

function toNullableString(value: string | number | boolean | undefined): string | null {
  return value === undefined ? null : String(value);
}

/**
 * Applies a change to a login. A null field reverts to the ssh_config value or default; an omitted field is unchanged.
 */
function applyLoginChange(login: Login, change: SshLoginUpdate): Login {
  const { host = login.host, user, port, identityFile, jump, transport, relay } = change;
  const next = { ...login, host };
  if (identityFile === null) delete next.identityFile;
  else if (identityFile !== undefined) next.identityFile = identityFile;
  if (jump === null) delete next.jump;
  else if (jump !== undefined) next.jump = jump;
  if (user === null) delete next.user;
  else if (user !== undefined) next.user = user;
  if (port === null) delete next.port;
  else if (port !== undefined) next.port = port;
  if (transport === "auto") delete next.transport;
  else if (transport !== undefined) next.transport = transport;
  if (relay === false) delete next.relay;
  else if (relay !== undefined) next.relay = relay;
  return next;
}

/**
 * If `login` names an imported host, fills in that host's imported settings, as ssh_config does for an alias. Fields
 * already set on `login` take precedence.
 */
export function applyImportedLogin(hosts: readonly ImportedHost[], login: Login): AliasedLogin {
  const host = hosts.find(({ name }) => name === login.host);
  if (host === undefined) return login;
  return { ...host.login, ...login, host: host.login.host, ...(host.login.host !== host.name && { alias: host.name }) };
}
