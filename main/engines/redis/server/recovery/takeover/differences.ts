// Compares a replica with its master, only in the direction that would harm clients after a promotion.
import { type Message, createMessage } from "../../../../../../contract/i18n/message";
import type { Shortfall } from "../../../../api/safety";
import { toShortfalls } from "../../../../shared/safety/takeover";
import { type RedisEngine, type RedisServer, getServerInfo } from "../../model/server";
import { type AclUser, mayHaveFewerRights } from "./acl";
import { getRunningSetting, listAclUsers } from "./access";

type ReadSetting = (name: string) => string | undefined;

const isLower = (own: string, master: string): boolean => Number(own) < Number(master);
const fsyncPolicies = ["no", "everysec", "always"];
/** The letter A stands for most classes of events. */
const expandEvents = (flags: string): readonly string[] => flags.replace("A", "g$lshzxet").split("");

const harmTests: Readonly<
  Record<string, (own: string, master: string, readOwn: ReadSetting, readMaster: ReadSetting) => boolean>
> = {
  appendonly: (own, master) => own === "no" && master === "yes",
  appendfsync: (own, master, ...readers) =>
    readers.every((read) => read("appendonly") === "yes") && fsyncPolicies.indexOf(own) < fsyncPolicies.indexOf(master),
  save: (own, _master, readOwn) => own === "" && readOwn("appendonly") === "no",
  maxmemory: (own, master) => own !== "0" && (master === "0" || Number(own) < parseMemoryBytes(master)),
  // Which of the evictable keys goes first does not matter.
  "maxmemory-policy": (own, master, readOwn) =>
    readOwn("maxmemory") !== "0" && own.split("-")[0] !== master.split("-")[0],
  maxclients: isLower,
  databases: isLower,
  "min-replicas-to-write": isLower,
  "notify-keyspace-events": (own, master) => expandEvents(master).some((flag) => !expandEvents(own).includes(flag)),
};

/** In redis.conf, `1k` is 1000 bytes and `1kb` is 1024. */
function parseMemoryBytes(text: string): number {
  const [, amount, prefix = "", binary] = /^(\d+)([kmg]?)(b?)$/.exec(text.toLowerCase()) ?? [];
  return Number(amount) * (binary === "b" ? 1024 : 1000) ** ["", "k", "m", "g"].indexOf(prefix);
}

/** Prefers INFO, which is read in every poll and also where CONFIG is not allowed. */
export function createSettingReader(server: RedisServer): ReadSetting {
  const info = getServerInfo(server);
  const known: Readonly<Record<string, string | number | null | undefined>> = {
    appendonly: info?.persistence && (info.persistence.usesAppendOnlyFile ? "yes" : "no"),
    maxmemory: info?.memory?.mostBytes,
    "maxmemory-policy": info?.memory?.policy,
    maxclients: info?.clients.most,
    "min-replicas-to-write": server.replicasNeeded?.kind === "value" ? server.replicasNeeded.value : null,
  };
  return (name) => known[name]?.toString() ?? getRunningSetting(server, name);
}

export function listSettingDifferences(
  engine: RedisEngine,
  replica: RedisServer,
  master: string,
  readMaster: ReadSetting,
): readonly Message[] {
  const readOwn = createSettingReader(replica);
  return Object.entries(harmTests).flatMap(([setting, isHarmful]) => {
    const [own, model] = [readOwn(setting), readMaster(setting)];
    if (own === undefined || model === undefined || own === model || !isHarmful(own, model, readOwn, readMaster))
      return [];
    return createMessage(`${engine}/differs.setting`, {
      member: replica.member,
      master,
      setting,
      value: own || '""',
      masterValue: model,
    });
  });
}

export function listSuccessorDifferences(
  engine: RedisEngine,
  replica: RedisServer,
  master: RedisServer,
): readonly Shortfall[] {
  const [own, model] = [getServerInfo(replica), getServerInfo(master)];
  if (own === null || model === null) return [];
  const describe = (setting: "modules" | "users" | "passwords" | "permissions", names: readonly string[]) =>
    names.length === 0
      ? []
      : [
          createMessage(`${engine}/differs.${setting}`, {
            member: replica.member,
            master: master.member,
            setting,
            names: names.join(", "),
          }),
        ];
  const ownUsers = listAclUsers(replica);
  const usersByName = new Map(ownUsers?.map((user) => [user.name, user]));
  const masterUsers = ownUsers === null ? [] : (listAclUsers(master) ?? []);
  const listUsers = (differs: (user: AclUser, onMaster: AclUser) => boolean): readonly string[] =>
    masterUsers.flatMap((onMaster) => {
      const user = usersByName.get(onMaster.name);
      return user !== undefined && differs(user, onMaster) ? user.name : [];
    });
  // Releases print the same rights in different ways.
  const isSameRelease = Number.parseFloat(own.version) === Number.parseFloat(model.version);
  const settings = listSettingDifferences(engine, replica, master.member, createSettingReader(master));
  const refusals = [
    ...describe(
      "modules",
      model.modules.filter((name) => !own.modules.includes(name)),
    ),
    ...describe(
      "users",
      masterUsers.map(({ name }) => name).filter((name) => !usersByName.has(name)),
    ),
    ...describe("passwords", listUsers(lacksPassword)),
    ...describe("permissions", isSameRelease ? listUsers(mayHaveFewerRights) : []),
  ];
  return [...toShortfalls("differs", ...settings), ...toShortfalls("refuses-clients", ...refusals)];
}

function lacksPassword({ passwords }: AclUser, { passwords: expected }: AclUser): boolean {
  return passwords === null || expected === null
    ? passwords !== expected
    : expected.some((one) => !passwords.includes(one));
}
