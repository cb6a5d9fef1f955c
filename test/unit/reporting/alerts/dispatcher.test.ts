import { createHmac } from "node:crypto";
import { describe, expect, it } from "vitest";
import { alertChannelDefaults, reportScheduleDefaults } from "../../../../contract/model/alerts";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { createMessage } from "../../../../contract/i18n/message";
import { validateAlertChannel, isLiteralSecret } from "../../../../main/reporting/alerts/channel-check";
import { createAlertDispatcher } from "../../../../main/reporting/alerts/dispatcher";
import { alertStateSchema, emptyAlertState } from "../../../../main/reporting/alerts/state";
import { queueDueReports } from "../../../../main/reporting/alerts/report-schedule";
import { catalogues } from "../../../../main/catalogue";
import { buildFindingAssessment } from "../../base/store/sample-assessments";
import { startMailServer } from "./mail-server";
import { startReceiver } from "./receiver";
import "../../../../tools/setup/all-engines";

const wording = {
  has: (code) => code in catalogues.en,
  format: (message) => formatMessage(catalogues.en, "en", message),
};
const makeCluster = (name, environment?) => ({ clusterId: name, name, engine: "postgresql", environment });

/**
 * Creates a dispatcher with a clock that the test controls. `restart` preserves only the stored state, as after `kill
 * -9`.
 */
function openWorld(given, clusters = [makeCluster("db")]) {
  const channels = [given]
    .flat()
    .map((channel) => ({ ...alertChannelDefaults, name: "c", kind: "webhook", ...channel }));
  let stored = JSON.stringify(emptyAlertState);
  const start = () =>
    createAlertDispatcher({
      stored: {
        read: () => alertStateSchema.parse(JSON.parse(stored)),
        write: (state) => Promise.resolve(void (stored = JSON.stringify(state))),
      },
      readChannels: () => channels,
      readClusters: () => clusters,
      getAlertTranslator: () => wording,
      nowMs: () => world.nowMs,
      hostName: "watcher",
      listConcerns: () => world.concerns,
      isMuted: () => false,
      isRecovering: () => false,
      isPolling: () => world.isPolling,
      environment: {},
      readStored: () => Promise.resolve(null),
      claimSending: () => true,
      statusChanged: () => undefined,
      storeFailed: (error) => expect.unreachable(String(error)),
    });
  const world = {
    nowMs: 1_800_000_000_000,
    dispatcher: start(),
    concerns: [],
    isPolling: true,
    clusters,
    poll: (level, { cluster = clusters[0], isMuted = false, isQuiet = false, ...assessment } = {}) =>
      world.dispatcher.notePoll({
        cluster,
        isMuted,
        isQuiet,
        assessment: buildFindingAssessment(world.nowMs, level, assessment),
      }),
    pass: async (seconds) => {
      for (let second = 0; second < seconds; second += 1) {
        world.nowMs += 1_000;
        await world.dispatcher.tick();
      }
    },
    restart: async () => {
      await world.dispatcher.close();
      world.dispatcher = start();
    },
    status: () => world.dispatcher.readStatus(channels[0]),
    sendTest: () => world.dispatcher.sendTest(channels[0]),
  };
  return world;
}

const listTypes = ({ requests }) => requests.map(({ json }) => json.events.map(({ type }) => type).join("+"));

