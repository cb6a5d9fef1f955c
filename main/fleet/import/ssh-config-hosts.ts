import type { KnownHost } from "../../../contract/model/inventory";
import type { Message } from "../../../contract/i18n/message";
import { formatHostNames, createImportProblem, type ParsedHosts } from "./parse-result";

/** The hosts and errors found in the active ssh_config. */
export interface SshConfigHosts {
  /** The host aliases that the file defines. */
  readonly hosts: readonly KnownHost[];
  /** Errors that would make ssh reject the file for every host. */
  readonly refused: readonly Message[];
}

/**
 * Imports every ssh_config host alias that has usable login settings. Aliases that cannot be imported are reported,
 * grouped by reason.
 */
export function importSshConfigHosts({ hosts, refused }: SshConfigHosts, path: string): ParsedHosts {
  const usable = hosts.filter((host) => host.problem === undefined);
  const unusable = hosts.filter((host) => host.problem !== undefined);
  const leftOut = new Map(refused.map((why) => [JSON.stringify(why), { why, names: [] as string[] }]));
  for (const { alias, problem: why } of unusable) {
    if (why === undefined) continue;
    const known = leftOut.get(JSON.stringify(why));
    if (known === undefined) leftOut.set(JSON.stringify(why), { why, names: [alias] });
    else known.names.push(alias);
  }
  const filePosition = { file: path, line: null };
  return {
    hosts: usable.map(({ alias }) => ({ name: alias, login: { host: alias }, groups: [], source: path })),
    unreadHosts: unusable.map(({ alias }) => alias),
    isPartial: refused.length > 0,
    unreadable: [...leftOut.values()].map(({ why, names }) =>
      names.length === 0
        ? createImportProblem(filePosition, "import/ssh-config-line", why.facts)
        : createImportProblem(filePosition, "import/ssh-config-hosts", { ...why.facts, hosts: formatHostNames(names) }),
    ),
    notTaken: [],
  };
}
