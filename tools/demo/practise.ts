// `npm run practise postgresql/failover [HOSTS]` lets the user try a recovery on a real lab cluster. The cluster is
// removed when the window closes.
import { engines } from "../setup/all-engines";
import { checkLabRequirements } from "../lab/start-lab";
import { withPractice } from "./open-practice";

const [action = "", hosts] = process.argv.slice(2);
const startProblem = findStartProblem();
if (startProblem !== null) {
  console.error(startProblem);
  process.exit(2);
}
await withPractice({ action, hostCount: hosts === undefined ? undefined : Number(hosts) }, (page, isPlanned) => {
  console.log(
    isPlanned
      ? "The plan is open."
      : "This recovery is unavailable until a fault occurs; the window shows the reason. `npm run lab` lists the faults that you can inject.",
  );
  console.log("Close the window to quit.");
  return page.waitForEvent("close", { timeout: 0 });
});

function findStartProblem(): string | null {
  const actions = engines.flatMap((engine) => engine.open(({ recovery }) => recovery.actions.map((one) => one.action)));
  if (!actions.includes(action)) return `Specify one of these recoveries:\n${actions.join("\n")}`;
  if (hosts !== undefined && !/^\d+$/.test(hosts))
    return `The second argument must be the number of hosts, not "${hosts}".`;
  const noLab = checkLabRequirements(action.split("/")[0] ?? "");
  if (noLab !== null) return `${noLab}\nTo practise on PostgreSQL without the lab, run: npm run demo`;
  return (process.env.DISPLAY ?? process.env.WAYLAND_DISPLAY) === undefined
    ? "Cannot open a window: neither DISPLAY nor WAYLAND_DISPLAY is set."
    : null;
}
