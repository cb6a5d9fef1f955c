import { randomUUID } from "node:crypto";
import { getNamedNode } from "../../../../contract/i18n/facts";
import type {
  AddressToHostMap,
  MemberChangeSinceDiscovery,
  ServiceLoginCredentials,
} from "../../../../contract/model/inventory";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { MemberSettings } from "../../../../contract/model/settings";
import { sendCoreRequest, resolveClusterId, failCommand, type CommandContext } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { followDiscovery, printDiscoveryRemarks } from "../discovery-output";
import { addTranslatedText } from "../output";

export const discoverCommand: CliCommandUsingBackend = {
  name: "discover",
  arguments: "<cluster>",
  options: ["add", "remove", "gone", "user", "host-for", "service-user", "client-cert", "client-key", "dry-run"],
  examples: ["discover orders --dry-run", "discover orders --add db-4 --remove db-1"],
  access: "read",
  promptsForSecrets: true,
  run: (context, [name = ""], options) => rediscoverCluster(context, name, options),
};

export function readServiceCredentialsFromOptions(options: ParsedCliOptions): ServiceLoginCredentials {
  const { "service-user": user = "", "client-cert": certFile = "", "client-key": keyFile = "" } = options;
  return { user, certFile, keyFile };
}

/**
 * Rediscovers a cluster's members. Returns exit code 1 if the discovery was incomplete, or 3 if no member was found.
 */
async function rediscoverCluster(context: CommandContext, name: string, options: ParsedCliOptions): Promise<number> {
  const { deps, translate } = context;
  const { add = [], user, "dry-run": isDryRun = false } = options;
  const service = readServiceCredentialsFromOptions(options);
  const discoveryId = randomUUID();
  const addressHosts = parseAddressHostPairs(context, options["host-for"] ?? []);
  const clusterId = await resolveClusterId(context, name);
  const saved = options.remove === undefined ? [] : await sendCoreRequest(context, "settings:read", { clusterId });
  const remove = listRemovedMembers(saved, options.remove ?? []);
  const events = followDiscovery(context, discoveryId);
  const reply = await sendCoreRequest(context, "discovery:again", {
    discoveryId,
    clusterId,
    logins: add.map((host) => ({ host, ...(user && { user }) })),
    addressHosts,
    ...(Object.values(service).some((value) => value !== "") && { service }),
  });
  const found = { ...reply, problems: reply.problems.filter((one) => !isAboutRetiredHost(one, saved, remove)) };
  await printDiscoveryRemarks(context, found, events, name);
  const hasChanges = remove.length > 0 || found.changes.some(({ kind }) => kind === "added" || kind === "updated");
  const unfenced = options.gone === true ? [] : remove.filter((member) => found.unfenced?.includes(member));
  if (isDryRun && unfenced.length > 0)
    deps.err(translate(createMessage("discover/remove-unfenced", { members: unfenced.join(", ") })));
  const removal = { remove: [...remove], ...(options.gone === true && { isGone: true as const }) };
  if (!isDryRun) await sendCoreRequest(context, "discovery:apply", { discoveryId, ...removal });
  const problems = found.problems.map((one) => addTranslatedText(context, one));
  context.data({ changes: found.changes, removed: remove, problems, isApplied: !isDryRun });
  for (const change of found.changes) printChange(context, change, remove.includes(change.member));
  const outcome = isDryRun ? "discover/dry-run" : hasChanges ? "discover/saved" : "discover/up-to-date";
  deps.out(translate(createMessage(outcome, { name })));
  if (found.changes.every(({ kind }) => kind === "not-found")) return 3;
  const isMissing = found.changes.some(({ kind, member }) => kind === "not-found" && !remove.includes(member));
  return found.problems.length > 0 || isMissing ? 1 : 0;
}

/** A name that is no member's, but a host's, stands for all members on that host. */
function listRemovedMembers(saved: readonly MemberSettings[], names: readonly string[]): readonly string[] {
  return names.flatMap((name) => {
    const onHost = saved.filter(({ node }) => node === name).map(({ member }) => member);
    return onHost.length === 0 || saved.some(({ member }) => member === name) ? [name] : onHost;
  });
}

/** A host that loses all its members is expected not to answer. */
function isAboutRetiredHost({ facts }: Message, saved: readonly MemberSettings[], removed: readonly string[]): boolean {
  const onHost = saved.filter(({ node }) => node === getNamedNode(facts));
  return onHost.length > 0 && onHost.every(({ member }) => removed.includes(member));
}

function printChange(
  { deps, translate }: CommandContext,
  { member, kind, settings }: MemberChangeSinceDiscovery,
  isRemoved: boolean,
): void {
  deps.out(translate(createMessage(`discover/change.${isRemoved ? "removed" : kind}`, { member })));
  for (const { name, before, after } of settings) deps.out(`  ${name}: ${before ?? ""} -> ${after ?? ""}`);
}

/**
 * Parses `--host-for ADDRESS=HOST` values into a map from address to SSH host. Fails the command if a value is
 * malformed.
 */
export function parseAddressHostPairs(context: CommandContext, values: readonly string[]): AddressToHostMap {
  const pairs = values.map((value) => {
    const [, address, host] = /^([^=\s]+)=([^=\s]+)$/.exec(value) ?? [];
    if (address !== undefined && host !== undefined) return [address, host] as const;
    return failCommand(context, createMessage("discover/host-for-invalid", { value }));
  });
  return Object.fromEntries(pairs);
}
