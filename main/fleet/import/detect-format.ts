import { isIP } from "node:net";
import { basename, extname } from "node:path";
import type { ImportFormat } from "../../../contract/model/hosts";
import { isHeadingLine, parseSshAddress } from "./address";
import { detectSeparator } from "./tables/csv-hosts";
import { splitNodeSets } from "./node-set";
import { isJsonArray, listContentLines, psshLinePattern, sshCommandPattern } from "./plain-lists";

const sampleBytes = 64 << 10;
const sampleLineCount = 200;

/** Detects a host file's format from its content. The file name is used only if the content is ambiguous. */
export function detectHostFileFormat(path: string, text: string): Exclude<ImportFormat, "xlsx"> {
  const extension = extname(path).toLowerCase();
  const sample = text.slice(0, sampleBytes);
  const lines = listContentLines(sample)
    .slice(0, sampleLineCount)
    .map((line) => line.text);
  const [first = ""] = lines;
  const isSheet = [".csv", ".tsv"].includes(extension);
  // TOML and INI look alike, so they are distinguished by extension, as in Ansible.
  if (extension === ".toml") return "ansible-toml";
  if (isJsonArray(sample) || sshCommandPattern.test(first)) return "host-list";
  if (lines.some((line) => /^\[[^\s\]]+\]$/.test(line))) return isYamlStart(first) ? "ansible-yaml" : "ansible-ini";
  const { separator, headingCount } = detectSeparator(sample);
  if (isYamlStart(first) && !isSheet && !isClushGroups(lines)) return "ansible-yaml";
  if (headingCount >= 2 || /^sep=.$/i.test(first)) return "csv";
  if (lines.some((line) => /^(?:Host(?! name[,;\t])|Match|Include)\s+\S/i.test(line)) && !isSheet) return "ssh-config";
  if (isSheet || (headingCount === 1 && (extension === ".txt" || (separator !== " " && first.includes(separator)))))
    return "csv";
  // Detect ClusterShell's groups.yaml. It starts with a line such as `name:` and contains host ranges or `@group`
  // references.
  if (first.endsWith(":") && isClushGroups(lines) && lines.some((line) => /\[\d|[ "',]@/.test(line)))
    return "clush-groups";
  if ([".yml", ".yaml", ".json"].includes(extension)) return "ansible-yaml";
  if (/^(?:config|ssh_config)$/.test(basename(path))) return "ssh-config";
  if (lines.length === 0 || lines.some((line) => line.includes("="))) return "ansible-ini";
  if (lines.filter(isEtcHostsLine).length > lines.length / 2) return repeatsNames(lines) ? "csv" : "etc-hosts";
  const isAboveIps = lines.slice(1).filter((line) => isIP(line) !== 0).length > (lines.length - 1) / 2;
  if (isAboveIps && (isHeadingLine(first) || /^(?:ip|address|host(?:name)?s?)$/i.test(first))) return "csv";
  if (isClushGroups(lines)) return "clush-groups";
  if (lines.some((line) => psshLinePattern.test(line))) return "host-list";
  if (lines.some((line) => line.includes(separator)) && lines.some(mixesColumns)) return "csv";
  // Text with `user@`, list separators or numeric ranges such as `[1-3]` is a host list. Plain names are read as an
  // Ansible INI inventory, so that any group_vars and host_vars next to the file apply.
  return lines.some((line) => /[@,;，；]|\[\d+-\d/.test(line)) ? "host-list" : "ansible-ini";
}

function isYamlStart(line: string): boolean {
  return /^(?:---(?!-)|%YAML|\{|[\w"'.-]+:\s*(?:$|[{&]))/.test(line);
}

function isClushGroups(lines: readonly string[]): boolean {
  const isGroup = (line: string): boolean =>
    /^[\w.-]+:(?:$|\s+["']?[\w@])/.test(line) && !/^(?:hosts|children|vars|plugin):/.test(line);
  return lines.every(isGroup) && lines.some((line) => !line.endsWith(":"));
}

function isEtcHostsLine(line: string): boolean {
  const [address = "", ...names] = line.split(/\s+/);
  return (
    isIP(address) !== 0 && names.length > 0 && names.every((name) => /^[\w.-]*[a-z][\w.-]*$/i.test(name.slice(0, 255)))
  );
}

/**
 * Returns true if the lines start with IP addresses and their second words mostly repeat, such as `root` in `192.0.2.11
 * root`. A repeated word is a user name and not a host name, so the file is a table and not /etc/hosts.
 */
function repeatsNames(lines: readonly string[]): boolean {
  const names = lines.map((line) => line.split(/\s+/)[1]);
  return (
    lines.every((line) => /^(?!127\.|0\.)\d+\./.test(line)) &&
    (names.includes("root") || new Set(names).size <= names.length / 2)
  );
}

/**
 * Returns true if the line looks like a table row, which mixes names, IP addresses or ports. A line in a host list has
 * only names or only IP addresses.
 */
function mixesColumns(line: string): boolean {
  const kinds = splitNodeSets(line).map((word) =>
    /^\d+$/.test(word) ? "number" : isIP(parseSshAddress(word)?.host ?? "") !== 0,
  );
  return new Set(kinds).size > 1;
}
