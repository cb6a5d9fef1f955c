import type { KnownHost } from "../../contract/model/inventory";
import type { Sentence } from "../../contract/i18n/message";
import { namesOf, problem, type FoundHosts } from "./found";

/** The hosts and errors found in the active ssh_config. */
export interface OwnHosts {
  /** The host aliases that the file defines. */
  readonly hosts: readonly KnownHost[];
  /** Errors that would make ssh reject the file for every host. */
  readonly refused: readonly Sentence[];
}

/**
 * Imports every ssh_config alias that has a usable login. The other aliases are reported, grouped by the problem that
 * excludes them.
 */
export function sshConfigHosts({ hosts, refused }: OwnHosts, path: string): FoundHosts {
  const usable = hosts.filter((host) => host.problem === undefined);
  const unusable = hosts.filter((host) => host.problem !== undefined);
  const leftOut = new Map(refused.map((why) => [JSON.stringify(why), { why, names: [] as string[] }]));
  for (const { alias, problem: why } of unusable) {
    if (why === undefined) continue;
    const known = leftOut.get(JSON.stringify(why));
    if (known === undefined) leftOut.set(JSON.stringify(why), { why, names: [alias] });
    else known.names.push(alias);
  }
  const whole = { file: path, line: null };
  return {
    hosts: usable.map(({ alias }) => ({ name: alias, login: { host: alias }, groups: [], source: path })),
    unreadHosts: unusable.map(({ alias }) => alias),
    isPartial: refused.length > 0,
    unreadable: [...leftOut.values()].map(({ why, names }) =>
      names.length === 0
        ? problem(whole, "import/ssh-config-line", why.facts)
        : problem(whole, "import/ssh-config-hosts", { ...why.facts, hosts: namesOf(names) }),
    ),
    notTaken: [],
  };
}
