// `npm run practise postgresql/failover [HOSTS]` lets the user try a recovery on a real lab cluster. The cluster is
// removed when the window closes.
import { engines } from "../../main/engine/registry";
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
      : "It needs a fault first, and the window says which. `npm run lab` lists those that you can cause.",
  );
  console.log("Close the window to end.");
  return page.waitForEvent("close", { timeout: 0 });
});

function findStartProblem(): string | null {
  const actions = engines.flatMap((engine) => engine.open(({ recoveries }) => recoveries.map((one) => one.action)));
  if (!actions.includes(action)) return `Name one of these recoveries:\n${actions.join("\n")}`;
  if (hosts !== undefined && !/^\d+$/.test(hosts))
    return `After the recovery comes the number of hosts, not "${hosts}".`;
  const noLab = checkLabRequirements(action.split("/")[0] ?? "");
  if (noLab !== null) return `${noLab}\nPostgreSQL can be practised without the lab: npm run demo`;
  return (process.env.DISPLAY ?? process.env.WAYLAND_DISPLAY) === undefined
    ? "There is no display to open a window on."
    : null;
}
