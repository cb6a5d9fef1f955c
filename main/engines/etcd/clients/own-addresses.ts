import { tryParseUrl } from "../../../remote/probe/parse/url";
import type { AddressCheckAdapter, OwnAddress } from "../../shared/advertised-addresses/with-address-check";
import type { EtcdProbes } from "../reading/probes";
import type { etcdSettings } from "../settings";

export const etcdAddressCheck: AddressCheckAdapter<typeof etcdSettings, EtcdProbes> = {
  engine: "etcd",
  listOwnAddresses: ({ status, members }) => {
    if (status.kind !== "value" || members.kind !== "value") return [];
    const own = members.value.find(({ id }) => id === status.value.memberId);
    const isTestLogged = own?.clientUrls.some((url) => url.startsWith("https:")) === true;
    const test = { setting: "--listen-client-urls", isForMembers: false, isTestLogged };
    return [
      ...listUrlAddresses(own?.clientUrls ?? [], "--advertise-client-urls").map((address) => ({ ...address, test })),
      ...listUrlAddresses(own?.peerUrls ?? [], "--peer-urls (etcdctl member update)"),
    ];
  },
};

function listUrlAddresses(urls: readonly string[], setting: string): readonly OwnAddress[] {
  return urls.flatMap((text) => {
    const url = tryParseUrl(text);
    if (url === null || !/^https?:$/.test(url.protocol)) return [];
    return [{ host: url.hostname, port: Number(url.port || (url.protocol === "https:" ? 443 : 80)), setting }];
  });
}
