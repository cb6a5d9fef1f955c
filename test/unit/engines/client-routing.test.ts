import { describe, expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import {
  checkClientsReachLeader,
  clientAddressFindings,
} from "../../../main/engines/shared/client-routing/client-address";
import { addClientRoutingSteps } from "../../../main/engines/shared/client-routing/promotion";

const evidence = { id: "e" };
const value = (answer) => ({ kind: "value", value: answer, evidence });
const failure = (code) => ({ kind: "failed", reason: createMessage(code), evidence });
const reaches = (instanceId, acceptsWrites = instanceId === "a") => value({ instanceId, acceptsWrites });

/** Builds members a (the leader), b and c, each with the response that its host got from the client address. */
function cluster(answers, overrides = {}) {
  return ["a", "b", "c"].map((name, index) => ({
    member: name,
    node: name,
    isReachable: true,
    serverHost: `${name}.test`,
    settings: { clientHost: "192.0.2.9" },
    server: { instanceId: name, isLeader: name === "a" },
    clientAddress: answers === null ? null : { text: "192.0.2.9:5432", answer: answers[index] ?? answers[0] },
    hostAddresses: value([]),
    routers: value([]),
    ...overrides[name],
  }));
}

const listFindings = (clientRouting) =>
  Object.entries(clientAddressFindings).flatMap(([name, { level, find }]) =>
    find({ clientRouting }).map((seen) => `${seen.level ?? level} ${name.replace("ClientAddress", "")}`),
  );

describe("the client address", () => {
  const holdsAddress = { hostAddresses: value(["192.0.2.9"]) };
  const hostSilent = { hostAddresses: failure("ssh/deadline") };
  it.each([
    ["leads to the leader", cluster([reaches("a")]), [], true],
    ["leads to a replica", cluster([reaches("b")]), ["critical OnReplica"], false],
    ["leads to a replica from one host", cluster([reaches("a"), reaches("c")]), ["critical OnReplica"], false],
    ["leads to another writable server", cluster([reaches("z", true)]), ["critical OnStranger"], false],
    ["gives read-only sessions", cluster([reaches("a", false)]), ["critical ReadOnly"], false],
    ["refuses connections", cluster([failure("ssh/dial-refused")]), ["critical Unreachable"], false],
    ["times out from one host", cluster([reaches("a"), failure("ssh/deadline")]), ["degraded Unreachable"], true],
    [
      "times out from a host that also times out",
      cluster([reaches("a"), failure("ssh/deadline")], { b: hostSilent }),
      [],
      true,
    ],
    ["refuses the login", cluster([failure("wire/login-refused")]), ["unknown Unchecked"], false],
    [
      "is assigned to two hosts",
      cluster([reaches("a")], { a: holdsAddress, c: holdsAddress }),
      ["critical Duplicated"],
      false,
    ],
    ["has no leader behind it", cluster([reaches("b")], { a: { server: null } }), [], false],
  ])("%s", (_, members, findings, isVerified) => {
    expect(listFindings(members)).toEqual(findings);
    expect(checkClientsReachLeader("postgresql", members) === null).toBe(isVerified);
  });
});

describe("a promotion", () => {
  const promote = { title: { code: "promote" }, node: "b", preconditions: [{ code: "no-leader" }] };
  const plan = (members, kind) =>
    addClientRoutingSteps("postgresql", members, { kind, target: "b" }, { steps: [promote], warnings: [], goal: [] });
  const listSteps = ({ steps }) => steps.map(({ title, node }) => `${title.code.split(".").at(-1)} ${node}`);
  const settings = { beforePromotionCommand: "x", afterPromotionCommand: "y", fenceCommand: "z" };
  const lostLeader = cluster(null, {
    a: { settings, isReachable: false, server: null },
    b: { settings },
    c: { settings },
  });

  it("fences the unreachable host first, and runs the candidate's commands last", () => {
    const planned = plan(lostLeader, "attested-promotion");
    expect(listSteps(planned)).toEqual([
      ...["fence-host b", "before-promotion c", "before-promotion b", "promote b"],
      ...["after-promotion c", "after-promotion b"],
    ]);
    expect(planned.steps[0].preconditions).toEqual(promote.preconditions);
    expect(planned.warnings).toMatchObject([createMessage("postgresql/warning.commands-skipped", { node: "a" })]);
  });

  it("powers no host off unless the operator attests to its loss", () => {
    expect(listSteps(plan(lostLeader, "promotion"))).not.toContain("fence-host b");
  });

  it("is refused if its goal could not be checked", () => {
    const { blockers } = plan(cluster([failure("wire/password-missing")]), "promotion");
    expect(blockers.map(({ code }) => code)).toEqual(["postgresql/client-address-blocks", "wire/password-missing"]);
  });
});
