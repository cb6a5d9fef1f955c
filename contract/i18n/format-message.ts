import { IntlMessageFormat } from "intl-messageformat";
import { unitSchema } from "../model/figure";
import { formatUnit, messageFormats } from "./format";
import type { Catalogue, Fact, Language, Sentence } from "./message";

/** A code among the facts may be said by words that take facts themselves; a code among those is not looked for. */
const deepest = 1;

/** Parameters that only select special advice. A message without one, such as a stored one, has the general text. */
const optionalSelectors = ["topology", "cause"];

/** A slot of a template: the fact's name, then the words it chooses in ICU's form, or the name of a format. */
const slot = /\{\{\s*([A-Za-z0-9]+)\s*(?:,\s*(?:((?:plural|select)\s*,(?:[^{}]|\{[^{}]*\})+)|([A-Za-z]+)\s*))?\}\}/g;

/**
 * The words of a sentence. A template names its facts as `{{fact}}` or `{{fact, format}}`; a number chooses words as ICU writes it,
 * `{{count, plural, one {# server} other {# servers}}}`, and a text by `select`. A fact that is itself a code of the catalogue
 * (a role, an action, why something is so) is said by that code's own words, filled with the same facts; an empty one, such as a list of
 * nobody, is said as "none", and one that is missing as "(not told)". A code without a template is shown as it is: wrong, but never silent.
 */
export function say(catalogue: Catalogue, language: Language, sentence: Sentence): string {
  return filled(catalogue, language, simplify(catalogue, sentence), () => wordsOf(catalogue, "assess/not-told") ?? "…");
}

/** The SSH client's own words for a closed port mean nothing to a reader. Stored messages carry them too, so they are replaced here. */
function simplify(catalogue: Catalogue, sentence: Sentence): Sentence {
  const { code, facts } = sentence;
  const isClosedPort = code === "ssh/dial-refused" && /Connection refused$/i.test(String(facts["problem"]));
  return isClosedPort && Object.hasOwn(catalogue, closedPort) ? { code: closedPort, facts } : sentence;
}

const closedPort = "report/port-closed";

/** The slots of a sentence that none of its facts fills; for tests. */
export function unfilled(catalogue: Catalogue, sentence: Sentence): readonly string[] {
  const names: string[] = [];
  filled(catalogue, "en", sentence, (name) => (names.push(name), ""));
  return names;
}

function filled(
  catalogue: Catalogue,
  language: Language,
  { code, facts }: Sentence,
  missing: (name: string) => string,
): string {
  const fill = (template: string, depth: number): string =>
    template.replace(slot, (_slot, name: string, choice: string | undefined, format: string | undefined) => {
      const fact = Object.hasOwn(facts, name) ? facts[name] : undefined;
      if (fact === undefined && choice !== undefined && optionalSelectors.includes(name))
        return chosen(language, choice, "other");
      if (fact === undefined || depth > deepest) return missing(name);
      if (choice !== undefined) return chosen(language, choice, fact);
      const words = typeof fact === "string" ? wordsOf(catalogue, fact === "" ? "assess/none" : fact) : undefined;
      return words === undefined ? sayFact(language, fact, format, facts) : fill(words, depth + 1);
    });
  const template = wordsOf(catalogue, code);
  return template === undefined ? `${code} ${JSON.stringify(facts)}` : fill(template, 0);
}

/** The words of a code. A slot may be called `constructor`, which every object has a property of. */
export function wordsOf(catalogue: Catalogue, code: string): string | undefined {
  return Object.hasOwn(catalogue, code) ? catalogue[code] : undefined;
}

/** The format `unit` is that of the fact of this name, for sentences that speak of any figure. */
function sayFact(language: Language, fact: Fact, format: string | undefined, facts: Sentence["facts"]): string {
  const unit = format === "unit" ? unitSchema.safeParse(facts["unit"]).data : undefined;
  if (unit !== undefined) return formatUnit(fact, unit, language);
  const formatted = format === undefined ? undefined : messageFormats[format];
  return typeof fact === "number" && formatted !== undefined ? formatted(fact, language) : String(fact);
}

/** The choices of all templates said so far, read once each. */
const choices = new Map<string, IntlMessageFormat>();

function chosen(language: Language, choice: string, fact: Fact): string {
  const key = `${language} ${choice}`;
  const read = choices.get(key) ?? new IntlMessageFormat(`{fact, ${choice}}`, language, undefined, { ignoreTag: true });
  choices.set(key, read);
  return String(read.format({ fact }));
}
