import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { isUnpacked } from "../../setup/debian.mjs";

/** Where PostgreSQL comes from, in order of preference. `debian` and `conda` are copies in .cache, made by `install-postgres.ts`. */
export const postgresSources = ["installed", "debian", "conda"] as const;
export type PostgresSource = (typeof postgresSources)[number];

export interface PostgresBinaries {
  readonly directory: string;
  /** The PostgreSQL major version. */
  readonly major: number;
  readonly hasRewind: boolean;
}

/** The minimum version is 15 because the standbys are copied with pg_backup_start. */
export const minPostgresMajor = 15;

const cache = resolve(import.meta.dirname, "../../../.cache");
export const debianPostgresDirectory = join(cache, "postgresql-debian");
export const condaPostgresDirectory = join(cache, "postgresql-conda");
/**
 * A marker file written after micromamba finishes. It contains the installation path, because conda builds hard-code
 * that path.
 */
export const condaMarkerFile = join(condaPostgresDirectory, "installed-in");

/**
 * Returns the newest usable PostgreSQL from the given source, or from the first source that has one. Returns null if
 * there is none.
 */
export function findPostgresBinaries(choice?: PostgresSource): PostgresBinaries | null {
  for (const source of choice === undefined ? postgresSources : [choice]) {
    const found = chooseNewestBinaries(listCandidates(source));
    if (found !== null) return found;
  }
  return null;
}

export function chooseNewestBinaries(directories: readonly string[]): PostgresBinaries | null {
  const usable = directories.flatMap((directory) => inspectBinDirectory(directory) ?? []);
  return usable.toSorted((one, other) => other.major - one.major)[0] ?? null;
}

function listCandidates(source: PostgresSource): readonly string[] {
  if (source === "debian")
    return isUnpacked(debianPostgresDirectory, [])
      ? listBinDirectories(join(debianPostgresDirectory, "usr/lib/postgresql"))
      : [];
  if (source === "conda")
    return existsSync(condaMarkerFile) && readFileSync(condaMarkerFile, "utf8") === condaPostgresDirectory
      ? [join(condaPostgresDirectory, "bin")]
      : [];
  const onPath = (process.env.PATH ?? "").split(delimiter).map((directory) => join(directory, "postgres"));
  return [
    // Distributions and the PostgreSQL project's RPMs keep the server off PATH.
    ...listBinDirectories("/usr/lib/postgresql"),
    ...listBinDirectories("/usr", "pgsql-"),
    ...listBinDirectories("/usr/local", "pgsql"),
    ...onPath.filter((program) => existsSync(program)).map((program) => dirname(realpathSync(program))),
  ];
}

function listBinDirectories(parent: string, prefix = ""): readonly string[] {
  const names = existsSync(parent) ? readdirSync(parent) : [];
  return names.filter((name) => name.startsWith(prefix)).map((name) => join(parent, name, "bin"));
}

// postgres (PostgreSQL) 18.4
// postgres (PostgreSQL) 15.18 (Debian 15.18-0+deb12u1)
/** Returns null if the directory has only client programs, or a server that is too old or does not start. */
function inspectBinDirectory(directory: string): PostgresBinaries | null {
  if (!["postgres", "initdb", "pg_ctl"].every((program) => existsSync(join(directory, program)))) return null;
  const { status, stdout } = spawnSync(join(directory, "postgres"), ["--version"], { encoding: "utf8" });
  const major = status === 0 ? Number(/\) (\d+)/.exec(stdout)?.[1]) : 0;
  return major >= minPostgresMajor ? { directory, major, hasRewind: existsSync(join(directory, "pg_rewind")) } : null;
}
