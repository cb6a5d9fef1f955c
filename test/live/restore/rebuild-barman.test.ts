import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { runAsPostgres, useCluster } from "./support";

const why = checkLabRequirements("postgresql-backups");

describe.skipIf(why !== null)(`A rebuild from a Barman that streams ${why ?? ""}`, { timeout: 400_000 }, () => {
  const site = useCluster("postgresql-backups", "postgresql");
  const startStreaming = () =>
    site.lab.run("p1", "systemd-run --collect --unit=barman-stream --uid=postgres barman receive-wal orders");
  const listStreamed = () => site.lab.run("p1", "ls /mnt/shared/barman/orders/streaming");
  const patiently = { timeout: 60_000, interval: 500 };

  it("leaves Barman its slot, so that the archive continues", async () => {
    await site.lab.run(
      "p1",
      "printf '%s\\n' 'streaming_archiver = on' 'slot_name = barman' >>/etc/barman.d/orders.conf",
    );
    await runAsPostgres(site, "barman -q receive-wal --create-slot orders");
    await startStreaming();
    await runAsPostgres(
      site,
      "createdb shop; psql -qc 'create table beat (n int)'; archive; barman -q archive-wal orders; barman -q backup orders --wait",
    );
    await site.addSource({ tool: "barman", node: "p1", location: "orders", account: "postgres" });
    // A clean shutdown would archive a segment that the stream then lacks.
    await runAsPostgres(site, "pg_ctlcluster 15 main stop --mode immediate --skip-systemctl-redirect");
    for (const host of ["p1", "p2"])
      await site.lab.run(
        host,
        "systemctl stop barman-stream; systemctl stop postgresql@15-main; rm -r /var/lib/postgresql/15/main",
      );

    const { state, problems } = await site.rebuild(await site.planRebuild({ node: "p1" }));
    expect([state, problems]).toEqual(["done", []]);
    await startStreaming();
    await expect.poll(listStreamed, patiently).toMatch(/^00000002\w{16}\.partial$/m);
  });
});
