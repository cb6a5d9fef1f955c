// Decides which differences between a saved member and its running server are followed, and which need a person.
import type { Member, SettingValue } from "../../../../contract/model/inventory";
import { parseServiceControl } from "../../../engines/shared/control/service-control";
import { diffSettings, refreshSettings } from "../merge";

type Settings = Member["settings"];

/** These locate a server, and discovery reads them without guessing. */
const locatingSettings = ["port", "dataDirectory", "control"];

/**
 * Returns the member as it should be saved. If the discovery of its host was not complete, some values may be guesses, and
 * following only the others could pair a new directory with an old program. Then nothing is followed.
 */
export function followServer(saved: Member, discovered: Member, isComplete: boolean): Member {
  const { contradicted: _earlier, ...member } = saved;
  const refreshed = refreshSettings(member, discovered);
  const moved = locatingSettings.filter((name) => hasMoved(name, member.settings[name], refreshed.settings[name]));
  // A discovery that got in under another account has found a way round a broken login, which is not its to choose.
  const hasOtherLogin = refreshed.settings["user"] !== member.settings["user"];
  const isAmbiguous =
    !isComplete || hasOtherLogin || hasLeftItsManager(member.settings["control"], refreshed.settings["control"]);
  if (isAmbiguous) {
    const changed = moved.length === 0 ? [] : diffSettings(member, refreshed).map(({ name }) => name);
    return withContradictions(member, pick(discovered.settings, changed));
  }
  return withContradictions(refreshed, pick(discovered.settings, listOutdatedEntries(saved, discovered)));
}

/** An entered value was chosen against what was found then. It is in doubt only once the server's own value changes. */
function listOutdatedEntries(
  { settings, found = {}, contradicted = {} }: Member,
  discovered: Member,
): readonly string[] {
  return Object.keys(found).filter((name) => {
    const now = discovered.settings[name];
    const hasChanged =
      Object.hasOwn(contradicted, name) ||
      (found[name] !== null && found[name] !== "" && hasMoved(name, found[name], now));
    return hasChanged && hasMoved(name, settings[name], now);
  });
}

/** The recorded environment of a process may differ from start to start, so of `control` only the manager counts. */
function hasMoved(name: string, before: SettingValue | null | undefined, now: SettingValue | undefined): boolean {
  if (now === undefined || now === "") return false;
  return name === "control" ? identifyManager(before) !== identifyManager(now) : before !== now;
}

function identifyManager(control: SettingValue | null | undefined): string {
  const parsed = parseServiceControl(String(control ?? ""));
  if (parsed === null || parsed.kind === "plain" || parsed.kind === "script") return "";
  return parsed.kind === "systemd" ? `systemd ${parsed.unit}` : parsed.kind;
}

/** Someone who starts a server by hand, beside its unit, seldom means it to stay so. */
function hasLeftItsManager(before: SettingValue | undefined, now: SettingValue | undefined): boolean {
  return identifyManager(before) !== "" && identifyManager(now) === "";
}

function pick(settings: Settings, names: readonly string[]): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => names.includes(name)));
}

function withContradictions(member: Member, contradicted: Settings): Member {
  return Object.keys(contradicted).length === 0 ? member : { ...member, contradicted };
}
