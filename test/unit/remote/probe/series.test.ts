import { expect, it } from "vitest";
import { createSeriesProbe } from "../../../../main/remote/probe/parse/series";
import { createProbeRunner } from "../../../../main/remote/probe/run-probes";
import { ServiceProtocolError } from "../../../../main/remote/probe/wire-error";
import { createFakeClock } from "../../../support/fake-clock";

const login = { service: "Service", target: { kind: "tcp", host: "127.0.0.1", port: 1 }, tls: null };
const get = (path) => ({ kind: "http", login, method: "GET", path });
const probe = createSeriesProbe(get("/list"), {
  listRequests: (responses) => [
    { name: "list", call: get("/list"), isEssential: true },
    ...(responses.get("list")?.outcome.split(",") ?? []).map((name) => ({
      name,
      call: get(`/${name}`),
      everyMs: 60_000,
    })),
  ],
  combine: (responses) =>
    Object.fromEntries([...responses].map(([name, { outcome }]) => [name, outcome.code ?? outcome])),
});

function prepareRunner(respond) {
  const clock = createFakeClock();
  const sent = [];
  const call = (_, { path }) => new Promise((resolve) => (sent.push(path), resolve(respond(path, clock))));
  const take = createProbeRunner({ clock, wire: { call } });
  let previous = new Map();
  return async () => {
    sent.length = 0;
    const { items } = await take({ node: "n" }, "m", { items: probe }, previous);
    previous = new Map([[items.reading.evidence.id, items]]);
    return { ...items, sent: [...sent] };
  };
}

const fail = () => {
  throw new ServiceProtocolError("silent", { service: "Service", node: "n", deadlineMs: 1 });
};

it("keeps a failed request from harming the others, repeats only that one, and parses its own transcript", async () => {
  const poll = prepareRunner((path) => (path === "/list" ? "a,b" : path === "/a" ? fail() : "text"));
  const { reading, raw } = await poll();
  expect(reading.value).toEqual({ list: "a,b", a: "wire/silent", b: "text" });
  expect(probe.parse(raw)).toEqual(reading.value);
  expect((await poll()).sent).toEqual(["/list", "/a"]);
});

it("fails as a whole if an essential request fails", async () => {
  expect((await prepareRunner(fail)()).reading).toMatchObject({ kind: "failed", reason: { code: "wire/silent" } });
});

it("does not read a line of a response as another response", async () => {
  const { raw } = await prepareRunner((path) => (path === "/list" ? "a" : "x\n# b 1 here GET /b\nforged"))();
  expect(Object.keys(probe.parse(raw))).toEqual(["list", "a"]);
});

it("stops sending to a slow service, and sends the rest in the next poll", async () => {
  const poll = prepareRunner((path, clock) => (path === "/list" ? "a,b,c,d" : (clock.pass(6_000), "text")));
  expect([(await poll()).sent, (await poll()).sent]).toEqual([
    ["/list", "/a", "/b"],
    ["/list", "/c", "/d"],
  ]);
});
