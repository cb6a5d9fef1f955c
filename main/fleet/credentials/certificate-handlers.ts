import type { Cluster } from "../../../contract/model/inventory";
import { buildMemberConfig } from "../inventory/gather";
import { buildTlsCertificateRequests, parseCertificate } from "../../remote/probe/certificates";
import { describeProbeError } from "../../remote/probe/run-probes";
import { getServiceAddress, formatDialTarget } from "../../remote/probe/wire/service-login";
import { type IpcRequestHandlers } from "../../base/ipc/dispatch";
import type { CertificateStore, MonitoredTlsEndpoint } from "./certificates";
import type { SharedHandlerFunctions } from "../inventory/request-helpers";
import type { Services } from "../../services";

const certificateTimeoutMs = 10_000;

export function createCertificateHandlers(
  deps: Pick<Services, "access" | "wire" | "getEngineForCluster"> & { readonly certificates: CertificateStore },
  { getCluster, changed }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, "certificates:read" | "certificates:accept"> {
  const listTlsServices = (cluster: Cluster): readonly MonitoredTlsEndpoint[] =>
    deps.getEngineForCluster(cluster).open((engine) =>
      cluster.members.flatMap((member) =>
        buildTlsCertificateRequests(engine.reading.probes(buildMemberConfig(engine, member))).map(
          (call): MonitoredTlsEndpoint => {
            const { service, target } = getServiceAddress(call.of);
            const present = async (): ReturnType<MonitoredTlsEndpoint["present"]> =>
              parseCertificate(await deps.wire.call(deps.access.node(member.node), call, certificateTimeoutMs));
            return { member: member.member, node: member.node, service, target: formatDialTarget(target), present };
          },
        ),
      ),
    );

  return {
    "certificates:read": ({ clusterId }) =>
      deps.certificates.read(listTlsServices(getCluster(clusterId)), describeProbeError),
    "certificates:accept": async ({ clusterId, ...acceptance }) => {
      const cluster = getCluster(clusterId);
      await deps.certificates.accept(cluster, listTlsServices(cluster), acceptance);
      changed(cluster);
      return deps.certificates.read(listTlsServices(cluster), describeProbeError);
    },
  };
}
