import { expect, it } from "vitest";
import { waitForOutput } from "../../tools/lab/clusters/cluster-recipe";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "discovery takes neither a running backup nor a WAL archiver for a standby",
  { timeout: 200_000 },
  async () => {
    const { lab, console } = await startDedicatedCluster("postgresql");
    await lab.run(
      "p1",
      `install -d -o postgres /var/tmp/wal
      systemd-run --uid postgres pg_receivewal -D /var/tmp/wal -d application_name=barman_receive_wal
      systemd-run --uid postgres pg_basebackup -D /var/tmp/base -c fast -r 32k -d application_name=barman_streaming_backup`,
    );
    const count = `runuser -u postgres -- psql -Atc "SELECT count(*) FROM pg_stat_replication WHERE application_name ~ 'barman'"`;
    await waitForOutput(lab.run, "p1", count, /^3$/m);

    const found = await console.discover("p1");
    expect(found.clusters.map(({ members }) => members.length)).toEqual([3]);
    expect(JSON.stringify(found)).not.toContain("barman_");
  },
);
