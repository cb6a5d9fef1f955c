// Tells the builds of Evenkeel apart. Those between two releases share a version, and differ in their commit.
import { version } from "../../package.json";

export interface Build {
  readonly version: string;
  readonly commit?: string | undefined;
  readonly committedAtMs?: number | undefined;
}

/** The bundler supplies it, so it is missing when the sources are run directly. */
declare const EVENKEEL_COMMIT: Omit<Build, "version"> | undefined;

export const currentBuild: Build = { version, ...(typeof EVENKEEL_COMMIT === "undefined" ? {} : EVENKEEL_COMMIT) };

/** Every release before 0.2.0 has this version, and states no commit. */
export const earliestBuild: Build = { version: "0.1.0" };

export function isSameBuild(one: Build, other: Build): boolean {
  return one.version === other.version && one.commit === other.commit;
}

export function isNewerBuild(one: Build, other: Build): boolean {
  if (one.version !== other.version) return one.version.localeCompare(other.version, "en", { numeric: true }) > 0;
  return (one.committedAtMs ?? 0) > (other.committedAtMs ?? Infinity);
}

export function formatBuild(build: Build): string {
  return build.commit === undefined ? build.version : `${build.version} (${build.commit})`;
}
