import { z } from "zod";
import type { SettingValues } from "../../engines/shared/verify/api";

/** The settings last seen on each server, as departures from a common list, because most of them are the same on all. */
export const settingsBaselineSchema = z.object({
  common: z.record(z.string(), z.string()),
  /** Null marks a common setting that the server lacks. */
  servers: z.array(z.object({ member: z.string(), own: z.record(z.string(), z.string().nullable()) })),
});
type SettingsBaseline = z.infer<typeof settingsBaselineSchema>;

export function packBaseline(valuesByMember: ReadonlyMap<string, SettingValues>): SettingsBaseline {
  const common: SettingValues = [...valuesByMember.values()].at(-1) ?? new Map();
  const servers = [...valuesByMember].map(([member, values]) => {
    const names = [...common.keys(), ...values.keys()].filter((name) => values.get(name) !== common.get(name));
    return { member, own: Object.fromEntries(names.map((name) => [name, values.get(name) ?? null])) };
  });
  return { common: Object.fromEntries(common), servers };
}

export function unpackBaseline(baseline: SettingsBaseline | null): Map<string, SettingValues> {
  return new Map(
    baseline?.servers.map(({ member, own }) => [
      member,
      new Map(
        Object.entries({ ...baseline.common, ...own }).flatMap(([name, value]) =>
          value === null ? [] : [[name, value] as const],
        ),
      ),
    ]),
  );
}
