import "./draw";
import { startVisitTracking } from "./state/looked";
import { initializeStore, startSavingFleet } from "./state/store";

startVisitTracking();
startSavingFleet();
void initializeStore();
