// Engines of one product share a folder, whose `server` has what they have in common.
const familyFolders: Readonly<Partial<Record<string, string>>> = {
  postgresql: "postgresql/replication",
  patroni: "postgresql/patroni",
  "redis-replication": "redis/replication",
  "redis-sentinel": "redis/sentinel",
  "redis-cluster": "redis/cluster",
};

export function locateEngine(id: string): string {
  return `main/engines/${familyFolders[id] ?? id}`;
}
