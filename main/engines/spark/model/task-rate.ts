import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { CounterRates } from "../../shared/views/counter-rates";
import type { Application } from "./application-state";

/** Sums the tasks that the running applications complete per second, over the drivers that have been read twice. */
export function measureTaskRate(applications: readonly Application[], rates: CounterRates): number | Message {
  const running = applications.filter(({ state, workerId }) => state === "RUNNING" && workerId === undefined);
  const measured = running.map((one) => measureApplication(one, rates));
  const known = measured.filter((one) => typeof one === "number");
  const [first] = measured;
  return known.length === 0 && first !== undefined ? first : known.reduce((sum, rate) => sum + rate, 0);
}

function measureApplication({ id, report, unreadReason }: Application, rates: CounterRates): number | Message {
  if (report?.executors == null) return unreadReason ?? createMessage("spark/not-read-yet");
  const counts = report.executors.map(({ completedTasks }) => completedTasks);
  if (!counts.every((count) => count !== null)) return createMessage("probe/not-told");
  const total = counts.reduce((sum, count) => sum + count, 0);
  return rates.measurePerSecond(id, total, report.readAtMs) ?? createMessage("probe/needs-two-readings");
}