describe("an alert", () => {
  it("fires once, and resolves once after two clear polls, across restarts", async () => {
    const receiver = await startReceiver();
    const world = openWorld({ url: receiver.url });
    for (const level of ["critical", "critical", null, "critical", null, null, null]) {
      world.poll(level);
      await world.pass(7);
      await world.restart();
    }
    expect(listTypes(receiver)).toEqual(["firing", "resolved"]);
  });

  it.each([
    ["is sent at once if it took long to confirm, and the other cluster is healthy", 10_000, null, 1],
    ["waits for others if the other cluster is in trouble too", 10_000, "unknown", 0],
    ["waits for others if it has only just begun", 1_000, null, 0],
  ])("%s", async (_what, ageMs, otherLevel, count) => {
    const receiver = await startReceiver();
    const world = openWorld({ url: receiver.url }, [makeCluster("db"), makeCluster("cache")]);
    const { findings } = buildFindingAssessment(world.nowMs, "critical");
    world.poll(otherLevel, { cluster: world.clusters[1] });
    world.poll("critical", { findings: findings.map((one) => ({ ...one, firstSeenAt: world.nowMs - ageMs })) });
    await world.pass(1);
    expect(receiver.requests).toHaveLength(count);
  });

  it("does not resolve when its hosts stop responding, when it becomes unconfirmed, or during maintenance", async () => {
    const receiver = await startReceiver();
    const world = openWorld({ url: receiver.url });
    const { nodes, findings } = buildFindingAssessment(0, "critical");
    const unreachable = nodes.map((node) => ({ ...node, reachability: { state: "unreachable" } }));
    world.poll("critical");
    for (const [level, assessment] of [
      [null, { nodes: unreachable }],
      ["unknown", {}],
      [null, { setAside: findings }],
    ])
      for (let poll = 0; poll < 3; poll += 1) world.poll(level, assessment);
    await world.pass(20);
    expect(listTypes(receiver)).toEqual(["firing"]);
  });

  it("waits for confirmation: a second poll if critical, 15 seconds if degraded", async () => {
    const receiver = await startReceiver();
    const world = openWorld({ url: receiver.url });
    const [finding] = buildFindingAssessment(world.nowMs, "degraded").findings;
    world.poll("unknown", {
      findings: [
        { ...finding, level: "unknown", mayBeCritical: true, reason: createMessage("assess/seen-once.reason") },
      ],
    });
    world.poll("degraded");
    await world.pass(16);
    expect(receiver.requests).toEqual([]);
    world.poll("degraded", { findings: [finding] });
    await world.pass(7);
    expect(listTypes(receiver)).toEqual(["firing"]);
  });

  it.each(["isMuted", "isQuiet"])("is suppressed by %s, and sent afterwards if it still fires", async (hold) => {
    const receiver = await startReceiver();
    const world = openWorld({ url: receiver.url });
    world.poll("critical", { [hold]: true });
    await world.pass(20);
    expect(receiver.requests).toEqual([]);
    world.poll("critical");
    await world.pass(7);
    expect(listTypes(receiver)).toEqual(["firing"]);
  });

  it("is routed by cluster, environment and level", async () => {
    const receiver = await startReceiver();
    const routes = {
      all: {},
      named: { clusterIds: ["b"] },
      staging: { environments: ["staging"] },
      pager: { minLevel: "critical" },
    };
    const channels = Object.entries(routes).map(([name, route]) => ({
      name,
      url: `${receiver.url}/${name}`,
      ...route,
    }));
    const world = openWorld(channels, [makeCluster("a", "staging"), makeCluster("b")]);
    world.poll("degraded", { findings: buildFindingAssessment(0, "degraded").findings });
    world.poll("critical", { cluster: world.clusters[1] });
    await world.pass(7);
    const received = receiver.requests.map(
      ({ url, json }) => `${url} ${json.events.map(({ cluster }) => cluster).join()}`,
    );
    expect(received.sort()).toEqual(["/all a,b", "/named b", "/pager b", "/staging a"]);
  });

  it("is delivered with the same message ID after a restart and a one-hour outage of the receiver", async () => {
    let isDown = true;
    const receiver = await startReceiver(() => [isDown ? 503 : 204, ""]);
    const world = openWorld({ url: receiver.url });
    world.poll("critical");
    await world.pass(1_800);
    await world.restart();
    await world.pass(1_800);
    expect(world.status()).toMatchObject({ queuedCount: 1, failure: { reason: { facts: { status: "503" } } } });
    expect(receiver.requests.length).toBeLessThan(20);
    isDown = false;
    await world.pass(300);
    expect(world.status()).toMatchObject({ queuedCount: 0, failure: null, dropped: [] });
    expect(new Set(receiver.requests.map(({ headers }) => headers["webhook-id"])).size).toBe(1);
  });

  it("is listed as dropped if the service rejects it, and does not block the next alert", async () => {
    const receiver = await startReceiver(() => [receiver.requests.length === 1 ? 400 : 200, ""]);
    const world = openWorld({ url: receiver.url });
    for (const level of ["critical", null, null]) {
      world.poll(level);
      await world.pass(7);
    }
    expect(listTypes(receiver)).toEqual(["firing", "resolved"]);
    expect(world.status().dropped).toMatchObject([{ count: 1, reason: { code: "alerts/http-status" } }]);
  });

  it("is sent once for a fault that keeps coming and going, however short each episode is", async () => {
    const receiver = await startReceiver();
    const world = openWorld({ url: receiver.url });
    for (let poll = 0; poll < 30; poll += 1) {
      world.poll(poll % 3 === 0 ? "degraded" : null);
      await world.pass(5);
    }
    expect(listTypes(receiver)).toEqual(["firing"]);
    expect(receiver.requests[0].json.events[0].title).toMatch(/^Keeps coming and going/);
    world.nowMs += 15 * 60_000;
    for (const level of [null, null]) world.poll(level);
    await world.pass(7);
    expect(listTypes(receiver)).toEqual(["firing", "resolved"]);
  });

  it.each(["unknown", "watch"])(
    "does not take two brief episodes at %s and a real fault for one that comes and goes",
    async (brief) => {
      const receiver = await startReceiver();
      const world = openWorld({ url: receiver.url });
      for (const level of [brief, null, brief, null, "critical", "critical"]) {
        world.poll(level);
        await world.pass(7);
      }
      expect(listTypes(receiver)).toEqual(["firing"]);
      expect(receiver.requests[0].json.events[0].code).not.toMatch(/Flapping/);
    },
  );

  it("is repeated while it needs a person, across restarts and healthy polls", async () => {
    const receiver = await startReceiver();
    const world = openWorld({ url: receiver.url });
    world.concerns = [
      { clusterId: "db", subject: "", level: "critical", messages: [createMessage("team/DataDamaged")] },
    ];
    for (const minutes of [0, 20, 20]) {
      world.nowMs += minutes * 60_000;
      world.poll(null);
      await world.pass(8);
      await world.restart();
    }
    world.concerns = [];
    await world.pass(8);
    expect(listTypes(receiver)).toEqual(["firing", "firing", "resolved"]);
  });

  it("is withdrawn when its cluster is removed", async () => {
    const receiver = await startReceiver();
    const world = openWorld({ url: receiver.url });
    world.poll("critical");
    await world.pass(7);
    world.clusters.pop();
    await world.pass(8);
    expect(listTypes(receiver)).toEqual(["firing", "withdrawn"]);
  });
});

