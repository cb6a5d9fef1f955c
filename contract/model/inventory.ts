import { z } from "zod";
import { allowedSchema } from "./automatic";
import { findingCodeSchema } from "./health";
import { visible } from "../logic/visible";
import { sentenceSchema } from "../i18n/message";

/** A name is drawn in many places and may come from a host: what it holds of invisible characters is shown by number from the start. */
const nameSchema = z.string().overwrite(visible);
export const clusterNameSchema = nameSchema.min(1).max(80);

export const transports = ["auto", "built-in", "system"] as const;
export const transportSchema = z.enum(transports);
export type Transport = z.infer<typeof transportSchema>;

/** How to log in to a host, as a person gives it; what is left out comes from ssh_config and its defaults. */
export const loginSchema = z.object({
  /** An ssh_config alias, a host name or an address. */
  host: z.string().min(1).max(255),
  user: z.string().min(1).max(64).optional(),
  port: z.number().int().min(1).max(65535).optional(),
  identityFile: z.string().min(1).max(4096).optional(),
  /** `auto`, also when left out: the built-in client, or the system's `ssh` where the host's config asks for what only that can do. */
  transport: transportSchema.optional(),
  /** Hosts to go through, written as for ProxyJump: `ops@bastion:2222,inner`. */
  jump: z.string().min(1).max(1024).optional(),
});
export type Login = z.infer<typeof loginSchema>;

/** What a person sets anew of a kept host's login: null goes back to ssh_config and its defaults, what is left out stays. */
export const loginChangeSchema = z.object({
  user: loginSchema.shape.user.unwrap().nullable().optional(),
  port: loginSchema.shape.port.unwrap().nullable().optional(),
  transport: transportSchema.optional(),
});
export type LoginChange = z.infer<typeof loginChangeSchema>;

/** What a person gives to be let in by the services of a cluster that is looked for. A file is one of the desktop, or of the host behind `host:`. */
export const serviceAccessSchema = z.object({
  user: z.string().max(255),
  certFile: z.string().max(4096),
  keyFile: z.string().max(4096),
});
export type ServiceAccess = z.infer<typeof serviceAccessSchema>;

export const settingValueSchema = z.union([z.string(), z.number(), z.boolean()]);
export type SettingValue = z.infer<typeof settingValueSchema>;

/** One process of an engine on one node. */
export const memberSchema = z.object({
  member: nameSchema,
  node: nameSchema,
  settings: z.record(z.string(), settingValueSchema),
  /** Of the settings that a person changed, what had been found; null for nothing. */
  found: z.record(z.string(), settingValueSchema.nullable()).optional(),
});
export type Member = z.infer<typeof memberSchema>;

export const nodeSchema = z.object({
  node: nameSchema,
  login: loginSchema,
  /** Addresses that members report for this host and that the operator assigned to it. */
  addresses: z.array(z.string()).optional(),
});
export type Node = z.infer<typeof nodeSchema>;

/** What a cluster is for; production is marked so that nobody mistakes it. */
export const environments = ["production", "staging", "development"] as const;
export const environmentSchema = z.enum(environments);
export type Environment = z.infer<typeof environmentSchema>;

export const clusterSchema = z.object({
  clusterId: z.string(),
  name: clusterNameSchema,
  engine: z.string(),
  nodes: z.array(nodeSchema).min(1),
  members: z.array(memberSchema).min(1),
  addedAt: z.number(),
  /** Left out until a person says it. */
  environment: environmentSchema.optional(),
  /** Which recoveries may start by themselves; left out: none. */
  automatic: allowedSchema.optional(),
});
export type Cluster = z.infer<typeof clusterSchema>;

/** A host offered for picking, from the user's ssh_config or an imported file. */
export const knownHostSchema = z.object({
  alias: z.string(),
  hostName: z.string(),
  user: z.string().nullable(),
  port: z.number(),
  /** Why ssh_config gives it no login; the rest is then what was written. */
  problem: sentenceSchema.optional(),
});
export type KnownHost = z.infer<typeof knownHostSchema>;

export const discoveryProgressSchema = z.object({ discoveryId: z.string(), line: sentenceSchema });
export type DiscoveryProgress = z.infer<typeof discoveryProgressSchema>;

/** A cluster seen from a seed host, not yet kept. `problems` name the hosts it mentions that could not be read. */
export const discoveredClusterSchema = z.object({
  engine: z.string(),
  suggestedName: nameSchema,
  nodes: z.array(nodeSchema),
  members: z.array(memberSchema),
  problems: z.array(sentenceSchema),
});
export type DiscoveredCluster = z.infer<typeof discoveredClusterSchema>;

