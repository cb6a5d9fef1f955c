import type { FilePosition } from "../parse-result";

/**
 * The value of an Ansible inventory variable. Only scalars hold a value. For vault-encrypted values, lists and
 * mappings, only the kind is recorded.
 */
export type AnsibleValue =
  | { readonly kind: "plain"; readonly value: string | number | boolean | null; readonly at: FilePosition }
  | { readonly kind: "vault"; readonly at: FilePosition }
  | { readonly kind: "structure"; readonly at: FilePosition };

export type AnsibleVariables = ReadonlyMap<string, AnsibleValue>;

const escapes: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  a: "\u0007",
  b: "\b",
  f: "\f",
  v: "\v",
  "\\": "\\",
  "'": "'",
  '"': '"',
};

/**
 * Parses a value in an INI inventory. Ansible reads the value as a Python literal, or as text if it is not a valid
 * literal.
 * ```
 * 22  "a b"  'x'  True  None  [1, 2]  022 (text)  yes (text)
 * ```
 */
export function parseIniValue(text: string, at: FilePosition): AnsibleValue {
  const plain = (value: string | number | boolean | null): AnsibleValue => ({ kind: "plain", value, at });
  // Strip surrounding whitespace, as Python's ast.literal_eval does when Ansible parses the value.
  const literal = text.replace(/^[ \t]+/, "").trimEnd();
  if (literal === "True") return plain(true);
  if (literal === "False") return plain(false);
  if (literal === "None") return plain(null);
  const number = parsePythonNumber(literal);
  if (number !== null) return plain(number);
  const quoted = parsePythonString(literal);
  if (quoted !== null) return plain(quoted);
  // Classify text that looks like a Python list, dictionary or bytes literal as a structure. It is not parsed, because
  // it cannot be a login setting. A Jinja template remains plain text.
  const isBracketed = /^(?:\[.*\]|\(.*\)|\{(?!\{).*\})$/s.test(literal);
  if (isBracketed || /^[rRuUbB]{1,2}["']/.test(literal)) return { kind: "structure", at };
  return plain(text);
}

function parsePythonNumber(literal: string): number | null {
  // A literal may be followed by a Python comment: `22 # the port`.
  const [before = ""] = literal.split("#", 1);
  const bare = before.trimEnd().replace(/^([+-])\s*/, "$1");
  if (/^[+-]?(?:0(?:_?0)*|[1-9](?:_?\d)*)$/.test(bare)) return Number(bare.replaceAll("_", ""));
  const based = /^([+-]?)(0[xX](?:_?[\da-fA-F])+|0[oO](?:_?[0-7])+|0[bB](?:_?[01])+)$/.exec(bare);
  if (based !== null) return Number((based[2] ?? "").replaceAll("_", "")) * (based[1] === "-" ? -1 : 1);
  if (/^[+-]?(?:\d(?:_?\d)*\.(?:\d(?:_?\d)*)?|\.\d(?:_?\d)*|\d(?:_?\d)*(?=[eE]))(?:[eE][+-]?\d(?:_?\d)*)?$/.test(bare))
    return Number(bare.replaceAll("_", ""));
  return null;
}

function parsePythonString(literal: string): string | null {
  const quoted = /^(["'])((?:\\[\s\S]|(?!\1)[^\\\n])*)\1(?:\s*#.*)?$/.exec(literal);
  if (quoted === null) return null;
  return (quoted[2] ?? "").replace(
    /\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|[\s\S])/g,
    (match, code: string) =>
      escapes[code] ?? (code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : match),
  );
}
