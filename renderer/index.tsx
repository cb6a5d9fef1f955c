import "./draw";
import { startVisitTracking } from "./state/last-visit";
import { initializeStore, startSavingClusterStates } from "./state/store";

startVisitTracking();
startSavingClusterStates();
void initializeStore();
