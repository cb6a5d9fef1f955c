/** Records which writes were acknowledged, which risks the operator accepted, and which invariants were broken. */
export function createLedger() {
  /** The acknowledged rows that must survive. */
  const owed = new Set();
  /** The members that an approved plan warned could become a second leader. */
  const rivals = new Set();
  const violations = [];
  let lastRow = 0;
  return {
    rivals,
    violations,
    nextRow: () => (lastRow += 1),

    /** Takes the `{ member, row }` of each write that was acknowledged in one second. */
    acknowledge(writes) {
      const unwarned = writes.filter(({ member }) => !rivals.has(member));
      for (const { row } of unwarned) owed.add(row);
      if (unwarned.length > 1 && violations.length === 0)
        violations.push(`two leaders acknowledge writes: ${unwarned.map(({ member }) => member).join(", ")}`);
    },

    /** Accepts the loss of every row that is not in `rows`. */
    excuseAllBut(rows) {
      const kept = new Set(rows);
      for (const row of owed) if (!kept.has(row)) owed.delete(row);
    },

    /** Accepts the loss of the rows that the members named in a warning have, unless another copy has them too. */
    excuse(namedRows, otherRows) {
      const elsewhere = new Set(otherRows);
      for (const row of namedRows) if (!elsewhere.has(row)) owed.delete(row);
    },

    checkLeader(member, rows) {
      const held = new Set(rows);
      const lost = [...owed].filter((row) => !held.has(row));
      if (lost.length > 0) violations.push(`${lost.length} acknowledged writes are not on the leader ${member}`);
    },
  };
}

/** Lists the members that a plan's warnings name. `parameters` maps a warning to the parameter that holds the names. */
export function listNamedMembers({ warnings }, parameters) {
  return warnings.flatMap(({ code, facts }) => {
    const parameter = parameters[code.replace(/^.*\/warning\./, "")];
    return parameter === undefined ? [] : facts[parameter].split(", ");
  });
}
