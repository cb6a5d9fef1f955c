import "./draw";
import { startVisitTracking } from "./state/last-visit";
import { initializeStore, startSavingFleet } from "./state/store";

startVisitTracking();
startSavingFleet();
void initializeStore();
