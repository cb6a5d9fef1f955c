// An import breaks no login that works.
import { describe, expect, it } from "vitest";
import { createHostImportService } from "../../../../main/fleet/import/service";
import { applyImportedLogin } from "../../../../main/fleet/inventory/logins";

function openImports(hosts) {
  const site = { hosts };
  const importRows = async (...logins) => {
    const rows = logins.map(([name, login]) => ({ name, login, groups: ["db"], source: "hosts.csv" }));
    const service = createHostImportService({
      hosts: { read: () => site.hosts, update: (change) => Promise.resolve((site.hosts = change(site.hosts))) },
      clusters: () => [{ name: "orders", nodes: [{ node: "p1", login: { host: "p1" } }] }],
      choosePath: () => Promise.resolve("hosts.csv"),
      read: () =>
        Promise.resolve({ format: "csv", found: { hosts: rows, unreadHosts: [], unreadable: [], notTaken: [] } }),
      newId: () => "1",
      refuseWhileRecovering: () => undefined,
      changed: () => undefined,
    });
    const preview = await service.preview({ format: null });
    await service.accept(preview.importId);
    return preview;
  };
  return { importRows, findLogin: (host) => applyImportedLogin(site.hosts, { host }), site };
}

describe("a host that is monitored", () => {
  const row = ["p1", { host: "10.0.0.1", user: "deploy" }];

  it("keeps its login at every import, and gets its groups", async () => {
    const { importRows, findLogin, site } = openImports([]);
    for (const unchangedCount of [0, 2]) {
      const preview = await importRows(row, ["p9", { host: "10.0.0.9" }]);
      expect(preview).toMatchObject({
        unchangedCount,
        notTaken: [{ what: { code: "import/login-kept", facts: { hosts: "p1" } } }],
      });
      expect([findLogin("p1"), findLogin("p9")]).toEqual([{ host: "p1" }, { host: "10.0.0.9", alias: "p9" }]);
    }
    expect(site.hosts[0].groups).toEqual(["db"]);
  });

  it("follows the file that its login came from", async () => {
    const { importRows, findLogin } = openImports([
      { name: "p1", login: { host: "10.0.0.7" }, groups: [], source: "hosts.csv" },
    ]);
    expect(await importRows(row)).toMatchObject({ notTaken: [], changed: [{ host: { name: "p1" } }] });
    expect(findLogin("p1")).toMatchObject(row[1]);
  });
});
