import { it } from "vitest";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { expectQuietMonth } from "../../month/month";

const recipes = ["kafka-combined", "hdfs", "elasticsearch"];

it.skipIf(checkLabRequirements(...recipes) !== null)(
  "a month of Kafka, HDFS and Elasticsearch sends one alert for each fault, and nothing else",
  () => expectQuietMonth(recipes),
  2_400_000,
);
