import "./draw";
import { loadWhenIdle } from "./components/load-later";
import { startVisitTracking } from "./state/last-visit";
import { followServerLink } from "./state/server-link";
import { initializeStore, startSavingClusterStates } from "./state/store";
import { closeSessionsOfEarlierPage } from "./terminal/tabs";

startVisitTracking();
startSavingClusterStates();
closeSessionsOfEarlierPage();
// The first rows get the processors first.
void initializeStore().then(() => setTimeout(() => void loadWhenIdle(), 2_000));
void followServerLink();
