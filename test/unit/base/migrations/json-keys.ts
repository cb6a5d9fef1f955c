/** Objects whose keys are data (message parameters, member settings, an engine's own command) and not part of the schema. */
const opaque = new Set(["facts", "effect", "settings", "found"]);

/** Lists the path of every key in a JSON value, such as `.report.runs[].state`. */
export function listKeys(value: unknown, path = "", found = new Set<string>()): readonly string[] {
  if (Array.isArray(value)) for (const item of value) listKeys(item, `${path}[]`, found);
  else if (typeof value === "object" && value !== null)
    for (const [key, child] of Object.entries(value)) {
      found.add(`${path}.${key}`);
      if (!opaque.has(key)) listKeys(child, `${path}.${key}`, found);
    }
  return path === "" ? [...found].sort() : [];
}

/** Lists the path and type of every plain value, such as `.total number`. A null has no type to keep. */
export function listTypedKeys(value: unknown, path = ""): readonly string[] {
  if (value === null) return [path];
  if (typeof value !== "object") return [path, `${path} ${typeof value}`];
  const children = Array.isArray(value)
    ? value.flatMap((item) => listTypedKeys(item, `${path}[]`))
    : Object.entries(value).flatMap(([key, child]) => listTypedKeys(key === "facts" ? null : child, `${path}.${key}`));
  return [...new Set([path, ...children])];
}
