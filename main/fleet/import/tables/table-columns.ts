// Maps the columns of a table to host fields.
import type { ImportColumnMapping, HostImportColumnType } from "../../../../contract/model/hosts";
import { holdsIp, isBlankCell, normalizeCell, parseSshAddress } from "../address";
import { resemblesPassword } from "./secret-cells";

/**
 * The kind of data that a column heading indicates. The kind `host` is ambiguous: such a column supplies the host's
 * name if there is no name column, or its address if there is no address column.
 */
type ColumnKind = Exclude<HostImportColumnType, "ignore"> | "host";

/**
 * The recognized column headings, each with its kind and a rank. If two columns are of the same kind, the higher rank
 * wins, so `SSH Port` beats `Port`. Equal ranks are reported as ambiguous.
 */
const headingPatterns: readonly (readonly [ColumnKind, rank: number, RegExp])[] = [
  ["name", 2, /^(?:name|alias|inventoryhostname|名称|名字|别名)$/],
  ["host", 3, /^(?:hostname|主机名称?)$/],
  ["host", 2, /^hosts?$/],
  [
    "host",
    1,
    /^(?:(?:server|node|(?:virtual)?machine|computer|instance|vm)(?:name|s)?|memberhost|(?:主机|服务器|节点|机器|实例|设备)(?:名称?)?)$/,
  ],
  ["host", 0, /^(?:fqdn|dns(?:name)?|域名)$/],
  ["address", 3, /^(?:ansible(?:ssh)?host|ssh(?:host|ip|address|地址))$/],
  [
    "address",
    2,
    /^(?:address|addr|ip(?:address|addr|地址)?|地址|(?:host|server|主机|服务器)(?:ip|address|ipaddress|地址|ip地址))$/,
  ],
  ["address", 1.5, /^ipv4(?:address|addr|地址)?$/],
  ["address", 0.5, /^ipv6(?:address|addr|地址)?$/],
  [
    "address",
    1,
    /^(?:主(?:ipv4)?)?(?:private|public|internal|external|primary|management|mgmt|node|lan|内网|外网|私网|公网|私有|管理|业务|节点)(?:ip(?:v[46])?(?:s|address(?:es)?|地址)?|address|地址)$/,
  ],
  ["user", 3, /^(?:ansible(?:ssh)?user|(?:ssh|login|登录)(?:user(?:name)?|用户名?|[账帐][号户]))$/],
  ["user", 2, /^(?:user(?:name|id)?|用户名?|使用者(?:名称)?)$/],
  ["user", 1, /^(?:login(?:name|id)?|[账帐][号户]|登录名)$/],
  ["port", 3, /^(?:ansible(?:ssh)?port|ssh(?:port(?:number|no)?|端口号?)|(?:登录|远程|连接)端口号?)$/],
  ["port", 2, /^(?:port(?:number|no|nr)?|端口号?|连接埠)$/],
  [
    "key",
    2,
    /^(?:identityfile|(?:ssh|private)?key(?:file|path)?|ansible(?:ssh)?privatekeyfile|(?:密钥|私钥)(?:文件|路径)?)$/,
  ],
  ["jump", 2, /^(?:jump(?:host)?|proxyjump|bastion(?:host)?|跳板机|堡垒机)(?:ip|address|地址)?$/],
  ["groups", 2, /^(?:(?:host)?groups?|分组|组|组名|主机组)$/],
  ["groups", 1, /^(?:folder|文件夹)$/],
  ["protocol", 2, /^(?:protocols?|协议组?)$/],
];

/** Matches the headings of IP columns that are not the host's SSH address, such as a BMC, virtual IP or gateway. */
export const otherDevicePattern =
  /ipmi|bmc|ilo|drac|oob|vip|virtual|floating|gateway|dns|mask|带外|网关|虚拟?ip|浮动|掩码/i;
/** These headings have other uses too, so they name a host only beside a column that is clearly its address. */
const labelPattern = /^(?:label|title|member|(?:session|connection|display)(?:name)?|(?:会话|连接|资产)名称?)$/;

