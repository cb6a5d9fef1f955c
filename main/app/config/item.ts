// An item is one decision. The file and the installation are both listed as items, and the two lists are compared.
import { isDeepStrictEqual } from "node:util";
import { createMessage } from "../../../contract/i18n/message";
import type { RequestInput, RequestName } from "../../../contract/ipc/channels";
import type { ConfigChange, ConfigRemark } from "../../../contract/ipc/requests/config";
import { groupBy } from "../../../contract/logic/lists";
import type { SettingValue } from "../../../contract/model/inventory";
import type { Preferences } from "../../../contract/model/preferences";
import type { ConfigPath } from "./mistakes";

export type Request = { [N in RequestName]: readonly [N, RequestInput<N>] }[RequestName];

/** A request is built when it is sent, because a new cluster has no ID before it is saved. */
export type RequestBuilder = (now: {
  readonly getClusterId: (name: string) => string;
  readonly preferences: Preferences;
}) => Request;

type Fields = Readonly<Record<string, SettingValue | undefined>>;

export interface Item {
  /** Identifies it, as in `clusters.orders.environment`. */
  readonly name: string;
  readonly path: ConfigPath;
  /** Null for the default, which is the same as no item. */
  readonly value: SettingValue | Fields | null;
  /** Shown in place of a secret value. */
  readonly shownAs?: string | undefined;
  /** Throws what the request's handler would throw. */
  readonly check?: () => void;
  /** Set if its request is refused during a recovery. */
  readonly waitsForRecoveries?: boolean | undefined;
  readonly set: RequestBuilder;
  /** Null if the item is not Evenkeel's to remove. */
  readonly remove: RequestBuilder | null;
}

export interface ItemChange extends Pick<Item, "waitsForRecoveries"> {
  readonly path: ConfigPath;
  readonly change: ConfigChange;
  readonly build: RequestBuilder;
}

/** Lists the item of an optional value, whose request takes null for the default. */
export function listValueItem<T extends SettingValue>(
  path: ConfigPath,
  given: { readonly value: T | undefined; readonly byDefault?: T | undefined } & Pick<Item, "check">,
  write: (value: T | null) => RequestBuilder,
): Item[] {
  const { value, byDefault, ...rest } = given;
  if (value === undefined) return [];
  const own = value === byDefault ? null : value;
  return [{ ...rest, name: path.join("."), path, value: own, set: write(own), remove: write(null) }];
}

export function listRepeatedItems(items: readonly Pick<Item, "name" | "path">[]): ConfigRemark[] {
  const repeats = groupBy(items, ({ name }) => name).flatMap((same) => same.slice(1));
  return repeats.map(({ path }) => ({ path, message: createMessage("config/repeated") }));
}

export function compareItems(
  saved: readonly Item[],
  wanted: readonly Item[],
): { changes: ItemChange[]; removals: ItemChange[] } {
  const savedByName = new Map(saved.map((item) => [item.name, item]));
  const wantedNames = new Set(wanted.map(({ name }) => name));
  const changes = wanted.flatMap((item) => {
    const before = savedByName.get(item.name);
    if (isDeepStrictEqual(before?.value ?? null, item.value)) return [];
    const change = { item: item.name, before: showValue(before, item), after: showValue(item, before) };
    return [{ path: item.path, change, build: item.set, waitsForRecoveries: item.waitsForRecoveries }];
  });
  const removals = saved.flatMap((item) => {
    if (wantedNames.has(item.name) || item.value === null || item.remove === null) return [];
    const change = { item: item.name, before: showValue(item), after: null };
    return [{ path: [], change, build: item.remove, waitsForRecoveries: item.waitsForRecoveries }];
  });
  return { changes, removals };
}

/** Of an item with several fields, only those that differ from `other` are shown. */
export function showValue(item?: Pick<Item, "value" | "shownAs">, other?: Pick<Item, "value">): string | null {
  if (item === undefined || item.value === null) return null;
  if (typeof item.value !== "object") return item.shownAs ?? String(item.value);
  const otherFields = typeof other?.value === "object" ? (other.value ?? {}) : {};
  return Object.entries(item.value)
    .filter(([field, value]) => value !== otherFields[field])
    .map(([field, value]) => `${field}=${value ?? ""}`)
    .join(" ");
}
