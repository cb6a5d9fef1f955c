// What happens to the cluster and its client in one round. Each story ends with the client writing again.
import { setTimeout as pause } from "node:timers/promises";
import { buildMysqlCommand } from "../../lab/clusters/mysql-host";
import type { LabConsole } from "../../lab/console";
import type { DrillTarget } from "../drill-target";
import { readUntil, waitForLeader } from "../reader";
import type { Stage } from "../stage";
import { buildPsqlCommand } from "../targets";

export interface Scene {
  readonly stage: Stage;
  readonly target: DrillTarget;
  readonly evenkeel: LabConsole;
  readonly leader: string;
  readonly others: readonly string[];
  /** How long the fault lasts, from 20 to 40 seconds. */
  readonly lastsMs: number;
  /** Lets a client that has known only the leader write to every server. */
  readonly redirectClient: () => void;
}

interface Story {
  /** Set if the client writes only to the first leader, until it is redirected. */
  readonly isClientPinned?: true;
  play(this: void, scene: Scene): Promise<void>;
  /** Removes the cause once the report has been read. */
  cleanUp?(this: void, scene: Scene): Promise<void>;
}

/** Long enough for a finding about slow requests, which needs a minute. */
const slowSeconds = 80;
const failoverWithinMs = 90_000;

async function killLeader({ stage: { lab }, target, leader, lastsMs }: Scene): Promise<void> {
  await lab.faults.kill(leader, target.unit);
  await pause(lastsMs);
  await lab.faults.revive(leader, target.unit);
}

/** Where the servers elect no leader, an operator fails over as soon as Evenkeel allows it. */
async function cutPower({ stage, target, evenkeel, leader, others, lastsMs }: Scene): Promise<void> {
  await stage.lab.faults.switchOff(leader);
  const action = target.attestedFailover;
  if (action === undefined)
    return void (await waitForLeader(stage.lab, { ...target, hosts: [others[0], ...others.slice(1)] }));
  await pause(lastsMs);
  const planAny = async () => {
    const answers = await Promise.all(others.map((successor) => evenkeel.plan(action, successor)));
    return answers.find(({ state }) => state !== "refused") ?? answers[0];
  };
  const answer = await readUntil(planAny, ({ state }) => state !== "refused", failoverWithinMs);
  await evenkeel.ended(await evenkeel.approve(answer));
}

const restorePower = ({ stage, leader }: Scene): Promise<void> => stage.lab.faults.switchOn(leader);

/** Makes each write take 0.3 seconds for a while. Other servers than SQL's are stopped that long, again and again. */
async function slowDown({ stage: { lab }, target, leader }: Scene): Promise<void> {
  const untilSeconds = Math.round(Date.now() / 1_000) + slowSeconds;
  const stutter = `while [ $(date +%s) -lt ${untilSeconds} ]; do
  systemctl kill -s STOP ${target.unit}; sleep 0.3; systemctl kill -s CONT ${target.unit}; sleep 0.1
done`;
  const postgres = buildPsqlCommand(`create or replace function delay() returns trigger language plpgsql as
  'begin if extract(epoch from clock_timestamp()) < ${untilSeconds} then perform pg_sleep(0.3); end if; return new; end';
  create or replace trigger delay before insert on drill for each row execute function delay()`);
  const mysql = buildMysqlCommand(`CREATE OR REPLACE TRIGGER lab.delay BEFORE INSERT ON lab.t FOR EACH ROW
  SET @slept = IF(UNIX_TIMESTAMP(SYSDATE()) < ${untilSeconds} AND @@read_only = 0, SLEEP(0.3), 0)`);
  const scripts: Readonly<Record<string, string>> = { postgresql: postgres, patroni: postgres, mysql };
  await lab.run(leader, scripts[target.engine] ?? stutter);
  await pause(Math.max(0, untilSeconds * 1_000 - Date.now()));
}

export const stories: Readonly<Record<string, Story>> = {
  "leader-killed": { play: killLeader },
  "power-cut": { play: cutPower, cleanUp: restorePower },
  slow: { play: slowDown },
  "client-stays": {
    isClientPinned: true,
    play: async (scene) => {
      await cutPower(scene);
      await pause(30_000 + scene.lastsMs);
      scene.redirectClient();
    },
    cleanUp: restorePower,
  },
  "leader-hung": {
    play: async ({ stage: { lab }, target, leader, lastsMs }) => {
      await lab.faults.hang(leader, target.unit);
      await pause(lastsMs);
      await lab.faults.resume(leader, target.unit);
    },
  },
  "killed-while-slow": {
    play: async (scene) => {
      await slowDown(scene);
      await killLeader(scene);
    },
  },
  "second-fault": {
    play: async ({ stage: { lab }, target, leader, others, lastsMs }) => {
      const killed = [others[0], leader];
      for (const host of killed) await lab.faults.kill(host, target.unit).then(() => pause(lastsMs));
      for (const host of killed) await lab.faults.revive(host, target.unit);
    },
  },
  "killed-twice": {
    play: async (scene) => {
      await killLeader(scene);
      await pause(15_000);
      await killLeader({ ...scene, leader: await waitForLeader(scene.stage.lab, scene.target) });
    },
  },
};

/** A client that stays with one of several servers that all take writes leaves no trace on the others. */
export function listStories({ forwardsWrites }: DrillTarget): readonly string[] {
  return Object.keys(stories).filter((name) => forwardsWrites !== true || stories[name].isClientPinned !== true);
}
