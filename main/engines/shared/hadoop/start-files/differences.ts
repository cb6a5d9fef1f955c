// Compares the files of a standby with those of the active daemon, in the direction that would harm clients.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { formatNameList } from "../../../../../contract/logic/verdicts";
import { equalsIgnoreCase, type HadoopConfiguration } from "../configuration";
import { parseHostList } from "../exclude-file";
import type { FileContent, NamedFile, StartFiles } from "./probes";

interface Master {
  readonly member: string;
  readonly startFiles: StartFiles | null;
}

/** Returns true if the standby's value is worse. A value is null if no file sets it. */
export type SettingComparison = (name: string, active: string | null, standby: string | null) => boolean;

export function isSound<F extends FileContent>(file: F | undefined): file is F & { readonly state: "read" } {
  return file?.state === "read" && file.syntaxFaults.length === 0;
}

/** Returns true if `standby` lacks a user, group or host of `active`. An ACL looks like `alice,bob admins`. */
export function admitsFewer(active: string, standby: string): boolean {
  const [wanted = [], own = []] = [active, standby].map((acl): readonly string[] => acl.match(/[^\s,]+/g) ?? []);
  return !own.includes("*") && wanted.some((name) => !own.includes(name));
}

export function isTurnedOff(active: string | null, standby: string | null, byDefault: "true" | "false"): boolean {
  return equalsIgnoreCase(active ?? byDefault, "true") && !equalsIgnoreCase(standby ?? byDefault, "true");
}

const compareCommonSetting: SettingComparison = (name, active, standby) => {
  if (name.includes(".proxyuser.")) return admitsFewer(active ?? "", standby ?? "");
  if (/^security\..*\.acl$/.test(name)) return admitsFewer(active ?? "*", standby ?? "*");
  return name === "hadoop.security.authorization" && isTurnedOff(active, standby, "false");
};

/** One outdated file can differ in hundreds of settings, and a few are enough to identify it. */
const maxDifferencesPerFile = 3;

export function listFileDifferences(active: Master, standby: Master, compare: SettingComparison): readonly Message[] {
  const [theirs, own] = [active.startFiles, standby.startFiles];
  if (theirs === null || own === null || !isSound(theirs.site) || !isSound(own.site)) return [];
  const about = { member: standby.member, leader: active.member };
  const { engine } = own.spec;
  const compareSettings = (one: HadoopConfiguration, other: HadoopConfiguration): readonly Message[] =>
    [...new Set([...one.names, ...other.names])]
      .flatMap((setting) => {
        const [wanted, value] = [one.setting(setting), other.setting(setting)];
        return wanted !== value && (compareCommonSetting(setting, wanted, value) || compare(setting, wanted, value))
          ? createMessage(`${engine}/differs.setting`, { ...about, setting, wanted: wanted ?? "", value: value ?? "" })
          : [];
      })
      .slice(0, maxDifferencesPerFile);
  return [
    ...compareSettings(theirs.site.configuration, own.site.configuration),
    ...(["policy", "queues"] as const).flatMap((role) => {
      const [one, other] = [findNamedFile(theirs, role), findNamedFile(own, role)];
      return isSound(one) && isSound(other) ? compareSettings(one.configuration, other.configuration) : [];
    }),
    ...(["include", "exclude"] as const).flatMap((role) => {
      const hosts = listAffectedHosts(role, listHosts(theirs, role), listHosts(own, role));
      const facts = { ...about, setting: role, hosts: formatNameList(hosts) };
      return hosts.length === 0 ? [] : [createMessage(`${engine}/differs.${role}`, facts)];
    }),
  ];
}

export function findNamedFile(
  files: StartFiles | null,
  role: NamedFile["role"],
): StartFiles["named"][number] | undefined {
  return files?.named.find((file) => file.role === role);
}

/** Returns null for a list that was not read, or is in the JSON or XML format. */
function listHosts(files: StartFiles, role: "include" | "exclude"): readonly string[] | null {
  const file = findNamedFile(files, role);
  if (file === undefined) return [];
  return isSound(file) && !/^\s*[<[{]/.test(file.text) ? parseHostList(file.text) : null;
}

function listAffectedHosts(
  role: "include" | "exclude",
  active: readonly string[] | null,
  standby: readonly string[] | null,
): readonly string[] {
  if (active === null || standby === null) return [];
  const [theirs, own] = [new Set(active), new Set(standby)];
  const lacking = [...theirs].filter((host) => !own.has(host));
  // An empty include file admits every host.
  if (role === "include") return own.size === 0 ? [] : lacking;
  return [...lacking, ...[...own].filter((host) => !theirs.has(host))];
}
