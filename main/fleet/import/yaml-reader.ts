import {
  isAlias,
  isMap,
  isScalar,
  LineCounter,
  parseDocument,
  visit,
  type Document,
  type ErrorCode,
  type Node,
} from "yaml";
import type { ImportProblem } from "../../../contract/model/hosts";
import type { AnsibleValue } from "./ansible/value";
import { createImportProblem, type FilePosition } from "./parse-result";
import type { ImportWorkLimit } from "./budget";

/** A parsed Ansible YAML file, with the position and value of each node. Vault-encrypted values are not decrypted. */
export interface YamlFile {
  readonly root: Node | null;
  readonly getNodePosition: (node: unknown) => FilePosition;
  /**
   * Returns the entries of a mapping, with `<<` merges applied. The last duplicate key wins. Returns null if the node
   * is not a mapping.
   */
  readonly entries: (node: unknown) => readonly YamlEntry[] | null;
  readonly value: (node: unknown) => AnsibleValue;
}

export interface YamlEntry {
  /** Null if the key is not a string. */
  readonly key: string | null;
  readonly keyNode: unknown;
  readonly value: unknown;
}

/** The size limit for YAML files. Parsing takes seconds per megabyte and blocks the event loop. */
export const maxYamlBytes = 4 * 2 ** 20;

const genericYamlErrorCode = "import/yaml.unclear";
export const yamlErrorMessageCodes: Readonly<Record<ErrorCode, string>> = {
  ALIAS_PROPS: "import/yaml.alias",
  BAD_ALIAS: "import/yaml.alias",
  BAD_COLLECTION_TYPE: genericYamlErrorCode,
  BAD_DIRECTIVE: "import/yaml.directive",
  BAD_DQ_ESCAPE: "import/yaml.escape",
  BAD_INDENT: "import/yaml.indent",
  BAD_PROP_ORDER: genericYamlErrorCode,
  BAD_SCALAR_START: "import/yaml.scalar-start",
  BLOCK_AS_IMPLICIT_KEY: "import/yaml.nested",
  BLOCK_IN_FLOW: "import/yaml.nested",
  DUPLICATE_KEY: genericYamlErrorCode,
  IMPOSSIBLE: genericYamlErrorCode,
  KEY_OVER_1024_CHARS: "import/yaml.long-key",
  MISSING_CHAR: "import/yaml.missing",
  MULTILINE_IMPLICIT_KEY: "import/yaml.missing",
  MULTIPLE_ANCHORS: genericYamlErrorCode,
  MULTIPLE_DOCS: "import/yaml.documents",
  MULTIPLE_TAGS: genericYamlErrorCode,
  NON_STRING_KEY: genericYamlErrorCode,
  RESOURCE_EXHAUSTION: "import/yaml.deep",
  TAB_AS_INDENT: "import/yaml.tab",
  TAG_RESOLVE_FAILED: "import/yaml.tag",
  UNEXPECTED_TOKEN: "import/yaml.unexpected",
};

/**
 * Parses text as YAML 1.1, as Ansible does: `yes` is true and `022` is octal. Alias expansion counts toward the import
 * size limit.
 */
export function readYaml(text: string, file: string, budget: ImportWorkLimit): YamlFile | ImportProblem {
  const lines = new LineCounter();
  const vaultTags = ["!vault", "!vault-encrypted"].map((tag) => ({ tag, resolve: () => vaultMarker }));
  const unsafeTag = { tag: "!unsafe", resolve: (written: string) => written };
  const document = parseDocument(text, {
    version: "1.1",
    uniqueKeys: false,
    lineCounter: lines,
    logLevel: "silent",
    customTags: (known) => [...known, ...vaultTags, unsafeTag],
  });
  const first = document.errors[0];
  if (first !== undefined)
    return createImportProblem({ file, line: first.linePos?.[0].line ?? null }, "import/yaml-broken", {
      problem: yamlErrorMessageCodes[first.code],
    });
  const getNodePosition = (node: unknown): FilePosition => {
    const start = (node as Node | null)?.range?.[0];
    return { file, line: start === undefined ? null : lines.linePos(start).line };
  };
  const nodes: YamlContext = { targets: mapAliasTargets(document), known: new Map(), getNodePosition, budget };
  return {
    root: document.contents as Node | null,
    getNodePosition,
    entries: (node) => listMappingEntries(nodes, node),
    value: (node) => toAnsibleValue(resolveAlias(nodes, node), getNodePosition(node)),
  };
}

