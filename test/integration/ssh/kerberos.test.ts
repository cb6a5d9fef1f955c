import { userInfo } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findFreePort } from "../../../tools/lab/free-port";
import { hasKerberos, startKerberos, type KerberosRealm } from "../../../tools/lab/kerberos";
import { startSshd, getSshdPath, type SshdProcess } from "../../../tools/lab/sshd";
import {
  buildHostConfig,
  getErrorKind,
  createTransportFixture,
  type Transport,
  type TransportFixture,
} from "./transport-fixture";

const cannotRun = getSshdPath() === null || !hasKerberos();

describe.skipIf(cannotRun && process.env.CI !== "true")("Kerberos logins with a real sshd and a real realm", () => {
  let world: TransportFixture;
  let kerberos: KerberosRealm;
  let sshd: SshdProcess;

  beforeAll(async () => {
    world = await createTransportFixture();
    kerberos = await startKerberos(join(world.scratch(), "realm"), userInfo().username);
    sshd = await startSshd({
      directory: join(world.scratch(), "server"),
      address: "127.0.0.1",
      port: await findFreePort(["127.0.0.1"]),
      authorizedKeys: [],
      // The machine's own name is not in the realm.
      config: ["GSSAPIAuthentication yes", "GSSAPIStrictAcceptorCheck no"],
      environment: kerberos.server,
    });
  });
  afterAll(async () => {
    await sshd.stop();
    await kerberos.stop();
    await world.close();
  });

  const reach = async (
    transport: Transport,
    lines: readonly string[],
    environment = kerberos.client,
  ): Promise<readonly unknown[]> => {
    const config = ["Host node", "  HostName 127.0.0.1", `  Port ${sshd.port}`, ...lines.map((line) => `  ${line}`)];
    const { node, asked } = world.reach(transport, config, { environment });
    const kind = await getErrorKind(node.ready());
    expect(asked).toEqual([]);
    const { code, facts } = node.transport()?.how ?? { code: "none", facts: {} };
    return [kind, code, facts.why];
  };

  it("logs in with a ticket through the system ssh if Kerberos is the preferred method", async () => {
    const first = ["GSSAPIAuthentication yes", "PreferredAuthentications gssapi-with-mic,publickey"];
    expect(await reach("auto", first)).toEqual(["no error", "ssh/transport.system", "ssh/transport.why-setting"]);
    expect(sshd.log()).toContain("Accepted gssapi-with-mic");
  });

  it("falls back to the system ssh if keys are rejected, the host accepts Kerberos and a ticket exists", async () => {
    const standard = ["GSSAPIAuthentication yes"];
    expect(await reach("auto", standard)).toEqual(["no error", "ssh/transport.system", "ssh/transport.why-ticket"]);
    const byHand = ["ticket-needs-system-ssh", "ssh/transport.built-in-by-hand", undefined];
    expect(await reach("built-in", standard)).toEqual(byHand);
    const refused = ["login-refused", "ssh/transport.built-in", undefined];
    expect(await reach("auto", standard, kerberos.clientWithoutTicket)).toEqual(refused);
    expect(await reach("auto", ["GSSAPIAuthentication no"])).toEqual(refused);
  });

  it("never delegates a ticket to the host, even if the config enables delegation", async () => {
    const first = ["GSSAPIAuthentication yes", "PreferredAuthentications gssapi-with-mic,publickey"];
    const config = ["Host node", "  HostName 127.0.0.1", `  Port ${sshd.port}`, "  GSSAPIDelegateCredentials yes"];
    const { node } = world.reach("auto", [...config, ...first.map((line) => `  ${line}`)], {
      environment: kerberos.client,
    });
    const script = 'printf "by %s, ticket at %s" "${SSH_CONNECTION:+ssh}" "$KRB5CCNAME"';
    expect((await node.read(script, { deadlineMs: 10_000, maxBytes: 1_000 })).stdout).toBe("by ssh, ticket at ");
    expect(node.transport()?.how.code).toBe("ssh/transport.system");
  });

  it("names the host that needs the system ssh, and the hop that accepts Kerberos", async () => {
    const at = (port: number): readonly string[] => ["  HostName 127.0.0.1", `  Port ${port}`];
    const bastion = ["Host bastion", ...at(sshd.port), "  GSSAPIAuthentication yes"];
    const target = ["Host node", ...at(world.servers.plain.port), "  ProxyJump bastion"];
    const { node } = world.reach("built-in", [...target, ...bastion], { environment: kerberos.client });
    const refused = await node.ready().then(
      () => null,
      (error: unknown) => error,
    );
    expect(refused).toMatchObject({ kind: "ticket-needs-system-ssh", node: "node", facts: { hop: "bastion" } });
  });

  it("reports that the ticket was not tried if no system ssh is available", async () => {
    const { node } = world.reach(
      "auto",
      ["Host node", "  HostName 127.0.0.1", `  Port ${sshd.port}`, "  GSSAPIAuthentication yes"],
      { environment: { ...kerberos.client, PATH: "/nowhere" } },
    );
    expect(await getErrorKind(node.ready())).toBe("ticket-needs-system-ssh");
    expect(node.transport()?.how.facts.problem).toBe("ssh/system-ssh.missing");
  });

  it("uses the built-in client for a host that accepts the key, with or without a ticket", async () => {
    const { node } = world.reach("auto", buildHostConfig(world, "plain", ["GSSAPIAuthentication yes"]), {
      environment: kerberos.client,
    });
    await node.ready();
    expect(node.transport()?.how.code).toBe("ssh/transport.built-in");
  });
});
