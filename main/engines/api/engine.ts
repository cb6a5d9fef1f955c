import { declareRepairedSettings } from "../../../contract/logic/setting-change";
import type { FindingCode } from "../../../contract/model/health";
import type { Catalogue, Language } from "../../../contract/i18n/message";
import type { RecoveryTrait, TraitTable } from "../../../contract/model/traits";
import type { Probes } from "../../remote/probe/probe";
import { customStopStartCommandSettings } from "../shared/control/service-control";
import { commonTotals } from "../shared/load/totals";
import { declareVersionFindings, addVersionChecksToRecovery } from "../shared/versions";
import { dataDifferenceFindings, heedDataDifferences } from "../shared/verify/known-differences";
import type { EngineComparison } from "../shared/verify/api";
import { evaluateSettingCondition, isSettingCondition } from "../shared/settings/conditions";
import {
  collectConsequences,
  collectInvestigations,
  collectTraits,
  appendFindings,
  listRules,
  type FindingTable,
  type HealthRule,
} from "./findings";
import type { InvestigationTable } from "./investigation";
import { evaluateSessionCondition, isSessionCondition } from "../shared/sessions/plan";
import type { SettingFields } from "./member";
import type { EngineBackups } from "./backups";
import type { ConsequenceTable } from "./consequences";
import type { EngineDiscovery } from "./discovery";
import type { EngineActivity } from "./parts/activity";
import type { EngineClients } from "./parts/clients";
import type { EngineHealth } from "./parts/health";
import type { EngineJobs } from "./parts/jobs";
import type { EngineModel } from "./parts/model";
import type { EnginePlatform } from "./parts/platform";
import type { EngineReading } from "./parts/reading";
import type { EngineRecovery } from "./parts/recovery";
import type { EngineViews } from "./parts/views";
import { enforceSafetyRules, enforceTakeoverRule, addVerifiedTolerances } from "../shared/safety/enforce";
import { addStartCheckPasses } from "../shared/start/peer-check/pass";
import { declareTakeoverFindings } from "../shared/safety/takeover-findings";
import { rankTakeoverGroups } from "../shared/safety/candidate-ranking";
import { heedRefusedClients } from "../shared/prediction/refused-clients";

export {
  createProcessDirectoryProbe,
  findConfigurationManager,
  moveToProcessDirectory,
} from "../shared/control/configuration-manager";
export { applyCustomStopStartCommands } from "../shared/control/service-control";

/**
 * The interface that every engine implements. `F` is its settings, `P` the probes run on each member, and `S` the
 * cluster snapshot built from all readings. The code of each part is in the folder of the same name.
 */
export interface EngineDefinition<F extends SettingFields, P extends Probes, S> {
  readonly id: string;
  readonly settings: F;
  readonly messages: Readonly<Record<Language, Catalogue>>;
  /** What the engine's roles, metrics and tables mean. Create it with `declareTraits`. */
  readonly traits: TraitTable;

  /**
   * How to discover this engine's clusters. Null for an engine that is not a cluster type, such as the one that
   * monitors the hosts themselves.
   */
  readonly discovery: EngineDiscovery | null;
  readonly reading: EngineReading<F, P, S>;
  readonly model: EngineModel<S>;
  readonly views: EngineViews<S>;
  readonly health: EngineHealth<F, S>;
  readonly recovery: EngineRecovery<S>;

  // The other parts are optional capabilities.
  readonly clients?: EngineClients<F, S>;
  readonly activity?: EngineActivity<F, S>;
  readonly platform?: EnginePlatform<F, S>;
  readonly jobs?: EngineJobs<F, S>;
  /** Absent if Evenkeel reads no backups for the engine. */
  readonly backups?: EngineBackups<S>;
  /** What data verification and configuration drift need. No poll uses it. */
  readonly verify?: EngineComparison<S>;
}

/** An engine as the rest of Evenkeel sees it, with its findings arranged for those who read them. */
export interface Engine<F extends SettingFields, P extends Probes, S> extends Omit<
  EngineDefinition<F, P, S>,
  "health"
> {
  /** Includes the traits of the findings. */
  readonly traits: TraitTable;
  readonly health: Omit<EngineHealth<F, S>, "findings"> & {
    readonly rules: readonly HealthRule<S>[];
    readonly consequences: ConsequenceTable;
    readonly diagnostics?: { readonly investigations: InvestigationTable<S> };
  };
}

