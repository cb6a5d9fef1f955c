import { createMessage } from "../../../../contract/i18n/message";
import { createContinueRefusal } from "../../shared/start/cold-start/lost-majority";
import { countMajority } from "../../shared/quorum/voter-start";
import { listControllers, type KafkaServer, type KafkaSnapshot } from "../snapshot";

export const continueWithoutLost = createContinueRefusal<KafkaSnapshot, KafkaServer>({
  engine: "kafka",
  answers: ["kafka/NoQuorum"],
  describeQuorum: (snapshot) => {
    const voters = listControllers(snapshot);
    return { voters, neededCount: countMajority(voters.length), isServing: snapshot.quorum !== null };
  },
  procedure: createMessage("kafka/cannot-force-quorum"),
});
