// The days of the month on which something happens. `sends` is all that the default channel may get on each.
import { setTimeout as pause } from "node:timers/promises";

/** Longer than an alert waits for a degraded finding. */
const workMs = 25_000;

export const days = [
  { name: "backup", sends: [], run: ({ lab, chores, replica }) => lab.run(replica, chores.backup) },
  {
    name: "deploy",
    sends: [],
    run: async ({ lab, chores, leader, client }) => {
      await lab.run(leader, chores.deploy);
      await client.reconnect();
    },
  },
  {
    name: "approved restart",
    sends: [],
    run: async ({ approve, findTarget, recipe, replica, target: { restartAction } }) =>
      approve("recover", recipe, restartAction, await findTarget(restartAction, replica)),
  },
  {
    name: "approved switchover",
    sends: [],
    // Kafka has no single leader, so its switchover needs the broker that is to lead nothing.
    run: async ({ approve, findTarget, recipe, leader, target }) =>
      target.engine === "kafka"
        ? approve("recover", recipe, "demote-broker", await findTarget("kafka/demote-broker", leader))
        : approve("switchover", recipe),
  },
  {
    name: "replica restarted in maintenance",
    sends: [],
    run: async ({ evenkeel, lab, replica, target, settle }) => {
      await evenkeel.run("maintenance", replica, "--reason", "update");
      await lab.run(replica, `systemctl stop ${target.unit}`);
      await pause(workMs);
      await lab.run(replica, `systemctl start ${target.unit}`);
      await settle();
      await evenkeel.run("maintenance", replica, "--end");
    },
  },
  {
    name: "replica's host loses power",
    sends: ["degraded"],
    run: async ({ lab, replica, waitForAlert }) => {
      await lab.faults.switchOff(replica);
      await waitForAlert();
      await lab.faults.switchOn(replica);
    },
  },
  {
    name: "leader crashes while a replica is down for maintenance",
    sends: ["critical"],
    run: async ({ evenkeel, lab, leader, replica, target, client, waitForAlert, settle }) => {
      await evenkeel.run("maintenance", replica, "--reason", "update");
      await lab.run(replica, `systemctl stop ${target.unit}`);
      await lab.faults.kill(leader, target.unit);
      await waitForAlert();
      await lab.faults.revive(leader, target.unit);
      // A standby NameNode that won the election would fence the former one by killing it again.
      if (target.engine === "hdfs") await client.waitForWrite(3 * target.patienceMs);
      await lab.run(replica, `systemctl start ${target.unit}`);
      await settle();
      await evenkeel.run("maintenance", replica, "--end");
    },
  },
];