/** Normalizes a heading by ignoring case, spaces, punctuation and text in parentheses. */
function normalizeHeading(heading: string): string {
  return normalizeCell(heading.slice(0, 100))
    .toLowerCase()
    .replace(/\([^)]*\)|[\s_.*:#-]/g, "");
}

/** Maps the traditional Chinese characters that occur in column headings to their simplified forms. */
const simplifiedForms = new Map(
  "機机 稱称 別别 務务 節节 點点 內内 網网 戶户 帳帐 號号 連连 組组 鑰钥".split(" ").map((pair) => [pair[0], pair[1]]),
);

/**
 * Returns the kind and rank of a column heading, or null if it is not recognized. A compound heading such as
 * `主机名/Hostname` or `Host or IP` matches if its parts are of the same kind or all refer to the host.
 */
export function matchHeading(heading: string): { readonly kind: ColumnKind; readonly rank: number } | null {
  const parts = normalizeCell(heading.slice(0, 100)).replace(/\([^)]*\)/g, "");
  const whole = findPattern(parts);
  if (whole !== undefined) return { kind: whole[0], rank: whole[1] };
  const found = parts
    .split(/[/\n或]| or |(?<=\p{sc=Han}) (?=[a-z])/iu)
    .filter((part) => !/^id$/i.test(part))
    .map(findPattern);
  const [first] = found;
  if (first === undefined) return null;
  if (found.every((one) => one?.[0] === first[0])) return { kind: first[0], rank: first[1] };
  return found.every((one) => one?.[0] === "host" || one?.[0] === "address") ? { kind: "host", rank: 2 } : null;
}

function findPattern(heading: string): (typeof headingPatterns)[number] | undefined {
  const simple = normalizeHeading(heading).replace(/\p{sc=Han}/gu, (one) => simplifiedForms.get(one) ?? one);
  return headingPatterns.find(([, , pattern]) => pattern.test(simple));
}

/**
 * Returns the indexes of columns that contain mostly IP addresses and have an address-like heading, such as `Service
 * IP` or `IP-Adresse`. In a one-column table, the heading is not checked.
 */
export function findIpColumns(headings: readonly string[], rows: readonly (readonly string[])[]): readonly number[] {
  return headings.flatMap((heading, index) => {
    const isCandidate =
      headings.length === 1 ||
      (/ip|adress|address|地址|位址|^(?:networks?|interface)$/i.test(heading) && !otherDevicePattern.test(heading));
    if (!isCandidate) return [];
    const filled = rows.map((cells) => cells[index]?.trim() ?? "").filter((cell) => !isBlankCell(cell));
    return filled.filter((cell) => holdsIp(cell.split(",", 1)[0] ?? "")).length > filled.length / 2 ? [index] : [];
  });
}

function findChoice(
  choices: readonly ImportColumnMapping[],
  heading: string,
  index: number,
): HostImportColumnType | undefined {
  const isMeant = ({ column }: ImportColumnMapping): boolean =>
    /^\d+$/.test(column) ? Number(column) === index + 1 : normalizeHeading(column) === normalizeHeading(heading);
  return choices.findLast(isMeant)?.meaning;
}

export function findMappingForMissingColumn(
  choices: readonly ImportColumnMapping[],
  names: readonly string[],
): ImportColumnMapping | undefined {
  return choices.find((choice) => names.every((name, index) => findChoice([choice], name, index) === undefined));
}

/** The maximum number of title and comment rows above the header row. */
export const maxRowsBeforeHeadings = 20;

/**
 * Returns the number of cells that are recognized headings. Returns 0 if the row contains an IP address, because it is
 * then a data row.
 */
export function countKnownHeadings(cells: readonly string[], choices: readonly ImportColumnMapping[] = []): number {
  if (cells.some(holdsIp)) return 0;
  const named = choices.filter(({ column }) => !/^\d+$/.test(column));
  return cells.filter((cell, index) => matchHeading(cell) !== null || findChoice(named, cell, index) !== undefined)
    .length;
}

/** Returns the index of the first row with the most recognized headings, or -1 if there is none. */
export function findHeadingRow(
  rows: readonly (readonly string[])[],
  choices: readonly ImportColumnMapping[] = [],
): number {
  const firstData = rows.findIndex((cells, at) => at > maxRowsBeforeHeadings || cells.some(holdsIp));
  const counts = rows
    .slice(0, firstData < 0 ? undefined : firstData)
    .map((cells) => countKnownHeadings(cells, choices));
  const maxCount = Math.max(0, ...counts);
  const at = maxCount === 0 ? -1 : counts.indexOf(maxCount);
  // A row with only one recognized heading is not a header if a row above it already looks like a host. It is a host in
  // a plain list that happens to be named "server" or "node".
  const isBelowHosts =
    maxCount === 1 && rows.slice(0, at).some((cells) => cells.length === 1 && parseSshAddress(cells[0] ?? "") !== null);
  return isBelowHosts ? -1 : at;
}