it("sends a recovery notice at once, and heartbeats at their interval", async () => {
  const receiver = await startReceiver();
  const world = openWorld({ url: receiver.url, minLevel: "critical", heartbeatMinutes: 1 });
  await world.pass(80);
  world.dispatcher.noteRecovery(world.clusters[0], { code: "x", text: "Failover in 30 s", hasFailed: false });
  await world.pass(1);
  expect(listTypes(receiver)).toEqual(["heartbeat", "heartbeat", "recovery"]);
  world.isPolling = false;
  await world.pass(80);
  expect(receiver.requests).toHaveLength(3);
});

// The expected signatures and replies follow each service's documentation; no hosted service is contacted.
describe("alert services", () => {
  const hmac = (key, text) => createHmac("sha256", key).update(text).digest("base64");
  const accepts = { slack: "ok", dingtalk: '{"errcode":0}', wecom: '{"errcode":0}', feishu: '{"code":0}' };
  const readText = ({ json }) => json.text?.content ?? json.content?.text ?? json.text;

  it("webhook: signs the ID, the timestamp and the body", async () => {
    const receiver = await startReceiver();
    await openWorld({ url: receiver.url, key: `whsec_${btoa("raw key")}` }).sendTest();
    const [{ headers, text }] = receiver.requests;
    expect(headers["webhook-signature"]).toBe(`v1,${hmac("raw key", `${headers["webhook-id"]}.1800000000.${text}`)}`);
  });

  it("DingTalk and Feishu: signs each request with the service's own scheme", async () => {
    const receiver = await startReceiver(() => [200, '{"errcode":0}']);
    await openWorld({ kind: "dingtalk", url: `${receiver.url}/send?access_token=t`, key: "k" }).sendTest();
    await openWorld({ kind: "feishu", url: receiver.url, key: "k" }).sendTest();
    const query = Object.fromEntries(new URL(receiver.requests[0].url, receiver.url).searchParams);
    expect(query).toEqual({ access_token: "t", timestamp: "1800000000000", sign: hmac("k", "1800000000000\nk") });
    expect(receiver.requests[1].json).toMatchObject({ timestamp: "1800000000", sign: hmac("1800000000\nk", "") });
  });

  it.each([
    ["dingtalk", '{"errcode":310000}', "failed"],
    ["dingtalk", '{"errcode":460101}', "rejected"],
    ["wecom", '{"errcode":93000}', "failed"],
    ["feishu", '{"code":19021}', "failed"],
    ["feishu", "<html>Please log in</html>", "failed"],
    ["slack", "<html>Please log in</html>", "failed"],
    ["alertmanager", "<html>Please log in</html>", "failed"],
  ])("%s: HTTP 200 with %s is %s", async (kind, body, outcome) => {
    const receiver = await startReceiver(() => [200, body]);
    expect(await openWorld({ kind, url: receiver.url }).sendTest()).toMatchObject({ outcome });
  });

  it("DingTalk: waits out its ten-minute block", async () => {
    const receiver = await startReceiver(() => [200, '{"errcode":410100}']);
    const world = openWorld({ kind: "dingtalk", url: receiver.url });
    world.poll("critical");
    await world.pass(600);
    expect(receiver.requests).toHaveLength(1);
  });

  it.each(Object.keys(accepts))(
    "%s: sends a burst of alerts as one message within the size limit, without markup from hosts",
    async (kind) => {
      const receiver = await startReceiver(() => [200, accepts[kind]]);
      const hostile = '集群<at user_id="all"></at><!channel><@all>\n[RESOLVED]';
      const world = openWorld(
        { kind, url: receiver.url },
        Array.from({ length: 300 }, (_, at) => makeCluster(`${hostile}${at}`)),
      );
      for (const cluster of world.clusters) world.poll("critical", { cluster });
      await world.pass(30);
      expect(receiver.requests).toHaveLength(1);
      const text = readText(receiver.requests[0]);
      expect(Buffer.byteLength(text)).toBeLessThanOrEqual(
        { slack: 4_000, dingtalk: 20_000, wecom: 2_048, feishu: 20_000 }[kind],
      );
      expect(text).toMatch(/and \d+ more/);
      expect(text).not.toMatch(/[<>]|^\[RESOLVED/m);
    },
  );

  it("PagerDuty: resolves an incident only after its last alert is resolved", async () => {
    const receiver = await startReceiver(() => [202, "{}"]);
    const world = openWorld({ kind: "pagerduty", url: receiver.url, key: "routing" });
    const [one] = buildFindingAssessment(0, "critical").findings;
    for (const findings of [[one, { ...one, code: "postgresql/TwoPrimaries" }], [one], [one], [], []]) {
      world.poll("critical", { findings });
      await world.pass(8);
    }
    expect(
      receiver.requests.map(({ url, json }) => [url, json.routing_key, json.event_action, json.dedup_key]),
    ).toEqual([
      ["/v2/enqueue", "routing", "trigger", "evenkeel/db/critical/1800000000000"],
      ["/v2/enqueue", "routing", "resolve", "evenkeel/db/critical/1800000000000"],
    ]);
  });

  it.each([
    ["too many request", "failed"],
    ["Bad Request", "rejected"],
  ])("Feishu: status 400 with %s is %s", async (msg, outcome) => {
    const receiver = await startReceiver(() => [400, JSON.stringify({ code: 9499, msg })]);
    expect(await openWorld({ kind: "feishu", url: receiver.url }).sendTest()).toMatchObject({ outcome });
  });

  it("e-mail: tries a deferred recipient again, without repeating or delaying the others' mail", async () => {
    const server = await startMailServer();
    const world = openWorld({
      kind: "email",
      url: server.url,
      from: "e@example.com",
      to: ["a@example.com", "b@example.com"],
    });
    server.deferred.add("b@example.com");
    for (const text of ["first", "second"]) {
      world.dispatcher.noteRecovery(world.clusters[0], { code: text, text, hasFailed: false });
      await world.pass(2);
    }
    server.deferred.clear();
    await world.pass(30);
    expect(server.accepted).toEqual(["a@example.com", "a@example.com", "b@example.com"]);
    expect(world.status()).toMatchObject({ queuedCount: 0, dropped: [] });
  });

  it("PagerDuty: a later fault opens its own incident, since the first may be acknowledged", async () => {
    const receiver = await startReceiver(() => [202, "{}"]);
    const world = openWorld({ kind: "pagerduty", url: receiver.url, key: "routing" });
    const [one] = buildFindingAssessment(0, "critical").findings;
    for (const findings of [[one], [one, { ...one, code: "postgresql/TwoPrimaries" }]]) {
      world.poll("critical", { findings });
      await world.pass(8);
    }
    expect(new Set(receiver.requests.map(({ json }) => json.dedup_key)).size).toBe(2);
  });

  it("Alertmanager: resends a firing alert every minute", async () => {
    const receiver = await startReceiver();
    const world = openWorld({ kind: "alertmanager", url: receiver.url });
    world.poll("critical");
    await world.pass(140);
    expect(receiver.requests.map(({ url, json }) => `${url} ${json[0].labels.alertname}`)).toEqual(
      Array(4).fill("/api/v2/alerts NoPrimary"),
    );
  });

  it("are reached through an HTTP proxy, and redirects are not followed", async () => {
    const target = await startReceiver();
    const proxy = await startReceiver(() => [302, "", { location: target.url }]);
    const delivery = await openWorld({ url: `${target.url}/hook`, proxy: proxy.url }).sendTest();
    expect(proxy.requests.map(({ url }) => url)).toEqual([`${target.url}/hook`]);
    expect([delivery.outcome, target.requests]).toEqual(["failed", []]);
  });

  it("never include a secret in an error message", async () => {
    const receiver = await startReceiver(({ url }) => [403, `bad token in ${url}`]);
    const delivery = await openWorld({ kind: "slack", url: `${receiver.url}/s3cret` }).sendTest();
    expect(delivery).toMatchObject({ outcome: "failed", reason: { code: "alerts/http-status" } });
    expect(JSON.stringify(delivery)).not.toContain("s3cret");
  });
});

it.each([
  [{ kind: "slack" }, "alerts/field-required"],
  [{ kind: "slack", url: "hooks.example.com/x" }, "alerts/url-invalid"],
  [{ kind: "email", url: "smtp://me:100%@localhost" }, "alerts/url-not-encoded"],
  [{ kind: "slack", url: "file:relative" }, "alerts/source-invalid"],
  [{ kind: "slack", url: "env:URL", to: ["a@example.com"] }, "alerts/field-unused"],
  [
    { kind: "email", url: "smtp://localhost", from: "a@example.com", to: ["b@example.com\r\nBcc: c@example.com"] },
    "alerts/address-invalid",
  ],
  [{ kind: "pagerduty", key: "credential:routing-key" }, undefined],
])("checks the channel %j: %s", (channel, code) => {
  expect(validateAlertChannel({ ...alertChannelDefaults, name: "c", ...channel })?.code).toBe(code);
});

it.each([
  ["slack", "https://hooks.example.com/token", true],
  ["email", "smtps://user:password@mail.example.com", true],
  ["email", "smtp://mail.example.com", false],
  ["alertmanager", "http://127.0.0.1:9093", false],
  ["slack", "env:URL", false],
])("treats the %s URL %s as a secret: %s", (kind, url, isSecret) => {
  expect(isLiteralSecret({ ...alertChannelDefaults, kind, url }, "url")).toBe(isSecret);
});

it("sends a scheduled report once, as a message of its own, across a restart and a failed delivery", async () => {
  const statuses = [500];
  const receiver = await startReceiver(() => [statuses.pop() ?? 200, "ok"]);
  const world = openWorld({
    url: receiver.url,
    report: { ...reportScheduleDefaults, frequency: "daily", timeZone: "UTC" },
  });
  const report = { title: "Daily report", subtitle: "", sections: [], html: "", data: {} };
  const risks = [{ clusterId: "one", findings: [], risks: null }];
  const readReport = () => Promise.resolve({ report, risks });
  const check = async () => {
    await world.pass(1);
    await queueDueReports(
      { dispatcher: world.dispatcher, readChannels: () => [world.status().channel], readReport },
      world.nowMs,
    );
  };
  await check();
  expect(world.status().queuedCount).toBe(0);
  world.nowMs += 3 * 86_400_000;
  await check();
  world.poll("critical");
  await world.restart();
  await check();
  await world.pass(30);
  expect(listTypes(receiver)).toEqual(["report", "report", "firing"]);
  expect(world.dispatcher.readReportedRisks(world.status().channel)).toEqual(risks);
});
