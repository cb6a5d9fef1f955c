import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import { openStateIn } from "../../../support/stores";
import { canMount, fillDisk, makeDirectory, mountSmallDisk } from "./disks";

const type = { kind: "names", schema: z.array(z.string()) };

function open(directory, noted = () => expect.unreachable()) {
  const state = openStateIn(directory, noted);
  return { ...state.openDocument(type, []), records: state.openRecords(type), close: state.close };
}

it("loses no update of two processes, because each change is applied to what is on disk", async () => {
  const directory = makeDirectory();
  const [app, command] = [open(directory), open(directory)];
  await Promise.all(["a", "b"].flatMap((name) => [app, command].map((one) => one.update((now) => [...now, name]))));
  expect([app.read(), command.read()]).toEqual(Array(2).fill(["a", "a", "b", "b"]));
});

it("returns the same object until its record changes", async () => {
  const directory = makeDirectory();
  const [app, command] = [open(directory), open(directory)];
  await app.write(["a"]);
  const before = app.read();
  await command.records.update("other", () => ["b"]);
  expect(app.read()).toBe(before);
});

it("creates no file for a command that only reads", () => {
  const directory = makeDirectory();
  const command = open(directory);
  expect(command.read()).toEqual([]);
  command.close();
  expect(readdirSync(directory)).toEqual([]);
});

it("refuses a value that it could not read back, and keeps the old one", async () => {
  const app = open(makeDirectory());
  await app.write(["a"]);
  await expect(app.write([7])).rejects.toThrow("expected string");
  expect(app.read()).toEqual(["a"]);
});

describe("a damaged state database", () => {
  const overwrite = (find) => (bytes) => void bytes.write("XXXX", find(bytes));
  it.each([
    ["its header", overwrite(() => 0)],
    ["one value, which SQLite does not notice", overwrite((bytes) => bytes.indexOf("precious"))],
    ["the page of its rows", (bytes) => void bytes.fill(0, 4_096, 8_192)],
  ])("is repaired from its copy, kept and reported once, after damage to %s", async (_, spoil) => {
    const directory = makeDirectory();
    const writer = open(directory);
    await writer.write(["precious"]);
    writer.close();
    const path = join(directory, "state.sqlite");
    const bytes = readFileSync(path);
    spoil(bytes);
    writeFileSync(path, bytes);

    const noted = vi.fn();
    expect([open(directory, noted).read(), open(directory, noted).read()]).toEqual([["precious"], ["precious"]]);
    expect(noted.mock.calls).toEqual([[{ aside: expect.any(String), fallback: "copy-before" }]]);
    expect(readFileSync(noted.mock.calls[0][0].aside)).toEqual(bytes);
  });
});

describe.skipIf(!canMount)("on a full disk", () => {
  it("a change is made whole or refused, and the old value stays readable", async () => {
    const disk = mountSmallDisk(256);
    const app = open(disk);
    let [now, refusedCount] = [["first"], 0];
    await app.write(now);
    for (let freePages = 0; freePages < 16; freePages += 1) {
      const free = fillDisk(disk, freePages);
      const next = [`${freePages}`.repeat(9_000)];
      await app.write(next).then(
        () => (now = next),
        (error: unknown) => (refusedCount += Number(error.kind === "unwritable")),
      );
      await turn();
      expect([app.read(), open(disk).read()]).toEqual([now, now]);
      free();
    }
    expect([refusedCount > 0, now[0].startsWith("15")]).toEqual([true, true]);
  });

  it("what must not wait holds in this process, and is saved once there is room", async () => {
    vi.spyOn(console, "error").mockImplementationOnce(() => undefined);
    const disk = mountSmallDisk(256);
    const app = open(disk);
    await app.write(["first"]);
    const free = fillDisk(disk, 0);
    app.records.putNow("stop", ["planned"]);
    expect([app.records.find("stop"), open(disk).records.find("stop")]).toEqual([["planned"], null]);
    free();
    app.close();
    expect(open(disk).records.find("stop")).toEqual(["planned"]);
  });
});
