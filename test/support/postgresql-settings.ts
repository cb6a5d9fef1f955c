/** Changes rows of the recorded settings. The keys are members, of which `*` stands for every one that is not named. */
export const alterSettings =
  (byMember: Record<string, Record<string, string>>) =>
  (raw: string, probe: string, member: string): string => {
    if (probe !== "parameters") return raw;
    const rows = Object.entries(byMember[member] ?? byMember["*"] ?? {}).map(([name, setting]) => ({ name, setting }));
    return JSON.stringify([...JSON.parse(raw), ...rows]);
  };
