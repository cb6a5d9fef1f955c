import { expect, it } from "vitest";
import { listDataMounts, parseBootMounts } from "../../../../main/engines/shared/prediction/boot-mounts";
import { isMountLost } from "../../../../main/operations/patch/mounts";

const directory = "/var/lib/db";
const readHost = (real, ...mounts) =>
  parseBootMounts(
    [...(real ? [`path ${directory} ${real}`] : []), ...["/ ext4", ...mounts].map((one) => `mount ${one}`)]
      .join("\n")
      .replaceAll(" ", "\t"),
  );

it("finds the innermost mount of the place that a directory leads to", () => {
  expect(listDataMounts(readHost("/srv/data/db", "/srv xfs", "/srv/data xfs"), directory)).toEqual(["/srv/data"]);
  expect(listDataMounts(readHost(directory, "/srv xfs"), directory)).toEqual([]);
});

it.each([
  ["is mounted", false, readHost("/srv/data/db", "/srv/data xfs")],
  ["has left an old directory on the root", true, readHost("/srv/data/db")],
  ["has left one on the mount above it", true, readHost("/srv/data/db", "/srv xfs")],
  ["has taken the directory with it", true, readHost(null)],
  ["has only its automounter", true, readHost(null, "/srv/data autofs")],
  ["was replaced by another disk", false, readHost("/fast/db", "/fast xfs")],
])("a file system that %s is lost: %s", (_what, isLost, host) => {
  expect(isMountLost(host, { member: "a", directory, point: "/srv/data" })).toBe(isLost);
});
