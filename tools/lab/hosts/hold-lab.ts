// Starts a lab with the named cluster, prints the lab record once it is healthy, and runs until killed. Used by the
// lab's own tests.
import { startLab } from "../start-lab";

const lab = await startLab(process.argv[2] ?? "etcd");
console.log(JSON.stringify(lab.record));
setInterval(() => undefined, 60_000);
