import type { Assessment } from "../../../../contract/model/assessment";
import { listBlockersForChosenOptions, listRecoveryOptionErrors } from "../../../../contract/logic/recovery-options";
import { listRestartedMembers } from "../../../../contract/logic/rolling-progress";
import type { Plan, RecoveryActionAvailability, RecoveryOptionValues } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { chooseFailover, findOpenTarget, listFailovers } from "../../../../contract/logic/failover-choice";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import {
  approvalOptions,
  approveAndRunPlan,
  checkApprovalOptions,
  printPlanRefusalReasons,
  requireWritableJournal,
} from "../approve-plan";
import { fetchFreshAssessment, failCommand, rejectInvalidValue, UsageError, type CommandContext } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { checkSuggestions, formatRecoverCommand } from "../next-steps";
import { printTable, addTranslatedText } from "../output";
import { findClusterRecoveryBlockers } from "../read-runs";
import { stripEnginePrefix } from "../run-text";
import { suggestCorrections } from "../suggest";
import { planAndPatch } from "./patch-commands";

type Shortcut = "failover" | "switchover";

/** Goes by traits, because Redis, HDFS and YARN call a planned switchover "failover". */
export function findFailoverOrSwitchover(
  recoveries: Assessment["recoveries"],
  shortcut: Shortcut,
  findings: Assessment["findings"] = [],
): RecoveryActionAvailability | undefined {
  if (shortcut === "failover") return chooseFailover({ findings, recoveries });
  return recoveries.find((offer) => hasRecoveryTrait(offer, "switchover", "demotion") && offer.risk !== "R3");
}

/** After the refusal of a failover, names another that could run, as when the peers have not confirmed a host's loss. */
function listOtherFailovers({ name, recoveries }: Assessment, refused: RecoveryActionAvailability): readonly Message[] {
  if (!hasRecoveryTrait(refused, "failover") || findOpenTarget(refused) !== undefined) return [];
  return listFailovers(recoveries).flatMap((offer) => {
    const target = findOpenTarget(offer);
    if (target === undefined || offer.answers.length === 0) return [];
    const command = formatRecoverCommand(name, { action: offer.action, target });
    return createMessage(offer.risk === "R3" ? "recovery/next.force" : "cli/next.repair", { command });
  });
}

/**
 * Picks the target server of a recovery if the operator named none, or returns the reasons why no target is available.
 * With several possible targets, it picks the best one only if `canChooseBest` is set and all would replace the same
 * leader. Otherwise it throws UsageError.
 */
export function chooseRecoveryTarget(
  offer: RecoveryActionAvailability,
  canChooseBest: boolean,
): string | readonly Message[] {
  if (offer.objections.length > 0) return offer.objections;
  const possible = offer.targets.filter(({ objections }) => objections.length === 0);
  const best = possible.find(({ notSuggested = [] }) => notSuggested.length === 0) ?? possible[0];
  if (best === undefined)
    return offer.targets.length === 0
      ? [createMessage("recovery/nobody-to-act-on")]
      : offer.targets.flatMap(({ objections }) => objections);
  if (possible.length === 1 || (canChooseBest && possible.every(({ relieves }) => relieves === best.relieves)))
    return best.target;
  throw new UsageError([
    createMessage("cli/needs-target", { targets: possible.map(({ target }) => target).join(", ") }),
  ]);
}

async function recover(
  context: CommandContext,
  [cluster = "", target]: readonly (string | undefined)[],
  options: ParsedCliOptions,
  findOffer: (assessment: Assessment) => RecoveryActionAvailability,
  isShortcut: boolean,
): Promise<number> {
  checkApprovalOptions(options);
  await requireWritableJournal(context);
  const polled = await fetchFreshAssessment(context, cluster);
  // `status` passes over a candidate whose trial plan is refused, and so must a failover that is given no target.
  const choosesSuccessor = isShortcut && target === undefined && hasRecoveryTrait(findOffer(polled), "failover");
  const assessment = choosesSuccessor ? await checkSuggestions(context, polled) : polled;
  const offer = findOffer(assessment);
  const skipsPrompt = options.yes === true || options.confirm !== undefined;
  // Nothing runs on a target that nobody has seen. A plan that may lose data always needs the prompt or its fingerprint.
  const isTargetReviewed = !skipsPrompt || options.fingerprint !== undefined || offer.risk === "R3";
  const values = parseRecoveryOptions(offer, options.option ?? []);
  const chosen =
    (target === undefined ? undefined : resolveTargetId(offer, target)) ??
    chooseRecoveryTarget(
      { ...offer, objections: [...listBlockersForChosenOptions(offer, values)] },
      isShortcut && isTargetReviewed,
    );
  const others = listOtherFailovers(assessment, offer);
  if (typeof chosen !== "string") return printPlanRefusalReasons(context, [...chosen, ...others]);
  const { clusterId, name } = assessment;
  const planRequest = {
    ...{ clusterId, action: offer.action, target: chosen },
    ...(options.option !== undefined && { options: values }),
  };
  const reply = await context.core.handle("recovery:plan", planRequest);
  if (reply.ok && reply.value.state === "refused")
    return printPlanRefusalReasons(context, [...reply.value.objections, ...listValidChoices(offer, chosen), ...others]);
  if (reply.ok && reply.value.state === "planned" && (options.command ?? "").trim() !== "")
    return patchRestartedHosts(context, assessment, reply.value.plan, options);
  const review = createMessage("recovery/next.review", { command: formatRecoverCommand(name, planRequest) });
  return approveAndRunPlan(context, name, reply, options, hasRecoveryTrait(offer, "failover") ? [review] : []);
}

