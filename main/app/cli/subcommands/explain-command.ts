import { createMessage } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import { failCommand, type CommandOutput } from "../context";
import type { StandaloneCommand } from "../definition";
import type { ReferenceEntry } from "../explain/entries";
import { printTable } from "../output";
import { suggestCorrections } from "../suggest";

export const explainCommand: StandaloneCommand = {
  name: "explain",
  arguments: "<code>",
  options: [],
  examples: ["explain postgresql/WraparoundNear", "explain ApplierStopped", "explain certificate", "explain kafka/"],
  access: "none",
  run: async (output, [typed = ""]) => {
    const { loadReference } = await import("../explain/entries");
    const all = await loadReference(output.language);
    const wanted = typed.toLowerCase();
    // Alertmanager names an alert by its code without the engine.
    const named = all.filter(({ code }) => [code, dropPrefix(code)].some((one) => one.toLowerCase() === wanted));
    const entries = named.length > 0 ? named : all.filter(({ code }) => code.toLowerCase().includes(wanted));
    if (entries.length === 0) {
      const names = new Set(all.map(({ code }) => (typed.includes("/") ? code : dropPrefix(code))));
      failCommand(
        output,
        createMessage("cli/explain.unknown", { code: typed }),
        ...suggestCorrections(typed, [...names]),
      );
    }
    output.data({ entries });
    const groups = groupBy(entries, ({ title, sections }) => JSON.stringify([title, sections]));
    if (named.length > 0 || groups.length === 1) printEntries(output, groups);
    else
      printTable(
        output,
        entries.map(({ code, title }) => [code, title]),
      );
    return 0;
  },
};

function dropPrefix(code: string): string {
  return code.slice(code.indexOf("/") + 1);
}

/** Each group holds the entries that several engines share. */
function printEntries(
  output: CommandOutput,
  groups: readonly (readonly [ReferenceEntry, ...ReferenceEntry[]])[],
): void {
  for (const [at, group] of groups.entries()) {
    const [{ title, sections }] = group;
    if (at > 0) output.deps.out("");
    output.deps.out(group.map(({ code }) => code).join(", "));
    if (title !== "") output.deps.out(title);
    printTable(
      output,
      sections.flatMap(({ label, texts }) =>
        texts.map((text, line) => (line === 0 ? [`  ${label}`, text] : ["", `- ${text}`])),
      ),
    );
  }
}
