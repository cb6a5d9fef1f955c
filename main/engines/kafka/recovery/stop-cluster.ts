import { createWarning } from "../../../../contract/model/warning";
import { createStopClusterAction, putLast } from "../../shared/plans/stop-cluster";
import { listControllers, type KafkaServer, type KafkaSnapshot } from "../snapshot";
import { kafkaStartStopStepBuilders } from "./steps";

/** A broker waits five minutes for the controllers to approve its shutdown, and then stops anyway. */
const stopMs = 420_000;

export const stopCluster = createStopClusterAction<KafkaSnapshot, KafkaServer>({
  engine: "kafka",
  steps: {
    ...kafkaStartStopStepBuilders,
    stop: (server, preconditions) => ({
      ...kafkaStartStopStepBuilders.stop(server, preconditions),
      deadlineMs: stopMs,
    }),
  },
  listMembers: (snapshot) => {
    const controllers = listControllers(snapshot);
    return putLast(
      putLast(snapshot.servers, (one) => controllers.includes(one)),
      ({ memberConfig }) => !memberConfig.settings.isBroker,
    );
  },
  prepare: (snapshot) =>
    listControllers(snapshot).filter(({ memberConfig }) => memberConfig.settings.isBroker).length > 1
      ? { warnings: [createWarning("platform/warning.combined-brokers", [])] }
      : {},
});
