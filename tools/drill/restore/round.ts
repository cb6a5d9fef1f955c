// One round: a backup, work, a mistake, and the printed commands. The servers' own clients decide whether the data is back.
import type { Installation } from "../../lab/installation";
import type { Lab } from "../../lab/start-lab";
import { createDice } from "../dice";
import type { Site, Source } from "./sites";

interface Scene {
  readonly lab: Lab;
  readonly site: Site;
  readonly evenkeel: Installation;
}

interface Text {
  readonly code: string;
  readonly text: string;
}

interface Answer {
  readonly blockers?: readonly Text[];
  readonly copy?: {
    readonly copyId: string;
    readonly copyNode: string;
    readonly state: string;
    readonly isIncomplete: boolean;
    readonly problem: Text | null;
    readonly checks: readonly Text[];
    readonly commands: readonly { readonly kind: string; readonly text: string }[];
  } | null;
}

export interface RoundResult {
  readonly source: string;
  readonly mistake: string;
  readonly settings: readonly string[];
  /** `refused` includes a copy that was not called ready. */
  readonly verdict: "right" | "refused" | "wrong";
  /** Whether Evenkeel asked which mistake was meant. */
  readonly hasAsked: boolean;
  readonly said: readonly string[];
}

function runSql({ lab, site }: Scene, database: string, statements: string): Promise<string> {
  return lab.run(
    site.primary,
    `cd /; ${site.client} ${database} <<'SQL'\n${statements};\nSQL`.replace(/;;\nSQL$/, ";\nSQL"),
  );
}

async function takeBackup({ lab, evenkeel }: Scene, { words, script }: Source, database: string): Promise<void> {
  await lab.run(words[1], `DB=${database} bash -eo pipefail <<'SCRIPT'\n${script}\nSCRIPT`);
  const added = await evenkeel.runWithExitCode("backups", "add", "c", ...words);
  if (added.code === 3) throw new Error(added.text);
}

async function restore({ evenkeel }: Scene, ...words: readonly string[]): Promise<Answer> {
  return JSON.parse(await evenkeel.run("restore", "c", ...words, "--yes", "--json"));
}

/** The operator knows when the mistake was made, and takes the last choice, because nothing was deleted after it. */
function findChoice({ blockers = [] }: Answer): string | undefined {
  const choices = blockers.flatMap(({ text }) => /--transaction (\S+)$/.exec(text)?.[1] ?? []);
  const getOrder = (transaction: string): number => Number(/\d+$/.exec(transaction)?.[0]);
  return choices.sort((one, other) => getOrder(one) - getOrder(other)).at(-1);
}

/** Runs the first export command, and loads its file into production. Throws if that prints an error. */
async function loadExport({ lab, site }: Scene, copy: NonNullable<Answer["copy"]>, database: string): Promise<void> {
  const { text } = copy.commands[1];
  const file = text.replace(/.* > /, "");
  const packed = await lab.run(copy.copyNode, `set -e; cd /var/tmp; ${text}; gzip <${file} | base64; rm ${file}`);
  const target = /--create|--databases/.test(text) ? site.adminDatabase : database;
  await lab.run(site.primary, `cd /; base64 -d <<'END' | gunzip | ${site.client} ${target}\n${packed}END`);
}

export async function playRound(scene: Scene, seed: number): Promise<RoundResult> {
  const { site, evenkeel } = scene;
  const { dialect, adminDatabase } = site;
  const { roll, choose } = createDice(seed);
  const database = `round${seed}`;
  const sql = (statements: string): Promise<string> => runSql(scene, database, statements);
  const source = choose("source", site.sources);
  const settings = site.settings.map((values, index) => choose(`setting ${index}`, values));
  const rowCount = 1_000 + roll("rows", 3_000);
  const createDatabase = dialect.createDatabase(database, roll("encoding", 4));
  const mistakes = Object.entries(dialect.mistakes(database, Math.floor(rowCount / 10)));
  const [mistake, [statements, ...taken]] = choose("mistake", mistakes);
  // Without a log, Evenkeel cannot know what else a mistake took.
  const compared = source.isStatic ? ["orders"] : taken;
  const describe = (): Promise<string> => sql(compared.map(dialect.describe).join("\n"));

  await runSql(scene, adminDatabase, [...settings, createDatabase].join(";\n"));
  await sql(`${dialect.createTables}\n${dialect.fill(rowCount)}`);
  await takeBackup(scene, source, database);
  const inBackup = await describe();
  await sql(dialect.work(3 + roll("work", 10)));
  const expected = source.isStatic ? inBackup : await describe();
  await sql(statements);

  const words = ["--before", choose("name", ["orders", "orders", "qualified"]), "--source", source.words[0]];
  if (words[1] === "qualified") words[1] = site.adminDatabase === "postgres" ? "public.orders" : `${database}.orders`;
  const first = await restore(scene, ...words);
  const choice = findChoice(first);
  const { copy, blockers = [] } =
    choice === undefined ? first : await restore(scene, ...words, "--transaction", choice);
  const said = [...blockers, ...(copy?.problem ? [copy.problem] : []), ...(copy?.checks ?? [])].map(({ text }) => text);
  const result = {
    source: `${source.words[0]} ${site.sources.indexOf(source) + 1}`,
    mistake,
    settings,
    hasAsked: choice !== undefined,
    said,
  };
  const isReady = copy != null && copy.state === "ready" && !copy.isIncomplete;
  const problem = isReady
    ? await compareAfterLoad(scene, copy, { database, createDatabase, mistake, expected, describe })
    : null;
  if (copy != null) await evenkeel.run("restore", "remove", "c", copy.copyId);
  await runSql(scene, adminDatabase, `DROP DATABASE IF EXISTS ${database}`);
  if (!isReady) return { ...result, verdict: "refused" };
  return problem === null ? { ...result, verdict: "right" } : { ...result, verdict: "wrong", said: [...said, problem] };
}

interface Comparison {
  readonly database: string;
  readonly createDatabase: string;
  readonly mistake: string;
  readonly expected: string;
  readonly describe: () => Promise<string>;
}

async function compareAfterLoad(
  scene: Scene,
  copy: NonNullable<Answer["copy"]>,
  { database, createDatabase, mistake, expected, describe }: Comparison,
): Promise<string | null> {
  try {
    const exported = ["payments", "orders"].filter((table) => copy.commands[1].text.includes(table));
    if (!mistake.startsWith("drop")) await runSql(scene, database, scene.site.dialect.drop(exported));
    // A plain dump does not name its database, so no export of it can create that.
    if (mistake === "drop-database" && copy.commands[1].text.includes(" restored "))
      await runSql(scene, scene.site.adminDatabase, createDatabase);
    await loadExport(scene, copy, database);
    const found = await describe();
    return found === expected ? null : `expected ${expected}, found ${found}`;
  } catch (error) {
    return String(error).slice(-200);
  }
}
