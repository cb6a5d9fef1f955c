import { z } from "zod";

const argvSchema = z.tuple([z.string()], z.string()).readonly();
const stringListSchema = z.array(z.string()).readonly();
const envVariableNameSchema = z.string().regex(/^[A-Za-z_]\w*$/);

const systemdUnitSchema = z.object({
  unit: z.string(),
  /** The account whose systemd user manager runs the unit. Absent for a system unit. */
  user: z.object({ account: z.string(), uid: z.number().int() }).optional(),
  /** The unit stays active after its process exits (`RemainAfterExit`), so `systemctl start` would do nothing. */
  remainsActive: z.literal(true).optional(),
  /** The unit in which the server was found, if it founded its cluster there. It is stopped too, but never started. */
  bootstrapUnit: z.string().optional(),
});
export type SystemdUnit = z.infer<typeof systemdUnitSchema>;

/** The context in which a process was started, recorded so that it can be restarted the same way. */
const launchShape = {
  /** Empty if the working directory could not be read. */
  workingDirectory: z.string(),
  /** The server's environment variables, excluding secrets. Absent in settings stored by earlier releases. */
  environment: z.record(envVariableNameSchema, z.string()).optional(),
  /**
   * The names of the server's environment variables whose values Evenkeel does not store, such as secrets. When
   * Evenkeel stops the server, it saves those values on the server's host for the next start.
   */
  withheld: z.array(envVariableNameSchema).readonly().optional(),
  /**
   * The names of the environment variables that the server needs in order to start, but whose values Evenkeel does not
   * store (a subset of `withheld`).
   */
  required: z.array(envVariableNameSchema).readonly().optional(),
  /**
   * Set if a secret was redacted from the recorded command line. That command line is then incomplete and cannot be
   * used to start the process.
   */
  isRedacted: z.literal(true).optional(),
  /**
   * Files that the server needs in order to restart. Evenkeel checks that they are readable before stopping the
   * process.
   */
  files: stringListSchema.optional(),
  /** Fragments of the command line that identify the process. */
  match: stringListSchema.optional(),
  /** The process name, as in /proc/PID/comm. */
  processName: z.string().optional(),
  /**
   * Set if another process of the same program was running on the host at discovery, so that the program name alone
   * does not identify this server.
   */
  hasTwin: z.literal(true).optional(),
  outputFile: z.string().optional(),
  umask: z.string().optional(),
  maxOpenFiles: z.number().int().optional(),
};
export const processLaunchContextSchema = z.object(launchShape);
export type ProcessLaunchContext = z.infer<typeof processLaunchContextSchema>;

const containerSchema = z.object({
  /** The container runtime. `other` means that it is neither Docker nor Podman, or that it could not be queried. */
  runtime: z.enum(["docker", "podman", "other"]),
  id: z.string(),
  name: z.string(),
  image: z.string(),
  /** The account that runs the container runtime's commands; empty for the SSH login user. */
  runAs: z.string(),
  /** The UID of the user who owns the container, if the runtime is rootless. */
  ownerUid: z.number().int().optional(),
  /** `uid:gid` of the server inside the container. */
  user: z.string(),
  /** The systemd unit that runs the container. */
  unit: systemdUnitSchema.optional(),
  restartPolicy: z.string(),
  /** Whether the restart policy of the existing container can be changed. Podman before 5.1 cannot change it. */
  canUpdatePolicy: z.boolean(),
  isRemovedOnStop: z.boolean(),
  composeProject: z.string(),
  mounts: z.array(z.object({ source: z.string(), destination: z.string(), isWritable: z.boolean() })).readonly(),
  /**
   * Text fragments from the container's /proc/PID/mountinfo. They identify the same container after it has been
   * recreated with a new ID.
   */
  mountMarks: stringListSchema,
  networkMode: z.string(),
  /** The container's IP address; empty if it uses the host network. */
  address: z.string(),
  ports: z.array(z.object({ port: z.number(), host: z.string(), hostPort: z.number() })).readonly(),
});
export type Container = z.infer<typeof containerSchema>;

const externalManagerSchema = z.enum(["Kubernetes", "Pacemaker", "Ambari", "Cloudera Manager", "Docker Swarm"]);
export type ExternalOrchestrator = z.infer<typeof externalManagerSchema>;

const directControlSchema = z.discriminatedUnion("kind", [
  systemdUnitSchema.extend({ kind: z.literal("systemd") }),
  z.object({ kind: z.literal("supervisor"), program: z.string() }),
  z.object({ kind: z.literal("runit"), directory: z.string() }),
  // No service manager: the process is started with its own arguments and stopped by a signal.
  z.object({ kind: z.literal("plain"), argv: argvSchema, ...launchShape }),
  // The process is controlled by the vendor's start and stop scripts. If `stop` is null, the process is stopped by a
  // signal.
  z.object({
    kind: z.literal("script"),
    start: argvSchema,
    stop: argvSchema.nullable(),
    foreground: z.literal(true).optional(),
    ...launchShape,
  }),
  z.object({ kind: z.literal("container"), container: containerSchema }),
]);
/**
 * A method of starting and stopping a process that Evenkeel can detect and use itself: a service manager, a script, a
 * container or a plain command.
 */
export type DetectedStartStopMethod = z.infer<typeof directControlSchema>;

const managedControlSchema = z.object({
  kind: z.literal("managed"),
  manager: externalManagerSchema,
  found: directControlSchema,
});

export const serviceControlSchema = z.union([
  directControlSchema,
  managedControlSchema,
  // The process is stopped and started with commands that the operator entered. The `found` field keeps the
  // automatically detected method, which is still needed to locate the process, its container and its logs.
  z.object({
    kind: z.literal("commands"),
    stop: z.string(),
    start: z.string(),
    /** The account that runs the commands; empty for the default account. */
    runAs: z.string(),
    found: z.union([directControlSchema, managedControlSchema]).nullable(),
  }),
]);
/** How a member's process is stopped and started on its host. */
export type ServiceControl = z.infer<typeof serviceControlSchema>;