const vaultMarker = Symbol("sealed by ansible-vault");

interface YamlContext {
  /** Maps each alias to the node that it refers to. */
  readonly targets: ReadonlyMap<unknown, Node>;
  /** Caches the entries of each mapping, because aliases may refer to the same mapping thousands of times. */
  readonly known: Map<unknown, readonly YamlEntry[] | null>;
  readonly getNodePosition: (node: unknown) => FilePosition;
  readonly budget: ImportWorkLimit;
}

/**
 * Maps each alias to the last preceding node with its anchor. Uses a single pass, because the library searches the
 * whole document for every alias.
 */
function mapAliasTargets(document: Document): ReadonlyMap<unknown, Node> {
  const anchors = new Map<string, Node>();
  const targets = new Map<unknown, Node>();
  visit(document, {
    Node: (_key, node) => {
      if (isAlias(node)) {
        const target = anchors.get(node.source);
        if (target !== undefined) targets.set(node, target);
      } else if (node.anchor !== undefined) anchors.set(node.anchor, node);
    },
  });
  return targets;
}

function resolveAlias({ targets }: YamlContext, node: unknown): unknown {
  return isAlias(node) ? (targets.get(node) ?? null) : node;
}

function listMappingEntries(nodes: YamlContext, written: unknown): readonly YamlEntry[] | null {
  const node = resolveAlias(nodes, written);
  if (!isMap(node)) return null;
  const known = nodes.known.get(node);
  if (known !== undefined) return known;
  // Cache null first, so that a mapping that merges itself with `<<` does not recurse forever.
  nodes.known.set(node, null);
  const found = new Map<unknown, YamlEntry>();
  const pairs = node.items;
  for (const { key, value } of pairs)
    if (getKeyText(key) === "<<")
      for (const one of listMergedEntries(nodes, value)) if (!found.has(one.key)) found.set(one.key, one);
  for (const { key, value } of pairs) {
    const name = getKeyText(key);
    if (name !== "<<") found.set(name ?? key, { key: name, keyNode: key, value });
  }
  nodes.budget.spend(found.size, nodes.getNodePosition(node));
  const entries = [...found.values()];
  nodes.known.set(node, entries);
  return entries;
}

function listMergedEntries(nodes: YamlContext, value: unknown): readonly YamlEntry[] {
  const node = resolveAlias(nodes, value) as { readonly items?: readonly unknown[] } | null;
  const merged = isMap(node)
    ? (listMappingEntries(nodes, node) ?? [])
    : (node?.items ?? []).flatMap((one) => listMappingEntries(nodes, one) ?? []);
  nodes.budget.spend(merged.length, nodes.getNodePosition(value));
  return merged;
}

function getKeyText(key: unknown): string | null {
  if (!isScalar(key)) return null;
  // The library represents the YAML 1.1 merge key as a symbol once its tag is resolved.
  if (typeof key.value === "symbol") return key.source ?? "<<";
  return typeof key.value === "string" ? key.value : null;
}

function toAnsibleValue(node: unknown, at: FilePosition): AnsibleValue {
  if (node === null || node === undefined) return { kind: "plain", value: null, at };
  if (!isScalar(node)) return { kind: "structure", at };
  const { value } = node;
  if (value === vaultMarker) return { kind: "vault", at };
  if (value === null || typeof value === "string" || typeof value === "number" || typeof value === "boolean")
    return { kind: "plain", value, at };
  return { kind: "structure", at };
}
