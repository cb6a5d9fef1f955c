import type { Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { HostProcess } from "../../api/discovery";
import { resolveProcessPathOnHost } from "../../shared/control/host-access";
import { readHbaseInstallation, type HbaseInstallation } from "../../shared/hbase-launch/installation";
import { findSystemProperty } from "../../shared/process/java-process";
import { runReadAsProcessOwner } from "../../shared/process/read-as-owner";
import { hbaseSiteFilter, parseHbaseSite } from "../reading/hbase-site";
import { unknownServerId } from "../settings";

interface HbaseServer {
  readonly installation: HbaseInstallation;
  readonly settings: ReadonlyMap<string, string>;
  readonly serverId: number;
}

/** Reads the files of a server that HBase's scripts have started. */
export async function readHbaseServer(
  access: HostSshClient,
  process: HostProcess,
): Promise<{ readonly server: HbaseServer | null; readonly problems: readonly Message[] }> {
  const { installation, problems } = await readHbaseInstallation(access, process, "zookeeper", hbaseSiteFilter);
  if (installation === null) return { server: null, problems };
  const properties = new Map([
    ["java.io.tmpdir", findSystemProperty(process, "java.io.tmpdir") ?? "/tmp"],
    ["user.name", process.account],
  ]);
  const settings = parseHbaseSite(installation.siteText, properties);
  const idFile = resolveProcessPathOnHost(process, `${settings.get("dataDir") ?? ""}/myid`);
  const isId = (text: string): boolean => /^\d+$/.test(text.trim());
  const id = await runReadAsProcessOwner(access, process, ["cat", idFile], isId);
  const serverId = isId(id.text) ? Number(id.text) : unknownServerId;
  return { server: { installation, settings, serverId }, problems: id.problems };
}
