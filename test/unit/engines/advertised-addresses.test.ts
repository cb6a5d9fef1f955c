import { expect, it } from "vitest";
import { etcd } from "../../../main/engines/etcd";
import { patroni } from "../../../main/engines/postgresql/patroni";
import { isLocalOnlyAddress } from "../../../main/engines/shared/network/loopback";
import { editCase } from "../../support/field-cases";

it("recognizes every address that leads a client to its own host", () => {
  const local = [
    "localhost",
    "LOCALHOST",
    "localhost.localdomain",
    "127.0.1.1",
    "[::1]",
    "0:0:0:0:0:0:0:1",
    "0",
    "[::]",
  ];
  expect(local.filter((host) => !isLocalOnlyAddress(host))).toEqual([]);
  expect(["", "localhost.example.org", "10.127.0.1", "2001:db8::1"].filter(isLocalOnlyAddress)).toEqual([]);
});

it.each([
  ['"http://localhost:2379"', ["etcd/AdvertisesLoopback"]],
  ['"http://0.0.0.0:2379"', ["etcd/AdvertisesLoopback"]],
  ['"http://localhost:2379","http://e2:2379"', []],
])("checks the client URLs %s of an etcd member", (urls, codes) => {
  const seen = editCase(etcd, "healthy", (raw, probe) =>
    probe === "members" ? raw.replace(/(?<="clientURLs":\[)[^\]]*/, urls) : raw,
  ).assess();
  expect(seen.findings.map(({ code }) => code)).toEqual(codes);
});

it.each([/(?<="host": ")[^"]+/, /(?<="api_url": "http:\/\/)[^:]+/])(
  "checks the address %s of a Patroni member",
  (address) => {
    const seen = editCase(patroni, "healthy", (raw, probe) =>
      probe === "cluster" ? raw.replace(address, "127.0.0.1") : raw,
    ).assess();
    expect(seen.findings).toMatchObject([{ code: "patroni/AdvertisesLoopback", facts: { member: "t1" } }]);
  },
);