export function namesSsh(heading: string): boolean {
  return /ssh|ansible|登录|远程/i.test(heading);
}

/** The default ports of data services and their agents. */
const servicePorts = new Set(
  "1433 1521 2181 2379 2380 3306 5432 6379 6432 7077 8008 8020 8301 9042 9092 9200 10050 26379 27017".split(" "),
);

/** Returns true for the ports of a service, as `patronictl list` prints them. Its other instances use nearby numbers. */
export function areServicePorts(ports: readonly (string | null | undefined)[]): boolean {
  return ports.some((port) => servicePorts.has(port?.trim() ?? "")) && !ports.some((port) => port?.trim() === "22");
}

/** A column such as "Virtual Machine" may say whether a host is one. */
function holdsYesOrNo(cells: readonly string[]): boolean {
  const filled = cells.map((cell) => cell.trim()).filter((cell) => !isBlankCell(cell));
  return filled.length > 0 && filled.every((cell) => /^(?:yes|no|y|n|true|false|是|否)$/i.test(cell));
}

/**
 * Returns the index of an address column that gives several names the same address and login, or null. Only a heading
 * such as "Host" is doubted, because it can also mean the hypervisor.
 */
export function findSharedAddressColumn(
  names: readonly string[],
  meanings: readonly HostImportColumnType[],
  choices: readonly ImportColumnMapping[],
  rows: readonly (readonly string[])[],
): number | null {
  const [nameAt, addressAt] = [meanings.indexOf("name"), meanings.indexOf("address")];
  const heading = names[addressAt] ?? "";
  const isDoubted = matchHeading(heading)?.kind === "host" && findChoice(choices, heading, addressAt) === undefined;
  if (nameAt < 0 || !isDoubted) return null;
  const loginColumns = (["address", "user", "port", "jump"] as const).map((meaning) => meanings.indexOf(meaning));
  const nameByLogin = new Map<string, string>();
  for (const cells of rows) {
    const name = cells[nameAt]?.trim() ?? "";
    if (isBlankCell(name) || isBlankCell(cells[addressAt] ?? "")) continue;
    const login = JSON.stringify(loginColumns.map((index) => cells[index]?.trim()));
    if ((nameByLogin.get(login) ?? name) !== name) return addressAt;
    nameByLogin.set(login, name);
  }
  return null;
}

const chosenRank = 9;

export interface ColumnAssignment {
  readonly meanings: readonly HostImportColumnType[];
  /**
   * The indexes of columns that could all supply the same field, such as two address columns. Empty if there is no
   * conflict.
   */
  readonly rivals: readonly number[];
}

/**
 * Assigns a meaning (name, address, user and so on) to each table column. The user's choices have the highest priority,
 * then recognized headings, then columns that contain IP addresses.
 */
