import type { MessageCode } from "../../../../contract/i18n/message";
import { parseSshAddress } from "../address";
import { buildValidatedSshLogin, isHostName } from "../ansible/hosts";
import { createImportProblem, type ParsedHosts } from "../parse-result";
import { maskPasswordInAddress } from "../tables/secret-cells";
import { collectHostsFromRows, type ParsedHostRow } from "../tables/table-hosts";
import type { Endpoint, SavedConnection } from "./connection";

const maxHops = 8;
const usesSsh = ({ protocol }: SavedConnection): boolean => /^(?:ssh2?|sftp|scp|)$/i.test(protocol);

/** Converts a client's connections into hosts. One whose route is not known in full is left out, never made direct. */
export function convertConnections(all: readonly SavedConnection[], source: string): ParsedHosts {
  const connections = all.filter(usesSsh);
  // An ID that several connections have identifies none of them.
  const byId = new Map<string | undefined, SavedConnection | null>();
  const folderByName = new Map<string, string | null>();
  for (const one of connections) {
    byId.set(one.id, byId.has(one.id) ? null : one);
    const [name, folder] = [getName(one), getFolder(one)];
    folderByName.set(name, folderByName.has(name) && folderByName.get(name) !== folder ? null : folder);
  }
  const rows = connections.map((one) => {
    const needsFolder = folderByName.get(getName(one)) === null && getFolder(one) !== "";
    return toRow(one, needsFolder ? `${getFolder(one)}/${getName(one)}` : getName(one), listHops(one, byId), source);
  });
  const notTaken = all.flatMap((one) => {
    const { at, protocol, keyPath = "" } = one;
    if (!usesSsh(one)) return createImportProblem(at, "import/other-protocol", { name: getName(one), protocol });
    return keyPath === "" || toLocalPath(keyPath) !== null
      ? []
      : createImportProblem(at, "import/key-elsewhere", { name: getName(one) });
  });
  return { ...collectHostsFromRows(rows), notTaken };
}

function getName({ name, host }: SavedConnection): string {
  return name.replace(/[,;] ?/g, " ").trim() || (parseSshAddress(host)?.host ?? "");
}

function getFolder({ folder }: SavedConnection): string {
  return folder
    .map((part) => part.trim())
    .filter((part) => part !== "")
    .join("/");
}

function listHops(
  { hops = [], viaId = "", hasProxy }: SavedConnection,
  byId: ReadonlyMap<string | undefined, SavedConnection | null>,
  depth = 0,
): readonly Endpoint[] | null {
  if (hasProxy === true || depth + hops.length > maxHops) return null;
  if (viaId === "") return hops;
  const via = byId.get(viaId);
  const before = via && listHops(via, byId, depth + 1);
  return via && before ? [...before, via] : null;
}

/** Most clients accept `user@host` in the host field, where it overrides the user field. */
function resolveEndpoint({ host, port, user }: Endpoint): ReturnType<typeof parseSshAddress> {
  const address = parseSshAddress(host);
  return address && { host: address.host, user: address.user ?? (user || null), port: address.port ?? (port || null) };
}

function formatHop(hop: Endpoint): string {
  const { host = "", user, port } = resolveEndpoint(hop) ?? {};
  return `${user ? `${user}@` : ""}${host.includes(":") ? `[${host}]` : host}${port ? `:${port}` : ""}`;
}

/** Returns null for a key that only the client can find, or whose path belongs to another operating system. */
function toLocalPath(path: string): string | null {
  if (process.platform !== "win32") return /^~?\//.test(path) ? path : null;
  return /^(?:[a-z]:|~)[\\/]/i.test(path) ? path.replaceAll("\\", "/") : null;
}

function toRow(
  connection: SavedConnection,
  name: string,
  hops: readonly Endpoint[] | null,
  source: string,
): ParsedHostRow {
  const { at, host, keyPath = "" } = connection;
  const refuse = (code: MessageCode, facts = {}): ParsedHostRow => ({
    at,
    name,
    problem: createImportProblem(at, code, { name, ...facts }),
  });
  const address = resolveEndpoint(connection);
  if (address === null) return refuse("import/connection-address", { address: maskPasswordInAddress(host) });
  if (hops === null) return refuse("import/route-unknown");
  if (!isHostName(name)) return refuse("import/name-invalid");
  const jump = hops.length === 0 ? null : hops.map(formatHop).join(",");
  const login = buildValidatedSshLogin({ ...address, identityFile: toLocalPath(keyPath), jump });
  if (login === null) return refuse("import/connection-login");
  return { at, name, host: { name, login, groups: [getFolder(connection)].filter((group) => group !== ""), source } };
}