/** An engine with its type parameters hidden. `open` passes the fully typed engine to generic code. */
export interface AnyEngine {
  readonly id: string;
  readonly settings: SettingFields;
  readonly messages: Readonly<Record<Language, Catalogue>>;
  readonly discovery: EngineDiscovery | null;
  readonly findings: readonly FindingCode[];
  /** For the reference of findings. The checks cannot be run through this table. */
  readonly declarations: FindingTable<never>;
  readonly logCodes: readonly string[];
  readonly recoveries: readonly string[];
  listRecoveryTraits(action: string): readonly RecoveryTrait[];
  open<R>(use: <F extends SettingFields, P extends Probes, S>(engine: Engine<F, P, S>) => R): R;
}

export function defineEngine<const F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): AnyEngine {
  const extended = addVersionChecks(addSafetyRules(addSessionConditions(addSettingChanges(engine))));
  const gated = arrangeFindings(extended);
  return {
    id: engine.id,
    settings:
      "control" in engine.settings ? { ...engine.settings, ...customStopStartCommandSettings } : engine.settings,
    messages: engine.messages,
    discovery: engine.discovery,
    findings: listRules(engine.health.findings).map((rule) => rule.code),
    declarations: extended.health.findings,
    logCodes: engine.health.logs?.patterns.map(({ code }) => code) ?? [],
    recoveries: engine.recovery.actions.map((recovery) => recovery.action),
    listRecoveryTraits: (action) => engine.recovery.actions.find((one) => one.action === action)?.traits ?? [],
    open: (use) => use(gated),
  };
}

function arrangeFindings<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): Engine<F, P, S> {
  const { findings, diagnostics, ...health } = engine.health;
  return {
    ...engine,
    traits: { ...engine.traits, ...collectTraits(findings) },
    health: {
      ...health,
      rules: listRules(findings),
      consequences: collectConsequences(findings),
      totals: { ...commonTotals, ...health.totals },
      // `findInvestigation` adds the checks of the common findings.
      ...(diagnostics && { diagnostics: { ...diagnostics, investigations: collectInvestigations(findings) } }),
    },
  };
}

function addSessionConditions<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, S> {
  const { recovery } = engine;
  const sessions = engine.activity?.sessions;
  if (sessions === undefined) return engine;
  return {
    ...engine,
    recovery: {
      ...recovery,
      evaluateCondition: (snapshot, condition, lookUp) =>
        isSessionCondition(condition)
          ? evaluateSessionCondition(sessions, snapshot, condition, lookUp)
          : recovery.evaluateCondition(snapshot, condition, lookUp),
    },
  };
}

function addSettingChanges<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, S> {
  const { recovery } = engine;
  const editor = engine.verify?.editor;
  if (editor === undefined) return engine;
  return {
    ...engine,
    traits: { ...engine.traits, ...declareRepairedSettings(engine.id, editor.repairs ?? {}) },
    recovery: {
      ...recovery,
      evaluateCondition: (snapshot, condition, lookUp) =>
        isSettingCondition(condition)
          ? evaluateSettingCondition(editor, snapshot, condition, lookUp ?? (() => null))
          : recovery.evaluateCondition(snapshot, condition, lookUp),
    },
  };
}

function addSafetyRules<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, S> {
  const { model, health, recovery } = engine;
  const { safety } = recovery;
  if (safety === undefined) return engine;
  const listGroups = rankTakeoverGroups((snapshot: S) => safety.listTakeoverGroups(snapshot));
  const facts = { ...safety, listTakeoverGroups: listGroups };
  return {
    ...engine,
    model: {
      ...model,
      tolerance: (snapshot) => addVerifiedTolerances(listGroups(snapshot), model.tolerance(snapshot)),
      failureImpact: (snapshot, ended) =>
        model
          .failureImpact(snapshot, ended)
          .map((impact) => enforceTakeoverRule(listGroups(snapshot), impact))
          .map((impact) => heedRefusedClients(listGroups(snapshot), impact, ended)),
    },
    health: {
      ...health,
      findings: appendFindings(health.findings, { ...declareTakeoverFindings(listGroups), ...dataDifferenceFindings }),
    },
    recovery: {
      ...recovery,
      actions: addStartCheckPasses(engine).map((action) =>
        enforceSafetyRules(facts, heedDataDifferences(facts, action)),
      ),
    },
  };
}

function addVersionChecks<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, S> {
  const { reading, health, recovery } = engine;
  const { versions } = reading;
  if (versions === undefined) return engine;
  return {
    ...engine,
    health: { ...health, findings: appendFindings(health.findings, declareVersionFindings(versions)) },
    recovery: { ...recovery, actions: recovery.actions.map((action) => addVersionChecksToRecovery(versions, action)) },
  };
}
