import { redactNamedSecrets } from "../../../../contract/logic/redact";
import { passwordWords, redisPasswordSettings, shortPasswordWord } from "../../../../contract/logic/secret-words";
import type { Command } from "../../../remote/ssh/access";
import type { HostProcess } from "../../api/discovery";
import type { ProcessLaunchContext, ServiceControl } from "./service-control";

type Environment = Readonly<Record<string, string>>;

interface LaunchOptions {
  /** The directory to start the server in. Set it if the server changes its working directory after startup. */
  readonly workingDirectory?: string;
  /**
   * Edits the running process's environment before it is saved for restarts, for example to remove variables that the
   * start script would add again.
   */
  readonly environment?: (found: Environment) => Environment;
  /** Files that the account must be able to read, such as the configuration. */
  readonly files?: readonly string[];
  /** Fragments of the server's command line that distinguish it from other processes of the same name. */
  readonly match?: readonly string[];
  /** The file that receives the server's standard output, including startup errors. */
  readonly outputFile?: string;
}

export interface StartStopScriptOptions extends LaunchOptions {
  readonly start: Command["argv"];
  /** The stop command. If it is absent, the process is stopped with SIGTERM. */
  readonly stop?: Command["argv"];
  /** Set if the start script stays in the foreground while the server runs. */
  readonly foreground?: true;
}

/**
 * Returns a description of how to start and stop the process with the vendor's scripts. If a service manager, container
 * or cluster manager already controls the process, its existing `ServiceControl` is returned instead.
 */
export function createScriptBasedServiceControl(process: HostProcess, options: StartStopScriptOptions): ServiceControl {
  if (process.service.kind !== "plain") return process.service;
  const start = redactArguments(options.start);
  const stop = options.stop === undefined ? null : redactArguments(options.stop);
  return {
    kind: "script",
    start: start.argv,
    stop: stop?.argv ?? null,
    ...(options.foreground && { foreground: true }),
    ...mergeLaunch(process.service, options),
    ...((start.isRedacted || stop?.isRedacted === true) && { isRedacted: true }),
  };
}

/**
 * Returns a `ServiceControl` that starts the process with the given arguments. Use it for servers that overwrite their
 * command line with a process title. If a service manager controls the process, its existing `ServiceControl` is
 * returned instead.
 */
export function createDirectLaunchServiceControl(
  process: HostProcess,
  options: LaunchOptions & { readonly argv: Command["argv"] },
): ServiceControl {
  if (process.service.kind !== "plain") return process.service;
  const { argv, isRedacted } = redactArguments(options.argv);
  return { kind: "plain", argv, ...mergeLaunch(process.service, options), ...(isRedacted && { isRedacted: true }) };
}

function mergeLaunch(
  found: ProcessLaunchContext,
  { workingDirectory, environment, files, match, outputFile }: LaunchOptions,
): ProcessLaunchContext {
  const { withheld, required, processName, hasTwin, umask, maxOpenFiles } = found;
  return {
    workingDirectory: workingDirectory ?? found.workingDirectory,
    environment: environment?.(found.environment ?? {}) ?? found.environment ?? {},
    withheld,
    required,
    files,
    match,
    processName,
    hasTwin,
    outputFile: outputFile ?? found.outputFile,
    umask,
    maxOpenFiles,
  };
}

export const redactedMarker = "[removed]";
/** A server whose option is removed cannot be started again, so a token is not taken for a secret here. */
const secretOptionWords = [...passwordWords, shortPasswordWord, ...redisPasswordSettings];
const secretOption = new RegExp(String.raw`^--?[\w.-]*(?:${secretOptionWords.join("|")})$`, "i");

/** Removes secrets from arguments, in both the `--name=value` and the `--name value` form. */
export function redactArguments(argv: Command["argv"]): {
  readonly argv: Command["argv"];
  readonly isRedacted: boolean;
} {
  const [program, ...words] = argv;
  const cleaned = words.map((arg, at) =>
    secretOption.test(argv[at] ?? "") && !arg.startsWith("--") ? redactedMarker : redactNamedSecrets(arg),
  );
  return { argv: [program, ...cleaned], isRedacted: cleaned.some((arg, at) => arg !== words[at]) };
}
