import { describe, expect, it } from "vitest";
import { engines } from "../../../tools/setup/all-engines";
import { compareVersionToBound, isProductVersionInRange } from "../../../main/engines/shared/versions";
import { assessCase } from "../../../tools/record/evaluate-case";

function assessAs(id: string, name: string, version: string) {
  const engine = engines.find((one) => one.id === id);
  if (engine === undefined) throw new Error(`no engine ${id}`);
  return engine.open((opened) => assessCase(opened, name, (raw) => raw.replaceAll(/3\.4\.23|3\.8\.0/g, version)));
}

function listOffered({ recoveries }: ReturnType<typeof assessAs>) {
  return recoveries
    .filter(({ objections }) => objections.length === 0)
    .flatMap(({ action, targets }) => targets.filter((one) => one.objections.length === 0).map(() => action));
}

describe("version ranges", () => {
  it.each([
    ["3.4.0", true],
    ["3.6.12", true],
    ["v3.5.21-rc.1", true],
    ["3.3.27", false],
    ["3.10.0", false],
    ["3", false],
    ["", false],
    ["unstable", false],
  ])("3.4 to 3.6 contains %j: %s", (version, expected) => {
    expect(isProductVersionInRange(version, ["3.4", "3.6"])).toBe(expected);
  });

  it("compares numbers, not text", () => {
    expect([compareVersionToBound("9.6.24", "10"), compareVersionToBound("18beta1", "18")]).toEqual([-1, 0]);
  });
});

describe.each([
  { id: "etcd", supported: "3.6.4", unsupported: "3.7.0", start: "etcd/restart-member" },
  { id: "zookeeper", supported: "3.9.3", unsupported: "3.10.0", start: "zookeeper/restart-server" },
])("$id", ({ id, supported, unsupported, start }) => {
  it("is green and recoverable on the newest supported version", () => {
    const assessment = assessAs(id, "healthy", supported);
    expect(assessment.level).toBe("ok");
    expect(listOffered(assessment)).toContain(start);
  });

  it("reports an unsupported version once and offers nothing", () => {
    const assessment = assessAs(id, "healthy", unsupported);
    expect(assessment.findings).toMatchObject([
      { code: "discover/VersionUnsupported", facts: { version: unsupported } },
    ]);
    expect(listOffered(assessment)).toEqual([]);
  });

  it("still starts a killed leader on an unsupported version", () => {
    expect(listOffered(assessAs(id, "leader-killed", unsupported))).toEqual([`${id}/start-cluster`, start]);
  });

  it("does not guess a version that it cannot parse", () => {
    expect(listOffered(assessAs(id, "healthy", "nightly"))).toEqual([]);
  });
});