/** A restart with a command is a patch of its servers' hosts, one at a time. */
async function patchRestartedHosts(
  context: CommandContext,
  { members }: Assessment,
  restart: Plan,
  options: ParsedCliOptions,
): Promise<number> {
  const restarted = listRestartedMembers(restart);
  const hosts = members.flatMap(({ member, node }) => (restarted.includes(member) ? node : []));
  if (hosts.length === 0) return printPlanRefusalReasons(context, [createMessage("recovery/no-place-for-command")]);
  return planAndPatch(context, [...new Set(hosts)], { ...options, parallel: "1" });
}

function listValidChoices(offer: RecoveryActionAvailability, chosen: string): readonly Message[] {
  const targets = offer.targets.map((one) => one.target);
  if (targets.length > 0 && !targets.includes(chosen))
    return [createMessage("cli/targets", { targets: targets.join(", ") })];
  if (offer.textOptions === undefined) return [];
  const names = [...(offer.options ?? []).map((one) => one.name), ...offer.textOptions].join(", ");
  return [createMessage("cli/recovery-options", { names })];
}

/** Lets the operator name a target by its ID, such as a Flink job's. */
function resolveTargetId({ targets }: RecoveryActionAvailability, given: string): string {
  return targets.find(({ objectId }) => objectId === given)?.target ?? given;
}

/** Parses the values of `--option NAME=VALUE`. Throws UsageError if the recovery does not accept them. */
export function parseRecoveryOptions(
  { options = [], textOptions = [] }: RecoveryActionAvailability,
  pairs: readonly string[],
): RecoveryOptionValues {
  const values = Object.fromEntries(
    pairs.map((given) => {
      const [, name, text] = /^([^=]+)=(.*)$/s.exec(given) ?? [];
      if (name === undefined || text === undefined)
        throw new UsageError([createMessage("cli/option-needs-name", { given })]);
      return [name, !textOptions.includes(name) && /^\d+$/.test(text) ? Number(text) : text];
    }),
  );
  const errors = listRecoveryOptionErrors(options, values, textOptions);
  if (errors.length > 0) throw new UsageError(errors);
  return values;
}

function defineShortcutCommand(name: Shortcut, examples: readonly string[]): CliCommandUsingBackend {
  return {
    name,
    arguments: "<cluster> [target]",
    options: approvalOptions,
    examples,
    access: "recover",
    promptsForSecrets: true,
    run: (context, args, options) => {
      const findOffer = (assessment: Assessment): RecoveryActionAvailability =>
        findFailoverOrSwitchover(assessment.recoveries, name, assessment.findings) ??
        failCommand(context, createMessage("cli/no-shortcut", { shortcut: name, cluster: assessment.name }));
      return recover(context, args, options, findOffer, true);
    },
  };
}

export const failoverCommand = defineShortcutCommand("failover", [
  'failover orders db-2 --reason "db-1 lost its disk"',
  "failover orders --dry-run",
]);
export const switchoverCommand = defineShortcutCommand("switchover", ["switchover orders db-2"]);

export const recoverCommand: CliCommandUsingBackend = {
  name: "recover",
  arguments: "<cluster> <action> [target]",
  options: [...approvalOptions, "command", "option"],
  examples: [
    "recover orders rejoin-as-standby db-1",
    "recover orders restart-server db-3 --dry-run",
    "recover orders restart-server db-3 --fingerprint FINGERPRINT",
    "recover streams restart-job billing --option jar=billing.jar --option parallelism=4",
  ],
  access: "recover",
  promptsForSecrets: true,
  run: (context, [cluster, action = "", target], options) => {
    const findOffer = ({ recoveries, name }: Assessment): RecoveryActionAvailability => {
      const offer = recoveries.find((one) => one.action === action || stripEnginePrefix(one.action) === action);
      if (offer !== undefined) return offer;
      const names = recoveries.map((one) => stripEnginePrefix(one.action));
      const [hint] = suggestCorrections(action, names);
      if (hint === undefined && names.length > 0) return rejectInvalidValue("ACTION", action, names);
      throw new UsageError([createMessage("cli/unknown-action", { action, cluster: name }), ...(hint ? [hint] : [])]);
    };
    return recover(context, [cluster, target], options, findOffer, false);
  },
};

