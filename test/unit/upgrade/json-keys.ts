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
