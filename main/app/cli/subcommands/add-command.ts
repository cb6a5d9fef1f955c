import { randomUUID } from "node:crypto";
import { chooseUnusedName } from "../../../../contract/model/discovery-remarks";
import type { DiscoveredCluster, Discovery, Login } from "../../../../contract/model/inventory";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { sendCoreRequest, failCommand, joinSentences, UsageError, type CommandContext } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { failWithCause, followDiscovery, printDiscoveryRemarks } from "../discovery-output";
import { parsePort, parseTransport } from "../login-options";
import { addTranslatedText } from "../output";
import { declineStartCheck, offerStartCheck } from "../start-check";
import { suggestCorrections } from "../suggest";
import { parseAddressHostPairs, readServiceCredentialsFromOptions } from "./discover-command";
import { printPreflightSummary } from "./doctor-command";
import { formatShapesSwitch } from "./shapes-commands";

export const addHostCliCommand: CliCommandUsingBackend = {
  name: "add",
  arguments: "<host>",
  options: [
    ...(["name", "user", "port", "transport", "relay", "no-relay"] as const),
    ...(["host-for", "service-user", "client-cert", "client-key"] as const),
    ...(["start-check", "no-start-check", "yes"] as const),
  ],
  examples: [
    "add db-1 --name orders",
    "add db-1 --yes",
    "add 192.0.2.11 --user ops --port 2222 --accept-host-key SHA256:FINGERPRINT",
  ],
  access: "read",
  createsDirectory: true,
  promptsForSecrets: true,
  run: (context, [host = ""], options) => addClusters(context, host, options),
};

interface AddedCluster {
  readonly clusterId: string;
  readonly name: string;
  readonly engine: string;
  readonly members: readonly string[];
}

async function addClusters(context: CommandContext, host: string, options: ParsedCliOptions): Promise<number> {
  const { deps, translate } = context;
  const { name } = options;
  if (options.yes && options["start-check"] === false)
    throw new UsageError([createMessage("cli/options-conflict", { one: "--yes", other: "--no-start-check" })]);
  const discoveryId = randomUUID();
  const request = {
    discoveryId,
    login: readLoginFromOptions(context, host, options),
    service: readServiceCredentialsFromOptions(options),
    addressHosts: parseAddressHostPairs(context, options["host-for"] ?? []),
    ...(name !== undefined && { name }),
  };
  const events = followDiscovery(context, discoveryId);
  const found = await sendCoreRequest(context, "discovery:start", request);
  if (found.clusters.length === 0) return explainNothingFound(context, host, found);

  const usedNames = (await sendCoreRequest(context, "fleet:read", undefined)).map((one) => one.name);
  const added = new Map<DiscoveredCluster, AddedCluster>();
  for (const cluster of selectClustersToSave(found.clusters, name)) {
    const isNamedByUser = name !== undefined && added.size === 0;
    const clusterName = isNamedByUser ? name : chooseUnusedName(name ?? cluster.suggestedName, usedNames);
    const saved = await saveCluster(context, cluster, clusterName);
    if (options["start-check"] === false) await declineStartCheck(context, saved.clusterId);
    added.set(cluster, saved);
    usedNames.push(clusterName);
  }
  const known = found.clusters.filter((cluster) => !added.has(cluster));
  for (const { savedAs = "", engine } of known)
    deps.out(translate(createMessage("cli/add.already-saved", { name: savedAs, engine: `${engine}/title` })));
  context.data({
    clusters: [...added.values()],
    alreadySaved: known.map(({ savedAs, engine }) => ({ name: savedAs, engine })),
    problems: found.problems.map((one) => addTranslatedText(context, one)),
    notes: found.notes.map((one) => addTranslatedText(context, one)),
  });

  const incomplete = found.clusters
    .filter(({ problems }) => problems.length > 0)
    .flatMap((cluster) => added.get(cluster)?.name ?? cluster.savedAs ?? []);
  await printDiscoveryRemarks(context, found, events, incomplete[0]);
  if (found.problems.length > 0) {
    // It is not known which recoveries would work until the missing servers have been read.
    for (const step of listStepsToComplete(incomplete)) deps.out(translate(step));
    return 1;
  }
  for (const { clusterId } of added.values()) {
    await printBlindSpots(context, clusterId);
    await printPreflightSummary(context, clusterId);
  }
  if (events.wasPasswordAsked) deps.err(translate(createMessage("cli/add.password-not-saved")));
  const approval = options["start-check"] ? { ...options, yes: true as const } : options;
  const outcomes = [];
  for (const cluster of added.values()) outcomes.push(await offerStartCheck(context, cluster, approval));
  return outcomes.includes(false) ? 1 : 0;
}

/** Like the preflight summary, it goes to standard error and leaves the exit code alone. */
async function printBlindSpots({ core, deps, translate }: CommandContext, clusterId: string): Promise<void> {
  const reply = await core.handle("preflight:blind-spots", { clusterId });
  if (!reply.ok) return deps.err(translate(reply.sentence));
  for (const { problem, remedy } of reply.value) deps.err(joinSentences(translate(problem), translate(remedy)));
}

function readLoginFromOptions(context: CommandContext, host: string, options: ParsedCliOptions): Login {
  const { user, port, relay } = options;
  const transport = parseTransport(context, options.transport ?? "auto");
  return {
    host,
    ...(user && { user }),
    ...(port && { port: parsePort(context, port) }),
    ...(transport !== "auto" && { transport }),
    ...(relay !== undefined && { relay }),
  };
}

/** Saved clusters are left out, unless all are saved and a new name asks for a second entry. */
function selectClustersToSave(found: readonly DiscoveredCluster[], name?: string): readonly DiscoveredCluster[] {
  const unsaved = found.filter(({ savedAs }) => savedAs === undefined);
  const isNewName = name !== undefined && found.every(({ savedAs }) => savedAs !== name);
  return unsaved.length === 0 && isNewName ? found : unsaved;
}

async function saveCluster(context: CommandContext, cluster: DiscoveredCluster, name: string): Promise<AddedCluster> {
  const { clusterId } = await sendCoreRequest(context, "discovery:keep", { name, cluster });
  const { engine } = cluster;
  const members = cluster.members.map(({ member }) => member);
  const facts = { name, engine: `${engine}/title`, members: members.join(", ") };
  context.deps.out(context.translate(createMessage("cli/added", facts)));
  const saved = (await sendCoreRequest(context, "fleet:read", undefined)).find((one) => one.clusterId === clusterId);
  if (saved?.shapes === "on") context.deps.out(formatShapesSwitch(context, saved));
  return { clusterId, name, engine, members };
}

function listStepsToComplete(incompleteNames: readonly string[]): readonly Message[] {
  if (incompleteNames.length === 0) return [createMessage("cli/add.other-server-left-out")];
  return incompleteNames.map((name) => createMessage("cli/added-in-part", { name }));
}

async function explainNothingFound(context: CommandContext, host: string, found: Discovery): Promise<never> {
  const [cause] = found.problems;
  if (cause === undefined) {
    // What does run there shows at once whether this is the wrong host.
    for (const line of found.survey.filter(({ code }) => code !== "discover/looked-for"))
      context.deps.err(context.translate(line));
    return failCommand(context, createMessage("discover/nothing", { node: host }));
  }
  if (cause.code !== "ssh/unresolvable") return failWithCause(context, cause);
  const aliases = (await sendCoreRequest(context, "hosts:list", undefined)).map(({ alias }) => alias);
  return failWithCause(context, cause, aliases.includes(host) ? [] : suggestCorrections(host, aliases));
}