export const actionsCommand: CliCommandUsingBackend = {
  name: "actions",
  arguments: "[cluster]",
  assumesOnlyCluster: true,
  options: [],
  examples: ["actions orders"],
  access: "plan",
  promptsForSecrets: true,
  run: async (context, [cluster = ""]) => {
    const { deps, translate } = context;
    const { clusterId, name, recoveries } = await checkSuggestions(
      context,
      await fetchFreshAssessment(context, cluster),
    );
    const blockers = await findClusterRecoveryBlockers(context, clusterId);
    const rows = (await addHostBlockers(context, clusterId, recoveries.flatMap(listTargets))).map((row) => ({
      ...row,
      name: stripEnginePrefix(row.action),
      title: translate({ code: row.action, facts: {} }),
      isAvailable: row.blockers.length === 0 && blockers.length === 0,
      blockers: row.blockers.map((one) => addTranslatedText(context, one)),
    }));
    context.data({ cluster: name, blockers: blockers.map((one) => addTranslatedText(context, one)), actions: rows });
    const heading = (last: "what" | "why-not"): readonly string[] =>
      (["action", "target", "risk", last] as const).map((column) => translate(createMessage(`cli/column.${column}`)));
    const describeRisk = ({ risk }: ActionRow): string => translate(createMessage(`cli/risk.${risk}`));
    const open = rows.filter((row) => row.blockers.length === 0);
    const closed = rows.filter((row) => row.blockers.length > 0);
    for (const blocker of blockers) deps.out(translate(blocker));
    deps.out(
      translate(
        createMessage(
          open.length === 0 ? "cli/actions.none" : blockers.length > 0 ? "cli/actions.later" : "cli/actions.now",
        ),
      ),
    );
    if (open.length > 0)
      printTable(context, [
        heading("what"),
        ...open.map((row) => [row.name, row.target ?? "-", describeRisk(row), row.title]),
      ]);
    if (closed.length === 0) return 0;
    deps.out("");
    deps.out(translate(createMessage("cli/actions.not-now")));
    const reasons = closed.map((row) => [
      row.name,
      row.target ?? "-",
      describeRisk(row),
      row.blockers.map(({ text }) => text.split("\n")[0]).join(" "),
    ]);
    printTable(context, [heading("why-not"), ...reasons]);
    // A table cell holds one line, so the sudoers lines follow the table.
    const texts = new Set(closed.flatMap((row) => row.blockers.map(({ text }) => text)));
    for (const text of texts) if (text.includes("\n")) deps.out(`\n${text}`);
    return 0;
  },
};

interface ActionRow extends Pick<RecoveryActionAvailability, "action" | "risk"> {
  /** The target of the recovery action; null if the action is blocked for all targets. */
  readonly target: string | null;
  readonly blockers: readonly Message[];
}

/**
 * Adds the blockers that only the hosts can report, such as a missing sudo rule, by rehearsing the plans. The rehearsal
 * is refused while a recovery is under way, which the command reports as a blocker of the whole cluster.
 */
async function addHostBlockers(
  { core }: CommandContext,
  clusterId: string,
  rows: readonly ActionRow[],
): Promise<readonly ActionRow[]> {
  if (rows.every(({ blockers }) => blockers.length > 0)) return rows;
  const reply = await core.handle("preflight:run", { clusterId, skipsOutages: true });
  if (!reply.ok && reply.sentence.code === "discover/preflight.recovering") return rows;
  return rows.map((row) => {
    if (row.blockers.length > 0) return row;
    if (!reply.ok) return { ...row, blockers: [reply.sentence] };
    const check = reply.value.recoveries
      .find(({ action }) => action === row.action)
      ?.checks.find(({ target, scenario }) => target === row.target && scenario === null);
    return { ...row, blockers: check?.blockers.filter(({ code }) => code.startsWith("control/")) ?? [] };
  });
}

function listTargets({ action, risk, targets, objections }: RecoveryActionAvailability): readonly ActionRow[] {
  if (objections.length === 0 && targets.length > 0)
    return targets.map((one) => ({
      action,
      risk,
      target: one.target,
      blockers: one.objections.length > 0 ? one.objections : (one.notSuggested ?? []),
    }));
  const blockers = objections.length > 0 ? objections : [createMessage("recovery/nobody-to-act-on")];
  return [{ action, risk, target: null, blockers }];
}
