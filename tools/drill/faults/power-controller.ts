import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { LabConsole } from "../../lab/console";
import type { Lab } from "../../lab/start-lab";

/** Stands in for IPMI or a hypervisor: cuts the power of a lab host on request, and responds when the host is off. */
export interface PowerController {
  /** Gives every server of the cluster a fencing command that calls this controller. */
  configureFencing(evenkeel: LabConsole, clusterId: string): Promise<void>;
  close(): void;
}

/** Listens only on this machine's address in the lab's private network. */
export async function startPowerController(lab: Lab): Promise<PowerController> {
  const server = createServer((request, response) => {
    const switchOff = async (): Promise<void> => lab.faults.switchOff(request.url?.slice(1) ?? "");
    switchOff().then(
      () => response.end("off\n"),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });
  const address = `${lab.record.network}.254`;
  await once(server.listen(0, address), "listening");
  const { port } = server.address() as AddressInfo;
  return {
    configureFencing: async (evenkeel, clusterId) => {
      for (const { member, node } of evenkeel.cluster().members) {
        const fenceCommand = `curl -fsS --noproxy ${address} -X POST http://${address}:${port}/${node}`;
        await evenkeel.ask("settings:change", { clusterId, members: [member], change: { fenceCommand } });
      }
    },
    close: () => void server.close(),
  };
}
