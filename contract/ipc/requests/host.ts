import { z } from "zod";
import { freeTextSchema } from "../../model/free-text";
import { assessmentSchema } from "../../model/assessment";
import { textEncodings } from "../../model/choices";
import { hostKeysSchema, suspendedPasswordLoginSchema } from "../../model/ssh/host-keys";
import {
  importColumnMappingSchema,
  importedHostSchema,
  importFormatSchema,
  importOutcomeSchema,
  importPreviewSchema,
} from "../../model/hosts";
import {
  addressToHostMapSchema,
  promptResponseSchema,
  clusterNameSchema,
  discoveredClusterSchema,
  discoverySchema,
  knownHostSchema,
  sshLoginUpdateSchema,
  loginSchema,
  nodeSchema,
  userPromptSchema,
  rediscoverySchema,
  serviceCredentialsSchema,
} from "../../model/inventory";
import { savedSecretsSchema, secretNameSchema } from "../../model/ssh/secrets";
import { clusterId, defineRequest, voidSchema } from "./define";

export const hostRequests = {
  "hosts:list": defineRequest(() => [voidSchema, z.array(knownHostSchema)]),
  /**
   * Previews an import of hosts from a file. The user picks the file in the system dialog, so the renderer cannot read
   * arbitrary files. Returns null if the dialog was cancelled.
   */
  "hosts:preview-import": defineRequest(() => [
    z
      .object({
        format: importFormatSchema.nullable(),
        /** For files without a byte order mark. The default is UTF-8. */
        encoding: z.enum(textEncodings).optional(),
        columns: z.array(importColumnMappingSchema).max(200).optional(),
        /** If true, the previously previewed file is read again and no file dialog is shown. */
        isSameFile: z.boolean().optional(),
        sheets: z.array(z.string().max(255)).max(200).optional(),
        /** Makes the dialog ask for a folder, because on Windows and Linux it cannot offer both. */
        isFolder: z.boolean().optional(),
      })
      .strict(),
    importPreviewSchema.nullable(),
  ]),
  /**
   * Imports the hosts of an earlier import preview. Only the preview's ID is sent, so the renderer cannot supply host
   * data.
   */
  "hosts:accept-import": defineRequest(() => [
    z.object({ importId: z.string().max(64) }).strict(),
    importOutcomeSchema,
  ]),
  /** Adds one imported host, or replaces the one of its name. */
  "hosts:save-imported": defineRequest(() => [importedHostSchema.strict(), voidSchema]),
  "discovery:start": defineRequest(() => [
    z
      .object({
        discoveryId: z.string().max(64),
        login: loginSchema.strict(),
        /** The name that the cluster is to get. It selects lines of the password file. */
        name: clusterNameSchema.optional(),
        service: serviceCredentialsSchema.strict().optional(),
        addressHosts: addressToHostMapSchema.optional(),
      })
      .strict(),
    discoverySchema,
  ]),
  /**
   * Runs discovery again for a saved cluster, starting from its hosts and any extra `logins`. The result is not saved.
   */
  "discovery:again": defineRequest(() => [
    z
      .object({
        discoveryId: z.string().max(64),
        clusterId: z.string().max(64),
        logins: z.array(loginSchema.strict()).max(200).optional(),
        service: serviceCredentialsSchema.strict().optional(),
        addressHosts: addressToHostMapSchema.optional(),
      })
      .strict(),
    rediscoverySchema,
  ]),
  /**
   * Saves the result of rediscovering a cluster (`discovery:again`). A server that was no longer found is deleted only
   * if `remove` lists it, and an old leader that is not fenced only with `isGone`. Fails while the cluster has a recovery in progress.
   */
  "discovery:apply": defineRequest(() => [
    z
      .object({
        discoveryId: z.string().max(64),
        remove: z.array(z.string().max(255)).max(10_000),
        isGone: z.literal(true).optional(),
      })
      .strict(),
    voidSchema,
  ]),
  /** Polls a discovered cluster once, without saving it, so that its topology can be shown. */
  "discovery:preview": defineRequest(() => [z.object({ cluster: discoveredClusterSchema }).strict(), assessmentSchema]),
  "discovery:keep": defineRequest(() => [
    z.object({ name: clusterNameSchema, cluster: discoveredClusterSchema }).strict(),
    clusterId,
  ]),
  "host-key:read": defineRequest(() => [z.object({ login: loginSchema.strict() }).strict(), hostKeysSchema]),
  /**
   * Replaces the stored SSH host key with the key that the host presents now. The user must confirm by typing the host
   * name, and the old and new fingerprints in the request must still match.
   */
  "host-key:replace": defineRequest(() => [
    z
      .object({
        login: loginSchema.strict(),
        typed: z.string().max(400),
        oldFingerprint: z.string().max(128),
        newFingerprint: z.string().max(128),
        reason: freeTextSchema.min(1).max(2000),
      })
      .strict(),
    hostKeysSchema,
  ]),
  "logins:read": defineRequest(() => [clusterId, z.array(nodeSchema)]),
  /** Changes the login of the listed hosts in every cluster that uses them. Refused while a recovery is running. */
  "logins:change": defineRequest(() => [
    z
      .object({
        clusterId: z.string().max(64),
        nodes: z.array(z.string().max(255)).min(1).max(10_000),
        change: sshLoginUpdateSchema.strict(),
      })
      .strict(),
    z.array(nodeSchema),
  ]),
  "logins:stopped": defineRequest(() => [voidSchema, z.array(suspendedPasswordLoginSchema)]),
  /**
   * Re-enables password and passphrase prompts, which are suspended after repeated failed logins. Sent only at the
   * user's request.
   */
  "logins:ask-again": defineRequest(() => [voidSchema, voidSchema]),
  "secrets:read": defineRequest(() => [voidSchema, savedSecretsSchema]),
  /** Deletes a saved secret. A null name deletes all saved secrets. */
  "secrets:forget": defineRequest(() => [z.object({ name: secretNameSchema.nullable() }).strict(), savedSecretsSchema]),
  "question:list": defineRequest(() => [voidSchema, z.array(userPromptSchema)]),
  "question:answer": defineRequest(() => [
    z.object({ questionId: z.string().max(64), answer: promptResponseSchema }).strict(),
    voidSchema,
  ]),
} as const;
