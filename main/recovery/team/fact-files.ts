// A fact is one line of JSON in `PLACE/facts/SCOPE.KEY.REVISION`. A file never changes, so writers need no lock, and the
// names alone show whether there is anything new.
import type { Command } from "../../remote/ssh/access";
import { loadScript } from "../../remote/ssh/script";
import { sharedDirectory } from "../../engines/shared/control/shared-directory";
import { parseJson } from "../../base/ipc/control-protocol";
import { type ClusterFacts, type HostFact, hostFactSchema, maxFactAgeDays } from "./fact-model";

/**
 * Each fact is stored twice. The copy that no system cleans up is in the shared directory, or in the login's home until
 * root has created that. The copy in /var/tmp is the one that every login can write and every other can read.
 */
const places = {
  lasting: `${sharedDirectory}/evenkeel.`,
  home: ".local/state/evenkeel",
  temporary: "/var/tmp/evenkeel.",
};

/** Shell words that expand to the places of all accounts, apart from their homes. */
export const publicFactPlaces = [`${places.lasting}*`, `${places.temporary}*`] as const;
/** A shell word for the place in the login's own home. */
export const homeFactPlace = `"$HOME"/${places.home}`;

/** Uses only builtins. It merely lists the files of other accounts, which could be of any size. */
export function buildListFactsScript(scope: string): string {
  const patterns = [...publicFactPlaces, homeFactPlace].map((place) => `${place}/facts/${scope}.*`);
  return `{ id=; name=; read -r id </etc/machine-id; read -r name </proc/sys/kernel/hostname; echo "machine $id/$name"
for f in ${patterns.join(" ")}; do
  case \${f#${homeFactPlace}} in *[!a-z0-9./-]*) continue ;; esac
  if [ -O "\${f%/facts/*}" ] && [ ! -h "\${f%/facts/*}" ]; then read -r line <"$f" && printf 'trusted %s\\n' "$line"; else echo "file $f"; fi
done; echo end; } 2>/dev/null`;
}

/**
 * An account that can become root could change the cluster anyway. The group `evenkeel` is for logins with narrower rights.
 * sudo logs each question, so it is not asked about an account that has left only the record of its `watch`.
 */
const readOthersScript = String.raw`scope=$1
for d in ${publicFactPlaces.join(" ")}; do
  [ ! -O "$d" ] && [ ! -h "$d" ] && [ ! -h "$d/facts" ] || continue
  set -- $(ls -ld "$d"); trust=other
  for group in $(id -Gn "$3"); do case $group in root|sudo|wheel|evenkeel) trust=trusted ;; esac; done
  for f in "$d/facts/$scope".[!w]*; do
    [ $trust = trusted ] || [ ! -f "$f" ] || ! sudo -n -l -U "$3" /bin/sh >/dev/null || trust=trusted; break
  done
  for f in "$d/facts/$scope".*; do
    [ ! -f "$f" ] || [ -h "$f" ] || printf '%s %s\n' $trust "$(head -c 8192 "$f" | tr -d '\n')"
  done
done 2>/dev/null; echo end`;

export function buildReadOthersCommand(scope: string): Command {
  return { argv: ["/bin/sh", "-c", readOthersScript, "sh", scope] };
}

const writeScript = loadScript(new URL("./write-facts.sh", import.meta.url));

/** sudo logs each refusal, so it is asked to create the shared directory only for a fact that protects data. */
export function buildWriteFactsCommand(scope: string, facts: readonly HostFact[]): Command {
  const stdin = facts.map((fact) => `${scope}.${fact.key} ${fact.revision} ${JSON.stringify(fact)}\n`).join("");
  const mayUseSudo = facts.some(({ content }) => content.kind === "fence" || content.kind === "stranded");
  const paths = [sharedDirectory, places.lasting, places.home, places.temporary];
  const args = [...paths, String(2 * maxFactAgeDays), mayUseSudo ? "sudo" : ""];
  return { argv: ["/bin/sh", "-c", writeScript, "sh", ...args], stdin };
}

export interface FactListing extends ClusterFacts {
  readonly machine: string;
  readonly otherFiles: string;
}

/**
 * Returns null if the output is incomplete.
 * ```
 * machine 5f0c8e1a9b7d4c2e8f3a6b1d0c9e7f42/db-2
 * trusted {"key":"run","revision":1798441437000,…}
 * file /var/tmp/evenkeel.1001/facts/postgresql-5432.leader.1798441436000
 * end
 * ```
 */
export function parseFactListing(text: string): FactListing | null {
  const lines = text.trim().split("\n");
  if (lines.at(-1) !== "end") return null;
  const select = (word: string): readonly string[] =>
    lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  const parse = (word: string): readonly HostFact[] =>
    select(word).flatMap((line) => parseJson(line, hostFactSchema) ?? []);
  const trusted = parse("trusted");
  return {
    machine: select("machine").join(),
    otherFiles: select("file").join(),
    trusted,
    all: [...trusted, ...parse("other")],
  };
}
