import { Button, Checkbox, MultiSelect, NumberInput, Textarea, TextInput } from "@mantine/core";
import type { ReactElement } from "react";
import type { RequestInput } from "../../../contract/ipc/channels";
import { findNextTimeOfDay } from "../../../contract/logic/patch";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { defaultMaxParallel, defaultRebootTimeoutMs } from "../../../contract/model/patch";
import { NeedsRole } from "../../components/needs-role";
import { useTranslator } from "../../i18n/translator";
import { useStore } from "../../state/store";

export interface PatchFormValues {
  /** Such as `environment staging`, `cluster ID` and `host db-1`. */
  readonly selected: string[];
  readonly command: string;
  readonly reboots: boolean;
  readonly rebootsIfNeeded: boolean;
  readonly returnsRoles: boolean;
  readonly maxParallel: number | string;
  readonly lastStart: string;
}

export const emptyPatchForm: PatchFormValues = {
  selected: [],
  command: "",
  reboots: true,
  rebootsIfNeeded: false,
  returnsRoles: true,
  maxParallel: defaultMaxParallel,
  lastStart: "",
};

const maxShownOptions = 200;

function buildRequest(values: PatchFormValues, fleet: readonly ClusterSummary[]): RequestInput<"patch:plan"> {
  const { selected, command, reboots, returnsRoles } = values;
  const nodes = fleet.flatMap((one) => {
    const isWhole =
      selected.includes(`cluster ${one.clusterId}`) || selected.includes(`environment ${one.environment}`);
    return one.nodes.filter((node) => isWhole || selected.includes(`host ${node}`));
  });
  return {
    nodes: [...new Set(nodes)],
    includes: [],
    command,
    reboots,
    ...(reboots && values.rebootsIfNeeded && { rebootsIfNeeded: true }),
    returnsRoles,
    rebootTimeoutMs: defaultRebootTimeoutMs,
    maxParallel: Number(values.maxParallel) || 1,
    lastStartAt: findNextTimeOfDay(values.lastStart, Date.now()),
  };
}

interface PatchFormProps {
  readonly values: PatchFormValues;
  readonly change: (values: PatchFormValues) => void;
  readonly isPlanning: boolean;
  readonly plan: (asked: RequestInput<"patch:plan">) => void;
}

export function PatchForm({ values, change, isPlanning, plan }: PatchFormProps): ReactElement {
  const { t } = useTranslator();
  const fleet = [...(useStore((state) => state.fleet)?.values() ?? [])];
  const set = (some: Partial<PatchFormValues>): void => change({ ...values, ...some });
  const environments = [...new Set(fleet.flatMap(({ environment }) => environment ?? []))];
  const options = [
    {
      group: t("ui/patch.environments"),
      items: environments.map((one) => ({ value: `environment ${one}`, label: t(`ui/environment.${one}`) })),
    },
    {
      group: t("ui/patch.clusters"),
      items: fleet.map(({ clusterId, name }) => ({ value: `cluster ${clusterId}`, label: name })),
    },
    {
      group: t("ui/hosts"),
      items: [...new Set(fleet.flatMap(({ nodes }) => nodes))].map((node) => ({ value: `host ${node}`, label: node })),
    },
  ];
  const isComplete = values.selected.length > 0 && (values.reboots || values.command.trim() !== "");
  return (
    <NeedsRole request="patch:plan" showsReason>
      <form
        className="card pad stack"
        onSubmit={(event) => {
          event.preventDefault();
          plan(buildRequest(values, fleet));
        }}
      >
        <MultiSelect
          label={t("ui/patch.selection")}
          searchable
          limit={maxShownOptions}
          data={options}
          value={values.selected}
          onChange={(selected) => set({ selected })}
        />
        <Textarea
          label={t("ui/patch.command")}
          placeholder="apt-get update && apt-get -y --with-new-pkgs upgrade"
          spellCheck={false}
          rows={3}
          value={values.command}
          onChange={(event) => set({ command: event.currentTarget.value })}
        />
        <Checkbox
          label={t("ui/patch.reboots")}
          checked={values.reboots}
          onChange={(event) => set({ reboots: event.currentTarget.checked })}
        />
        <Checkbox
          ml="xl"
          label={t("ui/patch.reboots-if-needed")}
          disabled={!values.reboots}
          checked={values.rebootsIfNeeded}
          onChange={(event) => set({ rebootsIfNeeded: event.currentTarget.checked })}
        />
        <Checkbox
          label={t("ui/patch.returns-roles")}
          checked={values.returnsRoles}
          onChange={(event) => set({ returnsRoles: event.currentTarget.checked })}
        />
        <div className="row wraps" style={{ alignItems: "end" }}>
          <NumberInput
            label={t("ui/patch.parallel")}
            min={1}
            max={100}
            allowDecimal={false}
            hideControls
            value={values.maxParallel}
            onChange={(maxParallel) => set({ maxParallel })}
          />
          <TextInput
            label={t("ui/patch.last-start")}
            type="time"
            value={values.lastStart}
            onChange={(event) => set({ lastStart: event.currentTarget.value })}
          />
          <Button type="submit" ml="auto" disabled={!isComplete} loading={isPlanning}>
            {t("ui/patch.plan")}
          </Button>
        </div>
      </form>
    </NeedsRole>
  );
}
