/** A pattern for the name of a program's file, with a path at which a vendor installs it. */
export interface DeclaredProgram {
  readonly name: RegExp;
  readonly sample: string;
  /** Set if scripts test its exit code to learn something, so that it cannot be assumed to succeed. */
  readonly answers?: true;
}

/** A process that belongs to a server although it could pass for another one. */
export interface Companion {
  /** Shell patterns over /proc/PID/comm. */
  readonly names: readonly string[];
  /** Any of these in the command line identifies it. */
  readonly words: readonly string[];
  /** An excerpt of such a command line. */
  readonly sample: string;
}

/** How a vendor runs its servers. Discovery and the checks of a stop or start know programs only from here. */
export interface VendorPrograms {
  /** The servers, and the scripts that start them as their files say. A name has no version and no `.sh` or `.py`. */
  readonly launchers: readonly DeclaredProgram[];
  /** The whole paths of launchers whose names say nothing. */
  readonly launcherPaths?: readonly string[];
  /** What units and entry scripts run around a server. These are not traced. */
  readonly tools?: readonly DeclaredProgram[];
  /** Texts that identify the entry script of an official image. */
  readonly entryScriptWords?: readonly string[];
  /** The beginnings of the paths of the scripts that a package installs. */
  readonly packagedScripts?: readonly string[];
  /** Process names. A parent and a child with such a name are two servers, unless one is a companion. */
  readonly serverNames?: readonly string[];
  readonly companions?: readonly Companion[];
  /** Shell patterns for the environment variables that a server reads. The values of all others stay on the host. */
  readonly variables?: readonly string[];
}

/** The programs of all engines, because one unit or script may run several. */
export type KnownPrograms = Required<VendorPrograms>;

export function mergePrograms(...all: readonly VendorPrograms[]): KnownPrograms {
  const collect = <T>(get: (one: VendorPrograms) => readonly T[] | undefined): readonly T[] => [
    ...new Set(all.flatMap((one) => get(one) ?? [])),
  ];
  return {
    launchers: collect((one) => one.launchers),
    launcherPaths: collect((one) => one.launcherPaths),
    tools: collect((one) => one.tools),
    entryScriptWords: collect((one) => one.entryScriptWords),
    packagedScripts: collect((one) => one.packagedScripts),
    serverNames: collect((one) => one.serverNames),
    companions: collect((one) => one.companions),
    variables: collect((one) => one.variables),
  };
}
