import type { LogPattern } from "../../api/logs";
import type { ServerEngineId } from "../messages";

export const fullDiskPattern = /no space left on device|disk quota exceeded/i;

const patternsByCause = {
  "port-in-use": /address already in use|cannot assign requested address|java\.net\.BindException/i,
  "disk-full": fullDiskPattern,
  "read-only-disk": /read-only file system/i,
  // The last form is that of C and Go programs. Databases use "permission denied for" about their own privileges.
  "file-denied": /\(Permission denied\)|java\.nio\.file\.AccessDeniedException|: permission denied(?:$|["\\])/i,
  "too-many-files": /too many open files/i,
  "no-memory":
    /java\.lang\.OutOfMemoryError|Could not reserve enough space for|insufficient memory for the Java|cannot allocate memory/i,
  "java-option":
    /Unrecognized (?:VM )?option|Improperly specified VM option|VM option '\S{1,200}' is (?:experimental|diagnostic)|Error opening zip file or JAR manifest missing|Invalid (?:maximum|initial) heap size|Initial heap size set to a larger value|Too small (?:maximum|initial) heap|Multiple garbage collectors selected|Conflicting collector combinations/,
  "wrong-java":
    /UnsupportedClassVersionError|Could not find or load main class|JAVA_HOME (?:is not set|\S{1,300} does not exist)|\/bin\/java: (?:No such file|not found)/,
};

/** The causes that each server words in its own way. */
interface EngineStartFailures {
  /** Matches the line that rejects the configuration. */
  readonly configuration: RegExp;
  /** Matches the line that says that another process has locked the data directory. */
  readonly locked?: RegExp;
}

/** Returns the patterns for the causes that can stop any server or keep it from starting. List them after an engine's own. */
export function createStartFailurePatterns(
  engine: ServerEngineId,
  { configuration, locked }: EngineStartFailures,
): readonly LogPattern[] {
  return Object.entries({
    ...patternsByCause,
    ...(locked && { "data-locked": locked }),
    "bad-configuration": configuration,
  }).map(([cause, pattern]) => ({ code: `${engine}/log.${cause}`, level: "critical", pattern }));
}
