// Tells the builds of Evenkeel apart. Those between two releases share a version, and differ in their commit.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { version } from "../../../package.json";

export interface Build {
  readonly version: string;
  readonly commit?: string | undefined;
  readonly committedAtMs?: number | undefined;
}

/** The bundler supplies it, so it is missing when the sources are run directly. */
declare const EVENKEEL_COMMIT: Omit<Build, "version"> | undefined;

export const currentBuild: Build = { version, ...(typeof EVENKEEL_COMMIT === "undefined" ? {} : EVENKEEL_COMMIT) };

/** Only equal builds work together, so that nobody approves a plan of which they see a part. Returns the side to upgrade. */
export function checkBuild(server: string, theirs: Build, ours = currentBuild): Message | null {
  if (isSameBuild(theirs, ours)) return null;
  const older = isNewerBuild(theirs, ours) ? "client" : "server";
  return createMessage(`attach/upgrade-${older}`, { server, theirs: formatBuild(theirs), ours: formatBuild(ours) });
}

function isSameBuild(one: Build, other: Build): boolean {
  const areCommitsKnown = one.commit !== undefined && other.commit !== undefined;
  return one.version === other.version && (!areCommitsKnown || one.commit === other.commit);
}

function isNewerBuild(one: Build, other: Build): boolean {
  if (one.version !== other.version) return one.version.localeCompare(other.version, "en", { numeric: true }) > 0;
  return (one.committedAtMs ?? 0) > (other.committedAtMs ?? 0);
}

export function formatBuild(build: Build): string {
  return build.commit === undefined ? build.version : `${build.version} (${build.commit})`;
}