/** An address that a member reports, at which SSH failed, and that no known host has. */
export const unresolvedAddressSchema = z.object({ address: z.string(), reportedBy: z.string() });
export type UnresolvedAddress = z.infer<typeof unresolvedAddressSchema>;

/** The operator's answers: by reported address, the SSH host that has it. */
export const addressHostsSchema = z.record(z.string().min(1).max(255), loginSchema.shape.host);
export type AddressHosts = z.infer<typeof addressHostsSchema>;

export const discoverySchema = z.object({
  discoveryId: z.string(),
  clusters: z.array(discoveredClusterSchema),
  problems: z.array(sentenceSchema),
  /** What a person should see of it though nothing is wrong: the certificates that were seen for the first time. */
  notes: z.array(sentenceSchema),
  /** Every host that discovery tried to log in to. */
  tried: z.array(z.object({ node: z.string(), isReached: z.boolean() })),
  unresolved: z.array(unresolvedAddressSchema),
  /** If no cluster was found: what was looked for, and what runs on the host. */
  survey: z.array(sentenceSchema),
});
export type Discovery = z.infer<typeof discoverySchema>;

/** What discovering a saved cluster again would do to one member. A member that is `not-found` stays unless the operator removes it. */
export const memberChangeSchema = z.object({
  member: z.string(),
  kind: z.enum(["added", "updated", "unchanged", "not-found"]),
  settings: z.array(z.object({ name: z.string(), before: z.string().nullable(), after: z.string().nullable() })),
});
export type MemberChange = z.infer<typeof memberChangeSchema>;

export const rediscoverySchema = discoverySchema
  .omit({ clusters: true })
  .extend({ changes: z.array(memberChangeSchema) });
export type Rediscovery = z.infer<typeof rediscoverySchema>;

/** Something only the person at the desktop can answer, raised while a connection is being made. */
export const questionSchema = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("host-key-unknown"),
    questionId: z.string(),
    node: z.string(),
    address: z.string(),
    keyType: z.string(),
    fingerprint: z.string(),
  }),
  z.object({
    kind: z.literal("passphrase"),
    questionId: z.string(),
    node: z.string(),
    identityFile: z.string(),
    attempt: z.number(),
  }),
  z.object({
    kind: z.literal("password"),
    questionId: z.string(),
    node: z.string(),
    user: z.string(),
    attempt: z.number(),
    /** What the server says before a login, made inert; left out when it says nothing. */
    banner: z.string().optional(),
  }),
  z.object({
    kind: z.literal("sudo-password"),
    questionId: z.string(),
    node: z.string(),
    user: z.string(),
    attempt: z.number(),
  }),
  z.object({
    kind: z.literal("prompts"),
    questionId: z.string(),
    node: z.string(),
    title: z.string(),
    instruction: z.string(),
    prompts: z.array(z.object({ text: z.string(), echo: z.boolean() })),
    banner: z.string().optional(),
  }),
  z.object({
    kind: z.literal("engine-password"),
    questionId: z.string(),
    node: z.string(),
    engine: z.string(),
    user: z.string(),
    /** Where on the host it listens: `127.0.0.1:5432`, or the path of a socket. */
    target: z.string(),
    attempt: z.number(),
  }),
]);
export type Question = z.infer<typeof questionSchema>;

export const answerSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("accept") }),
  z.object({ kind: z.literal("refuse") }),
  z.object({
    kind: z.literal("secret"),
    secret: z.string().max(4096),
    /** In the key storage of the operating system, beyond this session. */
    keep: z.boolean(),
    /** Of a login's password: it is the account's on every host. */
    forAllHosts: z.boolean().optional(),
  }),
  z.object({ kind: z.literal("replies"), replies: z.array(z.string().max(4096)) }),
]);
export type Answer = z.infer<typeof answerSchema>;

/** What a view must know of an engine to draw it; everything else it shows comes with the assessment. */
export const engineDescriptionSchema = z.object({
  engine: z.string(),
  /** Message codes: `<engine>/title`, `<engine>/word.member`. */
  findings: z.array(findingCodeSchema),
  recoveries: z.array(z.string()),
  /** The findings that mean "the engine reports a member that Evenkeel does not monitor". */
  unmonitoredFindings: z.array(findingCodeSchema).optional(),
});
export type EngineDescription = z.infer<typeof engineDescriptionSchema>;
