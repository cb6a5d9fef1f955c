// The section `imported-hosts`: the hosts from host lists, whether or not a cluster uses them.
import type { ImportedHost } from "../../../contract/model/hosts";
import { buildLogin, describeLogin } from "./hosts";
import type { Item } from "./item";
import type { Config } from "./schema";

type ImportedHostConfig = NonNullable<Config["imported-hosts"]>[string];

export function describeImportedHost({ name, login, groups, source }: ImportedHost): ImportedHostConfig {
  return { ...describeLogin(name, login), groups, ...(source !== "" && { source }) };
}

/** They are never pruned, because a file need not list them, and clusters may depend on them. */
export function listImportedHostItems(config: Config): Item[] {
  return Object.entries(config["imported-hosts"] ?? {}).map(([name, given]): Item => {
    const { groups = [], source = "" } = given;
    const host = { name, login: buildLogin(name, given), groups, source };
    return {
      name: `imported-hosts.${name}`,
      path: ["imported-hosts", name],
      value: { ...describeLogin(name, host.login), address: host.login.host, groups: groups.join(","), source },
      waitsForRecoveries: true,
      set: () => ["hosts:save-imported", host],
      remove: null,
    };
  });
}
