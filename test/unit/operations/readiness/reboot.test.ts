import { describe, expect, it } from "vitest";
import { findMountProblem, parseBootMounts } from "../../../../main/engines/shared/prediction/boot-mounts";
import { ask } from "./facts";
import { inspectListeners, parseListenerUrls } from "../../../../main/engines/shared/prediction/listeners";

describe("the answer", () => {
  const message = { code: "control/configuration-invalid", facts: { member: "e1", problem: "line 3" } };

  it.each([
    ["start-fails", "no: Start would fail"],
    ["returns-empty", "no: Without data"],
    ["returns-changed", "no: Not as now"],
    ["unread", "unknown: Not known"],
    ["limit", "yes: Yes"],
  ])("to a remark of the kind %s is '%s', and quotes it", (kind, expected) => {
    const { said, reasons, details } = ask("reboot", "etcd/healthy", ({ plans }) => ({
      plans: { value: { ...plans.value, nextBoots: new Map([["e1", [{ kind, message }]]]) } },
    }));
    expect(said).toBe(expected);
    expect([...reasons, ...details].join()).toContain("line 3");
  });
});

describe("a data directory that leads to /data/db", () => {
  const disk = "mount /data ext4";
  const generated = "FragmentPath=/run/systemd/generator/data.mount;SourcePath=/etc/fstab";
  const own = "FragmentPath=/etc/systemd/system/data.mount";

  it.each([
    ["on the root file system", "mount /dat ext4", "", undefined],
    ["in fstab", `${disk};fstab /data auto`, "", undefined],
    ["mounted by hand", disk, "", "unlisted /data"],
    ["just removed from fstab", disk, `${generated};RequiredBy=local-fs.target`, "unlisted /data"],
    ["with noauto", `${disk};fstab /data noauto`, generated, "noauto /data"],
    ["with noauto, but required", `${disk};fstab /data noauto`, `${generated};RequiredBy=db.service`, undefined],
    ["with an enabled mount unit", disk, `${own};WantedBy=multi-user.target`, undefined],
    ["with a disabled mount unit", disk, own, "disabled /data"],
    ["on ZFS", "mount /data zfs", "", undefined],
    ["in memory", "mount /data tmpfs;fstab /data auto", "", "memory /data"],
    ["under a disk that is not mounted", "fstab /data auto", "", "covered /data"],
    ["bound from a disk mounted by hand", `${disk};mount /mnt xfs;fstab /data auto /mnt/a`, "", "unlisted /mnt"],
    ["with its log on a disk mounted by hand", "mount /data/db/wal xfs", "", "unlisted /data/db/wal"],
    ["with a link into /tmp", "path /var/db /tmp/wal", "", "temporary /tmp"],
    ["that rc.local mentions", `${disk};scripted /data`, "", "scripted /data"],
    ["that LXC supplied", `${disk};container`, "ActiveEnterTimestampMonotonic=5", undefined],
    ["mounted by hand under LXC", `${disk};container`, "ActiveEnterTimestampMonotonic=50", "unlisted /data"],
  ])("%s", (_name, lines, unit, expected) => {
    const text = `path /var/db /data/db;mount / ext4;${lines};;Id=basic.target;ActiveEnterTimestampMonotonic=9;;Where=/data;${unit}`;
    const problem = findMountProblem(
      parseBootMounts(text.replaceAll(" ", "\t").replaceAll(";", "\n")),
      "/var/db",
      true,
    );
    expect(problem && `${problem.kind} ${problem.point}`).toBe(expected);
  });
});

it.each([
  ["A://:9092,B://localhost:9093", []],
  ["A://127.0.0.1:9092,B://192.0.2.1:9092", []],
  ["A://localhost:9092", ["start-fails"]],
  ["A://:9094", ["returns-changed"]],
  ["PLAINTEXT://192.0.2.1:9092", []],
  ["PLAINTEXT://192.0.2.250:9092", ["start-fails"]],
])("compares the saved listeners %s with an open port 9092 and a local port 9093", (urls, kinds) => {
  const server = {
    member: "k1",
    node: "k1",
    reachability: { state: "reachable" },
    memberConfig: { settings: { control: "" } },
  };
  const value = "listens 00000000:2384\nlistens 0000000000000000FFFF00000100007F:2385\nhas 192.0.2.1\ncomplete\n";
  const remarks = inspectListeners(server, parseListenerUrls("listeners", urls), () => ({ kind: "value", value }));
  expect(remarks.map(({ kind }) => kind)).toEqual(kinds);
});
