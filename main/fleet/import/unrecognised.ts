// Several host formats are so loose that almost any text parses as one. These rules tell when a detected format is a guess.
import { basename, dirname } from "node:path";
import type { ImportFormat } from "../../../contract/model/hosts";
import { isChinesePhrase } from "./address";
import type { ParsedHosts } from "./parse-result";
import { isJsonArray, listContentLines } from "./plain-lists";

/** Matches markup, registry exports, scripts and keys. */
const foreignText =
  /^\s*(?:<[?!a-z]|Windows Registry Editor|REGEDIT4|#!\/|%PDF|\{\\rtf|PuTTY-User-Key-File|-----BEGIN )|^\S* ?(?:ssh|ecdsa)-\S+ AAAA/i;
const ansibleMarker = /\bansible_\w|:(?:children|vars)\]|\b(?:hosts|children)"?:/;

export function isUnrecognisedFile(path: string, text: string, format: ImportFormat, found: ParsedHosts): boolean {
  const { hosts, unreadable, unreadHosts } = found;
  if (unreadable.some(({ what }) => /^import\/too-/.test(what.code))) return false;
  const sample = text.slice(0, 64 << 10);
  if (foreignText.test(sample) || /^nameserver\s/m.test(sample)) return true;
  const hasForeignKeys = unreadable.some(({ what }) => /^import\/yaml-(?:section|no-group)$/.test(what.code));
  const isForeignJson = sample.trimStart().startsWith("{") && hasForeignKeys && hosts.length === 0;
  if (format.startsWith("ansible") && ansibleMarker.test(text) && !isForeignJson) return false;
  if (isWordList(path, format, found)) return true;
  const lines = listContentLines(sample).map((line) => line.text);
  const faultCount = unreadable.some(({ file }) => file === path) ? Math.max(unreadable.length, unreadHosts.length) : 0;
  const isMostlyFaults = faultCount > Math.min(1, hosts.length) && 2 * faultCount >= hosts.length;
  const areMostlyWords =
    hosts.filter(({ login }) => !/\d|\.\w/.test(login.host) && login.user === undefined).length > hosts.length / 2;
  const isDoubtful = isMostlyFaults || (areMostlyWords && faultCount > 0);
  const isProse = hosts.length > 0 && hosts.every(({ login }) => isChinesePhrase(login.host));
  if (format === "ansible-ini") return isDoubtful || isProse || lines.some((line) => /^[^\s=]+\s*=/.test(line));
  if (format === "host-list" && !isJsonArray(sample))
    return isDoubtful || (areMostlyWords && lines.some((line) => /\p{L} \p{L}|\p{sc=Han}/u.test(line)));
  if (format === "clush-groups") return !/groups|\.cfg$/.test(basename(path)) && (isMostlyFaults || areMostlyWords);
  if (format === "csv") return isUnrecognisedTable(found);
  return format.startsWith("ansible") && faultCount > 0 && (hosts.length > 0 || hasForeignKeys);
}

/** The names that people and tools, such as Hadoop with `workers`, give to a list of hosts. */
const hostFileName =
  /host|inventor|node|server|machine|cluster|worker|slave|master|target|prod|stag|pssh|pdsh|主机|服务器|节点|机器/i;
/** Lists of packages, in which names such as `boto3` and `ruamel.yaml` pass for hosts. */
const packageFileName = /requirements|constraints|packages|dependencies|^\.\w*ignore$/i;
const fileExtension =
  /\.(?:txt|md|py|[jt]s|java|[ch]|go|sh|json|ya?ml|xml|html|conf|log|csv|sql|png|jpg|pdf|gz|zip|jar)$/i;

/** Any word is a valid host name, so a list of bare names needs numbers or domains in most, or a file name that says so. */
function isWordList(path: string, format: ImportFormat, { hosts, columns = [] }: ParsedHosts): boolean {
  const isBareList =
    ["ansible-ini", "host-list", "csv"].includes(format) &&
    columns.every(({ heading }) => heading === "") &&
    hosts.every(
      ({ name, login, groups }) => name === login.host && Object.keys(login).length === 1 && groups.length === 0,
    );
  if (!isBareList || hosts.length === 0) return false;
  if (packageFileName.test(basename(path))) return true;
  if (hostFileName.test(basename(path)) || /^inventor(?:y|ies)$/.test(basename(dirname(path)))) return false;
  const wordCount = hosts.filter(({ name }) => !/[\d:]|\.\w/.test(name) || fileExtension.test(name)).length;
  return wordCount > hosts.length / 2;
}

function areMostlyPlainWords(hosts: ParsedHosts["hosts"]): boolean {
  return hosts.filter(({ login }) => !/\d|\.\w/.test(login.host)).length > hosts.length / 2;
}

/** Matches the headings that lists of machines have, and lists of people, goods or disks do not. */
const machineHeading =
  /\b(?:os|ip|cpus?|ram|env|dc)\b|ssh|host|server|rack|memory|cluster|device|platform|flavor|image|zone|kernel|roles?\b|environment|系统|机[房柜架器]|内存|集群|环境|角色|可用区|主机|服务器/i;

/** Any table may have a column called "Name", so something else must show that its rows are machines. */
export function isUnrecognisedTable({ hosts, unreadable, columns = [] }: ParsedHosts): boolean {
  if (hosts.length === 0) return false;
  const areWords = areMostlyPlainWords(hosts);
  const hasLogin = hosts.some(({ login }) => login.user !== undefined || login.port !== undefined);
  if (areWords && !hasLogin && unreadable.length >= hosts.length) return true;
  const named = columns.filter(({ heading }) => heading !== "");
  const has = (pattern: RegExp): boolean => named.some(({ heading }) => pattern.test(heading.replaceAll("_", " ")));
  const meanings = new Set(named.map(({ meaning }) => meaning));
  const isGeneric = named.some(({ heading, meaning }) => meaning === "name" && /^(?:name|名称|名字)$/i.test(heading));
  if (!isGeneric || !meanings.has("ignore")) return false;
  if ((["address", "port", "key", "jump", "protocol"] as const).some((one) => meanings.has(one))) return false;
  if (
    has(/^url$/i) ||
    (areWords && hosts.every(({ name }) => !/^[a-z]/.test(name)) && has(/mail|phone|team|department|邮箱|电话|部门/i))
  )
    return true;
  return !meanings.has("user") && !has(machineHeading) && !hosts.every(({ login }) => /\w\.\w|:/.test(login.host));
}
