import { createServer, type AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { systemClock } from "../../../main/base/clock";
import type { Probes } from "../../../main/remote/probe/probe";
import { createProbeRunner } from "../../../main/remote/probe/run-probes";
import { parseConnectionOutcomes } from "../../../main/remote/probe/parse/connection-outcomes";
import { createServiceClient } from "../../../main/remote/probe/wire/wire";
import { findFreePort } from "../../../tools/lab/free-port";
import { createFakePasswords, trustAllCertificates } from "../../support/wire-helpers";
import { createSshFixture, isSshdMissing, type SshFixture } from "../ssh/real-node";

describe.skipIf(isSshdMissing)("connection tests behind a real sshd", () => {
  const server = createServer((socket) => socket.on("error", () => undefined).resume());
  const wire = createServiceClient(createFakePasswords(), trustAllCertificates);
  let ssh: SshFixture;

  beforeAll(async () => {
    ssh = createSshFixture();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  });
  afterAll(async () => {
    wire.close();
    await ssh.close();
    server.close();
  });

  /** Tests a port that another probe of the same poll reports. */
  async function testPort(port: number, sshdConfig: string[] = []) {
    const node = ssh.node(ssh.login((await ssh.sshd(sshdConfig)).port));
    await node.ready();
    const probes: Probes = {
      port: { ask: { kind: "read", script: `echo ${port}` }, parse: Number },
      tested: {
        ask: { kind: "connect", targets: [] },
        isNeeded: () => true,
        buildQuery: ({ port: read }) => ({
          kind: "connect",
          targets: [{ host: "127.0.0.1", port: read?.kind === "value" ? Number(read.value) : 0 }],
        }),
        parse: (text) => parseConnectionOutcomes(text).get(`127.0.0.1:${port}`),
      },
    };
    return (await createProbeRunner({ clock: systemClock, wire })(node, "m", probes, new Map()))["tested"]?.reading;
  }

  it("reaches an open port, and names the port in the evidence", async () => {
    const { port } = server.address() as AddressInfo;
    expect(await testPort(port)).toMatchObject({
      value: "connected",
      evidence: { ask: expect.stringContaining(`127.0.0.1:${port}`) },
    });
  });

  it("is refused by a closed port", async () => {
    expect(await testPort(await findFreePort(["127.0.0.1"]))).toMatchObject({ value: "refused" });
  });

  it("does not blame an address to which sshd may not forward", async () => {
    expect(await testPort(await findFreePort(["127.0.0.1"]), ["PermitOpen none"])).toMatchObject({
      value: "forbidden",
    });
  });
});