export function mapColumnsToHostFields(
  names: readonly string[],
  choices: readonly ImportColumnMapping[],
  rows: readonly (readonly string[])[],
): ColumnAssignment {
  const ipColumns = findIpColumns(names, rows.slice(0, 100));
  const isEmpty = (index: number): boolean => rows.every((cells) => isBlankCell(cells[index] ?? ""));
  const repeats = (index: number, other: number): boolean =>
    rows.every((cells) => isBlankCell(cells[index] ?? "") || cells[index]?.trim() === cells[other]?.trim());
  const meanings = names.map((): HostImportColumnType => "ignore");
  // In a list of virtual machines, "Host" is the hypervisor.
  const listsGuests = names.some((name) => /^(?:vm|virtualmachine)(?:name)?$/.test(normalizeHeading(name)));
  const isMisleading = (name: string, index: number): boolean =>
    (listsGuests && normalizeHeading(name) === "host") ||
    (matchHeading(name)?.kind === "host" && holdsYesOrNo(rows.map((cells) => cells[index] ?? ""))) ||
    (matchHeading(name)?.kind === "port" && !namesSsh(name) && areServicePorts(rows.map((cells) => cells[index])));
  const matches = names.flatMap((name, index) => {
    const chosen = findChoice(choices, name, index) ?? (isMisleading(name, index) ? "ignore" : undefined);
    const match =
      chosen === undefined ? matchHeading(name) : chosen === "ignore" ? null : { kind: chosen, rank: chosenRank };
    return match === null ? [] : [{ ...match, index }];
  });
  let rivals: readonly number[] = [];
  const assignMeaning = (meaning: HostImportColumnType, all: typeof matches): void => {
    const filled = all.filter(({ index, rank }) => rank === chosenRank || !isEmpty(index));
    const candidates = filled.length > 0 || (meaning === "address" && ipColumns.length > 0) ? filled : all;
    const top = Math.max(...candidates.map(({ rank }) => rank));
    const [winner, ...tied] = candidates.filter(({ rank }) => rank === top);
    if (winner === undefined) return;
    const indexes = [winner, ...tied].map(({ index }) => index);
    const fullest = indexes.find((index) => indexes.every((other) => other === index || repeats(other, index)));
    meanings[fullest ?? winner.index] = meaning;
    if (fullest === undefined) rivals = indexes;
  };
  for (const meaning of ["name", "address", "user", "port", "key", "jump", "groups", "protocol"] as const)
    assignMeaning(
      meaning,
      matches.filter(({ kind }) => kind === meaning),
    );
  const listFreeHosts = (): typeof matches =>
    matches.filter(({ kind, index }) => kind === "host" && meanings[index] === "ignore");
  for (const meaning of ["name", "address"] as const)
    if (!meanings.includes(meaning)) assignMeaning(meaning, listFreeHosts());
  // If no heading indicates the address, use a column that contains IP addresses. Do so only if a name column was
  // recognized or the table has one column; otherwise the user must assign the columns.
  if (!meanings.includes("address") && (meanings.includes("name") || names.length === 1)) {
    const isFree = (index: number): boolean =>
      meanings[index] === "ignore" && findChoice(choices, names[index] ?? "", index) === undefined;
    assignMeaning(
      "address",
      ipColumns.filter(isFree).map((index) => ({ kind: "address", rank: 0, index })),
    );
  }
  // If the table has a `Host` column as well as a name column and an address column, either `Host` or the address
  // column could hold the address. Report the two as ambiguous.
  const third = listFreeHosts().find(({ index }) => normalizeHeading(names[index] ?? "") === "host");
  if (
    third !== undefined &&
    choices.length === 0 &&
    !(["name", "address"] as const).some((one) => repeats(third.index, meanings.indexOf(one)))
  )
    rivals = [third.index, meanings.indexOf("address")].sort((one, other) => one - other);
  return { meanings: applyLabelColumn(names, meanings, choices, rows), rivals };
}

function applyLabelColumn(
  names: readonly string[],
  meanings: readonly HostImportColumnType[],
  choices: readonly ImportColumnMapping[],
  rows: readonly (readonly string[])[],
): readonly HostImportColumnType[] {
  const label = names.findIndex(
    (name, index) => labelPattern.test(normalizeHeading(name)) && findChoice(choices, name, index) === undefined,
  );
  const [host, other] = meanings.flatMap((meaning, index) =>
    meaning === "name" || meaning === "address" ? [index] : [],
  );
  if (label < 0 || host === undefined || other !== undefined || findChoice(choices, names[host] ?? "", host) === "name")
    return meanings;
  const labelled = rows.filter((cells) => !isBlankCell(cells[label] ?? ""));
  const isTag =
    new Set(labelled.map((cells) => cells[label])).size < new Set(labelled.map((cells) => cells[host])).size;
  const isAddress = /ip|addr|地址/i.test(names[host] ?? "") || rows.some((cells) => holdsIp(cells[host] ?? ""));
  return meanings.includes("protocol") || (isAddress && !isTag)
    ? meanings.with(label, "name").with(host, "address")
    : meanings;
}

/**
 * Guesses the columns of a table without headings. Only two layouts are unambiguous: a single column of hosts, or a
 * name and an IP address.
 */
export function guessHeaderlessColumns(
  rows: readonly (readonly string[])[],
  width: number,
): readonly ImportColumnMapping[] {
  if (width === 1) return [{ column: "1", meaning: "address" }];
  const containsIps = [0, 1].map((column) => rows.every((cells) => holdsIp(cells[column] ?? "")));
  if (width !== 2 || containsIps[0] === containsIps[1]) return [];
  const names = rows.map((cells) => cells[containsIps.indexOf(false)] ?? "");
  // Do not guess if the column next to the IP addresses has duplicates or invalid host names, because it probably holds
  // users or ports.
  if (new Set(names).size < names.length || !names.every((name) => parseSshAddress(name) !== null)) return [];
  if (names.some(resemblesPassword)) return [];
  return containsIps.map((isAddress, index) => ({
    column: String(index + 1),
    meaning: isAddress ? "address" : "name",
  }));
}
