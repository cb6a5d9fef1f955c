import { expect, it } from "vitest";
import { getFindingMessage } from "../../../../contract/logic/findings";
import { catalogues } from "../../../../main/catalogue";
import { hostMonitoringEngine } from "../../../../main/engines/registry";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";
import { assessCase, assessMembers } from "../../../../tools/record/evaluate-case";

const summarize = (alter: ResponseModifier): readonly unknown[] =>
  hostMonitoringEngine.open((host) =>
    assessCase(host, "healthy", alter).findings.map(({ code, level, subject }) => [
      code,
      level,
      subject.kind === "node" ? subject.node : subject.kind,
    ]),
  );

/** Adds one file system to every host. */
const mounted =
  (line: string): ResponseModifier =>
  (raw, probe) =>
    probe === "facts" ? raw.replace("inodes\n", `${line}\ninodes\n`) : raw;
const ahead =
  (seconds: number, ...hosts: readonly string[]): ResponseModifier =>
  (raw, probe, host) =>
    probe === "facts" && hosts.includes(host) ? raw.replace(/^\d{10}/, (at) => String(Number(at) + seconds)) : raw;

it("does not report a read-only image as full", () => {
  expect(summarize(mounted("/dev/sr0 iso9660 1018992 1018992 0 100% /media/cdrom"))).toEqual([]);
  expect(summarize(mounted("squashfuse fuse.squashfuse 65536 65536 0 100% /snap/core20/1"))).toEqual([]);
});

it("reports a full /boot only at watch level, and any other full disk at its normal level", () => {
  const levels = (line: string): readonly unknown[] =>
    summarize(mounted(line)).map((one) => (one as readonly unknown[])[1]);
  expect(levels("/dev/sda1 ext4 100000 99000 1000 99% /boot")).toEqual(["watch", "watch", "watch"]);
  expect(levels("/dev/sda2 ext4 100000 99000 1000 99% /bootstrap")).toEqual(["critical", "critical", "critical"]);
});

it("bases the forecast on a data disk even if /boot is fuller", () => {
  const fullest = (line: string): unknown =>
    hostMonitoringEngine.open((host) => {
      const [first] = host.views.members(host.reading.snapshot(replayCase(host, "healthy", mounted(line))));
      const figure = first?.figures.find(({ fillsUp }) => fillsUp)?.figure;
      return figure?.state === "known" ? figure.value : null;
    });
  expect(fullest("/dev/sda2 ext4 100000 80000 20000 80% /srv")).toBe(0.8);
  expect(fullest("/dev/sda1 ext4 100000 80000 20000 80% /boot")).toBeLessThan(0.8);
});

it("attributes clock skew to this computer if all hosts agree, and otherwise to the host that differs", () => {
  expect(summarize(ahead(5, "e1", "e2", "e3"))).toEqual([["linux/DesktopClockOff", "watch", "cluster"]]);
  expect(summarize(ahead(5, "e1"))).toEqual([["linux/ClockOff", "degraded", "e1"]]);
  expect(summarize(ahead(5, "e1", "e2"))).toEqual([
    ["linux/ClockOff", "degraded", "e3"],
    ["linux/DesktopClockOff", "watch", "cluster"],
  ]);
});

it("says that a host which has not answered the first login has no connection", () => {
  const titles = hostMonitoringEngine.open((host) => {
    const [silent, ...others] = replayCase(host, "healthy");
    const reason = { code: "ssh/deadline", facts: { node: "e1", deadlineMs: 5_000 } };
    const readings = { ...silent.readings, pulse: { ...silent.readings.pulse, kind: "failed", reason } };
    const members = [{ ...silent, readings, reachability: { state: "connecting" } }, ...others];
    return assessMembers(host, "healthy", members).findings.map(
      (one) => getFindingMessage(one, (code) => code in catalogues.en).code,
    );
  });
  expect(titles).toEqual(["linux/HostNotRead.connecting.doubt"]);
});
